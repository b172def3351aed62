// Revokes expired leases. Only one log entry with a limited number of leases is in flight at a time, so that client
// writes are not blocked.
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Leases;

internal sealed partial class LeaseKeeper
{
    /// <summary>A log entry takes no more leases once they hold this many keys, because other writes wait while it is
    /// applied.</summary>
    private const int ExpireKeysMax = 2_000;

    /// <summary>How long to wait before retrying a failed revocation.</summary>
    private static readonly TimeSpan ExpireRetry = TimeSpan.FromMilliseconds(500);

    /// <summary>Renewals that were held up have until this time to arrive.</summary>
    private long _postponedUntilMs;

    /// <summary>The latest renewal that had to wait for the log. Others may be queued behind it.</summary>
    private volatile Task _slowRenewal = Task.CompletedTask;

    private async Task ExpireDueAsync()
    {
        var dueMs = NowMs();
        if (!HasExpired(dueMs) || !await LetRenewalsPassAsync())
        {
            return;
        }

        var done = Promise.New<bool>();
        while (TakeExpired(dueMs, done.Task) is { Leases.Count: > 0 } due)
        {
            done.SetResult(await RevokeAsync(due.Leases, due.Term));
            done = Promise.New<bool>();
        }
    }

    private bool HasExpired(long dueMs)
    {
        lock (_lock)
        {
            return _clock.FindExpired(dueMs) is not null;
        }
    }

    /// <summary>A leader that cannot renew leases must not expire them. So an expiry first passes every check of a renewal,
    /// and then waits for the renewals that were held up.</summary>
    /// <returns>False if this member cannot renew leases.</returns>
    private async Task<bool> LetRenewalsPassAsync()
    {
        PostponeExpiry((long)_heartbeats.SuspendedFor.TotalMilliseconds);
        await _slowRenewal.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        if (!await IsConfirmedAsync(needsKeys: true, CancellationToken.None))
        {
            return false;
        }

        await Task.Delay(TimeSpan.FromMilliseconds(Math.Max(0, Volatile.Read(ref _postponedUntilMs) - NowMs())), _time);
        return true;
    }

    /// <summary>Postpones expiry by as long as renewals have just been held up, but at most by two election timeouts.</summary>
    private void PostponeExpiry(long heldUpMs)
    {
        lock (_lock)
        {
            _postponedUntilMs = Math.Max(_postponedUntilMs, NowMs() + Math.Min(heldUpMs, 2 * (long)_electionTimeout.TotalMilliseconds));
        }
    }

    /// <summary>Returns the next leases to revoke and marks them as ending.</summary>
    private (ulong Term, List<LeaseTimer> Leases) TakeExpired(long dueMs, Task<bool> ending)
    {
        var leases = new List<LeaseTimer>();
        lock (_lock)
        {
            var state = _store.State;
            var keys = 0;
            var leasesMax = _policy.For(state).LeasesPerExpiry;
            while (_isTiming
                && leases.Count < leasesMax
                && keys < ExpireKeysMax
                && _clock.TakeExpired(dueMs) is { } timer)
            {
                timer.Ending = ending;
                leases.Add(timer);
                keys += state.LeaseKeyCount(timer.Id);
            }

            return (_leaderTerm, leases);
        }
    }

    /// <summary>Revokes leases, or schedules another attempt and returns false.</summary>
    private async Task<bool> RevokeAsync(List<LeaseTimer> leases, ulong term)
    {
        var isRefused = true;
        try
        {
            var outcome = await _store.ProposeAsLeaderAsync(Command.NewLeaseExpire([.. leases.Select(timer => timer.Id)]), term);
            if (outcome.Reply is LeaseEndReply ended)
            {
                _metrics.LeasesExpired.Inc(ended.Ids.Length);
                return true;
            }
        }
        catch (EtcdException)
        {
            // The entry may be in the log and still be committed, so the leases must not be renewed.
            isRefused = false;
        }

        lock (_lock)
        {
            foreach (var timer in leases)
            {
                timer.Ending = isRefused ? null : timer.Ending;
                _clock.Retry(timer, NowMs() + (long)ExpireRetry.TotalMilliseconds);
            }
        }

        return false;
    }
}
