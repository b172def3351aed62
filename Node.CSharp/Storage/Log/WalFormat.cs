using System.Globalization;

namespace Kv.Node.Storage.Log;

/// <summary>Sizes and names of the log's files. docs/internals/wal-format.md describes the format.</summary>
internal static class WalFormat
{
    /// <summary>Version of segments in new files, whose last record is followed by zeros.</summary>
    public const uint Version = 1;

    /// <summary>Version of segments in reused files, whose last record may be followed by any data. Readers reject
    /// all other versions.</summary>
    public const uint ReusedVersion = 2;

    /// <summary>Size of the segment header, which precedes the first record.</summary>
    public const int HeaderBytes = 64;

    public const int RecordHeaderBytes = 16;

    /// <summary>Records start at multiples of this offset.</summary>
    public const int Alignment = 8;

    /// <summary>Size of the part of an entry's payload that precedes its data.</summary>
    public const int EntryHeaderBytes = 24;

    public const int HardStateBytes = 24;

    public const int ConfirmationBytes = 8;

    /// <summary>Space kept free at the end of a segment for its confirmation and end records.</summary>
    public const int ReservedBytes = RecordHeaderBytes + ConfirmationBytes + RecordHeaderBytes;

    /// <summary>Maximum sequence number and index. Up to this value, additions cannot overflow.</summary>
    public const ulong NumberMax = 1UL << 62;

    public const string Suffix = ".wal";

    /// <summary>Suffix of incomplete files.</summary>
    public const string TemporarySuffix = ".tmp";

    public static ReadOnlySpan<byte> Magic => "kvwal\r\n\0"u8;

    /// <summary>Size of a whole record with a payload of this length.</summary>
    public static int RecordBytes(int payload) =>
        checked(RecordHeaderBytes + payload + Alignment - 1) & ~(Alignment - 1);

    public static string SegmentName(ulong sequence, ulong firstIndex) => $"{sequence:x16}-{firstIndex:x16}{Suffix}";

    /// <summary>Returns false if the name is not that of a segment.</summary>
    public static bool TryParseName(string name, out ulong sequence, out ulong firstIndex)
    {
        const int digits = 16;
        sequence = 0;
        firstIndex = 0;
        return name.Length == digits + 1 + digits + Suffix.Length
            && name[digits] == '-'
            && name.EndsWith(Suffix, StringComparison.Ordinal)
            && TryParseHex(name.AsSpan(0, digits), out sequence)
            && TryParseHex(name.AsSpan(digits + 1, digits), out firstIndex);
    }

    private static bool TryParseHex(ReadOnlySpan<char> digits, out ulong value) =>
        ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out value);
}

/// <summary>The type of a log record. Values are never reused, because they are stored on disk.</summary>
internal enum RecordType : byte
{
    /// <summary>Unwritten space.</summary>
    None = 0,

    /// <summary>Term, vote and commit index.</summary>
    HardState = 1,

    /// <summary>An entry of the Raft log. It replaces the entry at its index and all later ones.</summary>
    Entry = 2,

    /// <summary>This member took a snapshot at this index; the log continues.</summary>
    SnapshotTaken = 3,

    /// <summary>A snapshot from the leader was installed; the log restarts after it.</summary>
    SnapshotInstalled = 4,

    /// <summary>Everything in this segment before the contained offset is known to be durable.</summary>
    Confirmation = 5,

    /// <summary>The last record of a segment that has a successor.</summary>
    End = 6,
}
