using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Core.Rules;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Leases;

/// <summary>Manages lease times while this member is the leader, and forwards requests to the leader otherwise.
/// Thread-safe.</summary>
/// <remarks>The set of leases is replicated, but only the leader tracks their remaining time.
/// <see cref="LeaseAuthority"/> and <see cref="LeaseCountdown"/> make the decisions.</remarks>
internal sealed partial class LeaseManager
{
    private readonly ReplicatedStore _store;
    private readonly PeerCalls _calls;
    private readonly IClusterPolicy _policy;
    private readonly BackgroundTask _expiring;
    private readonly BackgroundTask _storing;
    private readonly NodeMetrics _metrics;
    private readonly TimeProvider _time;
    private readonly HeartbeatWatch _heartbeats;
    private readonly Lock _lock = new();
    private readonly LeaseClock _clock = new((long)CheckpointInterval.TotalMilliseconds);
    private readonly RenewalBatches _renewals;

    /// <summary>Replaced only under the lock.</summary>
    private volatile LeaseAuthority _authority;

    public LeaseManager(NodeContext node, ReplicatedStore store, PeerCalls calls)
    {
        (_store, _calls, _metrics, _time) = (store, calls, node.Metrics, node.Clock);
        (_heartbeats, _policy) = (node.Heartbeats, node.Policy);
        _authority = LeaseAuthority.Create((long)node.Options.ElectionTimeout.TotalMilliseconds);
        (_expiring, _storing) = (new BackgroundTask(node.OnFault), new BackgroundTask(node.OnFault));
        _renewals = new RenewalBatches(node.Host.Threads, RenewManyAsync, () => _policy.For(store.State).LeasesPerRenewal);
        MinimumTtl = (long)Math.Ceiling(node.Options.ElectionTimeout.TotalSeconds * 1.5);
    }

    /// <summary>Minimum TTL of a lease in seconds; smaller requests are raised to it.</summary>
    public long MinimumTtl { get; }

    /// <summary>Returns the remaining and granted seconds; remaining is -1 if the lease does not exist.</summary>
    /// <exception cref="EtcdException">There is no leader, or it did not respond in time.</exception>
    public async ValueTask<(long Remaining, long Granted)> TimeToLiveAsync(long id, CancellationToken token)
    {
        var time = await _calls.AskLeaderAsync(
            t => TimeToLiveHereAsync(id, t),
            async (peers, leader, t) => (await peers.AskAsync(leader, PeerCatalog.LeaseTimeToLive, new(id), t)).Value,
            token);
        return (time.Remaining, time.Granted);
    }

    /// <summary>Returns the time of a lease; null if this member does not manage lease times or cannot confirm that
    /// it is still the leader.</summary>
    public async Task<LeaseTime?> TimeToLiveHereAsync(long id, CancellationToken token)
    {
        if (!await IsConfirmedAsync(needsKeys: true, token))
        {
            return null;
        }

        lock (_lock)
        {
            return !_authority.IsTiming ? null
                : _clock.Find(id) is not { } timer ? new LeaseTime(-1, 0)
                : new LeaseTime(
                    Math.Clamp((timer.Countdown.DeadlineMs - NowMs()) / 1000, 0, timer.Countdown.TtlSeconds), timer.Countdown.TtlSeconds);
        }
    }

    /// <summary>Lists the leases by expiry if this member manages their times, otherwise by id.</summary>
    public IReadOnlyList<long> List()
    {
        (long Id, long DeadlineMs)[] timed;
        lock (_lock)
        {
            if (!_authority.IsTiming)
            {
                return [.. _store.State.Leases.Select(lease => lease.Id)];
            }

            timed = [.. _clock.Timers.Select(timer => (timer.Id, timer.Countdown.DeadlineMs))];
        }

        return [.. timed.OrderBy(lease => lease.DeadlineMs).Select(lease => lease.Id)];
    }

    /// <summary>Called on the Raft loop when leadership changes.</summary>
    public void OnLeadership(Role role, ulong term)
    {
        lock (_lock)
        {
            _authority = _authority.LeadershipChanged(role, term);
            if (!_authority.IsTiming)
            {
                _clock.Clear();
            }
        }
    }

    /// <summary>Called by the applier before a state is published, so that the times of all leases in it are known by
    /// then.</summary>
    public void OnApplying(AppliedBatch batch)
    {
        var state = batch.After;
        foreach (var outcome in batch.Outcomes)
        {
            if (outcome.Reply is LeaseReply granted)
            {
                OnGranted(state, granted);
            }
            else if (outcome.Reply is LeaseEndReply ended)
            {
                OnEnded(ended.Ids);
            }
        }

        BeginTiming(state);
    }

    /// <summary>Starts due work. Called several times per second.</summary>
    public void Tick()
    {
        if (_authority.IsTiming)
        {
            _expiring.Start(ExpireDueAsync);
            _storing.Start(StoreDueAsync);
        }
    }

    private void OnGranted(StoreState state, LeaseReply lease)
    {
        _metrics.LeasesGranted.Inc();
        _metrics.LeaseTtl.Observe(lease.Ttl);
        lock (_lock)
        {
            // The lease may have been revoked in the same batch.
            if (_authority.IsTiming && state.FindLease(lease.Id) is not null)
            {
                _clock.Start(lease.Id, LeaseCountdown.Grant(lease.Ttl, NowMs()), NowMs());
            }
        }
    }

    private void OnEnded(long[] ids)
    {
        _metrics.LeasesRevoked.Inc(ids.Length);
        lock (_lock)
        {
            foreach (var id in ids)
            {
                _clock.Remove(id);
            }
        }
    }

    private void BeginTiming(StoreState state)
    {
        // Check without the lock first, because this runs after every batch.
        if (!_authority.MustTakeOver(state.AppliedTerm))
        {
            return;
        }

        lock (_lock)
        {
            if (!_authority.MustTakeOver(state.AppliedTerm))
            {
                return;
            }

            var now = NowMs();
            foreach (var lease in state.Leases)
            {
                _clock.Start(lease.Id, _authority.Inherit(lease, now), now);
            }

            _authority = _authority.TakeOver();
        }
    }

    /// <summary>Confirms with a quorum that this member was the leader when the call started. It may have been replaced since,
    /// so check <see cref="LeaseAuthority.IsTiming"/> afterwards. The state then includes all writes acknowledged before the call.</summary>
    /// <param name="needsKeys">False if it is enough that the state has the current leases.</param>
    private async ValueTask<bool> IsConfirmedAsync(bool needsKeys, CancellationToken token)
    {
        if (!_authority.IsTiming)
        {
            return false;
        }

        var started = NowMs();
        try
        {
            await (needsKeys ? _store.ReadAsync(token).AsTask() : _store.ConfirmLeasesAsync());
            return true;
        }
        catch (EtcdException)
        {
            return false;
        }
        finally
        {
            PostponeExpiry(NowMs() - started);
        }
    }

    /// <summary>True unless the id of one of these leases belongs to a new lease at the end of the log.</summary>
    private bool AreCurrent(IReadOnlyCollection<LeaseTimer> leases, RaftState raft)
    {
        lock (_lock)
        {
            // After an applied revocation, the grant may still be in the log.
            if (leases.Any(timer => _clock.Find(timer.Id) != timer))
            {
                return false;
            }
        }

        return !LeaseAuthority.IsGrantedAgain(raft, [.. leases.Select(timer => timer.Id)]);
    }

    private long NowMs() => (long)_time.GetElapsedTime(0).TotalMilliseconds;
}
