namespace Kv.Client.Core.Tasks;

/// <summary>One or more cron expressions in a time zone. The occurrences are whole seconds in UTC.</summary>
internal sealed class TaskSchedule
{
    public const string DefaultZone = "UTC";

    /// <summary>Separates the expressions in the text of a schedule.</summary>
    public const string Separator = "; ";

    private const int LengthMax = 400;

    /// <summary>68 years. The rarest schedule, a weekday on February 29, occurs at least every 40.</summary>
    private const long SearchSecondsMax = 1L << 31;

    private static readonly DateTime AnyTime = new(2000, 1, 1, 0, 0, 0, DateTimeKind.Utc);
    private static readonly DateTime Never = new(9000, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private readonly WallClock[] _clocks;

    /// <summary>Opens a stored schedule, which may have an ambiguous spelling.</summary>
    /// <exception cref="FormatException">An expression or the zone is invalid.</exception>
    public TaskSchedule(string cron, string zone)
    {
        var expressions = Split(cron);
        // The order of the expressions must not make two machines disagree.
        var texts = expressions.Select(one => one.Text).Distinct();
        Cron = string.Join(Separator, texts.OrderBy(text => text, StringComparer.Ordinal));
        (Zone, var rules) = CronLibrary.FindZone(zone);
        _clocks = Array.ConvertAll(expressions, expression => ClockOf(expression, rules));
    }

    public string Cron { get; }

    public string Zone { get; }

    /// <summary>Reads the schedule that a user has given.</summary>
    /// <exception cref="FormatException">An expression is invalid or ambiguous, or the zone is
    /// unknown.</exception>
    public static TaskSchedule Of(string cron, string zone)
    {
        Array.ForEach(Split(cron), expression => expression.RequireUnambiguous());
        return new(cron, zone);
    }

    public DateTime After(DateTime time)
    {
        var first = Never;
        foreach (var clock in _clocks)
        {
            first = TaskTimes.Earlier(first, clock.After(WholeSeconds(time)) ?? Never);
        }

        return first;
    }

    /// <summary>Returns the latest occurrence that is due at a time.</summary>
    /// <remarks>It searches with <see cref="After"/>, so both methods agree on every occurrence.</remarks>
    public DateTime DueAt(DateTime time)
    {
        // No occurrence lies after "end" and until the time.
        var (end, found) = (time, Never);
        for (var seconds = 128L; found > time; seconds *= 16)
        {
            if (seconds > SearchSecondsMax)
            {
                return WholeSeconds(time).AddSeconds(-SearchSecondsMax);
            }

            var start = time.AddSeconds(-seconds);
            found = After(start);
            end = found > time ? start : end;
        }

        while (After(found) is var next && next <= time)
        {
            var middle = next.AddTicks((end - next).Ticks / 2);
            var later = After(middle);
            (found, end) = later <= time ? (later, end) : (next, middle);
        }

        return found;
    }

    public DateTime Before(DateTime time) => DueAt(time.AddTicks(-1));

    private static CronText[] Split(string cron) => cron.Length <= LengthMax
        ? Array.ConvertAll(cron.Split(Separator[0]), text => new CronText(text))
        : throw new FormatException($"The schedule is longer than {LengthMax} characters.");

    private static WallClock ClockOf(CronText expression, TimeZoneInfo zone)
    {
        var match = expression.Parse();
        if (match(AnyTime) is null)
        {
            throw new FormatException(
                $"The schedule '{expression.Text}' never occurs. Check its day and month.");
        }

        return new(zone, match, expression.IsInterval);
    }

    private static DateTime WholeSeconds(DateTime time) =>
        new(time.Ticks - (time.Ticks % TimeSpan.TicksPerSecond), DateTimeKind.Utc);
}
