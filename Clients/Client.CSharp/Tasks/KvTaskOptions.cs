namespace Kv.Client;

/// <summary>When a scheduled task runs.</summary>
/// <param name="schedule">A cron expression, such as <c>30 1 * * *</c>. With six fields, the first is the
/// second.</param>
public sealed class KvTaskOptions(string schedule)
{
    /// <summary>The cron expression.</summary>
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

    /// <exception cref="ArgumentException">The name, the schedule or the time zone is invalid.</exception>
    internal TaskCall ToCall(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        try
        {
            return new(TaskKeys.Check(name), new(Schedule, TimeZone), MaxAttempts, LockNote.OfProcess(null));
        }
        catch (FormatException problem)
        {
            throw new ArgumentException(problem.Message, problem);
        }
    }
}
