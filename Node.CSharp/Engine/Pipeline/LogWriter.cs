using System.Collections.Concurrent;
using System.Diagnostics;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Storage.Log;

namespace Kv.Node.Engine.Pipeline;

/// <summary>Writes persist batches to the log in order. Everything queued during a sync becomes one write and one
/// sync. After a failed write or sync, the content of the disk is unknown and the node stops. If the disk is full,
/// the writer waits for space, and so does everyone waiting for durability.</summary>
internal sealed class LogWriter : IWork
{
    /// <summary>A larger batch would occupy a thread that also reads heartbeats and renewals.</summary>
    private const int InlineBytesMax = 2 << 20;

    private readonly WriteAheadLog _log;
    private readonly Mailbox _mailbox;
    private readonly Action<Message> _send;
    private readonly NodeMetrics _metrics;
    private readonly ConcurrentQueue<object> _queue = new();
    private readonly List<PersistBatch> _batches = [];
    private readonly Action _onDurable;
    private readonly TaskCompletionSource _begun = Promise.New();

    /// <summary>The item being added to the log. It stays here while the disk is full.</summary>
    private object? _next;
    private ulong _release;
    private long _flushStarted;
    private bool _mustSync;
    private volatile bool _needsRetry;

    /// <param name="send">Sends a message that had to wait until the log is durable.</param>
    public LogWriter(WriteAheadLog log, Mailbox mailbox, Action<Message> send, NodeMetrics metrics)
    {
        (_log, _mailbox, _send, _metrics) = (log, mailbox, send, metrics);
        _onDurable = OnDurable;
        if (log.LastIndex > 0)
        {
            _begun.SetResult();
        }
    }

    public WorkSignal Signal { get; } = new();

    public WrittenEntries Written { get; } = new();

    /// <inheritdoc cref="WriteAheadLog.Shortage"/>
    public DiskFailureException? Shortage => _log.Shortage;

    /// <summary>True if the last run found the disk full. The shortage may end without another run.</summary>
    public bool NeedsRetry => _needsRetry;

    /// <summary>Completes once the log durably holds an entry or the mark of a received snapshot.</summary>
    public Task Begun => _begun.Task;

    /// <summary>Total size of the entries that were queued since the start.</summary>
    public long QueuedBytes { get; private set; }

    public void Enqueue(PersistBatch batch)
    {
        var before = QueuedBytes;
        foreach (var entry in batch.Entries)
        {
            QueuedBytes += WalFormat.RecordBytes(WalFormat.EntryHeaderBytes + entry.Data.Length);
        }

        _queue.Enqueue(batch);
        if (batch.Entries.Length <= WorkSignal.FewEntries && QueuedBytes - before <= InlineBytesMax)
        {
            Signal.SetAndRunLast();
        }
        else
        {
            Signal.Set();
        }
    }

    /// <summary>Records that a snapshot is durable, and up to which index the log can be deleted.</summary>
    public void Enqueue(SnapshotMark mark, ulong releaseIndex)
    {
        _queue.Enqueue(new SnapshotTaken(mark, releaseIndex));
        Signal.Set();
    }

    /// <summary>Deletes the log up to an index that an earlier snapshot covers.</summary>
    public void EnqueueRelease(ulong releaseIndex)
    {
        _queue.Enqueue(new LogReleased(releaseIndex));
        Signal.Set();
    }

    /// <inheritdoc cref="WriteAheadLog.CloseSegment"/>
    public Task<WalSegment> CloseSegmentAsync()
    {
        var closed = Promise.New<WalSegment>();
        _queue.Enqueue(closed);
        Signal.Set();
        return closed.Task;
    }

    /// <inheritdoc cref="WriteAheadLog.HasSegmentsUpTo"/>
    public bool HasSegmentsUpTo(WalSegment last) => _log.HasSegmentsUpTo(last);

    /// <summary>Writes all queued items with at most one sync. If the disk is full, the next run continues from there.</summary>
    public void RunOnce()
    {
        try
        {
            if (_next is not null)
            {
                // Flush earlier batches first, so that they need not wait for disk space.
                Flush();
            }

            TakeAll();
            Flush();
            Release();
            _needsRetry = false;
        }
        catch (LogFullException)
        {
            // The health monitor sets the signal again.
            _needsRetry = true;
        }
    }

    private void TakeAll()
    {
        while (_next is not null || _queue.TryDequeue(out _next))
        {
            if (_next is PersistBatch batch)
            {
                _log.Append(batch);
                _batches.Add(batch);
                _mustSync |= batch.MustSync;
            }
            else if (_next is SnapshotTaken taken)
            {
                _log.AppendSnapshotMark(taken.Mark);
                _release = Math.Max(_release, taken.ReleaseIndex);
                _mustSync = true;
            }
            else if (_next is LogReleased released)
            {
                _release = Math.Max(_release, released.Index);
            }
            else if (_next is TaskCompletionSource<WalSegment> closed)
            {
                CloseSegment(closed);
            }

            _next = null;
        }
    }

    /// <summary>On a full disk, the later writes must not wait for this.</summary>
    private void CloseSegment(TaskCompletionSource<WalSegment> closed)
    {
        try
        {
            closed.SetResult(_log.CloseSegment());
        }
        catch (LogFullException full)
        {
            closed.SetException(full);
        }
    }

    private void Flush()
    {
        _flushStarted = Stopwatch.GetTimestamp();
        _log.Flush(_mustSync, _onDurable);
        _mustSync = false;
    }

    private void Release()
    {
        if (_release > 0)
        {
            _log.Release(_release);
            _release = 0;
        }
    }

    private void OnDurable()
    {
        if (_mustSync)
        {
            _metrics.WalFsyncDuration.Observe(Stopwatch.GetElapsedTime(_flushStarted).TotalSeconds);
        }

        if (_batches.Count == 0)
        {
            return;
        }

        _metrics.WalWriteDuration.Observe(_log.LastWriteTime.TotalSeconds);
        _metrics.WalWriteBytes.Set(_log.AppendedBytes);

        if (!_begun.Task.IsCompleted && _batches.Exists(batch => batch.Entries.Length > 0 || batch.Snapshot is not null))
        {
            _begun.SetResult();
        }

        var entries = 0;
        foreach (var batch in _batches)
        {
            entries += batch.Entries.Length;
            Written.Add(batch.Entries);
        }

        // The messages to one member leave in one write.
        DeferredWork.Within(static log => ((LogWriter)log!).SendMessages(), this);

        var persisted = Input.NewPersisted(_batches[^1].Sequence);
        _batches.Clear();
        if (entries <= WorkSignal.FewEntries && _queue.IsEmpty)
        {
            // There is nothing to write while the Raft loop runs on this thread.
            _mailbox.PostAndRun(persisted);
        }
        else
        {
            _mailbox.Post(persisted);
        }

        // Send the messages and complete waiting callers before writing more.
        DeferredWork.CatchUp();
    }

    private void SendMessages()
    {
        foreach (var batch in _batches)
        {
            Array.ForEach(batch.Messages, _send);
        }
    }

    private sealed record SnapshotTaken(SnapshotMark Mark, ulong ReleaseIndex);

    private sealed record LogReleased(ulong Index);
}
