using System.Buffers;

namespace Kv.Node.Diagnostics;

/// <summary>Formats log messages. There is one implementation per value of <c>--log-format</c>.</summary>
internal abstract class LogFormat
{
    /// <summary>RFC 3339, which log collectors expect.</summary>
    protected const string TimeFormat = "yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'";

    public static LogFormat Of(string name) => name switch
    {
        "json" => new JsonLogFormat(),
        "console" => new ConsoleLogFormat(),
        _ => throw new ArgumentOutOfRangeException(nameof(name), name, "no log format"),
    };

    /// <summary>Writes a message and a line end.</summary>
    public abstract void Write(in LogLine line, IBufferWriter<byte> output);
}

/// <param name="Time">In UTC.</param>
/// <param name="Area">The part of the node that logged the message.</param>
/// <param name="Event">The event ID; 0 for messages of libraries.</param>
/// <param name="Fields">The message's parameters by name.</param>
internal readonly record struct LogLine(
    DateTimeOffset Time,
    LogLevel Level,
    string Area,
    int Event,
    string Text,
    IReadOnlyList<KeyValuePair<string, object?>> Fields,
    Exception? Error);
