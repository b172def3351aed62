namespace Kv.Node.Engine.Leases;

/// <summary>Tracks when each lease expires and when its remaining time must be stored. The caller passes in the
/// current time and must ensure that only one thread uses this class at a time.</summary>
/// <param name="checkpointIntervalMs">How long a lease runs before its remaining time is stored. Leases with a
/// shorter TTL are never stored; a new leader grants them their full TTL again.</param>
internal sealed class LeaseClock(long checkpointIntervalMs)
{
    private readonly Dictionary<long, LeaseTimer> _timers = [];
    private readonly TimerHeap<EndPlace> _ends = new();
    private readonly TimerHeap<CheckpointPlace> _checkpoints = new();
    private long _stored;

    public int Count => _timers.Count;

    public IReadOnlyCollection<LeaseTimer> Timers => _timers.Values;

    public LeaseTimer? Find(long id) => _timers.GetValueOrDefault(id);

    /// <summary>Starts a lease, replacing any lease with the same id.</summary>
    /// <param name="leftMs">Remaining time.</param>
    /// <param name="isStored">Whether the replicated state holds a remaining time for the lease.</param>
    public void Start(long id, long ttlSeconds, long leftMs, bool isStored, long nowMs)
    {
        Remove(id);
        var timer = new LeaseTimer(id, ttlSeconds) { DeadlineMs = nowMs + leftMs };
        if (isStored)
        {
            MarkStored(timer);
        }

        _timers.Add(id, timer);
        _ends.Set(timer, timer.DeadlineMs);
        PlanCheckpoint(timer, nowMs);
    }

    /// <summary>Resets a lease to its full TTL.</summary>
    public void Renew(LeaseTimer timer, long nowMs)
    {
        // Renewal only moves both times later. The heaps keep the old times and check the new ones when the old ones are reached.
        timer.DeadlineMs = nowMs + (timer.TtlSeconds * 1000);
        timer.CheckpointMs = nowMs + checkpointIntervalMs;
        if (timer.Checkpoint.Slot == 0)
        {
            PlanCheckpoint(timer, nowMs);
        }
    }

    public void Remove(long id)
    {
        if (_timers.Remove(id, out var timer))
        {
            _ends.Remove(timer);
            _checkpoints.Remove(timer);
        }
    }

    public void Clear()
    {
        _timers.Clear();
        _ends.Abandon();
        _checkpoints.Abandon();
    }

    /// <summary>Removes and returns the next expired lease from the expiry queue; null if there is none.
    /// <see cref="Retry"/> puts it back.</summary>
    public LeaseTimer? TakeExpired(long nowMs)
    {
        var timer = FindExpired(nowMs);
        if (timer is not null)
        {
            _ends.Remove(timer);
        }

        return timer;
    }

    /// <summary>Returns the next expired lease in the expiry queue; null if there is none.</summary>
    public LeaseTimer? FindExpired(long nowMs)
    {
        while (_ends.First is { } timer && timer.End.DueMs <= nowMs)
        {
            if (timer.DeadlineMs <= nowMs)
            {
                return timer;
            }

            _ends.Set(timer, timer.DeadlineMs);
        }

        return null;
    }

    /// <summary>Puts an expired lease back in the queue.</summary>
    public void Retry(LeaseTimer timer, long atMs)
    {
        if (_timers.GetValueOrDefault(timer.Id) == timer)
        {
            _ends.Set(timer, atMs);
        }
    }

    /// <summary>Returns a lease whose remaining time must be stored now and schedules its next checkpoint; null if
    /// there is none.</summary>
    public LeaseTimer? TakeCheckpoint(long nowMs)
    {
        while (_checkpoints.First is { } timer && timer.Checkpoint.DueMs <= nowMs)
        {
            if (timer.CheckpointMs > nowMs)
            {
                _checkpoints.Set(timer, timer.CheckpointMs);
                continue;
            }

            PlanCheckpoint(timer, nowMs);
            if (IsWorthStoring(timer, nowMs))
            {
                return timer;
            }
        }

        return null;
    }

    /// <summary>Records that the replicated state may now hold a remaining time for the lease.</summary>
    public void MarkStored(LeaseTimer timer) => timer.Stored = ++_stored;

    /// <summary>True if the lease is live and has less time left than a new leader would grant it by default.</summary>
    public static bool IsWorthStoring(LeaseTimer timer, long nowMs) =>
        timer.SecondsLeft(nowMs) is > 0 and var left && left < timer.TtlSeconds;

    private void PlanCheckpoint(LeaseTimer timer, long nowMs)
    {
        if (timer.TtlSeconds * 1000 > checkpointIntervalMs && timer.DeadlineMs - nowMs > checkpointIntervalMs)
        {
            timer.CheckpointMs = nowMs + checkpointIntervalMs;
            _checkpoints.Set(timer, timer.CheckpointMs);
        }
        else
        {
            _checkpoints.Remove(timer);
        }
    }
}
