using System.Globalization;
using System.Text;

namespace Kv.Client.Core;

/// <summary>The stored form of a <see cref="TaskRecord"/>: a line for each schedule, run and request, such as
/// <c>run; at=1767229200000; outcome=Missed</c>. Times are milliseconds since 1970.</summary>
internal static class TaskRecordText
{
    /// <summary>A release that changes the meaning of a record must change this line.</summary>
    private const string Mark = "kv-task 1";

    private const string Separator = "; ";
    private const int TextLengthMax = 200;

    /// <summary>Shortens a machine's name or an error, so that the size of a record has a bound.</summary>
    public static string Cut(string text)
    {
        if (text.Length <= TextLengthMax)
        {
            return text;
        }

        var end = char.IsLowSurrogate(text[TextLengthMax]) ? TextLengthMax - 1 : TextLengthMax;
        return text.Remove(end) + "...";
    }

    public static byte[] Write(TaskRecord record)
    {
        var text = new StringBuilder(Mark);
        foreach (var note in record.Schedules)
        {
            Line("schedule", ("cron", note.Cron), ("zone", note.Zone), ("machine", note.Machine),
                ("first", note.First), ("seen", note.Seen));
        }

        foreach (var run in record.Runs)
        {
            Line("run", ("at", run.Occurrence), ("outcome", run.Outcome), ("attempt", run.Attempt),
                ("next", run.Next), ("machine", run.Machine), ("start", run.Start), ("end", run.End),
                ("lease", run.Lease), ("error", run.Error));
        }

        foreach (var occurrence in record.Requests)
        {
            Line("request", ("at", occurrence));
        }

        return Encoding.UTF8.GetBytes(text.ToString());

        void Line(string kind, params (string Name, object? Value)[] fields)
        {
            text.Append('\n').Append(kind);
            foreach (var (name, value) in fields.Where(field => field.Value is not (null or 0 or 0L)))
            {
                var plain = value is DateTime time ? TaskTimes.ToMilliseconds(time) : value;
                var escaped = Convert.ToString(plain, CultureInfo.InvariantCulture)!
                    .Replace("%", "%25").Replace(";", "%3B").Replace("\n", "%0A");
                text.Append(Separator).Append(name).Append('=').Append(escaped);
            }
        }
    }

    /// <summary>Returns null for any other value. Ignores unknown lines and fields.</summary>
    public static TaskRecord? Parse(byte[] value)
    {
        var lines = Encoding.UTF8.GetString(value).Split('\n');
        if (lines[0] != Mark)
        {
            return null;
        }

        try
        {
            var kinds = lines.Skip(1).Select(line => new Fields(line)).ToLookup(line => line.Kind);
            var record = new TaskRecord(
                [.. kinds["schedule"].Select(ReadSchedule)],
                [.. kinds["run"].Select(ReadRun)],
                [.. kinds["request"].Select(line => line.Time("at"))]);
            return record.Schedules.Length > 0 ? record : null;
        }
        catch (Exception problem) when (problem is FormatException or OverflowException or ArgumentException)
        {
            return null;
        }
    }

    private static ScheduleNote ReadSchedule(Fields line) => new(
        line.Text("cron"), line.Text("zone"), line.Text("machine"), line.Time("first"), line.Time("seen"));

    private static TaskRun ReadRun(Fields line) => new(line.Time("at"), ReadOutcome(line.Text("outcome")))
    {
        Attempt = checked((int)line.Number("attempt")),
        Next = line.FindTime("next"),
        Machine = line.Find("machine"),
        Start = line.FindTime("start"),
        End = line.FindTime("end"),
        Lease = line.Number("lease"),
        Error = line.Find("error"),
    };

    private static TaskOutcome ReadOutcome(string text) =>
        Enum.TryParse<TaskOutcome>(text, out var outcome) && char.IsLetter(text[0])
            ? outcome
            : throw new FormatException($"The outcome '{text}' is unknown.");

    private sealed class Fields
    {
        /// <summary>The year 9001. With later times, the arithmetic of schedules could overflow.</summary>
        private const long TimeMax = 221_880_000_000_000;

        private readonly Dictionary<string, string> _values;

        public Fields(string line)
        {
            var parts = line.Split([Separator], StringSplitOptions.None);
            Kind = parts[0];
            _values = parts.Select(part => part.Split(['='], 2)).Where(pair => pair.Length == 2)
                .ToDictionary(pair => pair[0], pair => Uri.UnescapeDataString(pair[1]));
        }

        public string Kind { get; }

        public string? Find(string name) => _values.TryGetValue(name, out var value) ? value : null;

        public string Text(string name) => Find(name) ?? throw new FormatException($"{name} is missing.");

        public long Number(string name) => long.Parse(Find(name) ?? "0", CultureInfo.InvariantCulture);

        public DateTime? FindTime(string name) => Find(name) is null ? null : Time(name);

        public DateTime Time(string name) => Number(name) is > 0 and < TimeMax and var time
            ? TaskTimes.FromMilliseconds(time)
            : throw new FormatException($"{name} is not a time.");
    }
}
