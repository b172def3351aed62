using System.Globalization;
using System.Text.RegularExpressions;

namespace Kv.Common.Options;

/// <summary>Parses a time that a user has typed, unless it has two meanings.</summary>
internal static partial class TimeText
{
    /// <param name="zone">The zone of a time without an offset.</param>
    /// <exception cref="FormatException">The text is not exactly one time.</exception>
    public static DateTimeOffset Parse(string text, TimeZoneInfo zone, string examples = "2026-12-22T13:05:00Z")
    {
        text = UtcSuffix().Replace(text, " +00:00");
        if (!DateTime.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out var time) || time.Year is 1 or 9999)
        {
            throw new FormatException($"expected a time such as {examples}");
        }

        return DayOrMonthFirst().IsMatch(text) ? throw new FormatException("the order of day and month is ambiguous: write the date like 2026-12-22")
            : time.Kind == DateTimeKind.Utc ? time
            : zone.IsAmbiguousTime(time) ? throw new FormatException("this local time is ambiguous, because the clocks went back: add an offset such as +02:00, or UTC")
            : zone.IsInvalidTime(time) ? throw new FormatException("this local time does not exist, because the clocks went forward")
            : new DateTimeOffset(time, zone.GetUtcOffset(time));
    }

    [GeneratedRegex(@"\s*UTC\s*$", RegexOptions.IgnoreCase)]
    private static partial Regex UtcSuffix();

    /// <summary>A date that begins with two different numbers up to 12.</summary>
    [GeneratedRegex(@"(?<!\d{4}[-./ ]+)(?<![\w:./+-])0?(1[0-2]|[1-9])[-./, ]+(?!0?\1\b)0?(1[0-2]|[1-9])(?![\d:])(?!\s*[AaPp][Mm])")]
    private static partial Regex DayOrMonthFirst();
}
