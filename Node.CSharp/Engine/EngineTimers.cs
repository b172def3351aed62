using Kv.Node.Platform.Threads;

namespace Kv.Node.Engine;

/// <summary>The timers on which the subsystems schedule their periodic work. Each has its own thread.</summary>
internal sealed class EngineTimers(TimeProvider clock, TimeSpan heartbeatInterval, Action<Exception> onFault)
{
    /// <summary>The shortest period of <see cref="Housekeeping"/>.</summary>
    public static readonly TimeSpan ShortInterval = TimeSpan.FromMilliseconds(100);

    public static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The shortest period of <see cref="DiskWork"/>.</summary>
    public static readonly TimeSpan DiskInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Only for heartbeats, so that other work cannot delay them.</summary>
    public PeriodicTasks Ticks { get; } = new(clock, heartbeatInterval, onFault);

    /// <summary>For work that needs no disk.</summary>
    public PeriodicTasks Housekeeping { get; } = new(clock, ShortInterval, onFault);

    /// <summary>A hung disk blocks this timer's thread. Deadlines, leases and health checks must not wait for it.</summary>
    public PeriodicTasks DiskWork { get; } = new(clock, DiskInterval, onFault);

    public void Start()
    {
        Ticks.Start();
        Housekeeping.Start();
        DiskWork.Start();
    }
}
