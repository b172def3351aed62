using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Leases;

namespace Kv.Client.Core.Locks;

/// <summary>When a waiter that has lost its place joins the queue again.</summary>
internal enum Rejoin
{
    Always,

    /// <summary>After an outage or a restore, but not if another client has deleted the key or revoked the
    /// lease, which means to end the wait.</summary>
    UnlessReleased,
    Never,
}

/// <summary>One call's wait for a lock or an election. It outlasts outages until its timeout.</summary>
/// <param name="value">The note of a lock, or the value of a candidate.</param>
/// <param name="seconds">The time to live of the claim's lease.</param>
/// <param name="timeout">How long to wait behind other keys. With zero, only a free lock is acquired.</param>
internal sealed class LockWait(LockQueue queue, byte[] value, long seconds, TimeSpan timeout)
{
    private readonly Deadline _deadline = new(queue.Client.Runtime, timeout);
    private Exception? _failure;
    private bool _hasTimedOut;
    private volatile LockState? _ahead;

    public bool IsElection { get; init; }

    public Rejoin Rejoins { get; init; }

    /// <summary>A lease that the caller renews; 0 for a new one.</summary>
    public long Lease { get; init; }

    /// <summary>The keys that were ahead when the client last had to wait; null if it has not
    /// waited.</summary>
    public LockState? Ahead => _ahead;

    public string Late => IsElection
        ? $"The election '{queue.Text}' was not won in time."
        : $"The lock '{queue.Text}' could not be acquired in time.";

    public string Outcome => $"{(timeout == TimeSpan.Zero ? null : Late)} {_ahead?.DescribeWait()}".Trim();

    private ClusterClient Client => queue.Client;

    /// <summary>Usually long enough that a program that exits after its wait leaves no key in the
    /// queue.</summary>
    private TimeSpan CleanupTime => Client.Options.FailoverTimeout.Times(0.5);

    public Exception Busy() => Client.Fail(FailureKind.LockBusy, RpcCode.DeadlineExceeded, Outcome);

    /// <summary>Returns null if the time ran out behind other keys.</summary>
    public async Task<Claim?> RunAsync(Call call)
    {
        using var end = new Scope(call.Stop, Client.Closed);
        _ = LimitAsync(end).Observed();
        try
        {
            Claim? held;
            do
            {
                held = await QueueAsync(call with { Stop = end.Token }).ConfigureAwait(false);
            }
            while (held is null && !((_hasTimedOut || _deadline.IsOver) && _ahead is not null));

            return held;
        }
        catch (OperationCanceledException problem)
            when (call.Stop.IsCancellationRequested && _ahead is not null)
        {
            // For most callers, the token is their timeout.
            throw new OperationCanceledException(Outcome, problem, call.Stop);
        }
        catch (OperationCanceledException)
        {
            Client.ThrowIfStopped(call.Stop);
            return _ahead is not null ? null : throw _failure ?? Client.Unavailable();
        }
        finally
        {
            (Client.ObserverOf(call) as ILockObserver)?.LockWaiting(this, null);
        }
    }

    /// <summary>Ends the calls at the timeout. Even a free lock takes several, so a short timeout is extended
    /// while they succeed, up to the limit of any call.</summary>
    private async Task LimitAsync(Scope end)
    {
        var options = Client.Options;
        await Client.Runtime.SleepAsync(
            timeout == TimeSpan.Zero ? options.Timeout : _deadline.Left, end.Token)
            .ConfigureAwait(false);
        while (_deadline.Elapsed < options.Timeout && Silence() < options.FailoverTimeout.Times(2))
        {
            await Client.PauseAsync(end.Token).ConfigureAwait(false);
        }

        end.Cancel();

        TimeSpan Silence() =>
            Durations.Min(_deadline.Elapsed, Client.Members.Latest?.SinceResponse ?? Durations.Forever);
    }

    /// <summary>Returns null if the time is over, or if the client must join again.</summary>
    private async Task<Claim?> QueueAsync(Call call)
    {
        // Callers that shared a lease would share the lock.
        var keeper = Lease != 0
            ? null
            : await BeginAsync(() => LeaseKeeper.GrantAsync(Client, seconds, call), call)
                .ConfigureAwait(false);
        var principal = Client.Options.Identity?.Account?.Principal;
        var turn = new LockTurn(queue, LockNote.WithPrincipal(value, principal), keeper?.Id ?? Lease);
        Claim? held = null;
        try
        {
            var hasPlace = await AdvanceAsync(turn, keeper, call).ConfigureAwait(false)
                && keeper is not { HasEnded: true };
            if (hasPlace && turn.Step == LockStep.Hold)
            {
                held = new Claim(Client, turn.Own!, turn.Header, keeper);
                keeper?.Held = held;
            }
            else if (!hasPlace && !await MayRejoinAsync(turn, keeper, call).ConfigureAwait(false))
            {
                throw queue.Lost(
                    $"The place in the queue of '{queue.Text}' was released, or its lease has ended.");
            }

            return held;
        }
        finally
        {
            if (held is null)
            {
                await LeaveAsync(turn, keeper, call).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Waits until the key holds the lock or the time is over. Returns false if the key has lost
    /// its place.</summary>
    private async Task<bool> AdvanceAsync(LockTurn turn, LeaseKeeper? keeper, Call outer)
    {
        using var alive = new Scope(outer.Stop, keeper?.Ended ?? default);
        using var waiting = new Scope(alive.Token).CancelAfter(Client.Runtime, _deadline.Left);
        var call = outer with { Stop = alive.Token };
        try
        {
            await BeginAsync(JoinAsync, call, hasLease: keeper is not null).ConfigureAwait(false);

            // Without a key, the client has found the lock in use and has not joined.
            while (turn.Own is null || turn.Step is LockStep.WatchPrevious or LockStep.WatchDeletions)
            {
                _ahead = turn.Ahead;
                (Client.ObserverOf(call) as ILockObserver)?.LockWaiting(this, _ahead);
                if (turn.Own is null || _deadline.IsOver)
                {
                    return true;
                }

                await turn.WatchAsync(call with { Stop = waiting.Token }).ConfigureAwait(false);
                await turn.ReadAsync(call).ConfigureAwait(false);
                await turn.AnnounceAsync(call).ConfigureAwait(false);
            }

            return turn.Step == LockStep.Hold;
        }
        catch (OperationCanceledException) when (!outer.Stop.IsCancellationRequested)
        {
            _hasTimedOut |= !alive.Token.IsCancellationRequested;
            return !alive.Token.IsCancellationRequested;
        }
        catch (Exception problem) when (keeper is not null && problem.IsRefusal(RpcCode.NotFound))
        {
            return false;
        }

        async Task<bool> JoinAsync()
        {
            await turn.JoinAsync(waits: timeout != TimeSpan.Zero, call).ConfigureAwait(false);
            return true;
        }
    }

    /// <summary>Runs a step that comes before the client has a place in the queue.</summary>
    private Task<T> BeginAsync<T>(Func<Task<T>> step, Call call, bool hasLease = false)
    {
        return Client.PersistAsync(step, call.Stop, MayRetry);

        bool MayRetry(Exception problem)
        {
            _failure = problem;
            Client.ObserverOf(call).LockDelayed(problem.Message);
            if (_deadline.Limit != Durations.Forever)
            {
                return timeout != TimeSpan.Zero || !Client.Options.IsCommand;
            }

            // An endless wait for a cluster that has never responded would hide a wrong endpoint.
            return hasLease || _ahead is not null
                || (!Client.Options.IsCommand && Client.Members.Latest is not null);
        }
    }

    private async Task<bool> MayRejoinAsync(LockTurn turn, LeaseKeeper? keeper, Call call)
    {
        if (keeper is null || Rejoins == Rejoin.Never)
        {
            return false;
        }

        return Rejoins == Rejoin.Always || keeper.MayHaveExpired || turn.Own is null
            || !await turn.WasQueuedAsync(call).ConfigureAwait(false);
    }

    /// <summary>In an outage, the key stays for as long as its lease.</summary>
    private async Task LeaveAsync(LockTurn turn, LeaseKeeper? keeper, Call call)
    {
        using var limit = new Scope(Client.Closed).CancelAfter(Client.Runtime, CleanupTime);
        try
        {
            // A caller's lease may already have held the lock.
            if (turn is { Ahead: not null, Own: { } own } && keeper is null)
            {
                await LockQueue.RemoveAsync(Client, LockQueue.EntryOf(own), call.InBackground(limit.Token))
                    .ConfigureAwait(false);
            }
            else if (turn.Step is LockStep.WatchPrevious or LockStep.WatchDeletions
                && timeout != TimeSpan.Zero)
            {
                // For the message, because a waiter does not notice when the holder changes farther ahead.
                await turn.ReadAsync(call.InBackground(limit.Token)).ConfigureAwait(false);
            }
        }
        catch (Exception problem) when (problem is OperationCanceledException or IFailed || Client.IsClosed)
        {
            // The caller needs the result of its wait, and not of this step.
        }

        _ahead = turn.Ahead ?? _ahead;
        await (keeper?.ReleaseAsync(CleanupTime) ?? Task.CompletedTask).ConfigureAwait(false);
    }
}
