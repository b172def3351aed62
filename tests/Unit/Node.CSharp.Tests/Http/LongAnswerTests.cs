using System.Net.Sockets;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Kv.Common.Protos;
using Xunit;

namespace Kv.Node.Tests.Http;

/// <summary>Tests large responses, which are sent in parts, and large request bodies, which are cut off if they are not
/// needed.</summary>
public sealed class LongAnswerTests(NodeFixture fixture) : IClassFixture<NodeFixture>
{
    private const int ValueBytes = 700_000;

    private readonly RunningNode _node = fixture.Node;

    [Fact]
    [Trait("Tier", "extended")]
    public async Task A_long_answer_is_the_same_over_both_protocols_and_in_transactions()
    {
        var kv = new KV.KVClient(_node.Channel);
        var values = Enumerable.Range(0, 6).Select(Value).ToArray();
        for (var i = 0; i < values.Length; i++)
        {
            await kv.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8($"long/{i}"), Value = values[i] });
        }

        var request = new RangeRequest { Key = ByteString.CopyFromUtf8("long/"), RangeEnd = ByteString.CopyFromUtf8("long0") };
        var call = kv.RangeAsync(request);
        var answer = await call;
        var (status, json) = await _node.PostAsync("v3/kv/range", JsonFormatter.Default.Format(request));
        var transaction = await kv.TxnAsync(new TxnRequest { Success = { new RequestOp { RequestRange = request } } });
        var deletion = await kv.DeleteRangeAsync(new DeleteRangeRequest { Key = request.Key, RangeEnd = request.RangeEnd, PrevKv = true });

        Assert.Equal(values, answer.Kvs.Select(pair => pair.Value));
        Assert.Equal(values.Length, answer.Count);
        Assert.Equal(StatusCode.OK, call.GetStatus().StatusCode);
        Assert.Equal(200, status);
        Assert.Equal(answer, Read(json));
        Assert.Equal(answer.Kvs, transaction.Responses[0].ResponseRange.Kvs);
        Assert.Equal(answer.Kvs, deletion.PrevKvs);
    }

    [Theory]
    [InlineData("/health")]
    [InlineData("/no/such")]
    [InlineData("/v3/kv/put")]
    [InlineData("/etcdserverpb.KV/Put")]
    public async Task A_body_without_end_is_cut_off(string path)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(_node.Http.BaseAddress!.Host, _node.Http.BaseAddress.Port);
        var stream = client.GetStream();
        await stream.WriteAsync(Encoding.ASCII.GetBytes($"POST {path} HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n"));
        var chunk = Encoding.ASCII.GetBytes($"10000\r\n{new string(' ', 0x10000)}\r\n");

        await Assert.ThrowsAsync<IOException>(async () =>
        {
            for (var sent = 0; sent < 64 << 20; sent += 0x10000)
            {
                await stream.WriteAsync(chunk);
            }
        });
    }

    [Fact]
    public async Task A_stream_of_requests_may_be_of_any_length()
    {
        using var call = new Common.Protos.Watch.WatchClient(_node.Channel).Watch();
        var key = ByteString.CopyFrom(new byte[1_000_000]);
        for (var i = 0; i < 8; i++)
        {
            await call.RequestStream.WriteAsync(new WatchRequest { CreateRequest = new WatchCreateRequest { Key = key } });
            Assert.True(await call.ResponseStream.MoveNext(CancellationToken.None));
            Assert.True(call.ResponseStream.Current.Created);
        }
    }

    private static RangeResponse Read(string json) =>
        new JsonParser(JsonParser.Settings.Default.WithIgnoreUnknownFields(true)).Parse<RangeResponse>(json);

    private static ByteString Value(int seed)
    {
        var value = new byte[ValueBytes];
        new Random(seed).NextBytes(value);
        return ByteString.CopyFrom(value);
    }
}
