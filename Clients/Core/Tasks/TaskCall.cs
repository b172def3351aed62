using Kv.Client.Core.Host;
using Kv.Client.Core.Locks;

namespace Kv.Client.Core.Tasks;

/// <summary>What a machine asks for when it calls a task.</summary>
internal sealed record TaskCall(string Name, TaskSchedule Schedule, int MaxAttempts, LockNote Caller)
{
    public const int AttemptsMax = 100;

    /// <summary>The maximum of a deadline or a time limit, which every timer can measure.</summary>
    private const int DaysMax = 21;

    /// <inheritdoc cref="ScheduleNote.StartWithin"/>
    /// <exception cref="FormatException">The time is out of range.</exception>
    public TimeSpan? StartWithin
    {
        get;
        init => field = Check(value, "The time within which a task must start");
    }

    /// <summary>How long a run may take; null for no limit.</summary>
    /// <exception cref="FormatException">The time is out of range.</exception>
    public TimeSpan? TimeLimit
    {
        get;
        init => field = Check(value, "The time limit of a task");
    }

    /// <summary>Whether the call runs the latest occurrence even if it is old, late or done.</summary>
    public bool RunsNow { get; init; }

    public string Machine => TaskRecordText.Cut(Caller.Machine ?? "");

    private static TimeSpan? Check(TimeSpan? time, string subject)
    {
        if (time < TimeSpan.FromSeconds(1) || time > TimeSpan.FromDays(DaysMax))
        {
            throw new FormatException($"{subject} must be between 1 second and {DaysMax} days.");
        }

        return time is { } given ? TimeSpan.FromSeconds(Durations.WholeSeconds(given)) : null;
    }
}
