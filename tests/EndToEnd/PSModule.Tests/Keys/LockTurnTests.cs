using Harness;
using Kv.Client.Core.Host;
using Kv.Client.Core.Locks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Keys;

/// <summary>How the wait for a lock ends. A fake gateway has the lock "a" with a holder (lease 1) and the
/// waiter (lease 2). Locks.Tests.ps1 has the cases with a real node.</summary>
public sealed class LockTurnTests : IAsyncLifetime
{
    private const string Holder = """{"key":"YS8x","lease":"1","create_revision":"3","mod_revision":"3"}""";
    private const string Waiter = """{"key":"YS8y","lease":"2","create_revision":"4","mod_revision":"4"}""";

    private readonly FakeGateway _gateway;
    private readonly KvClient _client;
    private volatile string _queue = $"{Holder},{Waiter}";
    private volatile FakeReply _watch = FakeReply.Silence();
    private volatile FakeReply _past = Reply("\"count\":\"1\"");

    public LockTurnTests()
    {
        _gateway = new(request => request.Path switch
        {
            "/v3/watch" => _watch,
            "/v3/kv/range" => _past,
            "/v3/kv/txn" => Reply($$$"""
                "succeeded":true,"responses":[{"response_range":{"kvs":[{{{_queue}}}]}}]
                """),
            "/v3/lease/grant" => Reply("\"ID\":\"2\",\"TTL\":\"3600\""),
            _ => FakeGateway.Healthy(request),
        });
        _client = new(new()
        {
            Endpoints = [KvEndpoint.Parse(_gateway.Url)],
            ConnectTimeout = Endless.Timeout,
            OperationTimeout = Endless.Timeout,
        });
    }

    private static KvCall Endless => new(TimeSpan.FromDays(1), CancellationToken.None);

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _gateway.DisposeAsync();
        _client.Dispose();
    }

    [Fact]
    public async Task A_waiter_behind_a_proxy_that_buffers_the_watch_notices_its_turn()
    {
        var waiting = await JoinAsync();
        _queue = Waiter;

        Assert.NotNull(await waiting);
    }

    [Fact]
    public async Task A_wait_ends_when_its_connection_is_closed()
    {
        _watch = FakeReply.Stream($$$"""{"result":{{{{FakeGateway.Header}}},"created":true}}""");
        var waiting = await JoinAsync();

        _client.Dispose();

        await Assert.ThrowsAsync<KvConnectionException>(() => waiting);
    }

    [Fact]
    public async Task A_revoked_lease_ends_the_wait()
    {
        var waiting = await JoinAsync();
        _queue = Holder;

        var failure = await Assert.ThrowsAsync<KvValueException>(() => waiting);

        Assert.Equal(KvErrorId.LeaseLost, failure.ErrorId);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("etcdserver: mvcc: required revision is a future revision")]
    [InlineData("etcdserver: mvcc: required revision has been compacted")]
    public async Task A_waiter_joins_again_if_a_restore_has_removed_its_lease(string? refusal)
    {
        var waiting = await JoinAsync();
        _past = refusal is null ? Reply("\"count\":\"0\"") : FakeReply.Error(400, 11, refusal);
        _queue = Holder;
        await Eventually.Holds(
            () => _gateway.Requests.Count(static r => r.Path == "/v3/lease/grant") > 1, "it has a new lease");

        Assert.False(waiting.IsCompleted);
    }

    private static FakeReply Reply(string fields) => FakeReply.Json($"{{{FakeGateway.Header},{fields}}}");

    /// <summary>Returns the wait once its key is in the queue.</summary>
    private async Task<Task<Claim?>> JoinAsync()
    {
        var wait =
            new LockWait(_client.Queue("a"), [], 3600, Durations.Forever) { Rejoins = Rejoin.UnlessReleased };
        var waiting = wait.RunAsync(Endless).WaitAsync(Eventually.TimeLimit);
        await Eventually.Holds(() => wait.Ahead is not null, "the client waits");
        return waiting;
    }
}
