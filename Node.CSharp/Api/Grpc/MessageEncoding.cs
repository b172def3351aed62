using System.Buffers;
using System.IO.Compression;
using Google.Protobuf;
using Grpc.Core;

namespace Kv.Node.Api.Grpc;

/// <summary>Compresses the messages of a call. Replies use the same encoding as the requests.</summary>
internal sealed class MessageEncoding(string name, Func<Stream, CompressionMode, Stream> open)
{
    public const string Header = "grpc-encoding";

    /// <summary>The encoding name for uncompressed messages.</summary>
    public const string Identity = "identity";

    /// <summary>Messages above this size are sent uncompressed, because compression would need the same amount of memory
    /// again.</summary>
    private const int BytesMax = 1 << 20;

    private static readonly MessageEncoding[] All =
    [
        new("gzip", static (stream, mode) => mode == CompressionMode.Compress
            ? new GZipStream(stream, CompressionLevel.Fastest, leaveOpen: true)
            : new GZipStream(stream, mode)),
        new("deflate", static (stream, mode) => mode == CompressionMode.Compress
            ? new ZLibStream(stream, CompressionLevel.Fastest, leaveOpen: true)
            : new ZLibStream(stream, mode)),
    ];

    /// <summary>All supported names, for clients that sent an unsupported one.</summary>
    public static string Names { get; } = string.Join(',', All.Select(encoding => encoding.Name).Prepend(Identity));

    public string Name { get; } = name;

    /// <summary>Returns the encoding with this name; null if it is not supported.</summary>
    public static MessageEncoding? Find(string? name) => name is null ? null : Array.Find(All, encoding => encoding.Name == name);

    /// <summary>Returns the compressed message with its prefix; empty if the message is too large to compress.</summary>
    public ReadOnlyMemory<byte> Encode(IMessage message)
    {
        if (message.CalculateSize() > BytesMax)
        {
            return default;
        }

        var encoded = new MemoryStream();
        encoded.Write(new byte[GrpcMessage.PrefixBytes]);
        using (var compressing = open(encoded, CompressionMode.Compress))
        {
            message.WriteTo(compressing);
        }

        var bytes = encoded.GetBuffer().AsMemory(0, (int)encoded.Length);
        GrpcMessage.WritePrefix(bytes.Span, bytes.Length, isCompressed: true);
        return bytes;
    }

    /// <exception cref="RpcException">The data is invalid or the message is too large.</exception>
    public byte[] Decode(ReadOnlySpan<byte> message, int messageBytesMax) =>
        TryDecode(message, messageBytesMax) ?? throw GrpcMessage.TooLarge(messageBytesMax);

    /// <summary>Returns true if the decoded message has more bytes than a limit.</summary>
    /// <exception cref="RpcException">The data is invalid.</exception>
    public bool Exceeds(ReadOnlySpan<byte> message, int bytesMax) => TryDecode(message, bytesMax) is null;

    private byte[]? TryDecode(ReadOnlySpan<byte> message, int messageBytesMax)
    {
        try
        {
            using var compressed = new MemoryStream(message.ToArray());
            using var content = open(compressed, CompressionMode.Decompress);
            var decoded = new ArrayBufferWriter<byte>(Math.Max(256, message.Length * 2));
            while (content.Read(decoded.GetSpan(256)) is > 0 and var read)
            {
                decoded.Advance(read);
                if (decoded.WrittenCount > messageBytesMax)
                {
                    return null;
                }
            }

            return decoded.WrittenSpan.ToArray();
        }
        catch (InvalidDataException)
        {
            throw GrpcMessage.Error(StatusCode.Internal, $"the message is not valid {Name} data");
        }
    }
}
