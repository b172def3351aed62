using System.Collections.Concurrent;
using System.Diagnostics;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Pipeline;

/// <summary>Applies committed entries in batches. Each batch publishes a new <see cref="StoreState"/> and then
/// completes its callers.</summary>
internal sealed class Applier(NodeContext node, StoreState initial, Mailbox mailbox, ProposalTable proposals, ReadGate reads) : IWork
{
    /// <summary>Backlog limits for <see cref="IsBehind"/>. etcd's limit is 5,000 entries, which take only a twentieth
    /// of a second here: a healthy follower can fall that far behind when it gets no CPU time.</summary>
    private const int BacklogEntriesMax = 50_000;

    private static readonly long BacklogBytesMax = ProcessMemory.Fit(256L << 20, share: 4);

    private static readonly BatchLimit Batch = new(Bytes: 16L << 20);

    private readonly ConcurrentQueue<object> _queue = new();
    private readonly List<Entry> _entries = [];
    private readonly List<Outcome> _outcomes = [];
    private readonly CompactionSweep _sweep = new(node);
    private StoreState _state = initial;

    /// <summary>The rest of the entries that were taken from the queue last.</summary>
    private ArraySegment<Entry> _taken;

    /// <summary>A state that was taken from the queue, and follows the collected entries.</summary>
    private StoreState? _received;

    /// <summary>The batch that waits for values. Until it is applied, the state must not change.</summary>
    private (PreparedBatch Batch, Task Loading)? _next;
    private long _collectedBytes;
    private int _waiting;
    private long _waitingBytes;
    private int _restoring;

    /// <summary>Index of the last entry that was in the log at the start. No caller waits for entries up to it.</summary>
    public ulong RecoveredIndex { get; init; }

    public ValueReader Values { get; init; } = ValueReader.Local;

    public WorkSignal Signal => Copies.Signal;

    public ValueCopies Copies { get; } = new(node);

    public HeapRelief Heap { get; } = new();

    /// <summary>The latest published state. Reading it costs one volatile read.</summary>
    public StoreState State => Volatile.Read(ref _state);

    /// <summary>Number of committed entries that have not been applied.</summary>
    public int WaitingEntries => Volatile.Read(ref _waiting);

    /// <summary>True if the backlog of committed entries is so large that this member must refuse new proposals, as
    /// in etcd.</summary>
    public bool IsBehind => WaitingEntries > BacklogEntriesMax || Volatile.Read(ref _waitingBytes) > BacklogBytesMax;

    /// <summary>Number of received snapshots waiting to replace the current state.</summary>
    public int Restoring => Volatile.Read(ref _restoring);

    /// <summary>1. Raised before the state after a batch is published. Not raised for received snapshots.</summary>
    public event Action<AppliedBatch>? Applying;

    /// <summary>2. Raised after a state is published, and before its callers are completed.</summary>
    public event Action<AppliedBatch>? Published;

    /// <summary>3. Raised after the callers of a batch are completed, with the size of its entries in bytes.</summary>
    public event Action<AppliedBatch, long>? Completed;

    /// <summary>Completes when no compacted rows are left in memory.</summary>
    public Task WhenSweptAsync() => _sweep.WhenDoneAsync();

    public void Enqueue(Entry[] entries)
    {
        Interlocked.Add(ref _waiting, entries.Length);
        Interlocked.Add(ref _waitingBytes, BytesOf(entries));
        _queue.Enqueue(entries);
        if (AreSoonApplied(entries))
        {
            Signal.SetAndRun();
        }
        else
        {
            Signal.Set();
        }
    }

    /// <summary>Queues a state received as a snapshot, which replaces the current one.</summary>
    public void Enqueue(StoreState received)
    {
        Interlocked.Increment(ref _restoring);
        _queue.Enqueue(received);
        Signal.Set();
    }

    public void RunOnce()
    {
        if (!Heap.TryRun())
        {
            return;
        }

        while (true)
        {
            if (_next is null && Collect())
            {
                var prepared = StoreMachine.Prepare(_state, [.. _entries]);
                _next = (prepared, prepared.Values is { } values ? Load(values) : Task.CompletedTask);
            }

            if (_next is var (batch, loading))
            {
                if (!loading.IsCompleted || loading.IsCanceled)
                {
                    return;
                }

                loading.GetAwaiter().GetResult();
                _next = null;
                Apply(batch);
                if (_entries.Count + _taken.Count > 0)
                {
                    // A long backlog must not keep its values in memory.
                    Volatile.Write(ref _state, Heap.Defragment(Copies.Apply(_state)));
                    continue;
                }
            }

            if (_received is not { } received)
            {
                break;
            }

            _received = null;
            Restore(received);
        }

        if (!_queue.IsEmpty)
        {
            // Their own signal is used up if these entries arrived while a batch was waiting.
            Signal.Set();
        }

        Volatile.Write(ref _state, Heap.Defragment(Copies.Apply(_sweep.RemoveSlice(_state, Signal))));
    }

    private static long BytesOf(ReadOnlySpan<Entry> entries)
    {
        long bytes = 0;
        foreach (var entry in entries)
        {
            bytes += entry.Data.Length;
        }

        return bytes;
    }

    // Only brief commands run on the Raft loop's thread. Those whose cost grows with the state would block
    // the loop.
    private bool AreSoonApplied(Entry[] entries)
    {
        if (entries.Length > WorkSignal.FewEntries)
        {
            return false;
        }

        foreach (var entry in entries)
        {
            if (!Effort.IsBrief(State, entry))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Collects the entries of a batch. Ends it before a compaction, so that the changes it removes are published to watchers
    /// first.</summary>
    /// <returns>False if there are none.</returns>
    private bool Collect()
    {
        while (true)
        {
            for (; _taken is [var entry, ..]; _taken = _taken.Count > 1 ? _taken[1..] : default)
            {
                if (_entries.Count > 0
                    && ((entry.Index <= RecoveredIndex ? Batch.ToReplay(_state) : Batch).IsReached(_entries.Count, _collectedBytes)
                        || (entry.Kind == EntryKind.Normal && CommandCodec.IsCompaction(entry.Data))))
                {
                    return true;
                }

                _entries.Add(entry);
                _collectedBytes += entry.Data.Length;
            }

            if (_received is not null || !_queue.TryDequeue(out var item))
            {
                return _entries.Count > 0;
            }

            (_taken, _received) = (item as Entry[] ?? [], item as StoreState);
        }
    }

    /// <summary>Starts to load the values of a batch, and sets the signal when that has ended.</summary>
    private Task Load(ComparedValues values)
    {
        var loading = LoadAsync(values);
        if (!loading.IsCompleted)
        {
            loading.GetAwaiter().OnCompleted(Signal.Set);
        }

        return loading;
    }

    private async Task LoadAsync(ComparedValues values)
    {
        while (true)
        {
            try
            {
                await Values.ProvideAsync(values, skipsLost: true, node.Stopping);
                return;
            }
            catch (EtcdException)
            {
                // Clients have filled the queue of the disk threads.
                await node.PauseAsync(node.Stopping);
            }
        }
    }

    private void Restore(StoreState received)
    {
        Publish(new AppliedBatch(_state, received, [], []));
        Interlocked.Decrement(ref _restoring);
        _sweep.Begin();
        // Proposals from this member that the snapshot already contains never arrive as entries. It is
        // unknown which ones they are, so all pending proposals fail with an unknown outcome.
        proposals.FailAll(EtcdErrors.Timeout);
        mailbox.Post(Input.NewApplied(received.AppliedIndex));
    }

    private void Apply(PreparedBatch prepared)
    {
        var started = Stopwatch.GetTimestamp();
        var (before, entries, bytes) = (_state, prepared.Entries, BytesOf(prepared.Entries));
        var next = ValueReader.Apply(prepared, _outcomes);
        if (next.CompactRevision != before.CompactRevision)
        {
            _sweep.Begin();
        }

        var batch = new AppliedBatch(before, next, entries, _outcomes) { Prepared = prepared };
        Applying?.Invoke(batch);
        Publish(batch);
        var took = Stopwatch.GetElapsedTime(started);
        proposals.Complete(_outcomes);

        Observe(took);
        Completed?.Invoke(batch, bytes);
        mailbox.Post(Input.NewApplied(next.AppliedIndex));
        Interlocked.Add(ref _waiting, -entries.Length);
        Interlocked.Add(ref _waitingBytes, -bytes);
        _collectedBytes -= bytes;
        _entries.RemoveRange(0, entries.Length);
        _outcomes.Clear();
        if (entries.Length > Batch.Entries)
        {
            _entries.TrimExcess();
            _outcomes.TrimExcess();
        }
    }

    private void Observe(TimeSpan took)
    {
        node.Metrics.BackendCommitDuration.Observe(took.TotalSeconds);
        node.Metrics.CountApplied(AppliedOperations.Of(_outcomes), took.TotalSeconds);
        if (took > node.Options.WarningApplyDuration)
        {
            node.Metrics.SlowApplies.Inc();
        }
    }

    private void Publish(in AppliedBatch batch)
    {
        Volatile.Write(ref _state, batch.After);
        reads.Advance(batch.After);
        Published?.Invoke(batch);
    }
}

/// <summary>Entries that were applied together.</summary>
/// <param name="Entries">Empty for a received snapshot.</param>
/// <param name="Outcomes">The outcome of each entry. The list is reused for the next batch.</param>
internal readonly record struct AppliedBatch(StoreState Before, StoreState After, Entry[] Entries, IReadOnlyList<Outcome> Outcomes)
{
    /// <summary>Allows applying the entries again; null for a received snapshot.</summary>
    public PreparedBatch? Prepared { get; init; }
}
