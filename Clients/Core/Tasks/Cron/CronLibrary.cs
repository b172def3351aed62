using System;
using Cronos;
using TimeZoneConverter;

namespace Kv.Client.Core.Tasks;

/// <summary>The only code that uses the libraries for cron expressions and time zones. The module loads it
/// in a separate context, so its signatures have only types of .NET.</summary>
internal static class CronLibrary
{
    /// <returns>A function that finds the first matching time after a given time. It knows no time zone,
    /// so the times of any clock are passed as UTC.</returns>
    /// <exception cref="FormatException">The expression is invalid.</exception>
    public static Func<DateTime, DateTime?> Parse(string cron)
    {
        try
        {
            var format = cron.Split(' ').Length == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard;
            var expression = CronExpression.Parse(cron, format);
            return time => expression.GetNextOccurrence(time);
        }
        catch (MissingSeedException problem)
        {
            throw new FormatException(problem.Message, problem);
        }
    }

    /// <returns>The zone's IANA name and its rules.</returns>
    /// <exception cref="FormatException">The zone is unknown.</exception>
    public static (string Name, TimeZoneInfo Rules) FindZone(string zone)
    {
        // UTC also works in a container without a time zone database.
        if (zone.ToUpperInvariant() is "UTC" or "ETC/UTC")
        {
            return ("UTC", TimeZoneInfo.Utc);
        }

        var name = TZConvert.TryWindowsToIana(zone, out var converted) ? converted : zone;
        if (TZConvert.TryGetTimeZoneInfo(name, out var rules))
        {
            return (name, rules);
        }

        throw new FormatException(TZConvert.TryIanaToWindows(name, out _)
            ? $"This machine has no data for the time zone '{zone}'. Install or update the package tzdata."
            : $"The time zone '{zone}' is unknown. Use a name such as 'Europe/Berlin' or "
                + "'W. Europe Standard Time'.");
    }
}
