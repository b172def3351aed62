using System.Diagnostics;
using Kv.Core.Apply;
using Kv.Node.Platform.Threads;

namespace Kv.Node.Engine.Pipeline;

/// <summary>Removes compacted rows from memory. A compaction takes effect immediately; its rows are removed later in
/// slices with pauses between them, so that a write waits for at most one slice.</summary>
internal sealed class CompactionSweep(NodeContext node)
{
    private readonly Lock _lock = new();
    private TaskCompletionSource _done = Promise.New();
    private long _started = Stopwatch.GetTimestamp();
    private volatile bool _isPausing;

    /// <summary>Initially true, to remove rows left over from before a restart.</summary>
    private bool _isUnderWay = true;

    /// <summary>Completes when no compacted rows are left in memory.</summary>
    public Task WhenDoneAsync()
    {
        lock (_lock)
        {
            return _isUnderWay ? _done.Task : Task.CompletedTask;
        }
    }

    /// <summary>Starts the removal after a compaction or a restored snapshot.</summary>
    public void Begin()
    {
        lock (_lock)
        {
            if (!_isUnderWay)
            {
                (_isUnderWay, _done, _started) = (true, Promise.New(), Stopwatch.GetTimestamp());
            }
        }
    }

    /// <summary>Removes a slice unless nothing is left to remove or the pause is not over.</summary>
    /// <param name="next">Set when the next slice can be removed.</param>
    public StoreState RemoveSlice(StoreState state, WorkSignal next)
    {
        if (!_isUnderWay || _isPausing)
        {
            return state;
        }

        var started = Stopwatch.GetTimestamp();
        var rest = StoreMachine.CompactSlice(state, node.Options.CompactionBatchLimit);
        if (ReferenceEquals(rest, state))
        {
            End(state);
            return state;
        }

        node.Metrics.CompactionRows.Inc(state.RowCount - rest.RowCount);
        node.Metrics.CompactionPauses.Observe(Stopwatch.GetElapsedTime(started).TotalMilliseconds);
        _ = PauseAsync(next);
        return rest;
    }

    private async Task PauseAsync(WorkSignal next)
    {
        if (node.Options.CompactionSleepInterval > TimeSpan.Zero)
        {
            _isPausing = true;
            await Task.Delay(node.Options.CompactionSleepInterval, node.Clock);
            _isPausing = false;
        }

        next.Set();
    }

    private void End(StoreState state)
    {
        lock (_lock)
        {
            _isUnderWay = false;
            _done.SetResult();
        }

        if (state.CompactRevision > 0)
        {
            node.Metrics.CompactionDuration.Observe(Stopwatch.GetElapsedTime(_started).TotalMilliseconds);
            node.Metrics.CompactionLast.Set(DateTimeOffset.UtcNow.ToUnixTimeSeconds());
        }
    }
}
