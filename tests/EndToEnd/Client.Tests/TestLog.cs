using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Kv.Client.Tests;

internal sealed class TestLog : ILoggerFactory, ILogger
{
    private readonly ConcurrentQueue<string> _lines = new();

    public string Text => string.Join('\n', _lines);

    public KvClient Connect(string connectionString)
    {
        var options = KvClientOptions.Parse(connectionString);
        options.LoggerFactory = this;
        return new(options);
    }

    public Task WhenLoggedAsync(string text) => Eventually.Holds(() => Text.Contains(text), $"'{text}' is logged");

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _lines.Enqueue(formatter(state, exception));

    public void Dispose() => _lines.Clear();
}
