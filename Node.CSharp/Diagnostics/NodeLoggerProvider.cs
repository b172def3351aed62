using System.Buffers;
using System.Collections.Concurrent;
using Kv.Common.Net;

namespace Kv.Node.Diagnostics;

/// <summary>The node's log. Each message is written to the stream before the call returns. The stream is never closed.</summary>
internal sealed class NodeLoggerProvider(LogFormat format, Stream output, TimeProvider clock) : ILoggerProvider
{
    private const string OwnPrefix = "Kv.Node.";

    private readonly ConcurrentDictionary<string, NodeLogger> _loggers = new(StringComparer.Ordinal);

    private readonly ArrayBufferWriter<byte> _buffer = new();

    private readonly Lock _writing = new();

    public ILogger CreateLogger(string categoryName) =>
        _loggers.GetOrAdd(categoryName, name => new NodeLogger(this, AreaOf(name)));

    public void Dispose()
    {
        // The stream belongs to the process.
    }

    internal void Write(
        LogLevel level,
        string area,
        int id,
        string text,
        IReadOnlyList<KeyValuePair<string, object?>> fields,
        Exception? error)
    {
        var line = new LogLine(clock.GetUtcNow(), level, area, id, text, fields, error);
        lock (_writing)
        {
            _buffer.ResetWrittenCount();
            format.Write(line, _buffer);
            try
            {
                output.Write(_buffer.WrittenSpan);
                output.Flush();
            }
            catch (IOException)
            {
                // The reader of the log has disconnected, and there is no other place to report it.
            }
        }
    }

    // The area is the last part of the namespace: "json" for "Kv.Node.Api.Json.JsonGateway". Libraries keep their full name.
    private static string AreaOf(string category)
    {
        if (!category.StartsWith(OwnPrefix, StringComparison.Ordinal))
        {
            return category;
        }

        var names = category.Split('.');
        return names[Math.Max(names.Length - 2, 2)].ToLowerInvariant();
    }
}

internal sealed class NodeLogger(NodeLoggerProvider log, string area) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    // The factory filters by level.
    public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter) =>
        log.Write(
            logLevel,
            area,
            eventId.Id,
            UrlText.WithoutCredentials(formatter(state, exception)),
            state as IReadOnlyList<KeyValuePair<string, object?>> ?? [],
            exception);
}
