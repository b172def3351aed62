using Kv.Core.Rules;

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

    public int Count => _timers.Count;

    public IReadOnlyCollection<LeaseTimer> Timers => _timers.Values;

    public LeaseTimer? Find(long id) => _timers.GetValueOrDefault(id);

    /// <summary>Starts a lease, replacing any lease with the same id.</summary>
    public void Start(long id, LeaseCountdown countdown, long nowMs)
    {
        Remove(id);
        var timer = new LeaseTimer(id, countdown);
        _timers.Add(id, timer);
        _ends.Set(timer, timer.Countdown.DeadlineMs);
        PlanCheckpoint(timer, nowMs);
    }

    /// <summary>Resets a lease to its full TTL, unless it is being revoked.</summary>
    public void Renew(LeaseTimer timer, long nowMs)
    {
        // Renewal only moves both times later. The heaps keep the old times and check the new ones when the old ones are reached.
        timer.Countdown = timer.Countdown.Extend(nowMs);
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
            if (timer.Countdown.IsDue(nowMs))
            {
                return timer;
            }

            _ends.Set(timer, timer.Countdown.DeadlineMs);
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
            if (timer.Countdown.IsWorthStoring(nowMs))
            {
                return timer;
            }
        }

        return null;
    }

    private void PlanCheckpoint(LeaseTimer timer, long nowMs)
    {
        if (timer.Countdown.TtlSeconds * 1000 > checkpointIntervalMs && timer.Countdown.DeadlineMs - nowMs > checkpointIntervalMs)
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
