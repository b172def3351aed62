// The limits of all formats but Exact, which alone is not held in memory. An export has the same limits as an
// import, so that it can be read back.

using System;
using System.IO;
using Kv.Common.Net;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Local;

internal sealed class FileLimits(string separator)
{
    public const int FileBytesMax = 64 << 20;

    /// <summary>The syntax tree of a TOML or .psd1 file is hundreds of times larger than its
    /// text.</summary>
    private const int TreeBytesMax = 4 << 20;

    private const int DepthMax = 64;
    private const int EntriesMax = 1_000_000;
    private const int ExpandedBytesMax = 128 << 20;

    private int _entries;
    private long _bytes;

    public static int BytesMax(KvFileFormat format) =>
        format is KvFileFormat.Toml or KvFileFormat.Psd1 ? TreeBytesMax : FileBytesMax;

    /// <exception cref="IOException">The file is unreadable or too large.</exception>
    public static byte[] ReadFile(string path, KvFileFormat format) =>
        BoundedInput.ReadBytes(path, BytesMax(format));

    /// <summary>Counts an entry. Returns the limit that it exceeds, or null.</summary>
    public string? Count(string key, byte[]? value)
    {
        _entries++;
        _bytes += key.Length + (value?.Length ?? 0);
        if (key.Split([separator], DepthMax + 1, StringSplitOptions.None).Length > DepthMax)
        {
            return $"nested deeper than {DepthMax} levels";
        }

        if (_bytes > ExpandedBytesMax)
        {
            return $"the keys and values exceed the maximum size of {ExpandedBytesMax >> 20} MiB";
        }

        return _entries > EntriesMax ? "the keys exceed the maximum of 1,000,000 entries" : null;
    }
}
