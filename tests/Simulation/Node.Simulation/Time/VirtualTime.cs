namespace Kv.Simulation.Time;

/// <summary>Constants of virtual time, in the unit of <see cref="TimeSpan"/>, 100 ns.</summary>
internal static class VirtualTime
{
    public const long Millisecond = TimeSpan.TicksPerMillisecond;

    public const long Second = TimeSpan.TicksPerSecond;
}
