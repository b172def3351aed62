using System;
using System.Globalization;

namespace Kv.PowerShell.Model;

/// <summary>A line of a member's log.</summary>
public sealed class KvLogEntry
{
    internal KvLogEntry(DateTime time, string computerName, string level, string source, string message) =>
        (Time, ComputerName, Level, Source, Message) = (time, computerName, level, source, message);

    /// <summary>The time by the machine's clock, in this computer's time zone.</summary>
    public DateTime Time { get; }

    /// <summary>The time as text, without the year and with milliseconds.</summary>
    public string Timestamp => Time.ToString("MM-dd HH:mm:ss.fff", CultureInfo.InvariantCulture);

    /// <summary>The machine.</summary>
    public string ComputerName { get; }

    /// <summary>For example, info, warn or error. Empty for other output, such as that of systemd.</summary>
    public string Level { get; }

    /// <summary>The part of the node, or the program, that wrote the line.</summary>
    public string Source { get; }

    /// <summary>The id of the event; null unless the node has the setting log-format: json.</summary>
    public int? EventId { get; internal init; }

    /// <summary>The message.</summary>
    public string Message { get; }

    /// <summary>The time, the machine, the level and the message.</summary>
    public override string ToString() => FormattableString.Invariant($"{Time:s} {ComputerName} {Level} {Message}");
}
