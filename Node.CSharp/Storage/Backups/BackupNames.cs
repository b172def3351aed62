// Names contain everything needed to choose the objects for a restore, so listing a folder is enough. Times in names
// are those of the entries: a store's own times change when a backup is copied.
using System.Globalization;

namespace Kv.Node.Storage.Backups;

/// <summary>Folders and fixed names of a backup. docs/backups.md describes the layout.</summary>
internal static class BackupNames
{
    /// <summary>Names the cluster that owns the backup.</summary>
    public const string Owner = "cluster.json";

    public const string Log = "log/";

    /// <summary>One small object per complete snapshot.</summary>
    public const string Snapshots = "snapshots/";

    /// <summary>The data of each snapshot in a folder of its own.</summary>
    public const string Parts = "parts/";

    public const string DayFormat = "yyyy-MM-dd";

    public const int DaySeconds = 86_400;

    /// <summary>The folder with the log of the day that contains this second.</summary>
    public static string LogOf(long second) => $"{Log}{Text(second, DayFormat)}/";

    /// <summary>Formats a time in UTC.</summary>
    /// <param name="second">Seconds since 1970.</param>
    public static string Text(long second, string format) =>
        DateTimeOffset.FromUnixTimeSeconds(second).ToString(format, CultureInfo.InvariantCulture);

    /// <summary>Formats a time for messages.</summary>
    public static string Text(long second) => Text(second, "yyyy-MM-ddTHH:mm:ssZ");

    public static bool TryParseTime(string text, string format, out long second)
    {
        var isTime = DateTimeOffset.TryParseExact(
            text, format, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal, out var time);
        second = isTime ? time.ToUnixTimeSeconds() : 0;
        return isTime;
    }

    public static bool TryParseHex(string text, out ulong number) =>
        ulong.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out number);
}

/// <summary>A piece of the log: committed entries without a gap.</summary>
/// <param name="FirstSecond">When the first entry was written, in seconds since 1970. All entries are of the same day.</param>
/// <param name="LastSecond">When the last entry was written.</param>
/// <param name="LastTerm">The term of the last entry. In one cluster, equal entries with equal terms have equal
/// predecessors.</param>
internal sealed record LogPieceName(long FirstSecond, long LastSecond, ulong First, ulong Last, ulong LastTerm)
{
    private const string TimeFormat = "HHmmss";

    public string Path =>
        $"{BackupNames.LogOf(FirstSecond)}{BackupNames.Text(FirstSecond, TimeFormat)}-{BackupNames.Text(LastSecond, TimeFormat)}"
        + $"-{First:x16}-{Last:x16}-{LastTerm:x}";

    /// <summary>Parses a name in the folder of a day; returns null for foreign files.</summary>
    /// <param name="day">The folder, without its slash.</param>
    public static LogPieceName? Parse(string day, string name) =>
        name.Split('-') is [var from, var to, var first, var last, var term]
        && BackupNames.TryParseTime(day + from, BackupNames.DayFormat + TimeFormat, out var firstSecond)
        && BackupNames.TryParseTime(day + to, BackupNames.DayFormat + TimeFormat, out var lastSecond)
        && BackupNames.TryParseHex(first, out var firstIndex)
        && BackupNames.TryParseHex(last, out var lastIndex)
        && BackupNames.TryParseHex(term, out var lastTerm)
            ? new LogPieceName(firstSecond, lastSecond, firstIndex, lastIndex, lastTerm)
            : null;
}

/// <summary>A complete snapshot.</summary>
/// <param name="Second">When its last entry was written, in seconds since 1970.</param>
internal sealed record SnapshotName(long Second, ulong Index, ulong Term, long Revision)
{
    private const string TimeFormat = "yyyyMMddTHHmmssZ";

    public string Name => $"{BackupNames.Text(Second, TimeFormat)}-{Index:x16}-{Term:x}-{Revision}";

    public string Path => BackupNames.Snapshots + Name;

    /// <summary>The folder with its data.</summary>
    public string Parts => $"{BackupNames.Parts}{Name}/";

    /// <param name="number">Starts at 1.</param>
    public string Part(int number) => $"{Parts}{number:d6}";

    /// <summary>Parses a name in one of the folders of snapshots; returns null for foreign files.</summary>
    public static SnapshotName? Parse(string name) =>
        name.TrimEnd('/').Split('-') is [var time, var index, var term, var revision]
        && BackupNames.TryParseTime(time, TimeFormat, out var second)
        && BackupNames.TryParseHex(index, out var lastIndex)
        && BackupNames.TryParseHex(term, out var lastTerm)
        && long.TryParse(revision, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? new SnapshotName(second, lastIndex, lastTerm, number)
            : null;
}
