namespace Kv.Client.Core;

/// <summary>A cron expression in a time zone. Its occurrences are whole seconds in UTC.</summary>
internal sealed class TaskSchedule
{
    public const string DefaultZone = "UTC";

    private const int LengthMax = 400;

    /// <summary>68 years. The rarest schedule, a weekday on February 29, occurs at least every 40.</summary>
    private const long SearchSecondsMax = 1L << 31;

    private static readonly DateTime AnyTime = new(2000, 1, 1, 0, 0, 0, DateTimeKind.Utc);
    private static readonly DateTime Never = new(9000, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private readonly Func<DateTime, DateTime?> _after;

    /// <exception cref="FormatException">The expression or the zone is invalid.</exception>
    public TaskSchedule(string cron, string zone)
    {
        Cron = string.Join(" ", cron.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        if (Cron.Length > LengthMax)
        {
            throw new FormatException($"The schedule is longer than {LengthMax} characters.");
        }

        (Zone, _after) = CronLibrary.Parse(Cron, zone);
        if (_after(AnyTime) is null)
        {
            throw new FormatException($"The schedule '{Cron}' never occurs. Check its day and month.");
        }
    }

    public string Cron { get; }

    public string Zone { get; }

    public DateTime After(DateTime time) => _after(WholeSeconds(time)) ?? Never;

    /// <summary>Returns the latest occurrence that is due at a time.</summary>
    /// <remarks>This is a binary search with <see cref="After"/>. When the clocks go forward, the backward
    /// search of Cronos 0.13 finds other occurrences than its forward search.</remarks>
    public DateTime DueAt(DateTime time)
    {
        // An occurrence lies within the last "far" seconds, but none within the last "near" seconds.
        var (near, far) = (0L, 1L);
        while (far < SearchSecondsMax && !IsWithin(far))
        {
            (near, far) = (far, far * 2);
        }

        while (far - near > 1)
        {
            var middle = (near + far) / 2;
            (near, far) = IsWithin(middle) ? (near, middle) : (middle, far);
        }

        return WholeSeconds(time).AddSeconds(-near);

        bool IsWithin(long seconds) => After(WholeSeconds(time).AddSeconds(-seconds)) <= time;
    }

    public DateTime Before(DateTime time) => DueAt(time.AddTicks(-1));

    private static DateTime WholeSeconds(DateTime time) =>
        new(time.Ticks - (time.Ticks % TimeSpan.TicksPerSecond), DateTimeKind.Utc);
}
