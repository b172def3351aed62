// Tests the configurable limits from a client's perspective.
using System.Buffers.Binary;
using System.Net.Sockets;
using Xunit;

namespace Kv.Node.Tests.Http;

public sealed class LimitTests
{
    private const int FrameHeaderBytes = 9;

    private const int SettingBytes = 6;

    private const ushort MaxConcurrentStreams = 3;

    [Fact]
    public async Task Requests_are_as_large_as_the_operator_lets_them_be()
    {
        await using var node = await RunningNode.StartAsync(configure: options => options with { MaxRequestBytes = 1_000, MaxTxnOps = 2 });
        const string Delete = """{"request_delete_range":{"key":"aw=="}}""";

        Assert.Equal(200, (await node.PostAsync("/v3/kv/put", Put(500))).Status);
        Assert.Contains("etcdserver: request is too large", (await node.PostAsync("/v3/kv/put", Put(1_000))).Body, StringComparison.Ordinal);
        Assert.Equal(200, (await node.PostAsync("/v3/kv/txn", $$"""{"success":[{{Delete}},{{Delete}}]}""")).Status);
        Assert.Contains(
            "etcdserver: too many operations in txn request",
            (await node.PostAsync("/v3/kv/txn", $$"""{"success":[{{Delete}},{{Delete}},{{Delete}}]}""")).Body, StringComparison.Ordinal);

        static string Put(int bytes) => $$"""{"key":"aw==","value":"{{Convert.ToBase64String(new byte[bytes])}}"}""";
    }

    [Fact]
    public async Task How_many_calls_there_may_be_at_a_time_is_the_operators_to_say()
    {
        await using var node = await RunningNode.StartAsync(configure: options => options with { MaxConcurrentStreams = 7 });
        using var client = new TcpClient();
        await client.ConnectAsync(node.Http.BaseAddress!.Host, node.Http.BaseAddress.Port);
        var stream = client.GetStream();
        await stream.WriteAsync("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\u0004\0\0\0\0\0"u8.ToArray());

        // The server's first frame contains its settings (RFC 9113 §3.4).
        var header = new byte[FrameHeaderBytes];
        await stream.ReadExactlyAsync(header);
        var settings = new byte[header[2]];
        await stream.ReadExactlyAsync(settings);
        Assert.Contains(settings.Chunk(SettingBytes), setting =>
            BinaryPrimitives.ReadUInt16BigEndian(setting) == MaxConcurrentStreams
            && BinaryPrimitives.ReadUInt32BigEndian(setting.AsSpan(2)) == 7);
    }
}
