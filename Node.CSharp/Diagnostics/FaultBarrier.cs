using Prometheus;

namespace Kv.Node.Diagnostics;

/// <summary>Logs and counts the exceptions of an auxiliary component instead of letting them end the node. Such a component
/// changes neither the log nor the store, and its failure would usually repeat on every member. Thread-safe.</summary>
/// <param name="component">The name in the log and in the metric.</param>
internal sealed class FaultBarrier(string component, NodeMetrics metrics, TimeProvider clock, ILogger logger)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(10);

    private readonly Counter.Child _failures = metrics.AuxiliaryFailures.WithLabels(component);
    private readonly Dictionary<Type, long> _loggedAt = [];

    public void Run(Action work)
    {
        try
        {
            work();
        }
        catch (Exception fault)
        {
            Report(fault);
        }
    }

    /// <summary>Counts an expected failure that the component logs itself.</summary>
    public void Count() => _failures.Inc();

    /// <summary>Counts a failure, and logs it unless one of its type was logged recently.</summary>
    public void Report(Exception fault)
    {
        Count();
        lock (_loggedAt)
        {
            if (_loggedAt.TryGetValue(fault.GetType(), out var last) && clock.GetElapsedTime(last) < LogInterval)
            {
                return;
            }

            _loggedAt[fault.GetType()] = clock.GetTimestamp();
        }

        logger.AuxiliaryFailed(component, fault.Message, fault);
    }
}
