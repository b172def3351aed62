using System.Globalization;
using System.Text.RegularExpressions;

namespace Kv.Client.Core.Tasks;

/// <summary>The spelling of one cron expression. Cron, Quartz and AWS give some spellings different
/// meanings, so Kv refuses those.</summary>
internal sealed class CronText
{
    /// <summary>Before the day of the week, it means that the day of the month must also match.</summary>
    private const char Both = '+';

    private static readonly string[] QuartzDays = ["", "SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"];

    private readonly string[] _fields;

    public CronText(string text)
    {
        _fields = text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        Text = string.Join(" ", _fields);
    }

    public string Text { get; }

    /// <summary>Whether the time of day has *, a range or a step, so that the schedule keeps running
    /// through an hour that is repeated.</summary>
    public bool IsInterval => IsMacro
        ? Text.ToUpperInvariant() is "@HOURLY" or "@EVERY_MINUTE" or "@EVERY_SECOND"
        : _fields.Take(DayIndex).Any(text => text.IndexOfAny(['*', '?', '-', '/']) >= 0);

    private bool IsMacro => Text.FirstOrDefault() == '@';

    private int DayIndex => _fields.Length - 3;

    private int WeekdayIndex => _fields.Length - 1;

    private string Weekday => _fields[WeekdayIndex];

    /// <inheritdoc cref="CronLibrary.Parse"/>
    public Func<DateTime, DateTime?> Parse()
    {
        try
        {
            if (FindMistake() is { } mistake)
            {
                throw new FormatException(mistake);
            }

            return CronLibrary.Parse(With(WeekdayIndex, Weekday.TrimStart(Both)));
        }
        catch (FormatException problem)
        {
            throw new FormatException($"The schedule '{Text}' is invalid. {problem.Message}", problem);
        }
    }

    /// <exception cref="FormatException">Another program gives the expression another meaning.</exception>
    public void RequireUnambiguous()
    {
        if (!IsMacro && _fields.Length is 5 or 6 && FindAmbiguity() is { } ambiguity)
        {
            throw new FormatException($"The schedule '{Text}' is ambiguous. {ambiguity}");
        }
    }

    private static bool IsAny(string text) => text is "*" or "?";

    /// <summary>Quartz and AWS count the days of the week from 1 for Sunday. A number after # or / is not a
    /// day.</summary>
    private static string NameQuartzDays(string weekday) => Regex.Replace(
        weekday, "(?<![#/0-9])[1-7](?![0-9])", day => QuartzDays[day.Value[0] - '0']);

    private string? FindMistake()
    {
        if (Text.Equals("@reboot", StringComparison.OrdinalIgnoreCase))
        {
            return "The start of one machine is not a time that all machines share. Leave this job in the "
                + "machine's own scheduler.";
        }

        if (IsMacro && _fields[0].Equals("@every", StringComparison.OrdinalIgnoreCase))
        {
            return "@every counts from the start of a program, so machines would not agree on its times. "
                + "Write fixed times, such as '*/5 * * * *' for every five minutes.";
        }

        if (IsMacro)
        {
            return null;
        }

        if (_fields.Length is not (5 or 6))
        {
            var year = _fields.Length == 7 ? " Omit the year of a Quartz schedule." : "";
            return "It needs five fields, as in '30 1 * * *': minute, hour, day of the month, month and day "
                + $"of the week.{year}";
        }

        return FindLongStep(DayIndex - 2, 60, "minutes", "hour", "'0 * * * *' runs once per hour")
            ?? FindLongStep(DayIndex - 1, 24, "hours", "day", "'0 0 * * *' runs once per day");
    }

    private string? FindLongStep(int index, int size, string unit, string period, string example)
    {
        var isLong = _fields[index].Split('/') is { Length: 2 } parts
            && int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var step)
            && step >= size;
        return isLong
            ? $"A step of {unit} starts again every {period}, so it must be less than {size}: {example}."
            : null;
    }

    private string? FindAmbiguity()
    {
        if (_fields.Length == 6 && (_fields[2] == "?" || _fields[4] == "?"))
        {
            string[] aws = [.. _fields.Take(4), NameQuartzDays(_fields[4])];
            return "In AWS, the sixth field is the year. In Kv, the first of six fields is the second. For "
                + $"the meaning of AWS, write '{string.Join(" ", aws).Replace('?', '*')}'.";
        }

        var named = NameQuartzDays(Weekday);
        if (_fields[DayIndex] == "?" && named != Weekday)
        {
            return "In Quartz and AWS, the day 1 is Sunday. In cron, it is Monday. For their meaning, write "
                + $"'{With(WeekdayIndex, named)}'. For the meaning of cron, write '{With(DayIndex, "*")}'.";
        }

        if (!IsAny(_fields[DayIndex]) && !IsAny(Weekday) && Weekday[0] != Both)
        {
            var inCron = _fields[DayIndex][0] == '*' || Weekday[0] == '*' ? "both" : "either";
            return $"It has a day of the month and a day of the week, of which cron requires {inCron}. If "
                + $"either is enough, give two schedules: '{With(WeekdayIndex, "*")}' and "
                + $"'{With(DayIndex, "*")}'. If both must match, write "
                + $"'{With(WeekdayIndex, Both + Weekday)}'.";
        }

        return null;
    }

    private string With(int index, string replacement) =>
        string.Join(" ", _fields.Select((text, at) => at == index ? replacement : text));
}
