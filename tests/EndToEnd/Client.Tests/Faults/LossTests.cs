namespace Kv.Client.Tests.Faults;

/// <summary>When a lock, a response or history is lost, the client reports it.</summary>
[Trait("Needs", "linux")]
public abstract class LossTests(FaultyCluster cluster) : IAsyncLifetime
{
    public async ValueTask InitializeAsync() => await cluster.RepairAsync();

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task A_holder_without_a_majority_learns_of_the_loss_before_a_rival_gets_the_lock()
    {
        var leader = await cluster.LeaderAsync();
        using var clients = cluster.Connect([leader.ClientUrl]);
        await clients.EachAsync(async client =>
        {
            await client.LockAsync($"minority-{client.Name}");
            Assert.Null(await cluster.Admin.TryLockAsync($"minority-{client.Name}", TimeSpan.Zero));
        });
        cluster.CutOff(leader);
        await clients.EachAsync(async client =>
        {
            await using var rival = await cluster.Admin.TryLockAsync($"minority-{client.Name}", Eventually.TimeLimit);
            Assert.NotNull(rival);
            Assert.False(await client.IsHeldAsync(), $"{client.Name} still claims the lock");
        });
    }

    [Fact]
    public async Task A_lock_is_lost_with_its_key()
    {
        using var clients = cluster.Connect([(await cluster.LeaderAsync()).ClientUrl]);
        await clients.EachAsync(async client =>
        {
            var key = await client.LockAsync($"deleted-{client.Name}");
            Assert.True(await client.IsHeldAsync());
            await cluster.RunAsync("del", key);
            await client.WhenLostAsync();
        });
    }

    [Fact]
    public async Task A_write_whose_response_is_lost_is_not_repeated()
    {
        var leader = await cluster.LeaderAsync();
        using var one = FaultyRelay.To(leader.ClientUrl);
        using var other = FaultyRelay.To(leader.ClientUrl);
        using var clients = cluster.Connect([one.Url, other.Url]);
        foreach (var client in clients)
        {
            // The previous client's failure has closed this one's connections.
            await Eventually.Holds(async () => await client.PutAsync("connected") == Outcome.Applied, $"{client.Name} is connected");
            var key = client.Name.PadRight(12_000, 'x');
            one.MutesLargeRequests = other.MutesLargeRequests = true;
            var writing = client.PutAsync(key);
            await Eventually.Holds(async () => await cluster.Admin.GetAsync(key) is not null, $"{client.Name} has written");
            one.MutesLargeRequests = other.MutesLargeRequests = false;
            one.Reset();
            other.Reset();
            Assert.Equal((client.Name, Outcome.Unknown, 1), (client.Name, await writing, (await cluster.Admin.GetAsync(key))!.Version));
        }
    }

    [Fact]
    public async Task After_a_compaction_while_disconnected_a_watch_fails_and_a_view_reloads()
    {
        var leader = await cluster.LeaderAsync();
        using var relay = FaultyRelay.To(leader.ClientUrl);
        using var clients = cluster.Connect([relay.Url]);
        await using var view = await WatchAsync(clients, "compacted/");

        relay.IsCut = true;
        relay.Reset();
        await cluster.RunAsync("del", "compacted/old");
        await cluster.RunAsync("compaction", $"{await cluster.CreateAsync("compacted/new")}");
        await cluster.RunAsync("endpoint", "health");
        Assert.Equal(["compacted/old"], view.Current.Entries.Keys);
        relay.IsCut = false;

        await clients.EachAsync(async client => Assert.Contains("compacted", await client.Watching.WaitAsync(Eventually.TimeLimit)));
        await Eventually.Holds(() => view.Current.Entries.Keys.SequenceEqual(["compacted/new"]), "the view reloads");
    }

    [Fact]
    public async Task After_a_restore_a_later_lock_is_lost_a_watch_fails_and_a_view_reloads()
    {
        await cluster.LeaderAsync();
        // Locks of earlier tests would expire in the restored cluster, and raise its revision.
        await cluster.RunAsync("del", "--all");
        await cluster.SaveAsync();
        using var clients = cluster.Connect(cluster.Endpoints.Split(','));
        await clients.EachAsync(client => client.LockAsync($"restored-{client.Name}"));
        await using var view = await WatchAsync(clients, "restored/");

        await cluster.RestoreAsync();
        await cluster.CreateAsync("restored/new");

        await clients.EachAsync(async client => Assert.Contains("restored or replaced", await client.Watching.WaitAsync(Eventually.TimeLimit)));
        await clients.EachAsync(client => client.WhenLostAsync());
        await Eventually.Holds(() => view.Current.Entries.Keys.SequenceEqual(["restored/new"]), "the view reloads");
    }

    private async Task<KvView> WatchAsync(Drivers clients, string prefix)
    {
        var from = await cluster.CreateAsync(prefix + "old");
        clients.ForEach(client => client.Watch(prefix, from));
        await clients.EachAsync(client => client.WhenSeenAsync(prefix + "old"));
        return await clients.OfType<LibraryDriver>().First().Client.OpenViewAsync(prefix);
    }

    [Trait("Runs", "alone")]
    [Trait("Tier", "ci")]
    public sealed class WithKv(FaultyCluster.OfKv cluster) : LossTests(cluster), IClassFixture<FaultyCluster.OfKv>;

    [Trait("Tier", "interop")]
    [Trait("Runs", "alone")]
    public sealed class WithEtcd(FaultyCluster.OfEtcd cluster) : LossTests(cluster), IClassFixture<FaultyCluster.OfEtcd>;

    [Trait("Tier", "interop")]
    [Trait("Runs", "alone")]
    public sealed class InCompany(FaultyCluster.OfCompany cluster) : LossTests(cluster), IClassFixture<FaultyCluster.OfCompany>;
}
