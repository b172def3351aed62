using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Kv.Client.Hosting;

/// <summary>The log of a configuration source, which exists before the application's log. It is a hosted service only so that the
/// host attaches that log when it starts. Earlier warnings wait until then.</summary>
internal sealed class DeferredLog : ILoggerFactory, ILogger, IHostedService
{
    private const int EarlyMax = 100;

    private readonly List<Action<ILogger>> _early = [];
    private volatile ILogger? _target;

    public DeferredLog Attach(ILoggerFactory factory)
    {
        lock (_early)
        {
            var target = _target = factory.CreateLogger(KvClient.ActivitySourceName);
            _early.ForEach(write => write(target));
            _early.Clear();
        }

        return this;
    }

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => _target?.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => _target?.IsEnabled(logLevel) ?? logLevel >= LogLevel.Warning;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        lock (_early)
        {
            if (_target is { } target)
            {
                target.Log(logLevel, eventId, state, exception, formatter);
            }
            else if (_early.Count < EarlyMax)
            {
                _early.Add(later => later.Log(logLevel, eventId, state, exception, formatter));
            }
        }
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose() => _target = NullLogger.Instance;
}
