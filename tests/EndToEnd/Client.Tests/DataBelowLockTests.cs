namespace Kv.Client.Tests;

/// <summary>Keys without a lease below the name of a lock or election.</summary>
[Collection(SharedServer.Name)]
public sealed class DataBelowLockTests(SharedServer server)
{
    private readonly KvClient _kv = server.Client;

    /// <summary>The larger amount fills every read that has a limit.</summary>
    [Theory]
    [InlineData(1, 1)]
    [InlineData(1, 1100)]
    [InlineData(2, 1100)]
    public async Task Data_before_and_between_claims_neither_blocks_a_lock_nor_hides_a_holder(
        int limit, int amount)
    {
        var name = $"data-{limit}-{amount}";
        var atOnce = new KvLockOptions { MaxHolders = limit, Timeout = TimeSpan.Zero };
        List<KvLock> holders = [];
        for (var at = 0; at < limit; at++)
        {
            await FillAsync($"{name}/before-{at}", amount);
            holders.Add(await _kv.AcquireLockAsync(name, atOnce));
        }

        List<Task<KvLock>> waiters = [];
        for (var at = 0; at < 2; at++)
        {
            await FillAsync($"{name}/between-{at}", amount);
            waiters.Add(_kv.AcquireLockAsync(name, new() { MaxHolders = limit }));
            await WhenWaitingAsync(name, waiters.Count);
        }

        await Assert.ThrowsAsync<KvLockTimeoutException>(() => _kv.AcquireLockAsync(name, atOnce));
        Assert.Empty((await _kv.GetLockAsync(name)).BlockingKeys);
        Assert.Equal(holders[0].Key, (await _kv.GetLeaderAsync(name))?.Key);
        foreach (var waiter in waiters)
        {
            Assert.False(waiter.IsCompleted);
            await holders[0].DisposeAsync();
            holders = [.. holders.Skip(1), await waiter.WaitAsync(Eventually.TimeLimit)];
        }

        await Task.WhenAll(holders.Select(held => held.DisposeAsync().AsTask()));
    }

    [Fact]
    public async Task A_watch_follows_the_leaders_behind_data()
    {
        await FillAsync("chief/old", 3);
        await using var leaders = _kv.WatchLeaderAsync("chief").GetAsyncEnumerator();
        Assert.Null(await NextAsync());
        await _kv.PutAsync("chief/new", "data");
        var first = await _kv.CampaignAsync("chief", "anna").WaitAsync(Eventually.TimeLimit);
        Assert.Equal("anna", await NextAsync());

        await FillAsync("chief/later", 3);
        var second = _kv.CampaignAsync("chief", "bob");
        await WhenWaitingAsync("chief", 1);
        await first.DisposeAsync();
        Assert.Equal("bob", await NextAsync());
        await (await second).DisposeAsync();
        Assert.Null(await NextAsync());

        async Task<string?> NextAsync()
        {
            Assert.True(await leaders.MoveNextAsync().AsTask().WaitAsync(Eventually.TimeLimit));
            return leaders.Current?.Value.ToString();
        }
    }

    [Fact]
    public async Task A_claim_that_is_written_without_its_lease_is_lost_and_lets_the_next_client_in()
    {
        await using var first = await _kv.LockAsync("detached");
        var second = _kv.LockAsync("detached");
        await WhenWaitingAsync("detached", 1);

        await _kv.PutAsync(first.Key, "data");

        await Eventually.Holds(() => first.Lost.IsCancellationRequested, "the loss is reported");
        await (await second.WaitAsync(Eventually.TimeLimit)).DisposeAsync();
    }

    private async Task FillAsync(string prefix, int amount)
    {
        foreach (var numbers in Enumerable.Range(0, amount).Chunk(128))
        {
            await numbers.Aggregate(_kv.Transaction(), (puts, at) => puts.Put($"{prefix}/{at}", "data"))
                .CommitAsync();
        }
    }

    private Task WhenWaitingAsync(string name, int count) => Eventually.Holds(
        async () => (await _kv.GetLockAsync(name)).Waiters.Count == count, $"{name} has {count} waiters");
}
