// Names contain everything needed to choose the objects for a restore, so listing a folder is enough. Times in names
// are those of the entries: a store's own times change when a backup is copied.
using System.Globalization;

namespace Kv.Node.Storage.Backups;

/// <summary>Folders and fixed names of a backup. docs/internals/backups.md describes the layout.</summary>
internal static class BackupNames
{
    /// <summary>Names the cluster that owns the backup.</summary>
    public const string Owner = "cluster.json";

    public const string Log = "log/";

    /// <summary>One small object per complete snapshot.</summary>
    public const string Snapshots = "snapshots/";

    /// <summary>The data that snapshots share. In the first layout, each snapshot has a folder here.</summary>
    public const string Parts = "parts/";

    /// <summary>The data keys of secrets, only in an encrypted backup.</summary>
    public const string DataKeys = "data-keys/";

    /// <summary>Has a second copy of <see cref="Snapshots"/>, <see cref="Parts"/> and <see cref="DataKeys"/>,
    /// because all restore points may need the same object.</summary>
    public const string Copies = "copies/";

    /// <summary>One empty object per snapshot in progress.</summary>
    public const string Uploads = "uploads/";

    /// <summary>Empty objects named after the seconds of the last complete check and renewal.</summary>
    public const string Checks = "checks/";

    /// <summary>Suffix of an empty object next to a part or piece that failed its check.</summary>
    public const string Damaged = ".damaged";

    /// <summary>Replaces the id of a key in the names of unencrypted objects.</summary>
    public const string NoKey = "plain";

    public const string DayFormat = "yyyy-MM-dd";

    public const int DaySeconds = 86_400;

    /// <summary>Returns the paths of a part or manifest in the order of writing. They are deleted in reverse order.</summary>
    public static IEnumerable<string> WithCopy(string path) => [path, Copies + path];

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

/// <summary>What a piece of the log records about time. The values appear in names.</summary>
internal enum PieceKind
{
    /// <summary>The times of its entries are known.</summary>
    Timed = 't',

    /// <summary>The first entries of each of its seconds may belong to the previous one.</summary>
    Estimated = 'e',

    /// <summary>The times of its entries are unknown, so it covers no second.</summary>
    Untimed = 'u',

    /// <summary>A long period without entries that no uploader observed. It may also be a jump of a clock.</summary>
    Leap = 'l',
}

/// <summary>A piece of the log: committed entries without a gap, or none for a period without writes. It has the state at the
/// beginning of each second after <paramref name="From"/>, up to and including <paramref name="To"/>.</summary>
/// <param name="From">No earlier entry was written after this second since 1970.</param>
/// <param name="To">No later entry was acknowledged before this second.</param>
/// <param name="After">The index before its first entry.</param>
internal sealed record LogPieceName(long From, long To, ulong After, ulong Last, ulong LastTerm)
{
    private const string TimeFormat = "HHmmss";

    public PieceKind Kind { get; init; } = PieceKind.Timed;

    public HistoryHash Start { get; init; }

    public HistoryHash End { get; init; }

    /// <summary>The id of its encryption key; null in the first layout.</summary>
    public string? Key { get; init; }

    /// <summary>The name of an empty piece is all that a restore needs of it.</summary>
    public bool IsEmpty => Last == After;

    public string Path => $"{BackupNames.Log}{BackupNames.Text(From, BackupNames.DayFormat)}/{BackupNames.Text(From, TimeFormat)}-" + (Key is null
        ? $"{BackupNames.Text(To, TimeFormat)}-{After + 1:x16}-{Last:x16}-{LastTerm:x}"
        : $"{To - From}s-{After:x}-{Last:x}-{LastTerm:x}-{Start.Value:x}-{End.Value:x}-{Key}-{(char)Kind}");

    /// <summary>Parses a name in the folder of a day; returns null for foreign files.</summary>
    /// <param name="day">The folder, without its slash.</param>
    public static LogPieceName? Parse(string day, string name)
    {
        if (name.Split('-') is not [var fromText, var toText, var indexText, var lastText, var termText, .. var rest]
            || !BackupNames.TryParseTime(day + fromText, BackupNames.DayFormat + TimeFormat, out var from)
            || !BackupNames.TryParseHex(indexText, out var index)
            || !BackupNames.TryParseHex(lastText, out var last)
            || !BackupNames.TryParseHex(termText, out var term))
        {
            return null;
        }

        return rest switch
        {
            [] when BackupNames.TryParseTime(day + toText, BackupNames.DayFormat + TimeFormat, out var to) => new(from, to, index - 1, last, term),
            [var startText, var endText, var key, [var kind]] when Enum.IsDefined((PieceKind)kind)
                && uint.TryParse(toText.TrimEnd('s'), NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
                && BackupNames.TryParseHex(startText, out var start)
                && BackupNames.TryParseHex(endText, out var end) =>
                new(from, from + seconds, index, last, term) { Kind = (PieceKind)kind, Start = new(start), End = new(end), Key = key },
            _ => null,
        };
    }
}

/// <summary>A complete snapshot.</summary>
/// <param name="Second">The last second since 1970 whose writes it contains.</param>
internal sealed record SnapshotName(long Second, ulong Index, ulong Term, long Revision)
{
    private const string TimeFormat = "yyyyMMddTHHmmssZ";

    public HistoryHash History { get; init; }

    /// <summary>The id of the encryption key of all its parts; null in the first layout.</summary>
    public string? Key { get; init; }

    /// <summary>A random number, so that two uploads never write the same name.</summary>
    public ulong Upload { get; init; }

    public string Name =>
        $"{BackupNames.Text(Second, TimeFormat)}-{Index:x16}-{Term:x}-{Revision}" + (Key is null ? "" : $"-{History.Value:x}-{Key}-{Upload:x16}");

    public string Path => BackupNames.Snapshots + Name;

    /// <summary>The beginning of the names of the parts that it adds.</summary>
    public string PartPrefix => Key is null ? Name + "/" : $"{Index:x16}-{Upload:x16}-";

    /// <summary>Parses a name in one of the folders of snapshots; returns null for foreign files.</summary>
    public static SnapshotName? Parse(string name)
    {
        if (name.TrimEnd('/').Split('-') is not [var time, var indexText, var termText, var revisionText, .. var rest]
            || !BackupNames.TryParseTime(time, TimeFormat, out var second)
            || !BackupNames.TryParseHex(indexText, out var index)
            || !BackupNames.TryParseHex(termText, out var term)
            || !long.TryParse(revisionText, NumberStyles.None, CultureInfo.InvariantCulture, out var revision))
        {
            return null;
        }

        return rest switch
        {
            [] => new(second, index, term, revision),
            [var hashText, var key, var uploadText] when BackupNames.TryParseHex(hashText, out var hash) && BackupNames.TryParseHex(uploadText, out var upload) =>
                new(second, index, term, revision) { History = new(hash), Key = key, Upload = upload },
            _ => null,
        };
    }

    /// <summary>Returns the index of the snapshot that added a part; null for foreign files.</summary>
    public static ulong? IndexOfPart(string part) =>
        part.Split('-') is [{ Length: 16 } text, { Length: 16 }, _] && BackupNames.TryParseHex(text, out var index) ? index : Parse(part)?.Index;
}
