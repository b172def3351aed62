using Kv.Core.Apply;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Values;

/// <summary>The files that one round of cleaning empties. Their values are on the disk twice until they are deleted.</summary>
/// <param name="WasteBytes">The unused space in all files that are worth emptying, including those left for another round.</param>
/// <param name="NextFreeBytes">The free disk space that another round needs; null if no file is left for it.</param>
internal sealed record CleaningPlan(HashSet<ValueFile> Files, long WasteBytes, long? NextFreeBytes)
{
    /// <summary>The copies leave half of the free space to the log and to new values.</summary>
    private const int FreePerCopiedByte = 2;

    /// <summary>Chooses as many of the files as the disk has room for, the emptiest first.</summary>
    public static CleaningPlan Of(IEnumerable<ValueFile> candidates, StoreState state, DiskSpace space)
    {
        var used = candidates.Select(file => (File: file, Bytes: state.LiveBytesIn(file.Number))).Where(file => file.Bytes > 0)
            .OrderBy(file => (double)file.Bytes / file.File.Length).ToArray();
        var waste = used.Sum(file => file.File.Length - file.Bytes);
        var (files, free) = (new HashSet<ValueFile>(), space.Size > 0 ? space.Free : long.MaxValue);
        foreach (var (file, bytes) in used)
        {
            var needed = FreePerCopiedByte * bytes;
            if (needed > free)
            {
                return new(files, waste, needed);
            }

            files.Add(file);
            free -= needed;
        }

        return new(files, waste, NextFreeBytes: null);
    }
}
