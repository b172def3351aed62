using System.Diagnostics;
using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Platform;
using Kv.Node.Recording;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Snapshots;

/// <summary>Takes snapshots in the background, one at a time, and truncates the log after each. A snapshot is due when the
/// log since the last one has outgrown the state, which keeps disk writes within a small factor of client writes. In a large store, it is
/// also due when a start would need long to apply the log.</summary>
internal sealed class SnapshotKeeper(NodeContext node, SnapshotStore store, LogWriter log, ulong lastIndex, long lastBytes)
{
    /// <summary>Number of snapshots kept, together with the log that follows the oldest one.</summary>
    private const int KeptCount = 2;

    /// <summary>Large values can fill the log with few entries, so its size also triggers a snapshot. A start reads up to twice as much.</summary>
    private const long LogBytesMax = 128L << 20;

    /// <summary>On a small disk, this fraction of it replaces <see cref="LogBytesMax"/>.</summary>
    private const int LogDiskFraction = 32;

    /// <summary>Approximate ratio of a state's size in memory to its size in the log.</summary>
    private const int MemoryFactor = 2;

    /// <summary>Snapshots that only shorten the start: after how many changes one is due, and the largest share of the time that they
    /// may take. A start needs 2 to 10 s to apply a million changes to a large store.</summary>
    private static readonly (long Changes, double TimeShare) Relaxed = (300_000, 0.05), Urgent = (800_000, 0.25);

    /// <summary>Approximate speed of a snapshot.</summary>
    private const double BytesPerSecond = 200e6;

    /// <summary>Pause after a failed snapshot. The log keeps all data until the next one succeeds.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(10);

    /// <summary>A replacement of the data key is interrupted if it makes no progress for so long.</summary>
    private static readonly TimeSpan ReplacementPause = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private volatile bool _isRequested;
    private ulong _oldestIndex;

    /// <summary>Follows <see cref="_oldestIndex"/> once the log has the mark of the latest snapshot in its
    /// queue.</summary>
    private ulong _markedIndex;

    private long _failedAt;
    private ulong _lastIndex = lastIndex;
    private long _lastBytes = lastBytes;
    private long _previousBytes;

    /// <summary>Start and duration of the last snapshot; an estimate until one was taken.</summary>
    private (long At, TimeSpan Took) _last = (node.Clock.GetTimestamp(), TimeSpan.FromSeconds(lastBytes / BytesPerSecond));

    /// <summary>Index of the last applied entry. A state with another index was received as a snapshot.</summary>
    private ulong _appliedIndex;

    /// <summary>Size of the entries, and number of changed keys, since startup.</summary>
    private (long Bytes, long Changes) _applied;

    /// <summary>The same when the last snapshot was started.</summary>
    private (long Bytes, long Changes) _saved;

    /// <summary>The number of versions with an earlier data key, and when it last changed.</summary>
    private (int Count, long At) _outdated;
    private Task _running = Task.CompletedTask;

    public LogPins Pins { get; } = new();

    /// <summary>The data directory's disk at the start.</summary>
    public DiskSpace Disk { get; init; }

    public DiskReserve? Reserve { get; init; }

    public bool IsSaving => !_running.IsCompleted;

    /// <summary>The larger <see cref="SnapshotStore.CurrentBytes"/> of the two snapshots on disk.</summary>
    public long LargestBytes => Math.Max(_lastBytes, _previousBytes);

    /// <summary>Index of the oldest snapshot on disk; 0 until one was taken.</summary>
    public ulong OldestIndex => Volatile.Read(ref _oldestIndex);

    private bool IsPausing => _failedAt != 0 && node.Clock.GetElapsedTime(_failedAt) < RetryPause;

    /// <summary>The expected size of a state's snapshot, if it packs as well as the last one.</summary>
    public long FileBytesFor(StoreState state) =>
        (long)((state.SizeBytes - state.DiskBytes)
            * Math.Min(1, store.FileBytes / (store.CurrentBytes + 1.0)));

    /// <summary>True if the last snapshot began at least this long ago, and another one would leave half of the time to other work.</summary>
    public bool HasRested(TimeSpan interval) =>
        !IsSaving && !IsPausing && node.Clock.GetElapsedTime(_last.At) is var elapsed && elapsed >= interval && elapsed >= 2 * _last.Took;

    /// <summary>Takes a snapshot as soon as there is an entry after the last one.</summary>
    public void Request() => _isRequested = true;

    /// <summary>True if a requested snapshot waits for that entry.</summary>
    public bool AwaitsEntry(StoreState state) =>
        _isRequested && (state.AppliedIndex == _lastIndex || state.AppliedIndex != _appliedIndex);

    /// <summary>Called by the applier after each batch.</summary>
    /// <param name="bytes">Size of its entries.</param>
    public void OnApplied(AppliedBatch batch, long bytes)
    {
        lock (_lock)
        {
            _applied = (_applied.Bytes + bytes, _applied.Changes + batch.After.RowCount - batch.Before.RowCount);
            _appliedIndex = batch.After.AppliedIndex;
        }

        Consider(batch.After);
    }

    /// <summary>Takes a snapshot of the latest state if one is due, which can also happen after the last write.</summary>
    public void Consider(StoreState state)
    {
        lock (_lock)
        {
            if (_running.IsCompleted && IsDue(state) && store.TryHold(state) is { } held)
            {
                var saved = _applied;
                _isRequested = false;
                _running = node.RunInBackground(() => Run(state, held, saved));
            }
        }
    }

    /// <summary>Deletes the log that readers needed at the last snapshot, but no longer do.</summary>
    public void ReleaseLog() =>
        log.EnqueueRelease(Pins.ReleaseIndex(Volatile.Read(ref _markedIndex), isDiskFull: false));

    /// <summary>Waits for the snapshot in progress.</summary>
    public Task FinishAsync() => _running;

    private bool IsDue(StoreState state)
    {
        var logBytes = _applied.Bytes - _saved.Bytes;
        var isLong = state.AppliedIndex - _lastIndex >= node.Options.SnapshotCount || logBytes >= Disk.Limit(LogBytesMax, LogDiskFraction);
        var isWorthwhile = (isLong && logBytes >= _lastBytes / MemoryFactor)
            || ShortensStart(Relaxed) || ShortensStart(Urgent);
        return state.AppliedIndex == _appliedIndex
            && state.AppliedIndex > _lastIndex
            && (_isRequested || (isWorthwhile && !IsReplacingDataKey(state)))
            && !IsPausing;
    }

    /// <summary>A snapshot keeps its state in memory. During a replacement of the data key, the member would
    /// therefore hold each secret twice.</summary>
    private bool IsReplacingDataKey(StoreState state)
    {
        var count = state.Secrets.OutdatedCount;
        if (count != _outdated.Count)
        {
            _outdated = (count, node.Clock.GetTimestamp());
        }

        return count > 0 && node.Clock.GetElapsedTime(_outdated.At) < ReplacementPause;
    }

    private bool ShortensStart((long Changes, double TimeShare) rule) =>
        _applied.Changes - _saved.Changes >= rule.Changes && rule.TimeShare * node.Clock.GetElapsedTime(_last.At) >= _last.Took;

    private void Run(StoreState state, ValueFile[] held, (long Bytes, long Changes) saved)
    {
        try
        {
            var started = node.Clock.GetTimestamp();
            Take(state);
            (_saved, _last, _failedAt) = (saved, (started, node.Clock.GetElapsedTime(started)), 0);
        }
        catch (SnapshotNotWrittenException failure)
        {
            _failedAt = node.Clock.GetTimestamp();
            node.Logger.SnapshotFailed(failure.Message);
        }
        finally
        {
            store.Release(held);
        }
    }

    private void Take(StoreState state)
    {
        var started = Stopwatch.GetTimestamp();
        var info = store.Save(state);
        node.Metrics.SnapshotSaveDuration.Observe(Stopwatch.GetElapsedTime(started).TotalSeconds);
        node.Metrics.SnapshotFsyncDuration.Observe(info.SyncTime.TotalSeconds);
        (_lastIndex, _lastBytes, _previousBytes) = (state.AppliedIndex, store.CurrentBytes, _lastBytes);
        Volatile.Write(ref _oldestIndex, store.Prune(KeptCount));
        log.Enqueue(state.Mark, Pins.ReleaseIndex(_oldestIndex, isDiskFull: log.Shortage is not null || Reserve is { IsShort: true }));
        Volatile.Write(ref _markedIndex, _oldestIndex);
        node.Logger.SnapshotTaken(state.AppliedIndex, info.SizeBytes);
        node.Recorder?.Note(NoteKind.SnapshotTaken, numbers: [state.AppliedIndex, (ulong)info.SizeBytes]);
    }
}
