using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Kv.Common.Protos;
using Kv.Node.Protocol;
using Kv.Common.Protos.Changes;
using Kv.Node.Tests.Http;
using Xunit;
using static Kv.Node.Tests.Grpc.Requests;
using AuthClient = Kv.Common.Protos.Auth.AuthClient;
using ChangesClient = Kv.Common.Protos.Changes.Changes.ChangesClient;

namespace Kv.Node.Tests.Changes;

/// <summary>Tests that the upload of one client does not block the large changes of others.</summary>
[Trait("Tier", "extended")]
public sealed class UploadTests
{
    /// <summary>Exceeds an ordinary request in gRPC, in JSON and in the console.</summary>
    private const int StartBytes = 5 << 20;

    [Fact]
    public async Task A_gRPC_upload_without_a_login_is_refused_before_its_end()
    {
        await using var node = await RunningNode.StartAsync();
        var login = await EnableAuthAsync(node);

        Assert.Equal(EtcdErrors.UserEmpty.Message, await StallGrpcAsync(node));
        Assert.True((await new ChangesClient(node.Channel).ApplyAsync(LargeChange(), login)).Succeeded);
    }

    [Fact]
    public async Task A_JSON_upload_without_a_login_reserves_no_memory()
    {
        await using var node = await RunningNode.StartAsync();
        var login = await EnableAuthAsync(node);
        // More than the sockets buffer, so the node has read the start when the write completes.
        using var upload = await BeginJsonAsync(node, "/v3/changes/apply", 8 * StartBytes);

        Assert.True((await new ChangesClient(node.Channel).ApplyAsync(LargeChange(), login)).Succeeded);
        await upload.GetStream().WriteAsync("0\r\n\r\n"u8.ToArray());
        Assert.Contains(EtcdErrors.UserEmpty.Message, await ReadErrorAsync(upload), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stalled_upload_ends_in_gRPC_in_JSON_and_in_the_console()
    {
        // An upload of unknown length takes all memory for large requests, so each needs its own node.
        await using var other = await RunningNode.StartAsync();
        await using var third = await RunningNode.StartAsync();
        await using var node = await RunningNode.StartAsync();
        using var json = await BeginJsonAsync(node, "/v3/changes/apply", StartBytes);
        using var console = await BeginJsonAsync(third, "/console/api/preview", StartBytes);

        var errors = await Task.WhenAll(StallGrpcAsync(other), ReadErrorAsync(json), ReadErrorAsync(console));

        var expected = ChangeErrors.UploadStalled.Message;
        Assert.All(errors, error => Assert.Contains(expected, error, StringComparison.Ordinal));
        Assert.True((await new ChangesClient(node.Channel).ApplyAsync(LargeChange())).Succeeded);
    }

    private static ApplyRequest LargeChange()
    {
        var value = ByteString.CopyFrom(new byte[1 << 20]);
        var puts = Enumerable.Range(0, 5)
            .Select(i => new RequestOp { RequestPut = new() { Key = Text($"k{i}"), Value = value } });
        return new() { Txn = new() { Success = { puts } }, AllowLarge = true };
    }

    private static async Task<Metadata> EnableAuthAsync(RunningNode node)
    {
        var auth = new AuthClient(node.Channel);
        await auth.UserAddAsync(new() { Name = "root", Password = "pw" });
        await auth.UserGrantRoleAsync(new() { User = "root", Role = "root" });
        await auth.AuthEnableAsync(new());
        return [new("token", (await auth.AuthenticateAsync(new() { Name = "root", Password = "pw" })).Token)];
    }

    /// <summary>Sends only the start of a request, and returns the node's error.</summary>
    private static async Task<string> StallGrpcAsync(RunningNode node)
    {
        var start = new byte[StartBytes];
        BinaryPrimitives.WriteInt32BigEndian(start.AsSpan(1), 4 * StartBytes);
        var body = new Pipe(new PipeOptions(pauseWriterThreshold: 0));
        await body.Writer.WriteAsync(start);
        using var request = new HttpRequestMessage(HttpMethod.Post, "/kvpb.Changes/Apply");
        (request.Version, request.VersionPolicy) = (new(2, 0), HttpVersionPolicy.RequestVersionExact);
        request.Content = new StreamContent(body.Reader.AsStream());
        request.Content.Headers.ContentType = new("application/grpc");
        using var response = await node.Http.SendAsync(request);
        return response.Headers.GetValues("grpc-message").Single();
    }

    /// <summary>Uses a socket, because HttpClient reads no response before the end of its request.</summary>
    private static async Task<TcpClient> BeginJsonAsync(RunningNode node, string path, int bytes)
    {
        var url = node.Http.BaseAddress!;
        var client = new TcpClient();
        await client.ConnectAsync(url.Host, url.Port);
        var start = $"POST {path} HTTP/1.1\r\nHost: {url.Authority}\r\nTransfer-Encoding: chunked\r\n\r\n"
            + $"{bytes:x}\r\n{"{".PadRight(bytes)}\r\n";
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(start));
        return client;
    }

    private static async Task<string> ReadErrorAsync(TcpClient client)
    {
        using var limit = new CancellationTokenSource(Eventually.TimeLimit);
        var (text, piece) = ("", new byte[1024]);
        while (!text.Contains('}', StringComparison.Ordinal))
        {
            var count = await client.GetStream().ReadAtLeastAsync(piece, 1, cancellationToken: limit.Token);
            text += Encoding.ASCII.GetString(piece, 0, count);
        }

        return text;
    }
}
