using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Members are killed without warning, and no acknowledged write is lost on any of them.</summary>
[Trait("Tier", "faults")]
[Trait("Tier", "ci")]
public sealed class DurabilityTests
{
    [Fact]
    public async Task A_single_node_killed_again_and_again_keeps_every_acknowledged_write()
    {
        using var cluster = await TestCluster.StartAsync(1, "--snapshot-count", "500");
        var expected = new Dictionary<string, string>();
        for (var round = 0; round < 4; round++)
        {
            var writer = new Writer([cluster.Nodes[0].ClientUrl], $"r{round}/");
            await using (writer)
            {
                await writer.WaitForMoreAsync(1_000);
                cluster.Nodes[0].Kill();
            }

            foreach (var (key, value) in writer.Acknowledged)
            {
                expected[key] = value;
            }

            await cluster.Nodes[0].Start().WhenReadyAsync();
            await AssertHolds(cluster.Nodes[0], expected);
        }
    }

    [Fact]
    [Trait("Runs", "alone")]
    public async Task The_death_of_the_leader_loses_no_write()
    {
        using var cluster = await TestCluster.StartAsync(3, Elections.AsShipped);
        var leader = await cluster.LeaderAsync();
        var writer = new Writer([.. cluster.Nodes.Select(n => n.ClientUrl)], "k/");
        await using (writer)
        {
            await writer.WaitForMoreAsync(500);
            leader.Kill();
            // Writers at the other members wait until there is a new leader.
            await writer.WaitForMoreAsync(50);
            await leader.Start().WhenReadyAsync();
            await writer.WaitForMoreAsync(200);
        }

        await AssertSame(cluster);
        foreach (var node in cluster.Nodes)
        {
            await AssertHolds(node, writer.Acknowledged);
        }
    }

    [Fact]
    [Trait("Runs", "alone")]
    public async Task A_write_lost_with_the_leader_is_answered_as_soon_as_there_is_another_one()
    {
        // The request must be forwarded before the others elect another leader, also on a busy machine.
        using var cluster = await TestCluster.StartAsync(3, "--election-timeout", "3000");
        var leader = await cluster.LeaderAsync();
        using var client = new Client(cluster.Nodes.First(n => n != leader).ClientUrl);
        leader.Process!.Pause();
        // The request is forwarded to a leader that does not respond. Timeouts have a different message when there is another
        // leader.
        var request = new PutRequest { Key = ByteString.CopyFromUtf8("k") };
        var error = await Record.ExceptionAsync(async () => await client.Kv.PutAsync(request));
        Assert.Equal(
            "etcdserver: request timed out, possibly due to previous leader failure",
            Assert.IsType<RpcException>(error).Status.Detail);
        await client.Kv.PutAsync(request);
    }

    [Fact]
    public async Task All_three_killed_at_once_come_back_with_everything_and_equal()
    {
        using var cluster = await TestCluster.StartAsync(3, "--snapshot-count", "1000");
        var writer = new Writer([.. cluster.Nodes.Select(n => n.ClientUrl)], "k/", clients: 8);
        await using (writer)
        {
            await writer.WaitForMoreAsync(3_000);
            foreach (var node in cluster.Nodes)
            {
                node.Kill();
            }
        }

        await cluster.StartAllAsync();
        await AssertSame(cluster);
        foreach (var node in cluster.Nodes)
        {
            await AssertHolds(node, writer.Acknowledged);
        }
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task An_orderly_stop_hands_leadership_over_and_exits_with_0()
    {
        using var cluster = await TestCluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        var others = cluster.Nodes.Where(n => n != leader).ToArray();
        var writer = new Writer([.. others.Select(n => n.ClientUrl)], "k/");
        await using (writer)
        {
            await writer.WaitForMoreAsync(100);
            leader.Process!.Terminate();
            Assert.Equal(0, await leader.Process.WhenExitedAsync());
            await writer.WaitForMoreAsync(100);
        }

        Assert.Contains(others, n => n != leader);
        await AssertHolds(await TestCluster.LeaderAsync(others), writer.Acknowledged);
    }

    /// <summary>Checks that all members reach the same revision and have the same hash.</summary>
    internal static async Task AssertSame(TestCluster cluster)
    {
        var clients = cluster.Nodes.Select(n => new Client(n.ClientUrl)).ToArray();
        try
        {
            await cluster.WhenAppliedAsync();
            var hashes = await Task.WhenAll(clients.Select(c => c.HashAsync()));
            Assert.Single(hashes.Distinct());
        }
        finally
        {
            foreach (var client in clients)
            {
                client.Dispose();
            }
        }
    }

    internal static async Task AssertHolds(Node node, IReadOnlyDictionary<string, string> expected)
    {
        using var client = new Client(node.ClientUrl);
        Assert.Empty(await client.FindLostAsync(expected));
    }
}
