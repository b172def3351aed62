using System.Diagnostics;

namespace Kv.Node.Platform;

/// <summary>Returns the memory that a small store no longer needs. The runtime collects only when the process
/// allocates, and keeps what it frees while the machine has plenty.</summary>
internal static class MemoryReturn
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Runs until the token is cancelled.</summary>
    /// <param name="pauseMax">For about how long all threads may stop.</param>
    public static async Task RunAsync(Func<long> storeBytes, TimeSpan pauseMax, CancellationToken token)
    {
        using var timer = new PeriodicTimer(Interval);
        var surplus = new HeapSurplus();
        while (await timer.WaitForNextTickAsync(token))
        {
            var allocated = GC.GetTotalAllocatedBytes();
            if (surplus.NeedsCollection(allocated, GC.GetGCMemoryInfo().TotalCommittedBytes, storeBytes()))
            {
                await ShrinkIfQuickAsync(pauseMax, token);
            }
        }
    }

    /// <summary>A collection in the background shows how much a compaction would gain, and how long it would
    /// take with the CPU time that the process gets.</summary>
    private static async Task ShrinkIfQuickAsync(TimeSpan pauseMax, CancellationToken token)
    {
        var (before, watch) = (HeapGuard.LastFullCollection.Index, Stopwatch.StartNew());
        HeapGuard.Collect();
        while (HeapGuard.LastFullCollection.Index == before && watch.Elapsed < pauseMax)
        {
            await Task.Delay(PollInterval, token);
        }

        var full = HeapGuard.LastFullCollection;
        var live = full.HeapSizeBytes - full.FragmentedBytes;
        if (watch.Elapsed < pauseMax && HeapSurplus.IsWorthCompacting(full.TotalCommittedBytes, live))
        {
            HeapGuard.Shrink();
        }
    }
}

/// <summary>Decides when a heap is much larger than its store.</summary>
internal sealed class HeapSurplus
{
    /// <summary>Twice the budget of young objects, which any load uses again at once.</summary>
    private const long SlackBytes = 32 << 20;

    /// <summary>A process that allocates more between two calls is in a burst, and needs its heap.</summary>
    private const long BusyBytes = 64 << 20;

    private const int PauseMin = 2;
    private const int PauseMax = 32;

    private (long Allocated, long Store) _previous;
    private int _pause = PauseMin;
    private int _callsLeft;

    public static bool IsWorthCompacting(long committed, long live) =>
        committed - live > Math.Max(SlackBytes, live / 2);

    /// <summary>Call this at a fixed interval. While collections do not help, they become rarer.</summary>
    /// <param name="allocated">Total bytes since the start of the process.</param>
    public bool NeedsCollection(long allocated, long committed, long store)
    {
        var isBusy = allocated - _previous.Allocated > BusyBytes;
        var hasShrunk = store < _previous.Store / 2;
        _previous = (allocated, store);
        if (isBusy || store > HeapGuard.LargeBytes || committed < (2 * store) + SlackBytes)
        {
            (_pause, _callsLeft) = (PauseMin, 0);
            return false;
        }

        if (hasShrunk)
        {
            (_pause, _callsLeft) = (PauseMin, 0);
        }

        if (--_callsLeft > 0)
        {
            return false;
        }

        (_pause, _callsLeft) = (Math.Min(2 * _pause, PauseMax), _pause);
        return true;
    }
}
