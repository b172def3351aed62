using System.Buffers.Binary;
using System.IO.Compression;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Harness;

/// <summary>Hostile and faulty clients. Each is a loop that attacks a port until it is canceled. None may stop the node, make its
/// memory grow without bound, or prevent it from serving other clients.</summary>
internal static class Attackers
{
    private static readonly byte[] Preface = Encoding.ASCII.GetBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");

    /// <summary>The key that the floods of watchers watch. It is small and changes.</summary>
    public const string WatchedKey = "good/0";

    /// <summary>The pause between two attempts. With a pause, the attacks test the node; without one, they test how much CPU time
    /// is left for other clients.</summary>
    public static TimeSpan Pause { get; set; } = TimeSpan.FromMilliseconds(200);

    // Created once, so that attacks take little CPU time themselves.
    private static readonly byte[] Settings = [.. Preface, .. Frame(4, 0, 0, [])];

    private static readonly byte[] HeaderBomb =
        Encoding.ASCII.GetBytes($"GET /health HTTP/1.1\r\nHost: x\r\nX-Bomb: {new string('x', 1 << 20)}\r\n\r\n");

    private static readonly byte[] Continuations =
        [.. Settings, .. Frame(1, 0, 1, [0x82]), .. Enumerable.Repeat(Frame(9, 0, 1, new byte[1000]), 500).SelectMany(frame => frame)];

    private static readonly byte[] DeepJson = Encoding.ASCII.GetBytes(
        $"POST /v3/kv/txn HTTP/1.1\r\nHost: x\r\nContent-Length: 200000\r\n\r\n{new string('[', 200_000)}");

    private static readonly byte[] Reset = Resets();

    /// <summary>A few bytes that decompress to 200 MB.</summary>
    private static readonly byte[] Bomb = MakeBomb();

    /// <summary>The attacks on both ports, by name.</summary>
    public static IReadOnlyDictionary<string, Func<Uri, CancellationToken, Task>> OnAnyPort { get; } =
        new Dictionary<string, Func<Uri, CancellationToken, Task>>
        {
            ["garbage"] = (url, stop) => RepeatAsync(() => SendAsync(url, RandomNumberGenerator.GetBytes(4096), stop), stop),
            ["incomplete HTTP/1.1 requests"] = (url, stop) => UnfinishedRequestsAsync(url, 50, "POST /v3/kv/put HTTP/1.1\r\nHost: x\r\nContent-Le"u8.ToArray(), stop),
            ["half a frame"] = (url, stop) => UnfinishedRequestsAsync(url, 50, [.. Settings, 0, 0x3f, 0xff, 1, 4, 0, 0, 0, 1, 1, 2], stop),
            ["frames longer than allowed"] = (url, stop) => RepeatAsync(() => SendAsync(url, [.. Settings, 0xff, 0xff, 0xff, 0, 0, 0, 0, 0, 1], stop), stop),
            ["a header bomb"] = (url, stop) => RepeatAsync(() => SendAsync(url, HeaderBomb, stop), stop),
            ["endless continuations"] = (url, stop) => RepeatAsync(() => SendAsync(url, Continuations, stop), stop),
            ["an endless body"] = (url, stop) => RepeatAsync(() => EndlessBodyAsync(url, stop), stop),
            ["streams that are reset immediately"] = (url, stop) => RepeatAsync(() => SendAsync(url, Reset, stop), stop),
        };

    /// <summary>The attacks on the client port, by name.</summary>
    public static IReadOnlyDictionary<string, Func<Uri, CancellationToken, Task>> OnClientPort { get; } =
        new Dictionary<string, Func<Uri, CancellationToken, Task>>
        {
            ["compressed bombs"] = (url, stop) => RepeatAsync(() => PostGrpcAsync(url, Bomb, "gzip", stop), stop),
            ["incomplete messages"] = (url, stop) => RepeatAsync(() => WrongLengthAsync(url, stop), stop),
            ["unread responses"] = SlowReadAsync,
            ["unread responses over gRPC"] = SlowGrpcReadAsync,
            ["watchers that are created and canceled"] = WatchStormAsync,
            ["values of 1.5 MiB"] = LargeValuesAsync,
            ["deep JSON"] = (url, stop) => RepeatAsync(() => SendAsync(url, DeepJson, stop), stop),
        };

    /// <summary>Opens idle connections, and keeps them open.</summary>
    public static async Task<IDisposable> OpenIdleConnectionsAsync(Uri url, int count)
    {
        var crowd = new IdleConnections();
        for (var i = 0; i < count; i++)
        {
            var client = new TcpClient();
            crowd.Clients.Add(client);
            await client.ConnectAsync(url.Host, url.Port);
        }

        return crowd;
    }

    private static async Task RepeatAsync(Func<Task> attempt, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await attempt();
            }
            catch (Exception e) when (e is IOException or SocketException or RpcException or HttpRequestException or OperationCanceledException)
            {
                // The node refused the connection, as expected.
            }

            await Task.Delay(Pause, CancellationToken.None);
        }
    }

    /// <summary>Sends some bytes, and reads the response if it arrives soon.</summary>
    private static async Task SendAsync(Uri url, byte[] what, CancellationToken stop)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(url.Host, url.Port, stop);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(TimeSpan.FromSeconds(1));
        await client.GetStream().WriteAsync(what, limit.Token);
        var answer = new byte[4096];
        while (await client.GetStream().ReadAsync(answer, limit.Token) > 0)
        {
        }
    }

    /// <summary>Starts a request on some connections, and never ends it.</summary>
    private static async Task UnfinishedRequestsAsync(Uri url, int count, byte[] what, CancellationToken stop)
    {
        var clients = new List<TcpClient>();
        try
        {
            for (var i = 0; i < count && !stop.IsCancellationRequested; i++)
            {
                var client = new TcpClient();
                clients.Add(client);
                await client.ConnectAsync(url.Host, url.Port, stop);
                await client.GetStream().WriteAsync(what, stop);
            }

            await Task.Delay(Timeout.Infinite, stop);
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            // Closed by the node or canceled.
        }
        finally
        {
            clients.ForEach(client => client.Dispose());
        }
    }

    private static async Task EndlessBodyAsync(Uri url, CancellationToken stop)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(url.Host, url.Port, stop);
        var stream = client.GetStream();
        await stream.WriteAsync("POST /v3/kv/put HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n"u8.ToArray(), stop);
        var chunk = Encoding.ASCII.GetBytes("1000\r\n" + new string(' ', 0x1000) + "\r\n");
        for (var i = 0; i < 50_000; i++)
        {
            await stream.WriteAsync(chunk, stop);
        }
    }

    /// <summary>Rapid reset, CVE-2023-44487.</summary>
    private static byte[] Resets()
    {
        var said = new List<byte>(Settings);
        for (var stream = 1; stream < 1000; stream += 2)
        {
            said.AddRange(Frame(1, 5, stream, [0x82, 0x86, 0x84]));
            said.AddRange(Frame(3, 0, stream, [0, 0, 0, 8]));
        }

        return [.. said];
    }

    private static byte[] Frame(byte type, byte flags, int stream, byte[] payload)
    {
        var frame = new byte[9 + payload.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame, (payload.Length << 8) | type);
        frame[4] = flags;
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(5), stream);
        payload.CopyTo(frame, 9);
        return frame;
    }

    private static byte[] MakeBomb()
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest, leaveOpen: true))
        {
            var zeros = new byte[1 << 20];
            for (var i = 0; i < 200; i++)
            {
                gzip.Write(zeros);
            }
        }

        return [1, .. Length((int)packed.Length), .. packed.ToArray()];
    }

    /// <summary>Sends a message prefix that announces a megabyte, followed by only ten bytes.</summary>
    private static Task WrongLengthAsync(Uri url, CancellationToken stop) =>
        PostGrpcAsync(url, [0, .. Length(1 << 20), .. new byte[10]], "identity", stop);

    private static byte[] Length(int length)
    {
        var bytes = new byte[4];
        BinaryPrimitives.WriteInt32BigEndian(bytes, length);
        return bytes;
    }

    private static async Task PostGrpcAsync(Uri url, byte[] body, string encoding, CancellationToken stop)
    {
        using var http = new HttpClient { Timeout = TimeSpan.FromSeconds(10) };
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(url, "/etcdserverpb.KV/Put"))
        {
            Version = new Version(2, 0),
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(body),
        };
        request.Content.Headers.TryAddWithoutValidation("content-type", "application/grpc");
        request.Headers.TryAddWithoutValidation("te", "trailers");
        request.Headers.TryAddWithoutValidation("grpc-encoding", encoding);
        using var answer = await http.SendAsync(request, stop);
    }

    /// <summary>Requests a large response many times and reads none of it.</summary>
    private static async Task SlowReadAsync(Uri url, CancellationToken stop)
    {
        await PutMuchAsync(url);
        var range = $$"""{"key":"{{Convert.ToBase64String("slow/"u8)}}","range_end":"{{Convert.ToBase64String("slow0"u8)}}"}""";
        await UnfinishedRequestsAsync(
            url, 20, Encoding.ASCII.GetBytes($"POST /v3/kv/range HTTP/1.1\r\nHost: x\r\nContent-Length: {range.Length}\r\n\r\n{range}"), stop);
    }

    /// <summary>The same on many streams of each connection. The initial window lets the node send 64 KiB, and the client never
    /// extends it.</summary>
    private static async Task SlowGrpcReadAsync(Uri url, CancellationToken stop)
    {
        await PutMuchAsync(url);
        var range = new RangeRequest { Key = ByteString.CopyFromUtf8("slow/"), RangeEnd = ByteString.CopyFromUtf8("slow0") }.ToByteArray();
        byte[] headers =
        [
            0x83, 0x86, .. Header(0x04, "/etcdserverpb.KV/Range"), .. Header(0x01, "x"),
            0x0f, .. Header(0x10, "application/grpc"), 0, 2, .. "te"u8, 8, .. "trailers"u8,
        ];
        var said = new List<byte>(Settings);
        for (var stream = 1; stream < 200; stream += 2)
        {
            said.AddRange(Frame(1, 4, stream, headers));
            said.AddRange(Frame(0, 1, stream, [0, .. Length(range.Length), .. range]));
        }

        await UnfinishedRequestsAsync(url, 10, [.. said], stop);
    }

    /// <summary>Writes ten megabytes, for the attacks that read.</summary>
    private static async Task PutMuchAsync(Uri url)
    {
        using var client = new Client(url.ToString());
        for (var i = 0; i < 20; i++)
        {
            await client.Kv.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8($"slow/{i}"), Value = ByteString.CopyFrom(new byte[500_000]) });
        }
    }

    /// <summary>A header whose name is in the static table, with a value shorter than 127 bytes (RFC 7541
    /// §6.2.2).</summary>
    private static byte[] Header(byte name, string value) => [name, (byte)value.Length, .. Encoding.ASCII.GetBytes(value)];

    private static Task WatchStormAsync(Uri url, CancellationToken stop) => RepeatAsync(async () =>
    {
        using var channel = GrpcChannel.ForAddress(url);
        using var call = new Watch.WatchClient(channel).Watch(cancellationToken: stop);
        for (var i = 1; i <= 500; i++)
        {
            await call.RequestStream.WriteAsync(new WatchRequest
            {
                CreateRequest = new WatchCreateRequest { Key = ByteString.CopyFromUtf8(WatchedKey), StartRevision = 1 },
            });
            if (i % 2 == 0)
            {
                await call.RequestStream.WriteAsync(new WatchRequest { CancelRequest = new WatchCancelRequest { WatchId = i / 2 } });
            }
        }
    }, stop);

    /// <summary>Writes as fast as the node accepts, to measure the remaining capacity for other clients.</summary>
    private static Task LargeValuesAsync(Uri url, CancellationToken stop) => RepeatAsync(async () =>
    {
        using var client = new Client(url.ToString());
        var value = ByteString.CopyFrom(new byte[1_500_000]);
        for (var i = 1; !stop.IsCancellationRequested; i++)
        {
            await client.Kv.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8($"large/{i % 4}"), Value = value });
            if (i % 20 == 0)
            {
                await client.Kv.CompactAsync(new CompactionRequest { Revision = await client.RevisionAsync() });
            }
        }
    }, stop);

    private sealed class IdleConnections : IDisposable
    {
        public List<TcpClient> Clients { get; } = [];

        public void Dispose() => Clients.ForEach(client => client.Dispose());
    }
}
