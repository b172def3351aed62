using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Grpc;

namespace Kv.Node.Doubles;

/// <summary>An RPC whose behaviour a test defines.</summary>
/// <param name="serve">Receives the message and must reply.</param>
/// <param name="serveHeld">Used instead of <paramref name="serve"/> if set; its message remains valid until the
/// reply.</param>
internal sealed class StubRpc(Action<byte[], UnaryCall> serve, Action<ArraySegment<byte>, UnaryCall>? serveHeld = null) : UnaryRpc
{
    public const string CallPath = "/test.Stub/Call";

    public override RpcInfo Info { get; } = new("test.Stub", "Call", AccessRule.Open);

    /// <summary>Replies immediately with the received message.</summary>
    public static void Echo(byte[] message, UnaryCall call) => call.Reply(Reply(message));

    public static IMessage Reply(byte[] content) => new BytesValue { Value = ByteString.CopyFrom(content) };

    public override void Serve(UnaryCall call, ReadOnlySpan<byte> message, ArraySegment<byte> held)
    {
        if (serveHeld is null)
        {
            serve(message.ToArray(), call);
        }
        else
        {
            serveHeld(held, call);
        }
    }

    public override Task<IMessage> InvokeAsync(Action<IMessage> fill, CallOrigin origin, CancellationToken token) =>
        throw new NotSupportedException();
}
