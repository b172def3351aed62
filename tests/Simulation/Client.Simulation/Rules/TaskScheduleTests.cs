using System.Globalization;
using Xunit;

namespace Kv.ClientSimulation;

public sealed class TaskScheduleTests
{
    private const string Nightly = "0 1 * * *";

    private static readonly DateTime NewYear = Time("2027-01-01 00:00");

    [Theory]
    [InlineData("", "UTC", "five fields")]
    [InlineData("0 1 * *", "UTC", "five fields")]
    [InlineData("0 1 * * *;", "UTC", "five fields")]
    [InlineData("0 24 * * *", "UTC", "Hours")]
    [InlineData("0 1 * * FUN", "UTC", "Days of week")]
    [InlineData("H 1 * * *", "UTC", "is invalid")]
    [InlineData("@often", "UTC", "is invalid")]
    [InlineData("0 0 30 2 *", "UTC", "never occurs")]
    [InlineData("@reboot", "UTC", "The start of one machine")]
    [InlineData("@every 5m", "UTC", "'*/5 * * * *'")]
    [InlineData("*/60 * * * *", "UTC", "starts again every hour")]
    [InlineData("0 0 */24 * * *", "UTC", "starts again every day")]
    [InlineData("0 0 12 * * ? *", "UTC", "Omit the year")]
    [InlineData("0 0 1 * 1", "UTC", "cron requires either")]
    [InlineData("0 0 */2 * 1", "UTC", "cron requires both")]
    [InlineData(Nightly, "Europe/Berln", "'Europe/Berln' is unknown")]
    [InlineData(Nightly, "", "'' is unknown")]
    public void An_invalid_schedule_names_the_mistake(string cron, string zone, string mistake) =>
        Assert.Contains(mistake, Assert.Throws<FormatException>(() => TaskSchedule.Of(cron, zone)).Message);

    [Theory]
    [InlineData("0 4 1,15 * 5", "0 4 1,15 * *; 0 4 * * 5", 73)]
    [InlineData("0 4 1,15 * 5", "0 4 1,15 * +5", 4)]
    [InlineData("0 30 6 ? * 6", "0 30 6 ? * FRI", 53)]
    [InlineData("0 30 6 ? * 6", "0 30 6 * * 6", 52)]
    [InlineData("0 0 9 ? * 2-6", "0 0 9 ? * MON-FRI", 261)]
    [InlineData("0 0 9 ? * 6#3", "0 0 9 ? * FRI#3", 12)]
    [InlineData("0 0 9 ? * 6L", "0 0 9 ? * FRIL", 12)]
    [InlineData("0 6 ? * 6", "0 6 ? * FRI", 53)]
    [InlineData("20 7 * * ? *", "20 7 * * *", 365)]
    [InlineData("0 18 ? * 2-6 *", "0 18 * * MON-FRI", 261)]
    public void An_ambiguous_schedule_is_refused_with_a_spelling_that_works(
        string cron, string clear, int count)
    {
        var message = Assert.Throws<FormatException>(() => TaskSchedule.Of(cron, "UTC")).Message;

        Assert.All(clear.Split("; "), spelling => Assert.Contains($"'{spelling}'", message));
        Assert.Equal(count, Between(TaskSchedule.Of(clear, "UTC"), NewYear, NewYear.AddYears(1)).Count);
    }

    [Fact]
    public void The_order_of_several_expressions_does_not_matter() => Assert.Equal(
        TaskSchedule.Of("0 4 1 * *;0  4 * * 5", "UTC").Cron,
        TaskSchedule.Of("0 4 * * 5; 0 4 1 * *", "UTC").Cron);

    [Fact]
    public void The_Windows_name_of_a_zone_means_the_same_as_its_IANA_name() =>
        Assert.Equal("Europe/Berlin", new TaskSchedule(Nightly, "W. Europe Standard Time").Zone);

    [Theory]
    [InlineData("30 1 * * *", "2027-03-28", "01:00")]
    [InlineData("30 1 * * *", "2027-10-31", "00:30")]
    [InlineData("0,30 1,2 * * *", "2027-03-28", "01:00 01:30")]
    [InlineData("30 * * * *", "2027-03-28", "00:30 01:00 01:30 02:30")]
    [InlineData("*/30 1 31 10 *", "2027-10-31", "00:00 00:30 01:00 01:30")]
    public void Ireland_has_the_same_occurrences_as_Britain(string cron, string day, string times)
    {
        foreach (var zone in (string[])["Europe/Dublin", "Europe/London"])
        {
            var found = Between(new(cron, zone), Time($"{day} 00:00"), Time($"{day} 03:00"));
            Assert.Equal(times, string.Join(' ', found.Select(time => $"{time:HH:mm}")));
        }
    }

    [Fact]
    public void In_every_zone_occurrences_advance_and_a_daily_task_has_one_per_day()
    {
        var chance = new Random(1);
        var zones = TimeZoneInfo.GetSystemTimeZones(skipSorting: true);
        Assert.Contains(zones, zone => zone.Id is "Africa/Casablanca" or "Morocco Standard Time");
        foreach (var zone in zones)
        {
            var first = NewYear.AddYears(chance.Next(5));
            // A skipped time late in the evening runs at midnight, which would be the next day.
            foreach (var hour in (int[])[0, 1, 2, chance.Next(3, 23)])
            {
                var daily = new TaskSchedule($"{chance.Next(60)} {hour} * * *", zone.Id);
                var days = Between(daily, first, first.AddYears(1))
                    .ConvertAll(time => (time + zone.GetUtcOffset(time)).Date);
                Assert.InRange(days.Count, 364, 367);
                var wrong = days.Zip(days.Skip(1)).Where(pair => pair.Second != pair.First.AddDays(1));
                Assert.Empty(wrong.Select(pair => $"'{daily.Cron}' in {zone.Id}: {pair}"));
            }
        }
    }

    [Theory]
    [InlineData("30 2 * * *", "Europe/Berlin")]
    [InlineData("0,30 2,3 * * *", "Europe/Berlin")]
    [InlineData("*/20 * * * *", "Europe/Berlin")]
    [InlineData("*/15 * * * *", "Europe/Dublin")]
    [InlineData("30 2 * * *; 0 3 * * SUN", "Africa/Casablanca")]
    [InlineData("30 1-3 * * *", "America/New_York")]
    [InlineData("0 0 * * *", "America/Santiago")]
    [InlineData("15 2 * * *", "Australia/Lord_Howe")]
    public void When_the_clocks_change_the_due_occurrence_is_the_one_that_was_next(string cron, string zone)
    {
        var (schedule, rules) = (new TaskSchedule(cron, zone), TimeZoneInfo.FindSystemTimeZoneById(zone));
        var due = schedule.After(NewYear);
        for (var time = due; time.Year == 2027; time = time.AddMinutes(10))
        {
            due = schedule.After(due) is var next && next <= time ? next : due;
            if (rules.GetUtcOffset(time.AddDays(-2)) != rules.GetUtcOffset(time.AddDays(2)))
            {
                Assert.Equal((time, due), (time, schedule.DueAt(time)));
            }
        }
    }

    private static DateTime Time(string text) =>
        DateTimeOffset.Parse($"{text}Z", CultureInfo.InvariantCulture).UtcDateTime;

    /// <summary>Includes the start, but not the end.</summary>
    private static List<DateTime> Between(TaskSchedule schedule, DateTime start, DateTime end)
    {
        List<DateTime> times = [];
        for (var time = start.AddSeconds(-1); schedule.After(time) is var next && next < end; time = next)
        {
            Assert.True(next > time, $"'{schedule.Cron}' in {schedule.Zone} does not advance from {time:s}.");
            times.Add(next);
        }

        return times;
    }
}
