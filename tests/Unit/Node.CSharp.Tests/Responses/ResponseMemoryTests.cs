using System.Net;
using Google.Protobuf;
using Grpc.Core;
using Kv.Common.Protos;
using Kv.Node.Api.Grpc;
using Kv.Node.Diagnostics;
using Kv.Node.Tests.Http;
using Xunit;
using static Kv.Node.Tests.Grpc.Requests;

namespace Kv.Node.Tests.Responses;

/// <summary>Tests a node with 30 MB of values on disk, of which a response can have 26 MB.</summary>
[Trait("Tier", "extended")]
public sealed class ResponseMemoryTests : IAsyncLifetime
{
    private const int Keys = 300;
    private const int ValueBytes = 100_000;

    private RunningNode _node = null!;

    private KV.KVClient Kv => new(_node.Channel);

    private NodeMetrics Metrics => _node.Engine.Context.Metrics;

    public async ValueTask InitializeAsync()
    {
        _node = await RunningNode.StartAsync(configure: options => options with { ResponseMemoryBytes = 32_000_000 });
        foreach (var numbers in Enumerable.Range(0, Keys).Chunk(10))
        {
            await Kv.TxnAsync(Then([.. numbers.Select(i => new RequestOp { RequestPut = new() { Key = Key(i), Value = Value(i) } })]));
        }

        await Eventually.Holds(
            async () =>
            {
                // Values move after the next change.
                await Kv.TxnAsync(Then(Put("other")));
                return _node.Engine.Store.State.DiskBytes >= Keys * ValueBytes;
            },
            "the values are on disk");
    }

    public async ValueTask DisposeAsync()
    {
        await using var node = _node;
        await Eventually.Holds(() => Metrics.ResponseBytes.Value == 0, "all memory is returned");
    }

    [Fact]
    public async Task Ranges_that_each_need_most_of_the_memory_take_turns_and_a_larger_one_is_refused()
    {
        var ranges = await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => Kv.RangeAsync(First(250)).ResponseAsync));
        var refused = await Assert.ThrowsAsync<RpcException>(async () => await Kv.RangeAsync(First(Keys)));
        var keys = await Kv.TxnAsync(Then(Put("other"), new RequestOp { RequestRange = new(First(Keys)) { KeysOnly = true } }));
        var sorted = await Kv.TxnAsync(Then(Put("other"), new RequestOp
        {
            RequestRange = new(First(Keys)) { SortTarget = RangeRequest.Types.SortTarget.Value, SortOrder = RangeRequest.Types.SortOrder.Descend, Limit = 2 },
        }));

        Assert.All(ranges, range => AssertFirst(250, range.Kvs));
        Assert.Equal(StatusCode.ResourceExhausted, refused.StatusCode);
        Assert.Equal(Keys, keys.Responses[1].ResponseRange.Kvs.Count);
        Assert.Equal([Key(299), Key(298)], sorted.Responses[1].ResponseRange.Kvs.Select(row => row.Key));
    }

    [Fact]
    public async Task Watchers_of_a_deleted_prefix_share_the_previous_values()
    {
        var watches = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => WatchAsync(200, hasFragments: false)));
        using var fragmented = await WatchAsync(Keys, hasFragments: true);
        using var tooLarge = await WatchAsync(Keys, hasFragments: false);

        await Kv.DeleteRangeAsync(new DeleteRangeRequest { Key = Key(0), RangeEnd = Key(Keys) });

        // Each of the others would hold the memory while this one is read.
        foreach (var watch in watches)
        {
            AssertFirst(200, await PreviousAsync(watch));
            watch.Dispose();
        }

        AssertFirst(Keys, await PreviousAsync(fragmented));
        Assert.Empty(await PreviousAsync(tooLarge));
        Assert.Contains("watch with fragment", tooLarge.ResponseStream.Current.CancelReason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("etcdserverpb.KV/Range")]
    [InlineData("v3/kv/range")]
    [InlineData("v3/watch")]
    public async Task A_client_that_does_not_read_is_cut_off_when_another_needs_its_memory(string path)
    {
        using var http = new HttpClient { BaseAddress = _node.Http.BaseAddress };
        using var request = new HttpRequestMessage(HttpMethod.Post, path);
        IMessage message = path == "v3/watch" ? NewWatch(200, hasFragments: false) : First(200);
        request.Content = new StringContent(JsonFormatter.Default.Format(message));
        if (!path.StartsWith("v3", StringComparison.Ordinal))
        {
            var body = new byte[GrpcMessage.PrefixBytes + message.CalculateSize()];
            GrpcMessage.Encode(message, body);
            (request.Version, request.VersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
            request.Content = new ByteArrayContent(body) { Headers = { { "content-type", "application/grpc" } } };
        }

        using var stalled = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        var deleted = await Kv.DeleteRangeAsync(new DeleteRangeRequest { Key = Key(0), RangeEnd = Key(200) });
        await Eventually.Holds(() => Metrics.ResponseBytes.Value >= 200 * ValueBytes, "the response is loaded");

        var range = await _node.CallAsync<RangeRequest, RangeResponse>("KV", "Range", new(First(200)) { Revision = deleted.Header.Revision - 1 });

        AssertFirst(200, range.Kvs);
        await Eventually.Holds(() => Metrics.ResponsesAborted.Value == 1, "the call is counted");
    }

    private static ByteString Key(int number) => Text($"k{number:000}");

    private static ByteString Value(int number) => Text($"{number:000}".PadLeft(ValueBytes, '.'));

    private static RangeRequest First(int count) => new() { Key = Key(0), RangeEnd = Key(count) };

    private static WatchRequest NewWatch(int count, bool hasFragments) =>
        new() { CreateRequest = new() { Key = Key(0), RangeEnd = Key(count), PrevKv = true, Fragment = hasFragments } };

    private static void AssertFirst(int count, IEnumerable<KeyValue> rows) =>
        Assert.True(rows.Select(row => row.Value).SequenceEqual(Enumerable.Range(0, count).Select(Value)));

    private static async Task<List<KeyValue>> PreviousAsync(AsyncDuplexStreamingCall<WatchRequest, WatchResponse> watch)
    {
        var rows = new List<KeyValue>();
        do
        {
            Assert.True(await watch.ResponseStream.MoveNext());
            rows.AddRange(watch.ResponseStream.Current.Events.Select(change => change.PrevKv));
        }
        while (watch.ResponseStream.Current.Fragment);
        return rows;
    }

    private async Task<AsyncDuplexStreamingCall<WatchRequest, WatchResponse>> WatchAsync(int count, bool hasFragments)
    {
        var watch = _node.Open<WatchRequest, WatchResponse>("Watch", "Watch");
        await watch.RequestStream.WriteAsync(NewWatch(count, hasFragments));
        Assert.True(await watch.ResponseStream.MoveNext());
        return watch;
    }
}
