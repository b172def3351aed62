// Revokes expired leases. Only one log entry with a limited number of leases is in flight at a time, so that client
// writes are not blocked.
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Platform.Threads;

namespace Kv.Node.Engine.Leases;

internal sealed partial class LeaseKeeper
{
    /// <summary>Maximum number of leases revoked by one log entry.</summary>
    private const int ExpireLeasesMax = 500;

    /// <summary>A log entry takes no more leases once they hold this many keys, because other writes wait while it is
    /// applied.</summary>
    private const int ExpireKeysMax = 2_000;

    /// <summary>How long to wait before retrying a failed revocation.</summary>
    private static readonly TimeSpan ExpireRetry = TimeSpan.FromMilliseconds(500);

    private async Task ExpireDueAsync()
    {
        var done = Promise.New<bool>();
        while (TakeExpired(done.Task) is { Leases.Count: > 0 } due)
        {
            var reply = await ProposeAsync(
                Command.NewLeaseExpire([.. due.Leases.Select(timer => timer.Id)]), due.Term);
            OnExpired(due.Leases, (reply as LeaseEndReply)?.Ids);
            done.SetResult(reply is not null);
            done = Promise.New<bool>();
        }
    }

    /// <summary>Returns the next leases to revoke and marks them as ending.</summary>
    private (ulong Term, List<LeaseTimer> Leases) TakeExpired(Task<bool> ending)
    {
        var leases = new List<LeaseTimer>();
        lock (_lock)
        {
            var state = _store.State;
            var keys = 0;
            // etcd revokes leases one by one.
            var leasesMax = state.Etcd is null ? ExpireLeasesMax : 1;
            while (_isTiming
                && leases.Count < leasesMax
                && keys < ExpireKeysMax
                && _clock.TakeExpired(NowMs()) is { } timer)
            {
                timer.Ending = ending;
                leases.Add(timer);
                keys += state.LeaseKeyCount(timer.Id);
            }

            return (_leaderTerm, leases);
        }
    }

    private void OnExpired(List<LeaseTimer> leases, long[]? ended)
    {
        if (ended is not null)
        {
            _metrics.LeasesExpired.Inc(ended.Length);
            return;
        }

        lock (_lock)
        {
            foreach (var timer in leases)
            {
                timer.Ending = null;
                _clock.Retry(timer, NowMs() + (long)ExpireRetry.TotalMilliseconds);
            }
        }
    }
}
