using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Kv.Common.Protos;
using Kv.Core.Apply;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Locks;
using Kv.Node.Api.Responses;
using Kv.Node.Api.Watch;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Platform;
using Kv.Common.Protos.Elections;
using Kv.Common.Protos.Locks;
using Kv.Node.Tests.Leases;
using Xunit;
using static Kv.Node.Tests.Grpc.Requests;

namespace Kv.Node.Tests.Http;

/// <summary>Tests the Lock and Election services over gRPC and their paths in the gateway.</summary>
public sealed class ConcurrencyApiTests(NodeFixture fixture) : IClassFixture<NodeFixture>
{
    private const string LockName = "v3lockpb.Lock";
    private const string ElectionName = "v3electionpb.Election";

    private readonly RunningNode _node = fixture.Node;

    [Fact]
    public async Task A_caller_that_goes_away_is_taken_out_of_the_queue()
    {
        var held = await LockAsync("gone", 0);
        using var waiting = _node.Read<LockRequest, LockResponse>(
            LockName, "Lock", new LockRequest { Name = Text("gone") });
        await Eventually.Holds(async () => await CountAsync("gone/") == 2, "both wait");

        waiting.Dispose();

        await Eventually.Holds(async () => await CountAsync("gone/") == 1, "one has left");
        await _node.CallAsync<UnlockRequest, UnlockResponse>(LockName, "Unlock", new UnlockRequest { Key = held.Key });
        Assert.Equal(0, await CountAsync("gone/"));
    }

    [Fact]
    public async Task An_observer_hears_every_leader_and_every_proclamation()
    {
        using var observing = _node.Read<LeaderRequest, LeaderResponse>(
            ElectionName, "Observe", new LeaderRequest { Name = Text("seat") });
        var won = await CampaignAsync("seat", "a");
        Assert.Equal("a", await NextAsync(observing));
        foreach (var word in new[] { "b", "c", "d" })
        {
            await _node.CallAsync<ProclaimRequest, ProclaimResponse>(
                ElectionName, "Proclaim", new ProclaimRequest { Leader = won.Leader, Value = Text(word) });
        }

        Assert.Equal("b", await NextAsync(observing));
        Assert.Equal("c", await NextAsync(observing));
        Assert.Equal("d", await NextAsync(observing));
        await _node.CallAsync<ResignRequest, ResignResponse>(
            ElectionName, "Resign", new ResignRequest { Leader = won.Leader });
        await CampaignAsync("seat", "e");
        Assert.Equal("e", await NextAsync(observing));
    }

    [Fact]
    public async Task An_observer_hears_of_a_leader_once_whatever_is_compacted_meanwhile()
    {
        var engine = _node.Engine;
        var loader = ResponseLoader.Of(engine.Context, engine.Store, TimeProvider.System);
        await using var hub = new WatchHub(
            () => engine.Store.State, new WatchSettings(), loader, HostServices.OfProcess, engine.Context.Metrics, engine.Context.OnFault);
        hub.Start();
        void Publish(AppliedBatch batch) => hub.Publish(batch.After);
        engine.Applier.Published += Publish;
        var won = await CampaignAsync("throne", "a");
        var observer = new Observer(async () =>
        {
            await engine.PutAsync("x");
            await engine.PutAsync("x");
            await engine.Store.ProposeOwnAsync(Command.NewCompact(engine.Store.State.Revision), default);
        });
        using var ending = new CancellationTokenSource(RunningNode.TimeLimit);
        var observing = new ElectionCalls(
            engine.Store, null!, hub, null!, null!, new ResponseHeaders(engine.Store, engine.Context, engine.Leadership), loader).ObserveAsync(
            new LeaderRequest { Name = Text("throne") }, observer, CallIdentity.Node, ending.Token);
        await observer.Heard.Reader.WaitToReadAsync(ending.Token);
        await _node.CallAsync<ProclaimRequest, ProclaimResponse>(
            ElectionName, "Proclaim", new ProclaimRequest { Leader = won.Leader, Value = Text("b") });

        Assert.Equal("a", await observer.Heard.Reader.ReadAsync(ending.Token));
        Assert.Equal("b", await observer.Heard.Reader.ReadAsync(ending.Token));
        await ending.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => observing);
        engine.Applier.Published -= Publish;
    }

    [Fact]
    public async Task Errors_are_told_by_text_alone()
    {
        await RefusedAsync("etcdserver: requested lease not found", LockAsync("l", 123));
        await RefusedAsync("election: no leader", _node.CallAsync<LeaderRequest, LeaderResponse>(
            ElectionName, "Leader", new LeaderRequest { Name = Text("nobody") }));
        await RefusedAsync("\"leader\" field must be provided", _node.CallAsync<ResignRequest, ResignResponse>(
            ElectionName, "Resign", new ResignRequest()));
        await RefusedAsync("election: not leader", _node.CallAsync<ProclaimRequest, ProclaimResponse>(
            ElectionName,
            "Proclaim",
            new ProclaimRequest { Leader = new LeaderKey { Name = Text("n"), Key = Text("n/1"), Rev = 1, Lease = 1 } }));
    }

    [Fact]
    public async Task Every_call_has_its_path()
    {
        var name = Convert.ToBase64String("json"u8);
        foreach (var root in new[] { "v3", "v3beta" })
        {
            var (status, body) = await _node.PostAsync($"{root}/lock/lock", $$"""{"name":"{{name}}"}""");
            Assert.Equal(200, status);
            var key = System.Text.Json.Nodes.JsonNode.Parse(body)!["key"]!.ToJsonString();
            Assert.Equal(200, (await _node.PostAsync($"{root}/lock/unlock", $$"""{"key":{{key}}}""")).Status);
            (status, body) = await _node.PostAsync($"{root}/election/campaign", $$"""{"name":"{{name}}","value":"dg=="}""");
            Assert.Equal(200, status);
            var leader = System.Text.Json.Nodes.JsonNode.Parse(body)!["leader"]!.ToJsonString();
            Assert.Equal(200, (await _node.PostAsync($"{root}/election/leader", $$"""{"name":"{{name}}"}""")).Status);
            Assert.Equal(200, (await _node.PostAsync($"{root}/election/proclaim", $$"""{"leader":{{leader}}}""")).Status);
            Assert.Equal(200, (await _node.PostAsync($"{root}/election/resign", $$"""{"leader":{{leader}}}""")).Status);
        }
    }

    private static async Task<string> NextAsync(AsyncServerStreamingCall<LeaderResponse> observing) =>
        await observing.ResponseStream.MoveNext()
            ? observing.ResponseStream.Current.Kv.Value.ToStringUtf8()
            : throw new EndOfStreamException();

    private static async Task RefusedAsync(string message, Task call)
    {
        var error = await Assert.ThrowsAsync<RpcException>(() => call);
        Assert.Equal((StatusCode.Unknown, message), (error.StatusCode, error.Status.Detail));
    }

    private Task<LockResponse> LockAsync(string name, long lease) =>
        _node.CallAsync<LockRequest, LockResponse>(LockName, "Lock", new LockRequest { Name = Text(name), Lease = lease });

    private Task<CampaignResponse> CampaignAsync(string name, string value) =>
        _node.CallAsync<CampaignRequest, CampaignResponse>(
            ElectionName, "Campaign", new CampaignRequest { Name = Text(name), Value = Text(value) });

    private async Task<long> CountAsync(string prefix)
    {
        var end = ByteString.CopyFromUtf8(prefix[..^1] + (char)(prefix[^1] + 1));
        var range = await _node.CallAsync<RangeRequest, RangeResponse>(
            "KV", "Range", new RangeRequest { Key = Text(prefix), RangeEnd = end });
        return range.Count;
    }

    /// <summary>Receives the messages for an observer. The first write completes only after another event.</summary>
    private sealed class Observer(Func<Task> first) : IAsyncStreamWriter<LeaderResponse>
    {
        private Func<Task>? _first = first;

        public Channel<string> Heard { get; } = Channel.CreateUnbounded<string>();

        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(LeaderResponse message) => WriteAsync(message, default);

        public async Task WriteAsync(LeaderResponse message, CancellationToken cancellationToken)
        {
            if (Interlocked.Exchange(ref _first, null) is { } first)
            {
                await first();
            }

            await Heard.Writer.WriteAsync(message.Kv.Value.ToStringUtf8(), cancellationToken);
        }
    }
}
