// Renews leases. A renewal counts only after a quorum has confirmed that this member is the leader. Otherwise a
// deposed leader could promise time that its successor does not know about.
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Core.Rules;
using Kv.Node.Engine.Requests;
using Kv.Node.Platform;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Leases;

internal sealed partial class LeaseManager
{
    /// <summary>Renews a lease at the leader.</summary>
    /// <returns>The granted TTL in seconds; 0 if the lease does not exist.</returns>
    /// <exception cref="EtcdException">There is no leader, the leader did not respond in time, or too many renewals
    /// are waiting.</exception>
    public Task<long> RenewAsync(long id, CancellationToken token) => TryRenew(id) is { } granted
        ? Task.FromResult(granted)
        : _renewals.RenewAsync(id).WaitAsync(token);

    /// <summary>Renews leases if this member is the leader.</summary>
    /// <returns>The granted TTL of each lease in seconds, 0 if the lease does not exist. Null if this member does not
    /// manage lease times or cannot confirm that it is still the leader.</returns>
    public async Task<long[]?> RenewHereAsync(long[] ids, CancellationToken token)
    {
        ExtendUnconfirmed(ids);
        if (!await IsConfirmedAsync(needsKeys: false, token))
        {
            return null;
        }

        var granted = new long[ids.Length];
        var renewed = 0;
        HashSet<Task<bool>>? ending = null;
        List<(LeaseTimer Timer, LeaseCountdown Renewed)>? stored = null;
        ulong term;
        lock (_lock)
        {
            if (!_authority.IsTiming)
            {
                return null;
            }

            term = _authority.Term;
            var now = NowMs();
            for (var i = 0; i < ids.Length; i++)
            {
                if (_clock.Find(ids[i]) is not { } timer)
                {
                    continue;
                }

                if (timer.Countdown.Renewal == Renewal.TooLate)
                {
                    (ending ??= []).Add(timer.Ending!);
                    continue;
                }

                _clock.Renew(timer, now);
                granted[i] = timer.Countdown.TtlSeconds;
                renewed++;
                if (timer.Countdown.Renewal == Renewal.AfterClearing)
                {
                    (stored ??= []).Add((timer, timer.Countdown));
                }
            }
        }

        _metrics.LeasesRenewed.Inc(renewed);
        if (stored is null && ending is null)
        {
            return granted;
        }

        var logged = WaitForLogAsync(stored, ending, term, token);
        _slowRenewal = logged;
        return await logged ? granted : null;
    }

    /// <summary>Keeps leases from expiring while their renewal waits for the quorum. This promises nothing to the caller.</summary>
    private void ExtendUnconfirmed(long[] ids)
    {
        lock (_lock)
        {
            var now = NowMs();
            foreach (var id in ids)
            {
                if (_clock.Find(id) is { } timer)
                {
                    _clock.Renew(timer, now);
                }
            }
        }
    }

    /// <summary>Waits for the log entries that a renewal depends on. Returns false if one of them failed.</summary>
    private async Task<bool> WaitForLogAsync(
        List<(LeaseTimer Timer, LeaseCountdown Renewed)>? stored, HashSet<Task<bool>>? ending, ulong term, CancellationToken token)
    {
        var (started, isDone) = (NowMs(), false);
        try
        {
            isDone = (stored is null || await TakeBackAsync(stored, term))
                && (ending is null || (await Task.WhenAll(ending).WaitAsync(token)).All(hasEnded => hasEnded));
            return isDone;
        }
        finally
        {
            PostponeExpiry(isDone ? NowMs() - started : long.MaxValue);
        }
    }

    /// <summary>Renews a lease if this requires neither another member nor a log entry.</summary>
    /// <returns>The granted TTL in seconds; null if the slower path is required.</returns>
    private long? TryRenew(long id)
    {
        if (!_store.IsSole)
        {
            return null;
        }

        long granted;
        lock (_lock)
        {
            if (!_authority.IsTiming || _clock.Find(id) is not { Countdown.Renewal: Renewal.Granted } timer)
            {
                return null;
            }

            _clock.Renew(timer, NowMs());
            granted = timer.Countdown.TtlSeconds;
        }

        _metrics.LeasesRenewed.Inc();
        return granted;
    }

    /// <summary>Renews leases at the leader. Usually that is this member, and no request is sent.</summary>
    private async Task<long[]> RenewManyAsync(long[] ids) =>
        await RenewHereAsync(ids, CancellationToken.None)
        ?? await _calls.AskLeaderAsync(
            token => RenewHereAsync(ids, token),
            async (peers, leader, token) =>
                (await peers.AskAsync(leader, PeerCatalog.RenewLeases, new(ids), token)).Value?.Ttls is { } ttls && ttls.Length == ids.Length ? ttls : null,
            CancellationToken.None);

    /// <summary>Clears the checkpoints of leases that were renewed to their full TTL.</summary>
    private async Task<bool> TakeBackAsync(List<(LeaseTimer Timer, LeaseCountdown Renewed)> renewed, ulong term)
    {
        var ids = renewed.Select(item => item.Timer.Id).ToArray();
        if (await ProposeAsync(Command.NewLeaseCheckpoint(ids, new long[ids.Length]), term) is null)
        {
            return false;
        }

        lock (_lock)
        {
            foreach (var (timer, countdown) in renewed)
            {
                timer.Countdown = timer.Countdown.CheckpointCleared(countdown);
            }
        }

        return true;
    }

    /// <summary>Proposes a command as the leader of the given term.</summary>
    /// <returns>The reply; null if the outcome is unknown or the proposal failed, for example after losing
    /// leadership, a timeout or an alarm.</returns>
    private async Task<Reply?> ProposeAsync(Command command, ulong term, CallToken token = default, Func<RaftState, bool>? isValid = null)
    {
        try
        {
            return (await _store.ProposeAsLeaderAsync(command, term, token, isValid)).Reply;
        }
        catch (EtcdException)
        {
            return null;
        }
    }
}
