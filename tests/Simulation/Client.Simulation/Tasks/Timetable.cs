namespace Kv.ClientSimulation;

/// <summary>A schedule, with its occurrences computed without the cron library.</summary>
/// <param name="Period">For a schedule with a fixed interval; null for fixed times of day.</param>
internal sealed record Timetable(string Cron, TimeSpan? Period, params TimeSpan[] LocalTimes)
{
    public const string ZoneName = "Europe/Berlin";

    public static readonly TimeZoneInfo Zone = TimeZoneInfo.FindSystemTimeZoneById(ZoneName);

    /// <summary>The clocks go from 02:00 to 03:00, and from 03:00 back to 02:00.</summary>
    public static readonly DateTime[] ClockChanges =
        [new(2027, 3, 28, 1, 0, 0, DateTimeKind.Utc), new(2027, 10, 31, 1, 0, 0, DateTimeKind.Utc)];

    public TaskSchedule Schedule { get; } = new(Cron, ZoneName);

    public bool IsDaily => LocalTimes.Length == 1;

    public static Timetable EverySeconds(int seconds) =>
        new($"*/{seconds} * * * * *", TimeSpan.FromSeconds(seconds));

    public static Timetable At(int minute, params int[] hours) => new(
        $"{minute} {string.Join(',', hours)} * * *", null,
        [.. hours.Select(hour => new TimeSpan(hour, minute, 0))]);

    /// <summary>Includes both bounds.</summary>
    public List<DateTime> Between(DateTime from, DateTime to)
    {
        List<DateTime> times = [];
        if (Period is { } period)
        {
            for (var time = from.AddTicks(-(from.Ticks % period.Ticks)); time <= to; time += period)
            {
                times.Add(time);
            }
        }

        for (var day = from.Date.AddDays(-1); day <= to.AddDays(1); day = day.AddDays(1))
        {
            times.AddRange(LocalTimes.Select(time => ToUtc(new DateTime((day + time).Ticks))));
        }

        return [.. times.Distinct().Where(time => time >= from && time <= to)];
    }

    /// <summary>A skipped time runs at the next valid one, and a repeated time runs the first time.</summary>
    private static DateTime ToUtc(DateTime local)
    {
        while (Zone.IsInvalidTime(local))
        {
            local = local.AddMinutes(1);
        }

        var offset = Zone.IsAmbiguousTime(local)
            ? Zone.GetAmbiguousTimeOffsets(local).Max()
            : Zone.GetUtcOffset(local);
        return new DateTimeOffset(local, offset).UtcDateTime;
    }
}
