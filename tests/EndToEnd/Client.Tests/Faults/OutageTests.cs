namespace Kv.Client.Tests.Faults;

/// <summary>Locks while the cluster is out of reach. Limits and leases that must play no part are longer than a test waits.</summary>
[Collection(SharedServer.Name)]
[Trait("Tier", "extended")]
public sealed class OutageTests(SharedServer server) : IDisposable
{
    private readonly KvClient _admin = server.Client;
    private readonly FaultyRelay _relay = FaultyRelay.To(server.Server.Endpoint);
    private readonly TestLog _log = new();

    public void Dispose()
    {
        _relay.Dispose();
        _log.Dispose();
    }

    [Fact]
    public async Task A_wait_ends_at_its_own_limit_and_leaves_the_queue_after_the_outage()
    {
        using var kv = Connect(timeout: 600);
        await using var holder = await _admin.LockAsync("limit");
        using var stop = new CancellationTokenSource();
        var waiting = kv.LockAsync("limit", stop.Token);
        await WhenQueuedAsync("limit", 2);
        _relay.IsCut = true;
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => waiting.WaitAsync(Eventually.TimeLimit));
        await Assert.ThrowsAsync<KvUnavailableException>(() => kv.TryLockAsync("limit", TimeSpan.FromSeconds(1)).WaitAsync(Eventually.TimeLimit));
        Recover();
        await WhenQueuedAsync("limit", 1);
    }

    [Fact]
    public async Task The_library_waits_and_releases_across_an_outage()
    {
        using var kv = Connect(timeout: 1);
        _relay.IsCut = true;
        var waiting = kv.TryLockAsync("across", Eventually.TimeLimit);
        await _log.WhenLoggedAsync("Cannot join the queue");
        Recover();
        var held = await waiting;
        _relay.IsCut = true;
        await held!.DisposeAsync();
        Recover();
        await WhenQueuedAsync("across", 0);
    }

    [Fact]
    public async Task The_module_waits_and_releases_across_an_outage()
    {
        using var shell = ModuleDriver.Connect(new([_relay.Url]));
        var holder = await _admin.LockAsync("script");
        var waiting = ModuleDriver.RunAsync(shell, "($lock = Lock-KvResource script -TimeToLive 600 -TimeoutSec 120).IsHeld");
        await WhenQueuedAsync("script", 2);
        Recover();
        await holder.DisposeAsync();
        Assert.Equal("True", await waiting);
        _relay.IsCut = true;
        Assert.Equal("failed", await ModuleDriver.RunAsync(shell, "try { Unlock-KvResource $lock -TimeoutSec 1 } catch { 'failed' }"));
        Recover();
        await WhenQueuedAsync("script", 0);
    }

    [Fact]
    public async Task A_callback_can_dispose_its_lost_lock()
    {
        using var kv = Connect(timeout: 600);
        var (held, disposal) = (await kv.LockAsync("callback"), new TaskCompletionSource<bool>());
        held.Lost.Register(() => disposal.SetResult(held.DisposeAsync().AsTask().IsCompletedSuccessfully));
        await _admin.DeleteAsync(held.Key);
        Assert.True(await disposal.Task.WaitAsync(Eventually.TimeLimit));
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task Each_client_names_an_expiring_key_that_blocks_its_lock()
    {
        await _admin.PutAsync("plain/setting", "", TimeSpan.FromHours(1));
        using var kv = Connect(timeout: 600);
        Assert.Null(await kv.TryLockAsync("plain", TimeSpan.Zero));
        Assert.Contains("blocked by the key 'plain/setting'", _log.Text);
        using var command = ServerProcess.Start(
            Tools.KvCtl, KvCtl.WithLimits($"--endpoints={_relay.Url}", "lock", "plain", "--", "true"));
        await command.WhenLoggedAsync("blocked by the key 'plain/setting'");
        using var shell = ModuleDriver.Connect(new([_relay.Url]));
        Assert.Contains("the key 'plain/setting'", await ModuleDriver.RunAsync(
            shell, "try { Lock-KvResource plain -TimeoutSec 120 -WarningAction Stop } catch { \"$_\" }"));
    }

    [Fact]
    public async Task A_short_timeout_gets_a_free_lock_over_a_slow_link()
    {
        using var kv = TestClients.Client($"Endpoints={_relay.Url};FailoverTimeout=5");
        _relay.Latency = 1000;
        Assert.NotNull(await kv.TryLockAsync("far", TimeSpan.FromSeconds(1)));
    }

    [Fact]
    public async Task A_read_of_the_module_leaves_a_silent_connection()
    {
        using var shell = ModuleDriver.Connect(new([_relay.Url]));
        _relay.FreezeOpen();
        Assert.Equal("False", await ModuleDriver.RunAsync(shell, "Test-KvKey none -TimeoutSec 30"));
    }

    private KvClient Connect(int timeout) => _log.Connect($"Endpoints={_relay.Url};Timeout={timeout};LockTimeToLive=600");

    /// <summary>The requests so far are lost.</summary>
    private void Recover()
    {
        _relay.Reset();
        _relay.IsCut = false;
    }

    private Task WhenQueuedAsync(string name, int count) =>
        Eventually.Holds(async () => await _admin.ListAsync(name + "/").CountAsync() == count, $"the queue of {name} has {count} keys");
}
