namespace Kv.Client.Core;

internal enum TaskOutcome
{
    Running,
    Succeeded,
    Failed,

    /// <summary>The runner was stopped, died or lost its lock, so nobody knows how far the run got.</summary>
    Interrupted,
    Missed,
}

/// <summary>One attempt at an occurrence, or an occurrence that nobody has attempted.</summary>
internal sealed record TaskRun(DateTime Occurrence, TaskOutcome Outcome)
{
    /// <summary>Counts from 1; 0 for a missed occurrence.</summary>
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
/// <param name="First">The occurrence that was due at the first call. No earlier one counts as
/// missed.</param>
/// <param name="Seen">The time of a recent call.</param>
internal sealed record ScheduleNote(string Cron, string Zone, string Machine, DateTime First, DateTime Seen)
{
    public bool Describes(TaskSchedule schedule) =>
        Cron == schedule.Cron && Zone.Equals(schedule.Zone, StringComparison.OrdinalIgnoreCase);

    /// <exception cref="FormatException">This machine cannot evaluate the schedule.</exception>
    public TaskSchedule Parse() => new(Cron, Zone);

    public override string ToString() => $"'{Cron}' ({Zone}) on {Machine}";
}

/// <summary>All that the cluster stores about a task. It is one key, so each change is atomic.</summary>
/// <param name="Schedules">The schedules in use. Readers follow the first, which was seen last.</param>
/// <param name="Runs">In the order in which they were recorded.</param>
/// <param name="Requests">The occurrences that an administrator wants to run again.</param>
internal sealed record TaskRecord(ScheduleNote[] Schedules, TaskRun[] Runs, DateTime[] Requests)
{
    public static readonly TaskRecord Empty = new([], [], []);

    /// <summary>The last attempt at the latest occurrence that has started.</summary>
    public TaskRun? Newest => Runs.Where(run => run.Attempt > 0)
        .OrderBy(run => run.Occurrence).ThenBy(run => run.Attempt).LastOrDefault();

    /// <summary>The run that has started last. It may repeat an old occurrence.</summary>
    public TaskRun? Last => Runs.LastOrDefault(run => run.Attempt > 0);
}
