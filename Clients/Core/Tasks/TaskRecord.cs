using Kv.Client.Core.Host;

namespace Kv.Client.Core.Tasks;

internal enum TaskOutcome
{
    Running,
    Succeeded,
    Failed,

    /// <summary>The runner was stopped, died or lost its lock, so nobody knows how far the run got.</summary>
    Interrupted,
    Missed,

    /// <summary>A machine could not start the program, and has given the attempt back.</summary>
    NotStarted,
}

/// <summary>One attempt at an occurrence, or an occurrence that nobody has attempted.</summary>
internal sealed record TaskRun(DateTime Occurrence, TaskOutcome Outcome)
{
    /// <summary>The position among all runs of the task, which decides its page.</summary>
    public long Number { get; init; }

    /// <summary>Counts from 1; 0 if nothing has run.</summary>
    public int Attempt { get; init; }

    /// <summary>The following occurrence in the schedule of the runner.</summary>
    public DateTime? Next { get; init; }

    public string? Machine { get; init; }

    public DateTime? Start { get; init; }

    /// <summary>Null if the run continues, or if its runner has not reported an end.</summary>
    public DateTime? End { get; init; }

    public string? Error { get; init; }

    /// <summary>The lease of the runner's lock, which identifies the run.</summary>
    public long Lease { get; init; }
}

/// <summary>A schedule with which a machine has called the task.</summary>
/// <param name="Since">The time of the first call, or the time when the task was resumed.</param>
/// <param name="Seen">The time of a recent call.</param>
internal sealed record ScheduleNote(string Cron, string Zone, string Machine, DateTime Since, DateTime Seen)
{
    /// <summary>How late an occurrence may start; null for any time before the next one.</summary>
    public TimeSpan? StartWithin { get; init; }

    public bool Describes(TaskSchedule schedule) =>
        Cron == schedule.Cron && Zone.Equals(schedule.Zone, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns whether an occurrence is too late to start.</summary>
    public bool IsLate(DateTime occurrence, DateTime now) => now - occurrence > StartWithin;

    /// <summary>Returns whether an occurrence was already over when the schedule began. It neither runs nor
    /// counts as missed.</summary>
    public bool Excludes(DateTime occurrence) =>
        Since - occurrence > TaskReport.DefaultGrace || IsLate(occurrence, Since);

    /// <exception cref="FormatException">This machine cannot evaluate the schedule.</exception>
    public TaskSchedule Parse() => new(Cron, Zone);

    public override string ToString() => $"'{Cron}' ({Zone}) on {Machine}";
}

/// <summary>Who has suspended a task, as the client has reported it.</summary>
internal sealed record TaskSuspension(DateTime Time, string Author, string? Comment)
{
    public override string ToString() => $"{Author} suspended the task at {TaskTimes.Show(Time)}"
        + (Comment is null ? "." : $": {Comment}");
}

/// <summary>All that the cluster stores about a task, except for its output. One transaction writes all its
/// keys, so each change is atomic.</summary>
/// <param name="Schedules">The schedules in use. Readers follow the first, which was seen last.</param>
/// <param name="Runs">In the order in which they were recorded.</param>
/// <param name="Requests">The occurrences that an administrator wants to run again.</param>
internal sealed record TaskRecord(ScheduleNote[] Schedules, TaskRun[] Runs, DateTime[] Requests)
{
    public static readonly TaskRecord Empty = new([], [], []);

    public TaskSuspension? Suspension { get; init; }

    /// <summary>When the latest suspension ended. No earlier occurrence becomes a missed one.</summary>
    public DateTime? Resumed { get; init; }

    /// <summary>The latest attempt that was given back. It is not among the runs, so a broken machine that
    /// calls every minute cannot push them out of the record.</summary>
    public TaskRun? GivenBack { get; init; }

    /// <summary>The last attempt at the latest occurrence that has started.</summary>
    public TaskRun? Newest => Runs.Where(run => run.Attempt > 0)
        .OrderBy(run => run.Occurrence).ThenBy(run => run.Attempt).LastOrDefault();

    /// <summary>The run that has started last. It may repeat an old occurrence.</summary>
    public TaskRun? Last => Runs.LastOrDefault(run => run.Attempt > 0);

    public TaskRun? LastMissed => Runs.LastOrDefault(run => run.Outcome == TaskOutcome.Missed);

    /// <summary>The runs from which the task's state follows. A listing reads only these.</summary>
    public IEnumerable<TaskRun> Decisive
    {
        get
        {
            TaskRun?[] wanted = [Runs.LastOrDefault(), Last, Newest];
            if (LastMissed is { } missed)
            {
                wanted = [.. wanted, missed, FirstAfter(missed), LastAttemptAt(missed.Occurrence)];
            }

            return Runs.Where(run => Array.Exists(wanted, one => ReferenceEquals(one, run)));
        }
    }

    public TaskRun? FirstAfter(TaskRun earlier) => Array.Find(Runs, run => run.Number > earlier.Number);

    public TaskRun? LastAttemptAt(DateTime occurrence) =>
        Runs.LastOrDefault(run => run.Occurrence == occurrence && run.Attempt > 0);
}
