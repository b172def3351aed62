namespace Kv.Client.Core;

/// <summary>What a machine asks for when it calls a task.</summary>
internal sealed record TaskCall(string Name, TaskSchedule Schedule, int MaxAttempts, LockNote Caller)
{
    public const int AttemptsMax = 100;

    public string Machine => TaskRecordText.Cut(Caller.Machine ?? "");
}

internal enum TaskVerdict
{
    Run,
    AlreadyDone,
    Busy,
    NoAttemptsLeft,
}

/// <param name="Reason">Explains the verdict in complete sentences.</param>
/// <param name="Attempt">The number of the attempt to make; 0 for none.</param>
internal sealed record TaskDecision(TaskVerdict Verdict, DateTime Occurrence, string Reason, int Attempt = 0);

/// <summary>Decides whether a call runs a task, and how the record changes. The caller writes each change
/// only if the record is still the same.</summary>
internal static class TaskRules
{
    public const int RunsMax = 50;

    /// <param name="due">The latest occurrence that was due when the call began.</param>
    public static TaskDecision Decide(StoredTask task, TaskCall call, DateTime due)
    {
        var record = task.Settled();
        var decision = DecideOnDue(record, call, due);
        if (decision.Verdict != TaskVerdict.Run && record.Requests.Length > 0)
        {
            decision = Attempt(record, record.Requests.Min());
        }

        if (decision.Verdict != TaskVerdict.Run || task.Claims.Length == 0)
        {
            return decision;
        }

        return new(TaskVerdict.Busy, decision.Occurrence, DescribeHolder(task));
    }

    /// <summary>Returns the record with a new run, after the occurrences that were missed before
    /// it.</summary>
    /// <param name="began">The time at which the call chose its occurrence. Later ones may have become due
    /// since then, and they must count as missed even for a new task.</param>
    public static TaskRecord Start(
        StoredTask task, TaskCall call, TaskDecision decision, long lease, DateTime began, DateTime now)
    {
        var (record, occurrence) = (task.Settled(), decision.Occurrence);
        var run = new TaskRun(occurrence, TaskOutcome.Running)
        {
            Attempt = decision.Attempt,
            Next = Array.Find(record.Runs, one => one.Occurrence == occurrence && one.Attempt > 0)?.Next
                ?? call.Schedule.After(occurrence),
            Machine = call.Machine,
            Start = now,
            Lease = lease,
        };
        return Trim(new(
            ScheduleNotes.With(record.Schedules, call, began),
            [.. record.Runs, .. MissedBefore(record, call, occurrence, began), run],
            [.. record.Requests.Where(requested => requested != occurrence)]));
    }

    /// <summary>Returns the record with the end of a run; null if the run is no longer open.</summary>
    public static TaskRecord? Finish(TaskRecord record, TaskRun ended)
    {
        return Array.Exists(record.Runs, IsOpen)
            ? record with { Runs = Array.ConvertAll(record.Runs, run => IsOpen(run) ? ended : run) }
            : null;

        bool IsOpen(TaskRun run) => run.Lease == ended.Lease && run.Outcome == TaskOutcome.Running;
    }

    public static string DescribeHolder(StoredTask task) =>
        task.Settled().Last is { Outcome: TaskOutcome.Running } run
            ? $"{Subject(run)} is running on {run.Machine}."
            : $"The task is locked by {LockQueue.EntryOf(task.Claims[0])}.";

    private static TaskDecision DecideOnDue(TaskRecord record, TaskCall call, DateTime due)
    {
        if (record.Newest is not { } run || due >= Occurrences.FirstOpen(record, call.Schedule))
        {
            return Attempt(record, due);
        }

        if (run.Outcome == TaskOutcome.Running)
        {
            return new(TaskVerdict.Busy, due, $"{Subject(run)} is running on {run.Machine}.");
        }

        if (run.Outcome == TaskOutcome.Succeeded)
        {
            return new(TaskVerdict.AlreadyDone, due, $"{Subject(run)} has succeeded on {run.Machine}.");
        }

        // A repetition that an administrator has requested must not start a series of further attempts.
        var hasSucceeded = Array.Exists(
            record.Runs, one => one.Occurrence == run.Occurrence && one.Outcome == TaskOutcome.Succeeded);
        if (run.Attempt < call.MaxAttempts && due < run.Next && !hasSucceeded)
        {
            return Attempt(record, run.Occurrence);
        }

        var ending = run.Outcome == TaskOutcome.Failed ? "has failed" : "was interrupted";
        var reason = $"{Subject(run)} {ending} on {run.Machine}, and has no attempts left.";
        return new(TaskVerdict.NoAttemptsLeft, due, reason);
    }

    private static TaskDecision Attempt(TaskRecord record, DateTime occurrence)
    {
        var made = record.Runs.LastOrDefault(run => run.Occurrence == occurrence)?.Attempt ?? 0;
        var reason = $"The occurrence {TaskTimes.Show(occurrence)} ran on this machine.";
        return new(TaskVerdict.Run, occurrence, reason, made + 1);
    }

    /// <summary>Follows the stored schedule, so that the record keeps what readers have shown.</summary>
    private static TaskRun[] MissedBefore(TaskRecord record, TaskCall call, DateTime occurrence, DateTime now)
    {
        TaskSchedule schedule;
        try
        {
            schedule = record.Schedules.FirstOrDefault()?.Parse() ?? call.Schedule;
        }
        catch (FormatException)
        {
            // Another machine's time zone, which this one lacks, must not keep the task from running.
            schedule = call.Schedule;
        }

        var due = schedule.DueAt(now);
        return Occurrences.Missed(record, schedule, due < occurrence ? due : occurrence);
    }

    /// <summary>The newest run always stays, because it keeps its occurrence from running again.</summary>
    private static TaskRecord Trim(TaskRecord record)
    {
        var newest = record.Newest;
        List<TaskRun> runs = [.. record.Runs];
        while (runs.Count > RunsMax)
        {
            runs.RemoveAt(runs[0] == newest ? 1 : 0);
        }

        return record with { Runs = [.. runs] };
    }

    private static string Subject(TaskRun run) => $"The occurrence {TaskTimes.Show(run.Occurrence)}";
}
