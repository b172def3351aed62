using System.Runtime;

namespace Kv.Node.Platform;

/// <summary>Collects garbage in the background before the heap reaches its limit. The runtime would let a large heap grow to the limit,
/// and then stop all threads for seconds to compact it. That can still happen if the garbage leaves only small gaps.</summary>
internal static class HeapGuard
{
    /// <summary>A collection starts when garbage has filled this share of the free memory. The rest is for the time that it takes.</summary>
    private const long GarbageShare = 3;

    /// <summary>Smaller heaps are compacted quickly, and the runtime collects them often enough.</summary>
    private const long LargeBytes = 256L << 20;

    /// <summary>Call this several times a second.</summary>
    public static void Check()
    {
        var used = GC.GetTotalMemory(forceFullCollection: false);

        // In this mode, fragmentation alone does not cause a compaction.
        GCSettings.LatencyMode = used < LargeBytes ? GCLatencyMode.Interactive : GCLatencyMode.SustainedLowLatency;
        if (used < LargeBytes)
        {
            return;
        }

        var (background, blocking) = (GC.GetGCMemoryInfo(GCKind.Background), GC.GetGCMemoryInfo(GCKind.FullBlocking));
        var last = background.Index > blocking.Index ? background : blocking;
        var live = last.HeapSizeBytes - last.FragmentedBytes;
        if (used - live > (GC.GetGCMemoryInfo().TotalAvailableMemoryBytes - live) / GarbageShare)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        }
    }

    /// <summary>True if a response of this size fits into the free memory twice: it may be copied when it is encoded.</summary>
    public static bool HasRoomFor(long bytes) =>
        2 * bytes < GC.GetGCMemoryInfo().TotalAvailableMemoryBytes - GC.GetTotalMemory(forceFullCollection: false);

    /// <summary>Frees the garbage of the start. Returns its memory to the operating system if that is quick.</summary>
    /// <param name="liveBytes">Approximate size of what remains.</param>
    public static void CollectAfterStart(long liveBytes)
    {
        if (liveBytes < 2 * LargeBytes)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        }
        else
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        }
    }
}
