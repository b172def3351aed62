using Kv.Node.Options;
using Kv.Node.Storage.Times;

namespace Kv.Node.Engine.Compaction;

/// <summary>Decides when the leader compacts automatically, and to which revision. Like etcd, it compacts
/// once per period or hour, whichever is shorter, or every five minutes in revision mode. The age of a
/// revision comes from the <see cref="RevisionTimes"/>, so it survives restarts. Not thread-safe.</summary>
internal sealed class CompactionSchedule
{
    private const int AttemptsPerInterval = 10;

    private static readonly TimeSpan PeriodicIntervalMax = TimeSpan.FromHours(1);
    private static readonly TimeSpan RevisionInterval = TimeSpan.FromMinutes(5);

    /// <summary>Smaller steps of the clock are ordinary corrections.</summary>
    private static readonly TimeSpan JumpMin = TimeSpan.FromSeconds(2);

    private readonly RevisionTimes _times;
    private readonly TimeProvider _clock;
    private readonly TimeSpan _period;
    private readonly long _revisions;
    private readonly TimeSpan _interval;

    /// <summary>The forward jumps of the clock during the last period. They make no revision older.</summary>
    private readonly Queue<(TimeSpan At, TimeSpan Length)> _jumps = new();

    /// <summary>The time of day at which the monotonic clock showed zero.</summary>
    private DateTimeOffset _origin;
    private TimeSpan _nextAt;

    public CompactionSchedule(AutoCompactionOptions options, RevisionTimes times, TimeProvider clock)
    {
        (_times, _clock, _period, _revisions) = (times, clock, options.Period, options.Revisions);
        _interval = _revisions > 0 ? RevisionInterval
            : _period < PeriodicIntervalMax ? _period
            : PeriodicIntervalMax;
        _origin = clock.GetUtcNow() - Now;
        // After a start, watchers get time to resume, and the clock to be set.
        _nextAt = Now + RetryInterval;
    }

    public TimeSpan RetryInterval => _revisions > 0 ? _interval : _interval / AttemptsPerInterval;

    private TimeSpan Now => _clock.GetElapsedTime(0);

    /// <summary>Returns the revision to compact to, or 0 if no compaction is due. Followers also call this
    /// regularly, to notice jumps of their clocks.</summary>
    public long RevisionDue(long revision, long compacted, bool leads)
    {
        NoteJumps();
        if (!leads || Now < _nextAt)
        {
            return 0;
        }

        _nextAt = Now + RetryInterval;
        var kept = _jumps.Aggregate(_period, (sum, jump) => sum + jump.Length);
        var target = _revisions > 0
            ? revision - _revisions
            : _times.KnownAt(_clock.GetUtcNow().ToUnixTimeMilliseconds() - (long)kept.TotalMilliseconds);
        return target > Math.Max(0, compacted) && target <= revision ? target : 0;
    }

    /// <summary>Records a successful compaction. Without this call, it is soon due again.</summary>
    public void Done() => _nextAt = Now + _interval;

    private void NoteJumps()
    {
        var origin = _clock.GetUtcNow() - Now;
        if (origin - _origin > JumpMin)
        {
            _jumps.Enqueue((Now, origin - _origin));
        }

        _origin = origin;
        while (_jumps.TryPeek(out var oldest) && Now - oldest.At > _period)
        {
            _jumps.Dequeue();
        }
    }
}
