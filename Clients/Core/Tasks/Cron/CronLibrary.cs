using System;
using System.Linq;
using Cronos;
using TimeZoneConverter;

namespace Kv.Client.Core;

/// <summary>The only code that uses the libraries for cron expressions and time zones. The module loads it
/// in a separate context, so its signature has only types of .NET.</summary>
internal static class CronLibrary
{
    /// <returns>The zone's IANA name, and a function that finds the first occurrence after a time. All times
    /// are in UTC.</returns>
    /// <exception cref="FormatException">The expression or the zone is invalid.</exception>
    public static (string Zone, Func<DateTime, DateTime?> After) Parse(string cron, string zone)
    {
        var expression = ParseExpression(cron);
        var (name, rules) = FindZone(zone);
        return (name, time => expression.GetNextOccurrence(time, rules));
    }

    private static CronExpression ParseExpression(string cron)
    {
        var fields = cron.Split(' ').Length;
        if (fields is not (5 or 6) && cron.FirstOrDefault() != '@')
        {
            throw new FormatException($"The schedule '{cron}' is invalid. It needs five fields, as in "
                + "'30 1 * * *': minute, hour, day of the month, month and day of the week.");
        }

        try
        {
            return CronExpression.Parse(cron, fields == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard);
        }
        catch (Exception problem) when (problem is FormatException or MissingSeedException)
        {
            throw new FormatException($"The schedule '{cron}' is invalid. {problem.Message}", problem);
        }
    }

    private static (string Name, TimeZoneInfo Rules) FindZone(string zone)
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
