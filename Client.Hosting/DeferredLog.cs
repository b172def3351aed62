using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Kv.Client.Hosting;

/// <summary>The log of a configuration source, which exists before the application's log. It is a hosted service only so that the
/// host attaches that log when it starts.</summary>
internal sealed class DeferredLog : ILoggerFactory, ILogger, IHostedService
{
    private volatile ILogger _target = NullLogger.Instance;

    public DeferredLog Attach(ILoggerFactory factory)
    {
        _target = factory.CreateLogger(KvClient.ActivitySourceName);
        return this;
    }

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => _target.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => _target.IsEnabled(logLevel);

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _target.Log(logLevel, eventId, state, exception, formatter);

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose() => _target = NullLogger.Instance;
}
