using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;

namespace Kv.Client.Tests.Faults;

/// <summary>With a healthy majority, no lock is lost, no write is repeated and no event is missed.</summary>
[Trait("Needs", "linux")]
public abstract class MajorityTests(FaultyCluster cluster) : IAsyncLifetime
{
    public async ValueTask InitializeAsync() => await cluster.RepairAsync();

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public Task The_leader_is_killed() => SurviveAsync(leader => Task.Run(leader.Kill));

    [Fact]
    public Task The_leader_is_frozen() => SurviveAsync(leader => Task.Run(leader.Process!.Pause));

    [Fact]
    public Task A_follower_is_cut_off() => SurviveAsync(follower => Task.Run(() => cluster.CutOff(follower)), isLeader: false);

    [Fact]
    public Task All_members_restart_one_by_one() => SurviveAsync(async first =>
    {
        foreach (var member in cluster.Members.OrderBy(member => member != first))
        {
            member.Process!.Terminate();
            await member.Process.WhenExitedAsync();
            await cluster.StartAsync(member);
        }
    });

    /// <summary>Setting a password makes the server forget the user's tokens, just as when they expire.</summary>
    [Fact]
    public Task Tokens_expire() => SurviveAsync(_ => cluster.RunWithInputAsync("pw\n", "user", "passwd", "root", "--interactive=false"));

    [Fact]
    public async Task An_idle_watch_outlives_a_compaction_and_its_member()
    {
        var leader = await cluster.LeaderAsync();
        var members = cluster.Members.OrderBy(member => member == leader).ToList();
        using var clients = cluster.Connect(members.Select(member => member.ClientUrl));
        var from = await cluster.CreateAsync("idle/first");
        clients.ForEach(client => client.Watch("idle/", from));
        await clients.EachAsync(client => client.WhenSeenAsync("idle/first"));

        await cluster.CreateAsync("unwatched/1");
        await cluster.RunAsync("compaction", $"{await cluster.CreateAsync("unwatched/2")}");
        // Each client advances its watch several times before a lock expires.
        await cluster.OutlastLocksAsync();
        members[0].Kill();

        await cluster.CreateAsync("idle/last");
        await clients.EachAsync(client => client.WhenSeenAsync("idle/last"));
        Assert.All(clients, client => Assert.Equal(["idle/first", "idle/last"], client.Seen));
    }

    [Fact]
    public async Task Waiters_keep_their_places_when_the_leader_is_killed()
    {
        var leader = await cluster.LeaderAsync();
        var urls = cluster.Members.OrderBy(member => member != leader).Select(member => member.ClientUrl);
        using var kv = TestClients.Client(
            $"{cluster.ConnectionString};Endpoints={string.Join(',', urls)};FailoverTimeout=1");
        var (two, hour) = (new KvLockOptions { MaxHolders = 2 }, TimeSpan.FromHours(1));
        await kv.LockForOwnerAsync("places", "a", hour, two);
        await kv.LockForOwnerAsync("places", "b", hour, two);
        var first = kv.AcquireLockAsync("places", two);
        await WaitersAsync(1);
        var second = kv.LockForOwnerAsync("places", "c", hour, two);
        var places = await WaitersAsync(2);

        leader.Kill();
        await kv.UnlockAsync("places", "a");
        await using var held = await first.WaitAsync(Eventually.TimeLimit);
        Assert.False(second.IsCompleted);
        await kv.UnlockAsync("places", "b");
        Assert.Equal(
            places, [held.FencingToken, (await second.WaitAsync(Eventually.TimeLimit)).FencingToken]);

        async Task<List<long>> WaitersAsync(int count)
        {
            await Eventually.Holds(
                async () => (await kv.GetLockAsync("places")).Waiters.Count == count,
                $"{count} clients wait");
            return [.. (await kv.GetLockAsync("places")).Waiters.Select(claim => claim.FencingToken)];
        }
    }

    [Fact]
    public async Task The_documented_leader_service_outlasts_a_leader_that_dies_during_its_write()
    {
        var leader = await cluster.LeaderAsync();
        var urls = cluster.Members.OrderBy(member => member != leader).Select(member => member.ClientUrl);
        using var kv = TestClients.Client($"{cluster.ConnectionString};Endpoints={string.Join(',', urls)}");
        using var stop = new CancellationTokenSource();
        await using var held = await kv.CampaignAsync("billing", "me");
        leader.Process!.Pause();
        var service = new DocsTests.Billing(kv, NullLogger<DocsTests.Billing>.Instance);
        var running = service.RunAsync(held, stop.Token);
        // The write waits at the frozen leader for as long as the others need to elect a new one.
        await cluster.CreateAsync("elected");
        leader.Kill();
        await Eventually.Holds(
            async () => running.IsCompleted || await cluster.Admin.GetAsync("billed") is not null, "a write");
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        Assert.False(held.Lost.IsCancellationRequested);
    }

    /// <param name="fault">Gets the member that the clients use.</param>
    private async Task SurviveAsync(Func<Server, Task> fault, bool isLeader = true)
    {
        var leader = await cluster.LeaderAsync();
        var members = cluster.Members.OrderBy(member => member == leader != isLeader).ToList();
        using var clients = cluster.Connect(members.Select(member => member.ClientUrl));
        var prefix = $"k{Guid.NewGuid():N}/";
        var from = await cluster.CreateAsync(prefix + "first");
        var locks = new ConcurrentDictionary<Driver, string>();
        await clients.EachAsync(async client =>
        {
            client.Watch(prefix, from);
            await client.WhenSeenAsync(prefix + "first");
            locks[client] = await client.LockAsync($"lock/{prefix}{client.Name}");
        });

        var writes = new ConcurrentDictionary<string, Outcome>();
        var failing = Task.Run(async () =>
        {
            await Eventually.Holds(() => writes.Count > 10, "the clients write");
            await fault(members[0]);
            await cluster.OutlastLocksAsync();
        });
        await clients.EachAsync(async client =>
        {
            var count = 0;
            while (!failing.IsCompleted)
            {
                await WriteAsync();
                // Each write of kvctl is a process.
                await Task.Delay(client is KvctlDriver ? 1000 : 50);
            }

            await Eventually.Holds(WriteAsync, $"{client.Name} writes while the fault lasts");

            async Task<bool> WriteAsync()
            {
                var key = $"{prefix}{client.Name}{count++}";
                return (writes[key] = await client.PutAsync(key)) == Outcome.Applied;
            }
        });
        await failing;

        using var late = cluster.Connect(members.Select(member => member.ClientUrl));
        await late.EachAsync(client => Eventually.Holds(
            async () => await client.PutAsync($"late/{client.Name}") == Outcome.Applied,
            $"{client.Name} connects while the fault lasts"));

        var last = await cluster.CreateAsync(prefix + "last");
        var stored = (await cluster.Admin.GetAllAsync(prefix)).Entries;
        Assert.All(stored.Values, entry => Assert.Equal((entry.Key, 1), (entry.Key, entry.Version)));
        Assert.All(writes.Where(write => write.Value != Outcome.Unknown), write => Assert.Equal(write.Value == Outcome.Applied, stored.ContainsKey(write.Key)));
        var events = stored.Values.Where(entry => entry.ModRevision < last).OrderBy(entry => entry.ModRevision).Select(entry => entry.Key).ToList();
        await clients.EachAsync(async client =>
        {
            await client.WhenSeenAsync(prefix + "last");
            Assert.Equal(events, client.Seen.TakeWhile(key => key != prefix + "last"));
            Assert.True(await client.IsHeldAsync(), $"{client.Name} lost its lock");
            Assert.NotNull(await cluster.Admin.GetAsync(locks[client]));
        });
    }

    [Trait("Runs", "alone")]
    [Trait("Tier", "ci")]
    public sealed class WithKv(FaultyCluster.OfKv cluster) : MajorityTests(cluster), IClassFixture<FaultyCluster.OfKv>;

    [Trait("Tier", "interop")]
    [Trait("Runs", "alone")]
    public sealed class WithEtcd(FaultyCluster.OfEtcd cluster) : MajorityTests(cluster), IClassFixture<FaultyCluster.OfEtcd>;

    [Trait("Tier", "interop")]
    [Trait("Runs", "alone")]
    public sealed class InCompany(FaultyCluster.OfCompany cluster) : MajorityTests(cluster), IClassFixture<FaultyCluster.OfCompany>;
}
