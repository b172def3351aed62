using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Leases over gRPC on a real cluster: through any member, during leader changes, and in large numbers.</summary>
[Trait("Tier", "faults")]
public sealed class LeaseTests(ThreeNodes shared) : IClassFixture<ThreeNodes>
{
    [Fact]
    public async Task Every_member_answers_for_leases_whoever_leads()
    {
        var cluster = shared.Cluster;
        using var first = new Client(cluster.Nodes[0].ClientUrl);
        var granted = await first.Lease.LeaseGrantAsync(new LeaseGrantRequest { TTL = 300, ID = 77 });
        Assert.Equal((77, 300), (granted.ID, granted.TTL));
        await first.Kv.PutAsync(Put("b", 77));
        await first.Kv.PutAsync(Put("a", 77));
        foreach (var node in cluster.Nodes)
        {
            using var client = new Client(node.ClientUrl);
            Assert.Equal([300L, 0, 300], await KeepAliveAsync(client, 77, 5, 77));
            var time = await client.Lease.LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { ID = 77, Keys = true });
            Assert.Equal(300, time.GrantedTTL);
            Assert.InRange(time.TTL, 1, 300);
            Assert.Equal(["a", "b"], time.Keys.Select(key => key.ToStringUtf8()));
            var unknown = await client.Lease.LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { ID = 5, Keys = true });
            Assert.Equal((5, -1, 0), (unknown.ID, unknown.TTL, unknown.Keys.Count));
            await RefusedAsync(
                StatusCode.FailedPrecondition, "etcdserver: lease already exists", client, new() { TTL = 5, ID = 77 });
            await RefusedAsync(
                StatusCode.OutOfRange, "etcdserver: too large lease TTL", client, new() { TTL = 9_000_000_001 });
            // The minimum is one and a half election timeouts, as in etcd.
            Assert.Equal(15, (await client.Lease.LeaseGrantAsync(new LeaseGrantRequest { TTL = -1 })).TTL);
        }
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task An_orderly_change_of_leader_keeps_what_a_lease_has_left()
    {
        using var cluster = await TestCluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        using var client = new Client(cluster.Nodes.First(node => node != leader).ClientUrl);
        await client.Lease.LeaseGrantAsync(new LeaseGrantRequest { TTL = 600, ID = 1 });
        await client.Lease.LeaseGrantAsync(new LeaseGrantRequest { TTL = 600, ID = 2 });
        // A new leader adds an election timeout.
        await Eventually.Holds(async () => await LeftAsync(client, 1) <= 588, "some time has passed");
        Assert.Equal([600L], await KeepAliveAsync(client, 2));

        leader.Process!.Terminate();
        Assert.Equal(0, await leader.Process.WhenExitedAsync());
        // Query the renewed lease first, so that the time between the queries cannot hide a difference.
        var renewed = await LeftAsync(client, 2);
        Assert.InRange(await LeftAsync(client, 1), 1, renewed - 2);
    }

    [Fact]
    [Trait("Tier", "ci")]
    public async Task Leases_end_though_the_leader_dies_in_the_middle_of_it_and_those_kept_alive_stay()
    {
        const int Count = 1_000;
        using var cluster = await TestCluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        var other = cluster.Nodes.First(node => node != leader);
        using var client = new Client(other.ClientUrl);
        await client.Lease.LeaseGrantAsync(new LeaseGrantRequest { TTL = 600, ID = 1_000_000 });
        await client.Kv.PutAsync(Put("l/kept", 1_000_000));
        await Task.WhenAll(Enumerable.Range(1, Count).Select(async id =>
        {
            await client.Lease.LeaseGrantAsync(new LeaseGrantRequest { TTL = 15, ID = id });
            try
            {
                await client.Kv.PutAsync(Put($"l/{id}", id));
            }
            catch (RpcException ended) when (ended.StatusCode == StatusCode.NotFound)
            {
                // On a busy machine, the first leases may end before the last keys are written.
            }
        }));
        await Eventually.Holds(async () => await KeysAsync(client) < Count, "leases have begun to end");
        leader.Kill();

        Assert.Equal([600L], await KeepAliveAsync(client, 1_000_000));
        await Eventually.Holds(async () => await KeysAsync(client) == 1, "all but one have ended");
        Assert.InRange(await LeftAsync(client, 1_000_000), 300, 600);
        Assert.Equal(1_000_000, Assert.Single((await client.Lease.LeaseLeasesAsync(new LeaseLeasesRequest())).Leases).ID);
    }

    [Fact]
    public async Task Thousands_are_kept_alive_over_one_stream_of_a_follower()
    {
        const int Count = 1_000;
        var cluster = shared.Cluster;
        var leader = await cluster.LeaderAsync();
        using var client = new Client(cluster.Nodes.First(node => node != leader).ClientUrl);
        var ids = Enumerable.Range(Count, Count).Select(i => (long)i).ToArray();
        await Task.WhenAll(ids.Select(
            id => client.Lease.LeaseGrantAsync(new LeaseGrantRequest { TTL = 600, ID = id }).ResponseAsync));

        Assert.All(await KeepAliveAsync(client, ids), ttl => Assert.Equal(600, ttl));
    }

    private static async Task<IReadOnlyList<long>> KeepAliveAsync(Client client, params long[] ids)
    {
        using var stream = client.Lease.LeaseKeepAlive();
        var asking = Task.Run(async () =>
        {
            foreach (var id in ids)
            {
                await stream.RequestStream.WriteAsync(new LeaseKeepAliveRequest { ID = id });
            }

            await stream.RequestStream.CompleteAsync();
        });
        var answers = new List<long>();
        while (await stream.ResponseStream.MoveNext(default))
        {
            Assert.Equal(ids[answers.Count], stream.ResponseStream.Current.ID);
            answers.Add(stream.ResponseStream.Current.TTL);
        }

        await asking;
        return answers;
    }

    private static async Task<long> LeftAsync(Client client, long id) =>
        (await client.Lease.LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { ID = id })).TTL;

    private static async Task<long> KeysAsync(Client client) => (await client.Kv.RangeAsync(new RangeRequest
    {
        Key = ByteString.CopyFromUtf8("l/"),
        RangeEnd = ByteString.CopyFromUtf8("l0"),
        CountOnly = true,
        Serializable = true,
    })).Count;

    private static async Task RefusedAsync(StatusCode code, string text, Client client, LeaseGrantRequest request)
    {
        var error = await Assert.ThrowsAsync<RpcException>(async () => await client.Lease.LeaseGrantAsync(request));
        Assert.Equal((code, text), (error.StatusCode, error.Status.Detail));
    }

    private static PutRequest Put(string key, long lease) => new()
    {
        Key = ByteString.CopyFromUtf8(key),
        Lease = lease,
    };
}
