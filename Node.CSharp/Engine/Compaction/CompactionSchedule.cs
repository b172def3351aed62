using Kv.Node.Options;

namespace Kv.Node.Engine.Compaction;

/// <summary>Decides when the leader compacts automatically. Like etcd, it compacts once per period or hour,
/// whichever is shorter, or every five minutes in revision mode. Not thread-safe.</summary>
internal sealed class CompactionSchedule
{
    private const int AttemptsPerInterval = 10;

    private static readonly TimeSpan PeriodicIntervalMax = TimeSpan.FromHours(1);
    private static readonly TimeSpan RevisionInterval = TimeSpan.FromMinutes(5);

    private readonly TimeProvider _clock;
    private readonly TimeSpan _interval;
    private TimeSpan _nextAt;

    public CompactionSchedule(AutoCompactionOptions options, TimeProvider clock)
    {
        _clock = clock;
        _interval = options.Revisions > 0 ? RevisionInterval
            : options.Period < PeriodicIntervalMax ? options.Period
            : PeriodicIntervalMax;
        RetryInterval = options.Revisions > 0 ? _interval : _interval / AttemptsPerInterval;
        // After a start, watchers get time to resume, and the clock to be set.
        _nextAt = Now + RetryInterval;
    }

    public TimeSpan RetryInterval { get; }

    private TimeSpan Now => _clock.GetElapsedTime(0);

    /// <summary>Returns true if an attempt is due, and schedules the next attempt.</summary>
    public bool TryBegin()
    {
        if (Now < _nextAt)
        {
            return false;
        }

        _nextAt = Now + RetryInterval;
        return true;
    }

    /// <summary>Records a successful compaction. Without this call, it is soon due again.</summary>
    public void Done() => _nextAt = Now + _interval;
}
