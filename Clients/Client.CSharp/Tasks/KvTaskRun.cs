using Kv.Client.Core.Host;

namespace Kv.Client;

/// <summary>The run of a scheduled task that this process carries out.</summary>
public sealed class KvTaskRun(string name, DateTimeOffset occurrence, int attempt, KvCondition isHeld)
{
    /// <summary>The name of the task.</summary>
    public string Name { get; } = name;

    /// <summary>The scheduled time, in UTC. Use it instead of the clock, because a run may start
    /// late.</summary>
    public DateTimeOffset Occurrence { get; } = occurrence;

    /// <summary>The number of this attempt at the occurrence, starting at 1.</summary>
    public int Attempt { get; } = attempt;

    /// <summary>The condition that makes a transaction run only while this run holds the task's
    /// lock.</summary>
    public KvCondition IsHeld { get; } = isHeld;
}
