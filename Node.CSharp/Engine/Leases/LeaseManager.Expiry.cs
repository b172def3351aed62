// Revokes expired leases. Only one log entry with a limited number of leases is in flight at a time, so that client
// writes are not blocked.
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Rules;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Leases;

internal sealed partial class LeaseManager
{
    /// <summary>A log entry takes no more leases once they hold this many keys, because other writes wait while it is
    /// applied.</summary>
    private const int ExpireKeysMax = 2_000;

    /// <summary>How long to wait before retrying a failed revocation.</summary>
    private static readonly TimeSpan ExpireRetry = TimeSpan.FromMilliseconds(500);

    /// <summary>The latest renewal that had to wait for the log. Others may be queued behind it.</summary>
    private volatile Task _slowRenewal = Task.CompletedTask;

    private async Task ExpireDueAsync()
    {
        var expiry = _authority.BeginExpiry(NowMs());
        if (!HasExpired(expiry.DueMs))
        {
            return;
        }

        PostponeExpiry((long)_heartbeats.SuspendedFor.TotalMilliseconds);
        while (expiry.Step != ExpiryStep.Stop)
        {
            var hasSucceeded = true;
            switch (expiry.Step)
            {
                case ExpiryStep.AwaitRenewals:
                    await _slowRenewal.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
                    break;
                case ExpiryStep.Confirm:
                    hasSucceeded = await IsConfirmedAsync(needsKeys: true, CancellationToken.None);
                    break;
                case ExpiryStep.Revoke:
                    await Task.Delay(TimeSpan.FromMilliseconds(Math.Max(0, expiry.NotBeforeMs - NowMs())), _time);
                    await RevokeDueAsync(expiry.DueMs);
                    break;
            }

            expiry = _authority.Continue(expiry, hasSucceeded);
        }
    }

    private async Task RevokeDueAsync(long dueMs)
    {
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

    private void PostponeExpiry(long heldUpMs)
    {
        lock (_lock)
        {
            _authority = _authority.HeldUp(heldUpMs, NowMs());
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
            while (_authority.IsTiming
                && leases.Count < leasesMax
                && keys < ExpireKeysMax
                && _clock.TakeExpired(dueMs) is { } timer)
            {
                (timer.Countdown, timer.Ending) = (timer.Countdown.RevocationProposed(), ending);
                leases.Add(timer);
                keys += state.LeaseKeyCount(timer.Id);
            }

            return (_authority.Term, leases);
        }
    }

    /// <summary>Revokes leases, or schedules another attempt and returns false.</summary>
    private async Task<bool> RevokeAsync(List<LeaseTimer> leases, ulong term)
    {
        var isRefused = true;
        try
        {
            var outcome = await _store.ProposeAsLeaderAsync(
                Command.NewLeaseExpire([.. leases.Select(timer => timer.Id)]), term, isValid: raft => AreCurrent(leases, raft));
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
                timer.Countdown = isRefused ? timer.Countdown.RevocationRefused() : timer.Countdown;
                _clock.Retry(timer, NowMs() + (long)ExpireRetry.TotalMilliseconds);
            }
        }

        return false;
    }
}
