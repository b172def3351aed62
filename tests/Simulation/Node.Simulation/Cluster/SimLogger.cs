// Writes a node's log to the trace if the trace keeps text.
using Kv.Node.Platform;
using Microsoft.Extensions.Logging;

namespace Kv.Simulation.Cluster;

internal sealed class SimLogger(World world, SimMember member) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => world.Trace.IsKept || logLevel >= LogLevel.Error;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        // A node survives a bug in its backup or recorder, but the run must still fail.
        if (eventId.Name == nameof(Node.Diagnostics.Log.AuxiliaryFailed) && exception is not (SimulatedCrashException or StorageException))
        {
            world.Observers.Break(exception as Violation ?? new Violation("exception", $"{member.Name}: {exception}"));
        }

        if (world.Trace.IsKept)
        {
            world.Trace.Log(member.Name, $"logs: {formatter(state, exception)}{(exception is null ? "" : $" {exception}")}");
        }
    }
}
