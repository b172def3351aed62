using System.Buffers;
using System.Buffers.Binary;
using Kv.Node.Api.Http2;

namespace Kv.Node.Doubles;

internal static class FrameBytes
{
    public static readonly byte[] Preface = [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8];

    public static readonly byte[] Settings = Of(FrameType.Settings, FrameFlags.None, 0);

    public static readonly byte[] Ping = Of(FrameType.Ping, FrameFlags.None, 0, new byte[8]);

    /// <summary>Headers of a call to <see cref="StubRpc"/>.</summary>
    public static readonly byte[] CallBlock = BlockOf(StubRpc.CallPath);

    /// <summary>Headers of a stream to <see cref="StubStreamRpc"/>.</summary>
    public static readonly byte[] StreamBlock = BlockOf(StubStreamRpc.StreamPath);

    public static byte[] Of(FrameType type, FrameFlags flags, int stream, params ReadOnlySpan<byte> payload)
    {
        var bytes = new byte[Frame.HeaderBytes + payload.Length];
        payload.CopyTo(new Frame(payload.Length, type, flags, stream).Write(bytes));
        return bytes;
    }

    /// <summary>A frame with a number as payload: a reset or a window update.</summary>
    public static byte[] Of(FrameType type, int stream, int number) => Of(type, FrameFlags.None, stream, Number(number));

    public static byte[] Number(int number)
    {
        var bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, number);
        return bytes;
    }

    /// <summary>An entry of a settings frame.</summary>
    public static byte[] Setting(byte id, int value) => [0, id, .. Number(value)];

    /// <summary>A header block without references to the header tables.</summary>
    public static byte[] Block(params ReadOnlySpan<(string Name, string Value)> fields)
    {
        var block = new ArrayBufferWriter<byte>();
        foreach (var (name, value) in fields)
        {
            Hpack.WriteField(block, name, value);
        }

        return block.WrittenSpan.ToArray();
    }

    /// <summary>Headers of a gRPC call.</summary>
    public static byte[] BlockOf(string path, params ReadOnlySpan<(string Name, string Value)> more) => Block(
    [
        (":method", "POST"), (":scheme", "http"), (":path", path), (":authority", "a"), ("content-type", "application/grpc"), .. more,
    ]);

    /// <summary>Headers of a request other than gRPC.</summary>
    public static byte[] HttpBlock(string method, string path, params ReadOnlySpan<(string Name, string Value)> more) =>
        Block([(":method", method), (":scheme", "http"), (":path", path), (":authority", "a"), .. more]);

    /// <summary>A gRPC message with its prefix.</summary>
    public static byte[] Message(ReadOnlySpan<byte> message) => [0, .. Number(message.Length), .. message];

    /// <summary>A whole call in two frames.</summary>
    public static byte[] Call(int stream, params ReadOnlySpan<byte> message) =>
    [
        .. Of(FrameType.Headers, FrameFlags.EndHeaders, stream, CallBlock),
        .. Of(FrameType.Data, FrameFlags.EndStream, stream, Message(message)),
    ];
}
