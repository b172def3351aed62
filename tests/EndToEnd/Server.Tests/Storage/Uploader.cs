using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Text;
using Etcdserverpb;
using Google.Protobuf;
using Harness;

namespace ServerTests;

public enum UploadProtocol
{
    /// <summary>All calls share one connection.</summary>
    Grpc,
    GrpcConnections,
    Json,
    JsonChunks,
    JsonOverHttp2,
    WebSocket,
    V2,
    Console,
}

/// <summary>Sends puts of 1.4 MB in one of the protocols of the client port.</summary>
/// <param name="token">Null for a caller without a login.</param>
internal sealed class Uploader(UploadProtocol protocol, string url, string? token) : IDisposable
{
    public const string Password = "pw";

    private const int ValueBytes = 1_400_000;

    /// <summary>The bytes that a stalled upload never sends.</summary>
    private const int WithheldBytes = 1_000;

    private static readonly byte[] Value = [.. Enumerable.Repeat((byte)'v', ValueBytes)];
    private static readonly byte[] Base64Value = Encoding.ASCII.GetBytes(Convert.ToBase64String(Value));

    private readonly HttpClient _shared = NewClient();

    public void Dispose() => _shared.Dispose();

    /// <summary>Sends almost a whole request, and waits until the node or the caller ends it.</summary>
    public async Task StallAsync(CancellationToken stop)
    {
        try
        {
            await SendAsync(isComplete: false, stop);
        }
        catch (Exception ended) when (
            ended is OperationCanceledException or HttpRequestException or IOException or WebSocketException)
        {
            // The node may refuse a stalled upload in any way.
        }
    }

    /// <summary>Returns null if the put has succeeded, and otherwise the response.</summary>
    public async Task<string?> PutAsync(CancellationToken stop)
    {
        try
        {
            return await SendAsync(isComplete: true, stop);
        }
        catch (HttpRequestException reset) when (
            reset.GetBaseException() is SocketException { SocketErrorCode: SocketError.ConnectionReset })
        {
            // After its refusal, the node reads the rest of an HTTP/1.1 request for only a few seconds.
            return "too many requests";
        }
    }

    private static HttpClient NewClient() =>
        new(new SocketsHttpHandler { ConnectCallback = ConnectAsync }) { Timeout = Timeout.InfiniteTimeSpan };

    /// <summary>With the default buffers, the kernel would keep gigabytes of the waiting uploads.</summary>
    private static async ValueTask<Stream> ConnectAsync(
        SocketsHttpConnectionContext context, CancellationToken stop)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.SendBufferSize = 128 << 10;
        await socket.ConnectAsync(IPAddress.Loopback, context.DnsEndPoint.Port, stop);
        return new NetworkStream(socket, ownsSocket: true);
    }

    private static byte[] Bytes(string text) => Encoding.ASCII.GetBytes(text);

    /// <summary>Returns the path and the parts of a request. All requests share the array of the
    /// value.</summary>
    private (string Path, byte[][] Parts) NewRequest()
    {
        var key = JsonClient.Base64($"large/{Guid.NewGuid()}");
        switch (protocol)
        {
            case UploadProtocol.Grpc or UploadProtocol.GrpcConnections:
                var put = new PutRequest { Key = ByteString.FromBase64(key) }.ToByteArray();
                // The tag of the field value, and its length as a varint.
                byte[] head = [0, 0, 0, 0, 0, .. put, 0x12, 0xc0, 0xb9, 0x55];
                BinaryPrimitives.WriteInt32BigEndian(head.AsSpan(1), head.Length - 5 + ValueBytes);
                return ("/etcdserverpb.KV/Put", [head, Value]);
            case UploadProtocol.V2:
                return ("/v2/keys/large?noValueOnSuccess=true", [Bytes("value="), Value]);
            case UploadProtocol.Console:
                var id = Convert.ToBase64String(RandomNumberGenerator.GetBytes(16));
                var approval = $$"""{"id":"{{id}}","revision":1,"count":1}""";
                var order = $"{{\"action\":\"write\",\"key\":\"{key}\",\"approval\":{approval},\"value\":\"";
                return ("/console/api/apply", [Bytes(order), Base64Value, Bytes("\"}")]);
            default:
                var start = Bytes($"{{\"key\":\"{key}\",\"value\":\"");
                return ("/v3/kv/put", [start, Base64Value, Bytes("\"}")]);
        }
    }

    private async Task<string?> SendAsync(bool isComplete, CancellationToken stop)
    {
        var (path, parts) = NewRequest();
        if (protocol == UploadProtocol.WebSocket)
        {
            return await SendOverSocketAsync(path, parts, isComplete, stop);
        }

        var isGrpc = protocol is UploadProtocol.Grpc or UploadProtocol.GrpcConnections;
        var method = protocol == UploadProtocol.V2 ? HttpMethod.Put : HttpMethod.Post;
        using var request = new HttpRequestMessage(method, url + path);
        request.Content = new PartsContent(
            parts, isComplete, hasLength: protocol != UploadProtocol.JsonChunks);
        request.Content.Headers.ContentType =
            new(isGrpc ? "application/grpc" : "application/x-www-form-urlencoded");
        if (isGrpc || protocol == UploadProtocol.JsonOverHttp2)
        {
            (request.Version, request.VersionPolicy) =
                (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
        }

        if (token is not null)
        {
            request.Headers.Authorization = protocol == UploadProtocol.V2
                ? new("Basic", JsonClient.Base64($"root:{Password}"))
                : new("Bearer", token);
        }

        using var own = protocol == UploadProtocol.GrpcConnections ? NewClient() : null;
        using var response = await (own ?? _shared).SendAsync(request, stop);
        var text = await response.Content.ReadAsStringAsync(stop);
        if (response.Headers.TryGetValues("grpc-message", out var messages))
        {
            return messages.Single();
        }

        var isConflict = text.Contains("\"conflict\":\"", StringComparison.Ordinal);
        return response.IsSuccessStatusCode && !isConflict ? null : $"{response.StatusCode} {text}";
    }

    private async Task<string?> SendOverSocketAsync(
        string path, byte[][] parts, bool isComplete, CancellationToken stop)
    {
        using var socket = new ClientWebSocket();
        if (token is not null)
        {
            socket.Options.SetRequestHeader("Authorization", token);
        }

        await socket.ConnectAsync(new Uri($"ws{url["http".Length..]}{path}"), _shared, stop);
        foreach (var piece in PartsContent.Pieces(parts, isComplete))
        {
            await socket.SendAsync(piece, WebSocketMessageType.Text, endOfMessage: true, stop);
        }

        var response = new byte[1_000];
        var text = Encoding.UTF8.GetString(response, 0, (await socket.ReceiveAsync(response, stop)).Count);
        return text.Contains("\"header\"", StringComparison.Ordinal) ? null : text;
    }

    private sealed class PartsContent(byte[][] parts, bool isComplete, bool hasLength) : HttpContent
    {
        public static IEnumerable<ReadOnlyMemory<byte>> Pieces(byte[][] parts, bool isComplete)
        {
            var left = parts.Sum(part => part.Length) - (isComplete ? 0 : WithheldBytes);
            foreach (var part in parts)
            {
                for (var at = 0; at < part.Length && left > 0; at += 32 << 10)
                {
                    var length = Math.Min(left, Math.Min(part.Length - at, 32 << 10));
                    left -= length;
                    yield return part.AsMemory(at, length);
                }
            }
        }

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override async Task SerializeToStreamAsync(
            Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            foreach (var piece in Pieces(parts, isComplete))
            {
                await stream.WriteAsync(piece, cancellationToken);
            }

            if (!isComplete)
            {
                await stream.FlushAsync(cancellationToken);
                await Task.Delay(Timeout.Infinite, cancellationToken);
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = parts.Sum(part => part.Length);
            return hasLength;
        }
    }
}
