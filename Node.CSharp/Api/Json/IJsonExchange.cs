using Grpc.Core;

namespace Kv.Node.Api.Json;

/// <summary>Exchanges JSON values between a client and an RPC, over an HTTP body or a WebSocket.</summary>
internal interface IJsonExchange
{
    /// <summary>The client's values, in the order received.</summary>
    JsonFrames Requests { get; }

    /// <summary>Sends a value, or a piece of it, immediately.</summary>
    /// <exception cref="IOException">The client has disconnected.</exception>
    Task WriteAsync(ReadOnlyMemory<byte> piece, bool isLast, CancellationToken token);

    /// <summary>Ends the stream with an error.</summary>
    Task WriteErrorAsync(StatusCode code, string message);
}
