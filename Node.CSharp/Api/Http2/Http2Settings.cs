using Microsoft.AspNetCore.Connections;

namespace Kv.Node.Api.Http2;

/// <summary>The settings shared by all HTTP/2 connections of a port.</summary>
internal sealed class Http2Settings
{
    /// <summary>Serves plain HTTP requests. Called by the connection's reader, so it must not block.</summary>
    public required RequestDelegate Serve { get; init; }

    /// <summary>Maximum size of a request body in plain HTTP, unless the handler changes it.</summary>
    public long? BodyBytesMax { get; init; }

    /// <summary>Accepts a request of a protocol on top of HTTP/2, such as gRPC. Returns null for plain HTTP.</summary>
    public Func<HeaderField[], ConnectionContext, RequestHeaders?> TryAccept { get; init; } = static (_, _) => null;

    /// <summary>Maximum number of open streams per connection.</summary>
    public required int StreamsMax { get; init; }

    /// <summary>The bytes that a client may send on a new stream.</summary>
    public int StreamWindow { get; init; } = Http2Stream.ReceiveWindow;

    public EarlyBytes EarlyBytes { get; init; } = new(long.MaxValue);

    /// <summary>Minimum time between a client's pings.</summary>
    public TimeSpan PingMinTime { get; init; }

    /// <summary>Time without traffic after which the server pings the client; zero disables these pings.</summary>
    public TimeSpan KeepAliveInterval { get; init; }

    /// <summary>Maximum time to wait for the answer to such a ping; zero means no limit.</summary>
    public TimeSpan KeepAliveTimeout { get; init; }

    /// <summary>Returns true if the process was suspended and may still read requests that arrived during that time.</summary>
    public Func<bool> IsResuming { get; init; } = static () => false;

    public TimeProvider Clock { get; init; } = TimeProvider.System;

    public required ILogger Logger { get; init; }

    /// <summary>Called with the number of received bytes.</summary>
    public Action<long> CountReceived { get; init; } = static _ => { };

    /// <summary>Called with the number of sent bytes.</summary>
    public Action<long> CountSent { get; init; } = static _ => { };
}
