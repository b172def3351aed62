using Kv.Client.Core.Host;
using Kv.Client.Core.Locks;

namespace Kv.Client.Core.Tasks;

internal enum TaskVerdict
{
    Run,
    AlreadyDone,
    Busy,
    NoAttemptsLeft,
    NotDue,
    TooLate,
    Suspended,
}

/// <param name="Reason">Explains the verdict in complete sentences.</param>
/// <param name="Attempt">The number of the attempt to make; 0 for none.</param>
internal sealed record TaskDecision(TaskVerdict Verdict, DateTime Occurrence, string Reason, int Attempt = 0)
{
    /// <summary>Describes the decision of a call that only looks.</summary>
    public string Forecast => Verdict == TaskVerdict.Run
        ? $"This call would run the occurrence {TaskTimes.Show(Occurrence)}."
        : $"This call would run nothing. {Reason}";
}

/// <summary>Decides whether a call runs a task. <see cref="TaskChanges"/> then changes the record.</summary>
internal static class TaskRules
{
    /// <summary>How long a machine may need to find out that it cannot start a program.</summary>
    public static readonly TimeSpan GiveBackTime = TimeSpan.FromSeconds(5);

    /// <param name="now">The time at which the call began.</param>
    public static TaskDecision Decide(StoredTask task, TaskCall call, DateTime now)
    {
        var (record, due) = (task.Settled(), call.Schedule.DueAt(now));
        if (record.Suspension is { } suspension)
        {
            return new(TaskVerdict.Suspended, due, $"{suspension}");
        }

        var decision = call.RunsNow ? Attempt(record, due) : DecideOnDue(record, call, due, now);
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

    /// <summary>Returns whether a run has just started at an occurrence that was given back before.</summary>
    public static bool MayBeGivenBack(StoredTask task, DateTime now) =>
        task.Claims.Length > 0
        && task.Record is { GivenBack: { } givenBack, Last: { } last }
        && last.Occurrence == givenBack.Occurrence
        && now - last.Start < GiveBackTime;

    /// <summary>Returns the occurrence that an administrator's request repeats, or why it is
    /// refused.</summary>
    /// <param name="named">Null for the latest occurrence that has started. If the task has never run, that
    /// is the latest one of its schedule.</param>
    public static (DateTime Occurrence, string? Refusal) ChooseRepetition(
        StoredTask task, DateTime? named, DateTime now)
    {
        var (record, report) = (task.Record!, TaskReport.Of(task, now, TaskReport.DefaultGrace));
        var known = named ?? record.Newest?.Occurrence;
        if (known is null && report.State == TaskState.Unknown)
        {
            return (default, report.Detail);
        }

        var wanted = known ?? report.Schedule!.Parse().DueAt(now);
        var runs = Array.FindAll(report.Runs, run => run.Occurrence == wanted);
        if (known is not null && runs.Length == 0)
        {
            return (wanted, $"The record of the task '{task.Name}' does not have that occurrence.");
        }

        if (Array.Exists(runs, run => run.Outcome == TaskOutcome.Running))
        {
            return (wanted, $"The task '{task.Name}' cannot run again yet. {DescribeHolder(task)}");
        }

        return record.Requests.Count(request => request != wanted) >= TaskChanges.RunsKept
            ? (wanted, $"The task '{task.Name}' already has {TaskChanges.RunsKept} requests to run again.")
            : (wanted, null);
    }

    public static string DescribeHolder(StoredTask task) =>
        task.Settled().Last is { Outcome: TaskOutcome.Running } run
            ? $"{Subject(run.Occurrence)} is running on {run.Machine}."
            : $"The task is locked by {LockQueue.EntryOf(task.Claims[0])}.";

    private static TaskDecision DecideOnDue(TaskRecord record, TaskCall call, DateTime due, DateTime now)
    {
        var note = ScheduleNotes.With(record.Schedules, call, now)[0];
        var occurrences = new Occurrences(record, note, call.Schedule);
        if (due < occurrences.AfterRuns)
        {
            return DecideOnNewest(record, call, note, due, now);
        }

        if (due < occurrences.FirstOpen)
        {
            var next = occurrences.FirstOpen;
            return new(TaskVerdict.NotDue, next, $"The next occurrence is {TaskTimes.Show(next)}.");
        }

        return note.IsLate(due, now)
            ? new(TaskVerdict.TooLate, due, $"{Subject(due)} is missed, because it is too late to start.")
            : Attempt(record, due);
    }

    /// <summary>Decides while the newest run counts for the due occurrence.</summary>
    private static TaskDecision DecideOnNewest(
        TaskRecord record, TaskCall call, ScheduleNote note, DateTime due, DateTime now)
    {
        var run = record.Newest!;
        var subject = Subject(run.Occurrence);
        if (run.Outcome == TaskOutcome.Running)
        {
            return new(TaskVerdict.Busy, due, $"{subject} is running on {run.Machine}.");
        }

        if (run.Outcome == TaskOutcome.Succeeded)
        {
            return new(TaskVerdict.AlreadyDone, due, $"{subject} has succeeded on {run.Machine}.");
        }

        // A repetition that an administrator has requested must not start a series of further attempts.
        var hasSucceeded = Array.Exists(
            record.Runs, one => one.Occurrence == run.Occurrence && one.Outcome == TaskOutcome.Succeeded);
        var ending = run.Outcome == TaskOutcome.Failed ? "has failed" : "was interrupted";
        var result = $"{subject} {ending} on {run.Machine}";
        if (run.Attempt >= call.MaxAttempts || !(due < run.Next) || hasSucceeded)
        {
            return new(TaskVerdict.NoAttemptsLeft, due, $"{result}, and has no attempts left.");
        }

        return note.IsLate(run.Occurrence, now) || note.Excludes(run.Occurrence)
            ? new(TaskVerdict.TooLate, due, $"{result}, and it is too late for another attempt.")
            : Attempt(record, run.Occurrence);
    }

    private static TaskDecision Attempt(TaskRecord record, DateTime occurrence)
    {
        var made = record.LastAttemptAt(occurrence)?.Attempt ?? 0;
        return new(TaskVerdict.Run, occurrence, $"{Subject(occurrence)} ran on this machine.", made + 1);
    }

    private static string Subject(DateTime occurrence) => $"The occurrence {TaskTimes.Show(occurrence)}";
}
