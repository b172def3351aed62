namespace Kv.Client.Core;

internal enum TaskState
{
    Succeeded,
    Running,

    /// <summary>An occurrence waits for the next call.</summary>
    Due,

    /// <summary>An occurrence has waited for longer than the grace period, but can still run.</summary>
    Overdue,
    Missed,
    Failed,
    Interrupted,

    /// <summary>The reader cannot evaluate the record or its schedule.</summary>
    Unknown,
}

/// <summary>What all readers show about a task. They compute it from the record and the cluster's time, so it
/// is also right while all runners are down.</summary>
/// <param name="Detail">Explains the state in complete sentences; empty if there is nothing to add.</param>
internal sealed record TaskReport(string Name, TaskState State, string Detail)
{
    public static readonly TimeSpan DefaultGrace = TimeSpan.FromHours(1);

    public ScheduleNote? Schedule { get; init; }

    /// <summary>The schedules of the machines that disagree.</summary>
    public ScheduleNote[] OtherSchedules { get; init; } = [];

    /// <summary>Oldest first, including the missed occurrences.</summary>
    public TaskRun[] Runs { get; init; } = [];

    public TaskRun? Last { get; init; }

    /// <summary>The occurrence that runs next. It is in the past if it waits for a call.</summary>
    public DateTime? Next { get; init; }

    public bool IsHealthy => State is TaskState.Succeeded or TaskState.Running or TaskState.Due;

    /// <param name="grace">How long an occurrence may wait for a call before it is overdue.</param>
    public static TaskReport Of(StoredTask task, DateTime now, TimeSpan grace)
    {
        if (task.Record is null)
        {
            return new(task.Name, TaskState.Unknown, task.Unreadable);
        }

        var record = task.Settled();
        var report = new TaskReport(task.Name, TaskState.Unknown, "")
        {
            Schedule = record.Schedules[0],
            OtherSchedules = [.. ScheduleNotes.Recent(record.Schedules.Skip(1), now)],
            Runs = record.Runs,
            Last = record.Last,
        };
        TaskSchedule schedule;
        try
        {
            schedule = report.Schedule.Parse();
        }
        catch (FormatException problem)
        {
            return report with { Detail = problem.Message };
        }

        var due = schedule.DueAt(now);
        var open = Occurrences.FirstOpen(record, schedule) ?? due;
        var next = open > due ? open : due;
        var missed = Occurrences.Missed(record, schedule, due);
        var reported = missed.LastOrDefault() ?? RecentlyMissed(record, now - grace);
        var (state, reason) = Judge(record, reported, next, now - next, grace);
        var remarks = report.Remarks(task).Prepend(reason).OfType<string>();
        return report with
        {
            State = state,
            Detail = string.Join(" ", remarks.Select(Sentence)),
            Runs = [.. record.Runs, .. missed],
            Next = next,
        };
    }

    private static string Sentence(string text) => text.TrimEnd('.') + ".";

    /// <summary>Returns the last missed occurrence if the run after it has started since a time. That run may
    /// start within seconds, and a monitor must still see the gap.</summary>
    private static TaskRun? RecentlyMissed(TaskRecord record, DateTime since)
    {
        var index = Array.FindLastIndex(record.Runs, run => run.Outcome == TaskOutcome.Missed);
        if (index < 0 || index + 1 == record.Runs.Length || record.Runs[index + 1].Start < since)
        {
            return null;
        }

        var missed = record.Runs[index];
        var hasRunSince = record.Runs.Any(run => run.Occurrence == missed.Occurrence && run.Attempt > 0);
        return hasRunSince ? null : missed;
    }

    /// <summary>A run that hangs must not hide the occurrences that it blocks, and an occurrence that is due
    /// must not hide a failure.</summary>
    private static (TaskState State, string? Reason) Judge(
        TaskRecord record, TaskRun? missed, DateTime next, TimeSpan waited, TimeSpan grace)
    {
        if (missed is not null)
        {
            return (TaskState.Missed, $"The occurrence {TaskTimes.Show(missed.Occurrence)} did not run.");
        }

        if (waited > grace)
        {
            return (TaskState.Overdue, $"The occurrence {TaskTimes.Show(next)} has not started.");
        }

        if (record.Last?.Outcome == TaskOutcome.Running)
        {
            return (TaskState.Running, null);
        }

        TaskRun?[] recent = [record.Last, record.Newest];
        var bad = Array.Find(recent, run => run?.Outcome is TaskOutcome.Failed or TaskOutcome.Interrupted);
        if (bad is not null)
        {
            return (bad.Outcome == TaskOutcome.Failed ? TaskState.Failed : TaskState.Interrupted, bad.Error);
        }

        var isWaiting = waited >= TimeSpan.Zero || record.Requests.Length > 0;
        return (isWaiting ? TaskState.Due : TaskState.Succeeded, null);
    }

    private IEnumerable<string> Remarks(StoredTask task)
    {
        if (task.Claims.Length > 0)
        {
            yield return TaskRules.DescribeHolder(task);
        }

        if (task.Record!.Requests is { Length: > 0 } requests)
        {
            yield return $"Requested to run again: {string.Join(", ", requests.Select(TaskTimes.Show))}.";
        }

        if (OtherSchedules.Length > 0)
        {
            var all = OtherSchedules.Prepend(Schedule);
            yield return $"Different schedules were used within a day: {string.Join(", ", all)}.";
        }
    }
}
