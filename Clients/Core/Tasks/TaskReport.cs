namespace Kv.Client.Core.Tasks;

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

    /// <summary>The task has never run, and no occurrence is due.</summary>
    Scheduled,
    Suspended,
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

    /// <summary>Oldest first, including the missed occurrences and the latest attempt that was given back.
    /// A listing has only some of them.</summary>
    public TaskRun[] Runs { get; init; } = [];

    public TaskRun? Last { get; init; }

    /// <summary>The occurrence that runs next. It is in the past if it waits for a call, and null while the
    /// task is suspended.</summary>
    public DateTime? Next { get; init; }

    public TaskSuspension? Suspension { get; init; }

    public bool IsHealthy => State is TaskState.Succeeded or TaskState.Running or TaskState.Due
        or TaskState.Scheduled or TaskState.Suspended;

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
            Runs = WithGivenBack(record.Runs, record.GivenBack),
            Last = record.Last,
            Suspension = record.Suspension,
        };
        Occurrences occurrences;
        try
        {
            occurrences = new(record, report.Schedule, report.Schedule.Parse());
        }
        catch (FormatException problem)
        {
            return report with { Detail = problem.Message };
        }

        var next = occurrences.Next(now);
        var missed = occurrences.Missed(next);
        var findings = Judge(record, missed.LastOrDefault(), next, now, grace).ToList();
        var remarks = findings.Select(finding => finding.Reason).Concat(report.Remarks(task));
        return report with
        {
            State = findings[0].State,
            Detail = string.Join(" ", remarks.OfType<string>().Select(Sentence)),
            Runs = WithGivenBack([.. record.Runs, .. missed], record.GivenBack),
            Next = record.Suspension is null ? next : null,
        };
    }

    private static string Sentence(string text) => text.TrimEnd('.') + ".";

    private static TaskRun[] WithGivenBack(TaskRun[] runs, TaskRun? givenBack)
    {
        if (givenBack is null)
        {
            return runs;
        }

        var earlier = runs.TakeWhile(run => (run.Start ?? run.Occurrence) < givenBack.Start).Count();
        return [.. runs.Take(earlier), givenBack, .. runs.Skip(earlier)];
    }

    /// <summary>Returns the last missed occurrence, unless the run after it has started before a time. That
    /// run may start within seconds, and a monitor must still see the gap.</summary>
    private static TaskRun? RecentlyMissed(TaskRecord record, DateTime since)
    {
        if (record.LastMissed is not { } missed || record.FirstAfter(missed)?.Start < since)
        {
            return null;
        }

        return record.LastAttemptAt(missed.Occurrence) is null ? missed : null;
    }

    /// <summary>Returns all that applies to a task. The first finding is its state, and the reasons of all
    /// are shown, so that no problem hides another.</summary>
    /// <param name="missed">The last occurrence that was missed since the record was written.</param>
    private static IEnumerable<(TaskState State, string? Reason)> Judge(
        TaskRecord record, TaskRun? missed, DateTime next, DateTime now, TimeSpan grace)
    {
        var isRunning = record.Last?.Outcome == TaskOutcome.Running;
        var waited = now - TaskTimes.Later(next, record.Resumed ?? next);
        var isBehind = record.Suspension is null && (missed is not null || waited > grace);
        if (record.Suspension is { } suspension)
        {
            yield return (TaskState.Suspended, $"{suspension}");
        }
        else if (missed is not null)
        {
            yield return Miss(missed);
        }
        else if (isBehind)
        {
            yield return (TaskState.Overdue, $"The occurrence {TaskTimes.Show(next)} has not started.");
        }

        TaskRun?[] recent = isRunning ? [] : [record.Last, record.Newest];
        var bad = Array.Find(recent, run => run?.Outcome is TaskOutcome.Failed or TaskOutcome.Interrupted);
        if (bad is not null)
        {
            var state = bad.Outcome == TaskOutcome.Failed ? TaskState.Failed : TaskState.Interrupted;
            var isState = !isBehind && record.Suspension is null;
            yield return (state, isState ? bad.Error : $"The last run did not succeed: {bad.Error}");
        }

        if (missed is null && RecentlyMissed(record, now - grace) is { } earlier)
        {
            yield return Miss(earlier);
        }

        if (isRunning)
        {
            yield return (TaskState.Running, null);
        }

        if (next <= now || record.Requests.Length > 0)
        {
            yield return (TaskState.Due, null);
        }

        yield return (record.Last is null ? TaskState.Scheduled : TaskState.Succeeded, null);

        static (TaskState, string) Miss(TaskRun run) =>
            (TaskState.Missed, $"The occurrence {TaskTimes.Show(run.Occurrence)} did not run.");
    }

    private IEnumerable<string> Remarks(StoredTask task)
    {
        if (task.Claims.Length > 0)
        {
            yield return TaskRules.DescribeHolder(task);
        }

        if (task.Record!.GivenBack is { } givenBack && !(Last?.Start >= givenBack.Start))
        {
            yield return $"{givenBack.Machine} could not start the task: {givenBack.Error}";
        }

        if (task.Record.Requests is { Length: > 0 } requests)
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
