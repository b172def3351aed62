using Kv.Core.Rules;
using Kv.Node.Diagnostics;

namespace Kv.Node.Engine.Clocks;

/// <summary>Reports members whose clocks differ, in the status and in the log.</summary>
/// <param name="nameOf">Returns the name of a member.</param>
internal sealed class ClockMonitor(NodeContext node, ClusterClock clock, Func<ulong, string> nameOf)
{
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(10);

    private long? _loggedAt;

    /// <summary>The warnings omit the measured difference, so that they are equal on all members.</summary>
    public IEnumerable<string> Warnings() => clock.FindDifferences().Select(difference =>
        $"The clock of member {nameOf(difference.Member)} is more than "
        + $"{ClockRules.ToleranceMs / 1_000} seconds {Compare(difference)}. Synchronize the clocks.");

    public void LogDifferences()
    {
        if (_loggedAt is { } at && node.Clock.GetElapsedTime(at) < LogInterval)
        {
            return;
        }

        foreach (var difference in clock.FindDifferences())
        {
            _loggedAt = node.Clock.GetTimestamp();
            var seconds = Math.Abs(difference.AheadMs) / 1_000;
            node.Logger.ClockDiffers(nameOf(difference.Member), seconds, Compare(difference));
        }
    }

    private string Compare(ClockDifference difference) => (difference.AheadMs > 0 ? "ahead of " : "behind ")
        + (difference.Other == 0 ? "a majority of the voters" : $"member {nameOf(difference.Other)}");
}
