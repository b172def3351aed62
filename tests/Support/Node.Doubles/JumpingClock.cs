// A clock that advances only under the control of a test, with an adjustable wall clock.
namespace Kv.Node.Doubles;

internal sealed class JumpingClock : TimeProvider
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private TimeSpan _passed = TimeSpan.FromHours(1);
    private TimeSpan _set;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => _passed.Ticks;

    public override DateTimeOffset GetUtcNow() => Start + _passed + _set;

    public void Pass(TimeSpan time) => _passed += time;

    /// <summary>Moves the wall clock by this amount without letting time pass.</summary>
    public void Set(TimeSpan by) => _set += by;
}
