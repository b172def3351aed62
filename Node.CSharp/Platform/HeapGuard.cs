using System.Runtime;

namespace Kv.Node.Platform;

/// <summary>Keeps the heap below its limit, where the runtime would stop all threads for seconds to compact it. Starts collections
/// in the background, and says what else has to be done.</summary>
internal static class HeapGuard
{
    /// <summary>Smaller heaps are compacted quickly, and the runtime collects them often enough.</summary>
    public const long LargeBytes = 256L << 20;

    private static readonly YoungGarbage Young = new();

    public static GCMemoryInfo LastFullCollection
    {
        get
        {
            var background = GC.GetGCMemoryInfo(GCKind.Background);
            var blocking = GC.GetGCMemoryInfo(GCKind.FullBlocking);
            return background.Index > blocking.Index ? background : blocking;
        }
    }

    /// <summary>Call this ten times a second.</summary>
    public static HeapAdvice Check()
    {
        var used = GC.GetTotalMemory(forceFullCollection: false);

        // In this mode, fragmentation alone does not cause a compaction.
        GCSettings.LatencyMode = used < LargeBytes ? GCLatencyMode.Interactive : GCLatencyMode.SustainedLowLatency;
        if (used < LargeBytes)
        {
            if (Young.NeedsCollection(GC.GetTotalAllocatedBytes()))
            {
                GC.Collect(0);
            }

            return default;
        }

        var (full, young) = (LastFullCollection, GC.GetGCMemoryInfo(GCKind.Ephemeral));
        var heap = new HeapSizes(
            Limit: GC.GetGCMemoryInfo().TotalAvailableMemoryBytes,
            Size: (young.Index > full.Index ? young : full).HeapSizeBytes,
            Used: used,
            LastSize: full.HeapSizeBytes,
            LastUsed: full.HeapSizeBytes - full.FragmentedBytes);
        if (heap.NeedsCollection)
        {
            Collect();
        }

        return heap.Advice;
    }

    /// <summary>Starts a collection of the whole heap in the background.</summary>
    public static void Collect() => GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);

    /// <summary>True if a start can afford to wait for a collection of the whole heap.</summary>
    /// <param name="liveBytes">Approximate size of what remains.</param>
    public static bool IsQuickToCollect(long liveBytes) => liveBytes < 2 * LargeBytes;

    /// <summary>Frees all garbage, and returns its memory to the operating system.</summary>
    public static void Shrink() => GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
}

/// <param name="Defragment">Copy the state in small steps, so that the gaps between its objects merge.</param>
/// <param name="SlowDown">Apply fewer writes, because the heap could reach its limit before the current collection ends.</param>
internal readonly record struct HeapAdvice(bool Defragment, bool SlowDown);

/// <summary>The sizes of a large heap, in bytes.</summary>
/// <param name="Size">Objects, garbage, and the gaps between them.</param>
/// <param name="Used">Objects and garbage.</param>
/// <param name="LastSize"><paramref name="Size"/> after the last full collection.</param>
/// <param name="LastUsed"><paramref name="Used"/> at that time.</param>
internal readonly record struct HeapSizes(long Limit, long Size, long Used, long LastSize, long LastUsed)
{
    /// <summary>A collection starts when garbage has filled a third of the free memory. The rest is for the time that it takes.</summary>
    public bool NeedsCollection => IsFillingUp || Used - LastUsed > (Limit - LastUsed) / 3;

    public HeapAdvice Advice => new(IsFragmented, IsFillingUp);

    /// <summary>Defragmenting costs a quarter of the write rate, so gaps are tolerated while memory is plentiful.</summary>
    private bool IsFragmented => Size > Math.Min(Limit / 2, 4 * LastUsed) && LastSize - LastUsed > LastUsed / 4;

    /// <summary>A heap that does not grow still has gaps for new objects, however near it is to its limit.</summary>
    private bool IsFillingUp => Size > Limit / 4 * 3 && Size - LastSize > (Limit - LastSize) / 4;
}
