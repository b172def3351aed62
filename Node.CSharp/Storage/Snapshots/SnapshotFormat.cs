using System.Globalization;

namespace Kv.Node.Storage.Snapshots;

/// <summary>Sizes and names of snapshot files. docs/internals/wal-format.md describes the format, which is also used to send
/// snapshots to other members.</summary>
internal static class SnapshotFormat
{
    /// <summary>The version without a list of value files. It is only read.</summary>
    public const uint FirstVersion = 1;

    /// <summary>The current version, which follows the magic bytes.</summary>
    public const uint VersionWithFiles = 2;

    /// <summary>Size of the magic bytes, the version and four zeros.</summary>
    public const int PreambleBytes = 16;

    /// <summary>Size of a frame's checksum, length and kind, which precede the payload.</summary>
    public const int FrameHeadBytes = 12;

    /// <summary>Maximum payload size. A larger value is treated as damage instead of allocating memory for it. Blocks
    /// have about 64 KiB, or the size of one row if that is larger, and the maximum request size limits rows.</summary>
    public const int PayloadBytesMax = 64 << 20;

    /// <summary>Suffix of snapshot files. etcd and its tools ignore files with this suffix.</summary>
    public const string Suffix = ".snapshot";

    /// <summary>Other suffixes that are recognized: that of release 0.1.0, which etcd also uses, and the one that
    /// etcd and its tools give such files because they consider them broken.</summary>
    private static readonly string[] OldSuffixes = [".snap", ".snap.broken"];

    public const string TemporarySuffix = ".tmp";

    /// <summary>Suffix of damaged snapshots that an older one replaced.</summary>
    public const string DamagedSuffix = ".damaged";

    public static ReadOnlySpan<byte> Magic => "kvsnap\r\n"u8;

    public static string FileName(ulong term, ulong index) => $"{term:x16}-{index:x16}{Suffix}";

    /// <summary>Returns false if the name is not that of a snapshot.</summary>
    public static bool TryParseName(string name, out ulong term, out ulong index)
    {
        const int digits = 16;
        term = 0;
        index = 0;
        const int length = digits + 1 + digits;
        return name.Length > length
            && name[digits] == '-'
            && (name[length..] == Suffix || OldSuffixes.Contains(name[length..]))
            && TryParseHex(name.AsSpan(0, digits), out term)
            && TryParseHex(name.AsSpan(digits + 1, digits), out index);
    }

    private static bool TryParseHex(ReadOnlySpan<char> digits, out ulong value) =>
        ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out value);
}

/// <summary>The kind of a snapshot frame. Values are never reused, because they are stored on disk.</summary>
internal enum FrameKind : uint
{
    /// <summary>Cluster id and mark; the first frame.</summary>
    Header = 1,

    /// <summary>A block of the state.</summary>
    Block = 2,

    /// <summary>The files that contain values, and number and total size of the blocks; the last frame.</summary>
    End = 3,

    /// <summary>A compressed block of the state.</summary>
    PackedBlock = 4,
}
