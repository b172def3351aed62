using Kv.Node.Protocol;

namespace Kv.Node.Api.Budgets;

/// <summary>Decides when an upload has stalled: once it is <see cref="DelayMax"/> behind the minimum speed.
/// A fast start earns no time for later, and single bytes do not keep an upload alive.</summary>
internal sealed class UploadPace(TimeProvider clock)
{
    public static readonly TimeSpan DelayMax = TimeSpan.FromSeconds(30);

    private long _countedAt = clock.GetTimestamp();

    /// <summary>The time after the last counted bytes in which the next ones must arrive.</summary>
    public TimeSpan Left { get; private set; } = DelayMax;

    public void Count(int bytes)
    {
        var now = clock.GetTimestamp();
        var earned = TimeSpan.FromSeconds(bytes / ChangeLimits.BytesPerSecondMin);
        var left = Left - clock.GetElapsedTime(_countedAt, now) + earned;
        (Left, _countedAt) = (TimeSpan.FromTicks(Math.Clamp(left.Ticks, 0, DelayMax.Ticks)), now);
    }
}
