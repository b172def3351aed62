namespace Kv.Client.Tests;

[Collection(SharedServer.Name)]
public sealed class LockTests(SharedServer server)
{
    private readonly KvClient _kv = server.Client;

    [Fact]
    public async Task Callers_of_one_client_exclude_each_other_and_a_former_holder_is_fenced()
    {
        var first = (await _kv.TryLockAsync("one", TimeSpan.Zero))!;
        Assert.Null(await _kv.TryLockAsync("one", TimeSpan.FromMilliseconds(50)));
        using var stop = new CancellationTokenSource();
        var (canceled, waiting) = (_kv.LockAsync("one", stop.Token), _kv.LockAsync("one"));
        await WhenQueuedAsync("one/", 3);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled);
        Assert.Equal((2, false), (await _kv.ListAsync("one/").CountAsync(), waiting.IsCompleted));

        await first.DisposeAsync();
        await using var second = await waiting;
        Assert.True(first.Lost.IsCancellationRequested && second.FencingToken > first.FencingToken);
        Assert.False((await _kv.Transaction().If(first.IsHeld).Put("fenced", "").CommitAsync()).Succeeded);
    }

    [Fact]
    public async Task A_lock_names_its_holder()
    {
        await using var held = await _kv.LockAsync(
            "named", new KvLockHolder { User = "anna", Reason = "a;b" });
        Assert.Matches(
            $"^kv-lock; machine=.+; user=anna; process=.+ {Environment.ProcessId}; since=.+Z; reason=a%3Bb$",
            (await _kv.GetAsync(held.Key))!.Value.ToString());
    }

    [Fact]
    public async Task A_waiter_whose_key_is_deleted_joins_the_queue_again()
    {
        var first = await _kv.LockAsync("again");
        var waiting = _kv.LockAsync("again");
        await WhenQueuedAsync("again/", 2);
        await _kv.Transaction().DeletePrefix("again/").CommitAsync();
        await using var second = await waiting;
        Assert.Equal(second.Key, (await _kv.GetLeaderAsync("again"))!.Key);
        await first.DisposeAsync();
    }

    [Fact]
    public async Task A_lock_is_lost_after_a_pause_before_any_timer_fires_and_with_its_client()
    {
        var (clock, options) = (new SkippingClock(), KvClientOptions.Parse(server.ConnectionString));
        options.TimeProvider = clock;
        using var kv = new KvClient(options);
        await using var paused = await kv.LockAsync("paused");
        paused.Lost.Register(() => throw new InvalidOperationException("a faulty callback"));
        clock.Skip(550);
        Assert.True(paused.Lost.IsCancellationRequested);

        await using var orphan = await kv.LockAsync("orphan");
        Assert.False(orphan.Lost.IsCancellationRequested);
        kv.Dispose();
        Assert.True(orphan.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task An_observer_sees_each_leader_and_the_vacancy()
    {
        await using var leaders = _kv.WatchLeaderAsync("vote").Select(leader => leader?.Value.ToString()).GetAsyncEnumerator();
        await NextAsync(null);
        var first = await _kv.CampaignAsync("vote", "a");
        await NextAsync("a");
        var second = _kv.CampaignAsync("vote", "b");
        await WhenQueuedAsync("vote/", 2);
        await first.DisposeAsync();
        await NextAsync("b");
        await (await second).DisposeAsync();
        await NextAsync(null);

        async Task NextAsync(string? leader) => Assert.Equal((true, leader), (await leaders.MoveNextAsync(), leaders.Current));
    }

    [Fact]
    [Trait("Tier", "interop")]
    public async Task Locks_exclude_etcdctl()
    {
        var held = await _kv.LockAsync("mixed");
        using var other = EtcdCtl.Open(server.Server.Endpoint, "lock", "mixed", "--ttl=600");
        try
        {
            var acquired = EtcdCtl.LineAsync(other);
            await WhenQueuedAsync("mixed/", 2);
            Assert.False(acquired.IsCompleted);
            await held.DisposeAsync();
            await acquired;
            Assert.Null(await _kv.TryLockAsync("mixed", TimeSpan.Zero));
        }
        finally
        {
            other.Kill();
        }
    }

    private Task WhenQueuedAsync(string prefix, int count) =>
        Eventually.Holds(async () => await _kv.ListAsync(prefix).CountAsync() == count, $"{prefix} has {count} keys");
}
