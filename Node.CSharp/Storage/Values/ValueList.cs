using System.Runtime.InteropServices;
using Kv.Core;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Values;

/// <summary>The list of a member's value files. It is outside their directory, so that it survives the loss of that.</summary>
/// <param name="LastNumber">The highest number that a file has ever had.</param>
internal sealed record ValueList(long LastNumber, (long Number, bool IsDamaged)[] Files)
{
    /// <summary>Enough for a million files.</summary>
    private const int BytesMax = 16 << 20;

    public static ValueList Empty { get; } = new(0, []);

    /// <returns>Null if the list is damaged; an empty one if there is none, as in the directories of older releases.</returns>
    public static ValueList? Read(IDisk disk, string path)
    {
        if (!disk.Exists(path))
        {
            return Empty;
        }

        using var file = disk.OpenRead(path);
        var words = new long[Math.Min(file.Length, BytesMax) / (2 * sizeof(long)) * 2];
        try
        {
            return file.Read(MemoryMarshal.AsBytes(words.AsSpan()), 0) == file.Length && words is [var crc, var last, .. var files] && crc == CrcOf(words)
                ? new(last, [.. files.Chunk(2).Select(pair => (pair[0], pair[1] != 0))])
                : null;
        }
        catch (DiskFailureException)
        {
            return null;
        }
    }

    /// <summary>Replaces the list atomically and durably.</summary>
    public void Write(IDisk disk, string path)
    {
        long[] words = [0, LastNumber, .. Files.SelectMany(file => new[] { file.Number, file.IsDamaged ? 1 : 0 })];
        words[0] = CrcOf(words);
        disk.Replace(path, path + ".new", MemoryMarshal.AsBytes(words.AsSpan()));
    }

    private static uint CrcOf(long[] words) => Crc32C.Append(0, MemoryMarshal.AsBytes(words.AsSpan(1)));
}
