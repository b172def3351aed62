using System.Globalization;
using System.Text;
using Kv.Client.Core.Host;

namespace Kv.Client.Core.Tasks;

/// <summary>The stored form of a <see cref="TaskRecord"/>: a line for each schedule, run and request, such as
/// <c>run; n=7; at=1767229200000; outcome=Missed</c>. Times are milliseconds since 1970.</summary>
/// <remarks>The key <c>record</c> has only the decisive runs. Pages of ten have all runs but the last, which
/// alone can still change. So a new run rewrites only the record and one page.</remarks>
internal static class TaskRecordText
{
    /// <summary>A release that changes the meaning of a record must change this line.</summary>
    private const string Mark = "kv-task 2";

    /// <summary>The record of 0.7.0 has all runs, without numbers.</summary>
    private const string FirstMark = "kv-task 1";

    private const int RunsPerPage = 10;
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

    public static long PageOf(TaskRun run) => run.Number / RunsPerPage;

    /// <summary>Returns the value of the key <c>record</c>.</summary>
    public static byte[] Write(TaskRecord record)
    {
        List<string> lines = [.. record.Schedules.Select(LineOf)];
        lines.AddRange(record.Decisive.Select(run => LineOf("run", run)));
        lines.AddRange(record.Requests.Select(occurrence => Line("request", ("at", occurrence))));
        if (record.GivenBack is { } givenBack)
        {
            lines.Add(LineOf("given-back", givenBack));
        }

        if (record.Suspension is (var time, var author, var comment))
        {
            lines.Add(Line("suspension", ("at", time), ("author", author), ("comment", comment)));
        }

        if (record.Resumed is { } resumed)
        {
            lines.Add(Line("resumed", ("at", resumed)));
        }

        return Join(lines);
    }

    public static IEnumerable<(long Number, byte[] Value)> WritePages(TaskRecord record) => record.Runs
        .Take(record.Runs.Length - 1)
        .GroupBy(PageOf)
        .Select(page => (page.Key, Join(page.Select(run => LineOf("run", run)))));

    /// <summary>Returns null for any other value. Ignores unknown lines and fields.</summary>
    /// <param name="pages">Without the pages, the result has only the decisive runs.</param>
    public static TaskRecord? Parse(byte[] value, params IEnumerable<byte[]> pages)
    {
        try
        {
            var kinds = Split(value);
            var runs = kinds["run"].Concat(pages.SelectMany(page => Split(page)["run"]))
                .Select((line, index) => ReadRun(line, index + 1))
                .GroupBy(run => run.Number, (_, copies) => copies.First())
                .OrderBy(run => run.Number);
            var record = new TaskRecord(
                [.. kinds["schedule"].Select(ReadSchedule)],
                [.. runs],
                [.. kinds["request"].Select(line => line.Time("at"))])
            {
                GivenBack = kinds["given-back"].Select(ReadRun).FirstOrDefault(),
                Resumed = kinds["resumed"].FirstOrDefault()?.Time("at"),
                Suspension = kinds["suspension"].Select(ReadSuspension).FirstOrDefault(),
            };
            return record.Schedules.Length > 0 ? record : null;
        }
        catch (Exception problem) when (problem is FormatException or OverflowException or ArgumentException)
        {
            return null;
        }
    }

    private static byte[] Join(IEnumerable<string> lines) =>
        Encoding.UTF8.GetBytes(string.Join("\n", lines.Prepend(Mark)));

    private static ILookup<string, Fields> Split(byte[] value)
    {
        var lines = Encoding.UTF8.GetString(value).Split('\n');
        return lines[0] is Mark or FirstMark
            ? lines.Skip(1).Select(line => new Fields(line)).ToLookup(line => line.Kind)
            : throw new FormatException("The value is not the record of a task.");
    }

    private static string LineOf(ScheduleNote note) => Line(
        "schedule", ("cron", note.Cron), ("zone", note.Zone), ("machine", note.Machine),
        ("first", note.Since), ("seen", note.Seen), ("within", (long?)note.StartWithin?.TotalMilliseconds));

    private static string LineOf(string kind, TaskRun run) => Line(
        kind, ("n", run.Number), ("at", run.Occurrence), ("outcome", run.Outcome), ("attempt", run.Attempt),
        ("next", run.Next), ("machine", run.Machine), ("start", run.Start), ("end", run.End),
        ("lease", run.Lease), ("error", run.Error));

    private static string Line(string kind, params (string Name, object? Value)[] fields)
    {
        var text = new StringBuilder(kind);
        foreach (var (name, value) in fields.Where(field => field.Value is not (null or 0 or 0L)))
        {
            var plain = value is DateTime time ? TaskTimes.ToMilliseconds(time) : value;
            var escaped = Convert.ToString(plain, CultureInfo.InvariantCulture)!
                .Replace("%", "%25").Replace(";", "%3B").Replace("\n", "%0A");
            text.Append(Separator).Append(name).Append('=').Append(escaped);
        }

        return text.ToString();
    }

    private static ScheduleNote ReadSchedule(Fields line) => new(
        line.Text("cron"), line.Text("zone"), line.Text("machine"), line.Time("first"), line.Time("seen"))
    {
        StartWithin = line.Number("within") is > 0 and var time ? TimeSpan.FromMilliseconds(time) : null,
    };

    private static TaskSuspension ReadSuspension(Fields line) =>
        new(line.Time("at"), line.Text("author"), line.Find("comment"));

    private static TaskRun ReadRun(Fields line, int position) =>
        new(line.Time("at"), ReadOutcome(line.Text("outcome")))
        {
            Number = line.Find("n") is null ? position : line.Number("n"),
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
