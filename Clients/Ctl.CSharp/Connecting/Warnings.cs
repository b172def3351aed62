using Microsoft.Extensions.Logging;

namespace Kv.Ctl.Connecting;

/// <summary>Prints those of the library's log messages that neither the output nor the exit code would reveal.</summary>
internal sealed class Warnings : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (eventId.Name is nameof(Blockers.LockBlocked) or nameof(ClientObserver.RevokeDelayed))
        {
            Console.Error.WriteLine($"Warning: {formatter(state, exception)}");
        }
    }
}
