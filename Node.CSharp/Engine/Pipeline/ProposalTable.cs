using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Threading.Tasks.Sources;
using Kv.Core.Apply;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Pipeline;

/// <summary>This member's callers that are waiting for their proposals to be applied. Each log entry carries its
/// request id. Only the thread that removes the id from the table completes the caller, so each caller is completed
/// exactly once. A proposal whose caller has disconnected or timed out must not be appended.</summary>
internal sealed class ProposalTable
{
    /// <summary>Maximum number of waiting proposals. Further callers receive "too many requests".</summary>
    public const int PendingMax = 50_000;

    /// <summary>Callers are completed in groups, because a work item for each would cost as much as the response itself. A group is
    /// small enough that several processors share the callers of a large batch.</summary>
    private const int GroupMax = 64;

    /// <summary>Only the number limits proposals up to this size.</summary>
    private const int TinyBytes = 1 << 10;

    private readonly ConcurrentDictionary<ulong, PendingProposal> _pending = new();
    private readonly TimeProvider _clock;
    private readonly TimeSpan _timeout;
    private ulong _counter;
    private int _count;
    private long _bytes;
    private long _failed;

    /// <param name="timeout">Maximum waiting time.</param>
    public ProposalTable(HostServices host, TimeSpan timeout)
    {
        (_clock, _timeout) = (host.Clock, timeout);
        // Request ids must not collide with those of other members, or with this member's ids before a restart: a
        // caller would receive the result of another write. etcd uses a prefix of member id and time, which leaves
        // only 16 bits for the member. Counting from a random 64-bit number makes a collision practically impossible.
        Span<byte> start = stackalloc byte[sizeof(ulong)];
        host.Random.NextBytes(start);
        _counter = BinaryPrimitives.ReadUInt64LittleEndian(start);
    }

    /// <summary>Maximum size of the waiting proposals together. A single one may be larger.</summary>
    public long BytesMax { get; init; } = ProcessMemory.Fit(512L << 20, share: 6);

    /// <summary>Number of waiting proposals.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>Number of proposals that failed with an engine error.</summary>
    public long Failed => Volatile.Read(ref _failed);

    /// <summary>The current time on the clock of callers' deadlines.</summary>
    public long Now => _clock.GetTimestamp();

    /// <summary>Registers a proposal.</summary>
    /// <param name="caller">The caller's deadline, which is limited to the request timeout.</param>
    /// <param name="id">The request id that the outcome will carry.</param>
    /// <param name="transfer">Extends the request timeout for a large proposal.</param>
    /// <param name="bytes">The size of the command.</param>
    /// <exception cref="EtcdException">Too many proposals are waiting.</exception>
    public PendingProposal Open(CallToken caller, out ulong id, TimeSpan transfer = default, int bytes = 0)
    {
        var counted = bytes > TinyBytes ? bytes : 0;
        if (counted > 0 && Volatile.Read(ref _bytes) >= BytesMax)
        {
            throw EtcdErrors.TooManyRequests;
        }

        if (Interlocked.Increment(ref _count) > PendingMax)
        {
            Interlocked.Decrement(ref _count);
            throw EtcdErrors.TooManyRequests;
        }

        id = Interlocked.Increment(ref _counter);
        if (id == 0)
        {
            // Skip 0, which means that no caller is waiting.
            id = Interlocked.Increment(ref _counter);
        }

        var pending = PendingProposal.Rent();
        pending.Caller = caller.Within(_timeout + transfer, _clock);
        pending.Bytes = counted;
        AddBytes(counted);
        _pending[id] = pending;
        return pending;
    }

    /// <summary>The ids of waiting proposals, as of some point during the call.</summary>
    public ICollection<ulong> Waiting => _pending.Keys;

    /// <summary>True while a caller is waiting for this proposal.</summary>
    /// <param name="now">A value of <see cref="Now"/>.</param>
    public bool IsWaiting(ulong id, long now) => _pending.TryGetValue(id, out var pending) && !pending.Caller.IsOver(now);

    /// <summary>The deadline of the waiting caller on the clock of <see cref="Now"/>; 0 if no caller is waiting.</summary>
    public long DeadlineOf(ulong id) => _pending.TryGetValue(id, out var pending) ? pending.Caller.Deadline : 0;

    /// <summary>Fails the caller that is waiting for this proposal, if any.</summary>
    public void Fail(ulong id, Exception error)
    {
        if (Take(id) is { } pending)
        {
            Interlocked.Increment(ref _failed);
            pending.SetException(error);
        }
    }

    /// <summary>Fails callers that have disconnected or timed out.</summary>
    /// <param name="timeout">The error for callers that have timed out.</param>
    public void ExpireOverdue(Func<EtcdException> timeout)
    {
        if (Count == 0)
        {
            return;
        }

        var now = Now;
        foreach (var (id, pending) in _pending)
        {
            if (pending.Caller is var caller && caller.IsOver(now))
            {
                Fail(id, caller.Gone.IsCancellationRequested ? EtcdErrors.RequestCanceled : timeout());
            }
        }
    }

    /// <summary>Fails all callers because the node is stopping.</summary>
    public void FailAll(EtcdException error)
    {
        foreach (var id in _pending.Keys)
        {
            Fail(id, error);
        }
    }

    /// <summary>Completes the callers of applied proposals asynchronously.</summary>
    public void Complete(List<Outcome> outcomes)
    {
        List<(PendingProposal Caller, Outcome Outcome)> group = [];
        foreach (var outcome in outcomes)
        {
            if (outcome.RequestId == 0 || Take(outcome.RequestId) is not { } caller)
            {
                continue;
            }

            group.Add((caller, outcome));
            if (group.Count == GroupMax)
            {
                DeferredWork.Run(CompleteGroup, group);
                group = [];
            }
        }

        if (group.Count > 0)
        {
            DeferredWork.Run(CompleteGroup, group);
        }
    }

    private static void CompleteGroup(object? group)
    {
        foreach (var (caller, outcome) in (List<(PendingProposal Caller, Outcome Outcome)>)group!)
        {
            caller.SetResult(outcome);
        }
    }

    /// <summary>Removes and returns the caller waiting for this proposal, which must then be completed; null if there
    /// is none.</summary>
    private PendingProposal? Take(ulong id)
    {
        if (!_pending.TryRemove(id, out var pending))
        {
            return null;
        }

        Interlocked.Decrement(ref _count);
        AddBytes(-pending.Bytes);
        return pending;
    }

    private void AddBytes(int bytes)
    {
        if (bytes != 0)
        {
            Interlocked.Add(ref _bytes, bytes);
        }
    }
}

/// <summary>A pooled promise of an <see cref="Outcome"/> that must be awaited exactly once. Pooling avoids allocating
/// a task for every put.</summary>
internal sealed class PendingProposal : IValueTaskSource<Outcome>
{
    private const int PooledMax = 4_096;

    private static readonly ConcurrentQueue<PendingProposal> Pool = new();
    private ManualResetValueTaskSourceCore<Outcome> _core;

    /// <summary>The caller's deadline and cancellation.</summary>
    public CallToken Caller { get; set; }

    /// <summary>The bytes that count toward <see cref="ProposalTable.BytesMax"/>.</summary>
    public int Bytes { get; set; }

    public ValueTask<Outcome> Task => new(this, _core.Version);

    public static PendingProposal Rent() => Pool.TryDequeue(out var pending) ? pending : new PendingProposal();

    /// <summary>Runs the caller's continuation synchronously.</summary>
    public void SetResult(Outcome outcome)
    {
        _core.RunContinuationsAsynchronously = false;
        _core.SetResult(outcome);
    }

    public void SetException(Exception error)
    {
        _core.RunContinuationsAsynchronously = Promise.UsesPool;
        _core.SetException(error);
    }

    Outcome IValueTaskSource<Outcome>.GetResult(short token)
    {
        try
        {
            return _core.GetResult(token);
        }
        finally
        {
            _core.Reset();
            Caller = default;
            if (Pool.Count < PooledMax)
            {
                Pool.Enqueue(this);
            }
        }
    }

    ValueTaskSourceStatus IValueTaskSource<Outcome>.GetStatus(short token) => _core.GetStatus(token);

    void IValueTaskSource<Outcome>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);
}
