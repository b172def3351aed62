using Kv.Simulation.Cluster;

namespace Kv.Simulation.Time;

/// <summary>A member's clock. It may run fast or slow, and its time of day may be wrong and jump.</summary>
/// <param name="ratePermille">The speed of the clock; 1000 is correct.</param>
internal sealed class MemberClock(EventQueue events, int ratePermille) : TimeProvider
{
    public static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>The process that owns new timers. Timers of an earlier process never fire.</summary>
    public SimProcess? Process { get; set; }

    /// <summary>Error of the time of day.</summary>
    public TimeSpan Offset { get; set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    // Never return 0, which some code interprets as "never".
    public override long GetTimestamp() => VirtualTime.Second + events.Skipped + (events.Now / 1000 * ratePermille);

    public override DateTimeOffset GetUtcNow() => Start + Offset + TimeSpan.FromTicks(GetTimestamp());

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        new VirtualTimer(this, callback, state, dueTime, period);

    private long RealLength(TimeSpan span) => span.Ticks / ratePermille * 1000;

    private sealed class VirtualTimer : ITimer
    {
        private readonly MemberClock _clock;
        private readonly SimProcess _process;
        private readonly TimerCallback _callback;
        private readonly object? _state;
        private TimeSpan _period;
        private int _version;

        public VirtualTimer(MemberClock clock, TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            (_clock, _callback, _state) = (clock, callback, state);
            _process = clock.Process ?? throw new InvalidOperationException("timers need a process");
            Change(dueTime, period);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _period = period;
            _version++;
            if (dueTime >= TimeSpan.Zero)
            {
                Arm(dueTime, _version);
            }

            return true;
        }

        public void Dispose() => _version++;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private void Arm(TimeSpan dueTime, int version) =>
            _clock.Events.After(_clock.RealLength(dueTime), () => _process.Run(() => Ring(version)));

        private void Ring(int version)
        {
            if (version != _version)
            {
                return;
            }

            if (_period > TimeSpan.Zero)
            {
                Arm(_period, version);
            }

            _callback(_state);
        }
    }

    private EventQueue Events => events;
}
