using Kv.Client.Core.Keys;
using Kv.Client.Core.Locks;
using Kv.Client.Core.Tasks;

namespace Kv.Client;

/// <summary>When a scheduled task runs.</summary>
/// <param name="schedule">A cron expression, such as <c>30 1 * * *</c>. With six fields, the first is the
/// second.</param>
public sealed class KvTaskOptions(string schedule)
{
    /// <summary>Creates the options of a task that is due at the times of several cron
    /// expressions.</summary>
    public KvTaskOptions(string schedule, params IEnumerable<string> otherSchedules)
        : this(string.Join(TaskSchedule.Separator, otherSchedules.Prepend(schedule)))
    {
    }

    /// <summary>The cron expression. Several are separated by semicolons.</summary>
    public string Schedule { get; } = schedule ?? throw new ArgumentNullException(nameof(schedule));

    /// <summary>The IANA or Windows name of the schedule's time zone. The default is UTC.</summary>
    public string TimeZone
    {
        get;
        init => field = value ?? throw new ArgumentNullException(nameof(TimeZone));
    } = TaskSchedule.DefaultZone;

    /// <summary>How often an occurrence may start, from 1 to 100. With the default of 1, a run that fails or
    /// is interrupted is not repeated.</summary>
    public int MaxAttempts
    {
        get;
        init => field = value is >= 1 and <= TaskCall.AttemptsMax
            ? value
            : throw new ArgumentOutOfRangeException(
                nameof(MaxAttempts), value, $"MaxAttempts must be between 1 and {TaskCall.AttemptsMax}");
    } = 1;

    /// <summary>How late an occurrence may start, up to 21 days. A later one is missed. By default, it may
    /// start until the next one is due.</summary>
    public TimeSpan? StartWithin { get; init; }

    /// <summary>How long a run may take, up to 21 days. The token of a longer run is canceled, and the run
    /// has failed. By default, there is no limit.</summary>
    public TimeSpan? TimeLimit { get; init; }

    /// <exception cref="ArgumentException">The name or an option is invalid.</exception>
    internal TaskCall ToCall(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        try
        {
            var schedule = TaskSchedule.Of(Schedule, TimeZone);
            return new(TaskKeys.Check(name), schedule, MaxAttempts, LockNote.OfProcess(null))
            {
                StartWithin = StartWithin,
                TimeLimit = TimeLimit,
            };
        }
        catch (FormatException problem)
        {
            throw new ArgumentException(problem.Message, problem);
        }
    }
}
