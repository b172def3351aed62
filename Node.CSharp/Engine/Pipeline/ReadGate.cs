using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Core.Rules;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Pipeline;

/// <summary>Holds the callers of linearizable reads until <see cref="ReadRound"/> lets them through, or they time out.</summary>
/// <remarks>Readers can join from any thread. <see cref="TryStartRound"/>, <see cref="Release"/>,
/// <see cref="Refuse"/> and <see cref="Tick"/> may only be called on the Raft loop.</remarks>
internal sealed class ReadGate(Mailbox mailbox, HostServices host, TimeSpan timeout, TimeSpan slowAfter)
{
    private readonly TimeProvider _clock = host.Clock;
    private readonly Lock _lock = new();
    private readonly List<(Round Round, ReadRound Request)> _waitingToApply = [];
    private volatile Round _collecting = new();
    private Round? _inFlight;

    // Contexts start at a random number, because the clock may go backwards.
    private ReadRound _request = ReadRound.After((ulong)host.Random.NextInt64());
    private long _failed;
    private long _slow;

    /// <summary>Number of rounds that timed out since startup.</summary>
    public long Failed => Volatile.Read(ref _failed);

    /// <summary>Number of rounds that were not confirmed within the expected time.</summary>
    public long Slow => Volatile.Read(ref _slow);

    /// <summary>Joins the next round.</summary>
    /// <param name="resumesInline">True if the reader has little to do. The first reader of a round then
    /// continues as <see cref="DeferredWork"/> of the thread that ends the round. The others share the thread
    /// pool.</param>
    public Task<StoreState> JoinAsync(bool resumesInline = false)
    {
        var round = _collecting;
        return Want(round, resumesInline) && resumesInline ? round.InlineTask : round.Task;
    }

    /// <summary>Joins the next round for a reader that needs only a part of the state.</summary>
    /// <param name="isCurrent">Called once the quorum has responded. Returns true if no unapplied entry affects that part.</param>
    public async Task ConfirmAsync(Func<bool> isCurrent)
    {
        var round = _collecting;
        Want(round, resumesInline: false);
        if (!await round.Confirmed.Task || !isCurrent())
        {
            await round.Task;
        }
    }

    /// <summary>Starts a round if readers are waiting and none is in progress.</summary>
    /// <returns>The round's context, or 0.</returns>
    public ulong TryStartRound()
    {
        if (_request.IsInFlight || !_collecting.IsWanted)
        {
            return 0;
        }

        _inFlight = _collecting;
        _collecting = new Round();
        return Ask();
    }

    /// <summary>Called when a quorum has confirmed the round: everything up to <paramref name="index"/> must be visible to
    /// its readers.</summary>
    public void Release(ulong context, ulong index, Applier applier)
    {
        _request = _request.Confirm(context, index);
        if (_request.IsInFlight || _inFlight is not { } round)
        {
            return;
        }

        _inFlight = null;
        lock (_lock)
        {
            _waitingToApply.Add((round, _request));
        }

        // Read the state only now: the applier may have reached the index just before and does not check again.
        Advance(applier.State);
        round.Confirmed.TrySetResult(true);
    }

    /// <summary>Called when the round was refused. The next tick retries it.</summary>
    public void Refuse(ulong context) => _request = _request.Refuse(context);

    /// <summary>Fails an overdue round, or repeats one that was refused.</summary>
    /// <returns>The context of the repeated request, or 0.</returns>
    public ulong Tick()
    {
        FailOverdueWaiters();
        if (_inFlight is not { } round)
        {
            return 0;
        }

        if (_clock.GetElapsedTime(round.WantedAt) >= timeout)
        {
            (_inFlight, _request) = (null, _request.Abandon());
            Interlocked.Increment(ref _failed);
            round.Fail(EtcdErrors.Timeout);
            return 0;
        }

        if (!round.IsSlow && _clock.GetElapsedTime(round.WantedAt) >= slowAfter)
        {
            round.IsSlow = true;
            Interlocked.Increment(ref _slow);
        }

        return _request.MustRepeat ? Ask() : 0;
    }

    /// <summary>Completes all rounds whose index has been applied.</summary>
    public void Advance(StoreState state)
    {
        List<Round>? done = null;
        lock (_lock)
        {
            for (var i = _waitingToApply.Count - 1; i >= 0; i--)
            {
                if (_waitingToApply[i].Request.MayServe(state.AppliedIndex))
                {
                    (done ??= []).Add(_waitingToApply[i].Round);
                    _waitingToApply.RemoveAt(i);
                }
            }
        }

        foreach (var round in done ?? [])
        {
            round.Complete(state);
        }
    }

    /// <summary>Fails all readers because the node is stopping.</summary>
    public void FailAll(EtcdException error)
    {
        _collecting.Fail(error);
        _inFlight?.Fail(error);
        lock (_lock)
        {
            foreach (var (round, _) in _waitingToApply)
            {
                round.Fail(error);
            }

            _waitingToApply.Clear();
        }
    }

    /// <summary>Asks the Raft loop to start a round. Returns true for the first reader of the
    /// round.</summary>
    private bool Want(Round round, bool resumesInline)
    {
        var isFirst = round.MarkWanted(_clock.GetTimestamp(), resumesInline);
        if (isFirst)
        {
            mailbox.WakeForReads();
        }

        return isFirst;
    }

    private void FailOverdueWaiters()
    {
        lock (_lock)
        {
            for (var i = _waitingToApply.Count - 1; i >= 0; i--)
            {
                if (_clock.GetElapsedTime(_waitingToApply[i].Round.WantedAt) >= timeout)
                {
                    _waitingToApply[i].Round.Fail(EtcdErrors.TimeoutWaitAppliedIndex);
                    _waitingToApply.RemoveAt(i);
                }
            }
        }
    }

    private ulong Ask()
    {
        _request = _request.Request();
        return _request.Context;
    }

    /// <summary>A quorum check shared by several readers.</summary>
    private sealed class Round
    {
        private const int Wanted = 1;
        private const int WantedInline = 2;

        private readonly TaskCompletionSource<StoreState> _done = Promise.New<StoreState>();
        private readonly TaskCompletionSource<StoreState> _inline = new();
        private int _wanted;

        public Task<StoreState> Task => _done.Task;

        /// <summary>Ends like <see cref="Task"/>, but as deferred work, which also runs its
        /// continuation.</summary>
        public Task<StoreState> InlineTask => _inline.Task;

        /// <summary>Completes with true when the quorum has responded, or with false if the round has failed.</summary>
        public TaskCompletionSource<bool> Confirmed { get; } = Promise.New<bool>();

        public bool IsWanted => Volatile.Read(ref _wanted) != 0;

        public long WantedAt { get; private set; }

        public bool IsSlow { get; set; }

        /// <summary>Returns true for the first reader of the round.</summary>
        public bool MarkWanted(long now, bool resumesInline)
        {
            if (IsWanted)
            {
                return false;
            }

            WantedAt = now;
            return Interlocked.CompareExchange(ref _wanted, resumesInline ? WantedInline : Wanted, 0) == 0;
        }

        public void Complete(StoreState state)
        {
            _done.TrySetResult(state);
            if (Volatile.Read(ref _wanted) == WantedInline)
            {
                EndInlineTask();
            }
        }

        public void Fail(EtcdException error)
        {
            _done.TrySetException(error);
            Confirmed.TrySetResult(false);
            // A stopping node also fails a round whose first reader has not arrived yet.
            EndInlineTask();
        }

        private void EndInlineTask() =>
            DeferredWork.Run(
                static round => ((Round)round!)._inline.TrySetFromTask(((Round)round).Task), this);
    }
}
