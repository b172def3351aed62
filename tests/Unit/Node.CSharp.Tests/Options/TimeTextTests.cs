using System.Globalization;
using Kv.Common.Options;
using Xunit;

namespace Kv.Node.Tests.Options;

public sealed class TimeTextTests
{
    private static readonly TimeZoneInfo Berlin = TimeZoneInfo.CreateCustomTimeZone("Berlin", TimeSpan.FromHours(1), "", "", "",
        [TimeZoneInfo.AdjustmentRule.CreateAdjustmentRule(DateTime.MinValue, DateTime.MaxValue.Date, TimeSpan.FromHours(1), LastSunday(3, 2), LastSunday(10, 3))]);

    [Theory]
    [InlineData("2026-12-11T13:05:00Z", "2026-12-11 13:05")]
    [InlineData("2026-12-11 13:05 UTC", "2026-12-11 13:05")]
    [InlineData("2026-12-11 1:05:00 PM utc", "2026-12-11 13:05")]
    [InlineData("2026-12-11 UTC", "2026-12-11 00:00")]
    [InlineData("2026/12/11 03:05", "2026-12-11 02:05")]
    [InlineData("12/22/2026 13:05", "2026-12-22 12:05")]
    [InlineData("12.12.2026 13:05", "2026-12-12 12:05")]
    [InlineData("11 Dec 2026 10:05", "2026-12-11 09:05")]
    [InlineData("2026-10-25 02:30+02:00", "2026-10-25 00:30")]
    public void A_time_with_one_meaning_is_accepted(string text, string utc) =>
        Assert.Equal(utc, TimeText.Parse(text, Berlin).UtcDateTime.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture));

    [Theory]
    [InlineData("11.12.2026 13:05", "day and month")]
    [InlineData("13:05 1/02/2026", "day and month")]
    [InlineData("01-12-26", "day and month")]
    [InlineData("2026-10-25 02:30", "clocks went back")]
    [InlineData("2026-03-29 02:30", "does not exist")]
    [InlineData("0001-01-01 00:00", "expected a time")]
    [InlineData("yesterday", "expected a time")]
    public void Others_are_refused(string text, string reason) =>
        Assert.Contains(reason, Assert.Throws<FormatException>(() => TimeText.Parse(text, Berlin)).Message, StringComparison.Ordinal);

    private static TimeZoneInfo.TransitionTime LastSunday(int month, int hour) =>
        TimeZoneInfo.TransitionTime.CreateFloatingDateRule(DateTime.MinValue.AddHours(hour), month, 5, DayOfWeek.Sunday);
}
