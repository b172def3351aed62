using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Values;

/// <summary>The files that one round of cleaning empties. They are deleted only after the round, so their values are on the disk
/// twice until then.</summary>
/// <param name="NextFreeBytes">The free disk space that another round needs; null if no file is left for it.</param>
internal sealed record CleaningPlan(HashSet<IValueFile> Files, long? NextFreeBytes)
{
    /// <summary>A file is emptied if less than this share of it is in use.</summary>
    private const double UsedShareMin = 0.5;

    private const double NearlyFullShareMin = 0.8;

    private const double DefragmentedShareMin = 0.9;

    /// <summary>The copies leave half of the free space to the log and to new values.</summary>
    private const int FreePerCopiedByte = 2;

    /// <summary>Chooses as many files as the disk has room for: first the damaged ones, then the emptiest.</summary>
    /// <param name="open">The file that still receives values.</param>
    /// <param name="latest">Returns the latest state, which the caller thus does not keep in memory while it copies.</param>
    public static CleaningPlan Of(ValueFile? open, Func<StoreState> latest, DiskSpace space, bool defragments)
    {
        var used = CountUsedBytes(latest());
        double ShareOf(ValueFile file) => file.IsDamaged ? 0 : file == open ? 1 : (double)used[file] / file.Length;
        var shareMin = defragments ? DefragmentedShareMin : space.IsNearlyFull ? NearlyFullShareMin : UsedShareMin;
        var (files, free) = (new HashSet<IValueFile>(), space.Size > 0 ? space.Free : long.MaxValue);
        foreach (var file in used.Keys.Where(file => ShareOf(file) < shareMin).OrderBy(ShareOf))
        {
            var needed = FreePerCopiedByte * used[file];
            if (needed > free)
            {
                return new(files, needed);
            }

            files.Add(file);
            free -= needed;
        }

        return new(files, NextFreeBytes: null);
    }

    private static Dictionary<ValueFile, long> CountUsedBytes(StoreState state)
    {
        var used = new Dictionary<ValueFile, long>();
        foreach (var row in state.RowsAfter(null))
        {
            if (row.Place?.File is ValueFile file)
            {
                used[file] = used.GetValueOrDefault(file) + row.ValueLength;
            }
        }

        return used;
    }
}
