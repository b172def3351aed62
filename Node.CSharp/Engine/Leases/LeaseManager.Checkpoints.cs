// Stores the remaining time of leases, so that a new leader need not grant long leases their full TTL again. This
// happens every few minutes (with etcd's interval and batch size) and before leadership is transferred.
using Kv.Core.Apply;

namespace Kv.Node.Engine.Leases;

internal sealed partial class LeaseManager
{
    /// <summary>Maximum number of leases in one checkpoint.</summary>
    private const int CheckpointLeasesMax = 1_000;

    /// <summary>How much of its TTL a lease must have used to be stored before a leadership transfer.</summary>
    private const long HandOverUsedMs = 1_000;

    /// <summary>How long a lease runs before its remaining time is stored.</summary>
    public static readonly TimeSpan CheckpointInterval = TimeSpan.FromMinutes(5);

    /// <summary>Stores the remaining time of all leases until cancelled, starting with those that have used the most.
    /// The next leader grants all other leases their full TTL again.</summary>
    public async Task StoreAllAsync(CancellationToken token)
    {
        LeaseTimer[] used;
        lock (_lock)
        {
            var now = NowMs();
            long UsedMs(LeaseTimer timer) => (timer.Countdown.TtlSeconds * 1000) - (timer.Countdown.DeadlineMs - now);
            used =
            [
                .. _clock.Timers
                    .Where(timer => UsedMs(timer) >= HandOverUsedMs && timer.Countdown.IsWorthStoring(now))
                    .OrderByDescending(UsedMs),
            ];
        }

        foreach (var batch in used.Chunk(CheckpointLeasesMax))
        {
            if (token.IsCancellationRequested || !await StoreAsync(batch, token))
            {
                return;
            }
        }
    }

    /// <summary>Stores at most one batch of due leases. The rest follow at the next tick.</summary>
    private async Task StoreDueAsync()
    {
        var due = new List<LeaseTimer>();
        lock (_lock)
        {
            while (_authority.IsTiming
                && due.Count < CheckpointLeasesMax
                && _clock.TakeCheckpoint(NowMs()) is { } timer)
            {
                due.Add(timer);
            }
        }

        if (due.Count > 0)
        {
            await StoreAsync(due, default);
        }
    }

    private async Task<bool> StoreAsync(IReadOnlyCollection<LeaseTimer> leases, CancellationToken token)
    {
        if (!_policy.For(_store.State).CheckpointsLeases)
        {
            return false;
        }

        Task<Core.Mvcc.Reply?> stored;
        lock (_lock)
        {
            var now = NowMs();
            var live = leases
                .Where(timer => _clock.Find(timer.Id) == timer && timer.Countdown.IsWorthStoring(now))
                .ToArray();
            if (!_authority.IsTiming || live.Length == 0)
            {
                return _authority.IsTiming;
            }

            foreach (var timer in live)
            {
                timer.Countdown = timer.Countdown.CheckpointProposed();
            }

            // Propose under the lock: a renewal that clears this checkpoint must follow it in the log.
            stored = ProposeAsync(
                Command.NewLeaseCheckpoint(
                    [.. live.Select(timer => timer.Id)],
                    [.. live.Select(timer => timer.Countdown.SecondsLeft(now))]),
                _authority.Term,
                token,
                raft => AreCurrent(live, raft));
        }

        return await stored is not null;
    }
}
