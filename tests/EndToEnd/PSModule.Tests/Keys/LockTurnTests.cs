using Harness;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Keys;

/// <summary>How the wait for a lock ends. A fake gateway has the lock "a" with a holder (lease 1) and the
/// waiter (lease 2). Locks.Tests.ps1 has the cases with a real node.</summary>
public sealed class LockTurnTests : IAsyncLifetime, IDisposable
{
    private const string Holder = """{"key":"YS8x","lease":"1","create_revision":"3","mod_revision":"3"}""";
    private const string Waiter = """{"key":"YS8y","lease":"2","create_revision":"4","mod_revision":"4"}""";

    private static readonly FakeReply LeaseNotFound =
        FakeReply.Json($$$"""{"result":{{{{FakeGateway.Header}}},"ID":"2"}}""");

    private readonly FakeGateway _gateway;
    private readonly KvClient _client;
    private volatile string _queue = $"{Holder},{Waiter}";
    private volatile FakeReply _watch = FakeReply.Silence();
    private volatile FakeReply _renewal = LeaseNotFound;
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
            "/v3/lease/keepalive" => _renewal,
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

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _gateway.DisposeAsync().AsTask();

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task A_waiter_behind_a_proxy_that_buffers_the_watch_notices_its_turn()
    {
        var turn = await JoinAsync();
        var watching = turn.WatchAsync(Endless);
        _queue = Waiter;

        await watching.WaitAsync(Eventually.Patience);

        Assert.NotNull(await turn.AdvanceAsync(waits: true, Endless));
    }

    [Fact]
    public async Task A_waiter_stops_watching_when_its_connection_is_closed()
    {
        _watch = FakeReply.Stream($$$"""{"result":{{{{FakeGateway.Header}}},"created":true}}""");
        var call = Endless;
        var watching = (await JoinAsync()).WatchAsync(call);
        await Eventually.Holds(
            () => call.TryTakeNote(out var note) && note.Text.Contains("watching from"), "the watch is open");

        _client.Dispose();

        await Eventually.Holds(() => watching.IsCompleted, "the watch has ended");
    }

    [Fact]
    public async Task A_revoked_lease_ends_the_wait()
    {
        var turn = await JoinAsync();
        _queue = Holder;

        var failure = await Assert.ThrowsAsync<KvValueException>(() => turn.AdvanceAsync(true, Endless));

        Assert.Equal(KvErrorId.LeaseLost, failure.ErrorId);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("etcdserver: mvcc: required revision is a future revision")]
    [InlineData("etcdserver: mvcc: required revision has been compacted")]
    public async Task A_lease_that_a_restore_has_removed_is_a_transient_failure(string? refusal)
    {
        var turn = await JoinAsync();
        _queue = Holder;
        _past = refusal is null ? Reply("\"count\":\"0\"") : FakeReply.Error(400, 11, refusal);

        await Assert.ThrowsAsync<KvTimeoutException>(() => turn.AdvanceAsync(true, Endless));
    }

    [Fact]
    public async Task A_renewal_that_times_out_after_a_restore_is_a_transient_failure()
    {
        var turn = await JoinAsync();
        (_queue, _past, _renewal) = (Holder, Reply("\"count\":\"0\""), FakeReply.Silence());
        var brief = new KvCall(TimeSpan.FromSeconds(1), CancellationToken.None);
        await Assert.ThrowsAsync<KvTimeoutException>(() => turn.AdvanceAsync(true, brief));

        _renewal = LeaseNotFound;

        await Assert.ThrowsAsync<KvTimeoutException>(() => turn.AdvanceAsync(true, Endless));
        Assert.True(turn.Keeper!.IsLost);
    }

    private static FakeReply Reply(string fields) => FakeReply.Json($"{{{FakeGateway.Header},{fields}}}");

    private async Task<LockTurn> JoinAsync()
    {
        var keeper = await LeaseKeeper.GrantAsync(_client, TimeSpan.FromHours(1), Endless);
        var turn = new LockTurn(_client, "a", [], 1, keeper.Lease.Id, keeper);
        Assert.Null(await turn.AdvanceAsync(waits: true, Endless));
        return turn;
    }
}
