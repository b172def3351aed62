// Parses the lines of a node's log, as text or JSON, from a file or the journal.

using System;
using System.Collections.Generic;
using System.Globalization;
using System.Text.RegularExpressions;
using Kv.PowerShell.Model;
using Newtonsoft.Json;

namespace Kv.PowerShell.Remote;

internal static class LogText
{
    private static readonly Regex Journal = new(@"^(?<seconds>[0-9]{1,11})\.(?<micro>[0-9]{6}) \S+ (?<source>[^\[:]+)\S*: ", RegexOptions.CultureInvariant);
    private static readonly Regex Plain = new(@"^(?<time>\d{4}-\S+Z) (?<level>\w+) +(?<source>\S+): ", RegexOptions.CultureInvariant);

    /// <summary>A line without a time, as in the stack trace of a crash, gets that of the line before it.</summary>
    public static IEnumerable<KvLogEntry> Parse(string machine, string text)
    {
        var time = DateTimeOffset.FromUnixTimeSeconds(0);
        foreach (var whole in text.Split(['\n'], StringSplitOptions.RemoveEmptyEntries))
        {
            var journal = Journal.Match(whole);
            var rest = whole.Substring(journal.Length);
            var line = FromText(rest) ?? FromJson(rest) ?? new Line { Logger = journal.Groups["source"].Value, Msg = rest };
            time = line.Ts ?? (journal.Success ? DateTimeOffset.FromUnixTimeSeconds(Number("seconds")).AddTicks(10 * Number("micro")) : time);
            yield return new KvLogEntry(time.LocalDateTime, machine, line.Level, line.Logger, line.Error is null ? line.Msg : $"{line.Msg}: {line.Error}") { EventId = line.Event };

            long Number(string name) => long.Parse(journal.Groups[name].Value, CultureInfo.InvariantCulture);
        }
    }

    private static Line? FromText(string text) =>
        Plain.Match(text) is var match && DateTimeOffset.TryParse(match.Groups["time"].Value, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time)
            ? new() { Ts = time, Level = match.Groups["level"].Value, Logger = match.Groups["source"].Value, Msg = text.Substring(match.Length) }
            : null;

    private static Line? FromJson(string text)
    {
        try
        {
            return text.StartsWith("{", StringComparison.Ordinal) && JsonConvert.DeserializeObject<Line>(text) is { Msg.Length: > 0 } line ? line : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private sealed class Line
    {
        public DateTimeOffset? Ts { get; set; }

        public string Level { get; set; } = string.Empty;

        public string Logger { get; set; } = string.Empty;

        public int? Event { get; set; }

        public string Msg { get; set; } = string.Empty;

        public string? Error { get; set; }
    }
}
