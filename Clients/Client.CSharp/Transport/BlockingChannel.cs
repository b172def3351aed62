using System.Buffers.Binary;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Kv.Client.Core.Calls;

namespace Kv.Client.Transport;

/// <summary>Makes one small gRPC call at a time on the calling thread. HttpClient cannot do that: it needs the thread pool for
/// HTTP/2, and even to connect.</summary>
/// <remarks>It decodes no headers, so a call fails without a reason if its messages do not arrive. Requests must stay well below the
/// initial flow-control window of 64 KiB, which servers refill as they read.</remarks>
internal sealed class BlockingChannel
{
    private const int FrameBytesMax = 16_384;
    private const int ResponseBytesMax = 1 << 20;
    private const int FrameHeaderLength = 9;
    private const int MessageHeaderLength = 5;
    private const byte EndOfStream = 1;
    private const byte Acknowledged = 1;
    private const byte EndOfHeaders = 4;
    private const byte Padded = 8;

    private readonly Stream _stream;
    private readonly Uri _url;
    private int _call = -1;

    public BlockingChannel(Stream stream, Uri url)
    {
        (_stream, _url) = (stream, url);
        stream.Write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8);
        // No server push, and windows of 1 GiB for each call and for the connection.
        Write(Frame.Settings, 0, 0, [0, 2, 0, 0, 0, 0, 0, 4, 0x40, 0, 0, 0]);
        Write(Frame.WindowUpdate, 0, 0, [0x40, 0, 0, 0]);
    }

    private enum Frame : byte
    {
        Data = 0,
        Headers = 1,
        Reset = 3,
        Settings = 4,
        Ping = 6,
        GoAway = 7,
        WindowUpdate = 8,
    }

    /// <summary>Returns one response for each request; fewer if the server refuses.</summary>
    /// <exception cref="IOException">The connection failed.</exception>
    public List<TResponse> Call<TRequest, TResponse>(
        Method<TRequest, TResponse> method, Headers headers, params TRequest[] requests)
        where TRequest : IMessage
        where TResponse : IMessage, new()
    {
        _call += 2;
        Write(Frame.Headers, EndOfHeaders, _call, [
            .. Field(":method", "POST"), .. Field(":scheme", _url.Scheme), .. Field(":authority", _url.Authority), .. Field(":path", method.FullName),
            .. Field("content-type", "application/grpc"), .. Field("te", "trailers"),
            .. headers.WithLeader.SelectMany(header => Field(header.Key, header.Value))]);
        foreach (var part in requests.SelectMany(request => (byte[])[0, .. Number(request.CalculateSize()), .. request.ToByteArray()]).Chunk(FrameBytesMax))
        {
            Write(Frame.Data, 0, _call, part);
        }

        // etcd's grpc-proxy drops the pending responses of a stream that the client has ended.
        var isUnary = method.Type == MethodType.Unary;
        if (isUnary)
        {
            Write(Frame.Data, EndOfStream, _call, []);
        }

        var responses = new List<TResponse>();
        byte[] rest = [];
        for (var isOpen = true; isOpen && responses.Count < requests.Length;)
        {
            rest = rest.Length < ResponseBytesMax ? [.. rest, .. ReadData(out isOpen)] : throw new IOException("the response is too large");
            while (rest.Length >= MessageHeaderLength && MessageHeaderLength + BinaryPrimitives.ReadInt32BigEndian(rest.AsSpan(1)) is var end && end <= rest.Length)
            {
                responses.Add(new());
                responses[^1].MergeFrom(rest[MessageHeaderLength..end]);
                rest = rest[end..];
            }
        }

        if (!isUnary)
        {
            Write(Frame.Data, EndOfStream, _call, []);
        }

        return responses;
    }

    private static byte[] Number(int value) => [(byte)(value >> 24), (byte)(value >> 16), (byte)(value >> 8), (byte)value];

    /// <summary>Encodes a header without compression (RFC 7541 §6.2.2).</summary>
    private static byte[] Field(string name, string value)
    {
        const int ShortMax = 127;
        using var field = new MemoryStream();
        using var writer = new BinaryWriter(field);
        writer.Write((byte)0);
        foreach (var text in new[] { name, value }.Select(Encoding.UTF8.GetBytes))
        {
            writer.Write((byte)Math.Min(text.Length, ShortMax));
            if (text.Length >= ShortMax)
            {
                writer.Write7BitEncodedInt(text.Length - ShortMax);
            }

            writer.Write(text);
        }

        return field.ToArray();
    }

    private void Write(Frame type, byte flags, int call, ReadOnlySpan<byte> payload) =>
        _stream.Write([.. Number((payload.Length << 8) | (byte)type), flags, .. Number(call), .. payload]);

    /// <summary>Reads one frame, and returns any data that it has for the current call.</summary>
    private byte[] ReadData(out bool isOpen)
    {
        var header = new byte[FrameHeaderLength];
        _stream.ReadExactly(header);
        var (length, type, flags) = (BinaryPrimitives.ReadUInt32BigEndian(header) >> 8, (Frame)header[3], header[4]);
        var payload = type != Frame.GoAway && length <= FrameBytesMax ? new byte[length] : throw new IOException("the connection is unusable");
        _stream.ReadExactly(payload);
        if (type is Frame.Settings or Frame.Ping && (flags & Acknowledged) == 0)
        {
            Write(type, Acknowledged, 0, type == Frame.Ping ? payload : []);
        }

        var isCurrent = BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(5)) == _call;
        isOpen = !isCurrent || !(type == Frame.Reset || (type is Frame.Data or Frame.Headers && (flags & EndOfStream) != 0));
        return !isCurrent || type != Frame.Data ? [] : (flags & Padded) == 0 ? payload : payload[1..^payload[0]];
    }
}
