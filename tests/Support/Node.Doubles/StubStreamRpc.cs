using Google.Protobuf.WellKnownTypes;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Grpc;

namespace Kv.Node.Doubles;

/// <summary>A stream whose behaviour a test defines. Without <paramref name="serve"/>, it echoes each
/// message.</summary>
internal sealed class StubStreamRpc(Func<IMessageStream, CancellationToken, Task>? serve = null) : StreamRpc
{
    public const string StreamPath = "/test.Stub/Stream";

    public override RpcInfo Info { get; } = new("test.Stub", "Stream", AccessRule.Open);

    public override Task ServeAsync(IMessageStream messages, CallOrigin origin, CancellationToken token) =>
        (serve ?? EchoAsync)(messages, token);

    private static async Task EchoAsync(IMessageStream messages, CancellationToken token)
    {
        for (var message = new BytesValue(); await messages.ReadAsync(message, token); message = new BytesValue())
        {
            await messages.WriteAsync(message, isFollowed: false, token);
        }
    }
}
