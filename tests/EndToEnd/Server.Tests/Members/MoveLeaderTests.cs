using System.Globalization;
using Etcdserverpb;
using Grpc.Core;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Tests MoveLeader, which transfers leadership.</summary>
[Trait("Tier", "faults")]
public sealed class MoveLeaderTests(ThreeNodes three) : IClassFixture<ThreeNodes>
{
    [Fact]
    [Trait("Tier", "interop")]
    public async Task The_leader_hands_over_to_each_member_in_turn_and_loses_no_write()
    {
        var writer = new Writer([.. three.Cluster.Nodes.Select(node => node.ClientUrl)], "w/");
        await writer.WaitForMoreAsync(20);
        foreach (var node in three.Cluster.Nodes)
        {
            using var client = new Client(node.ClientUrl);
            var target = (await client.Maintenance.StatusAsync(new StatusRequest())).Header.MemberId;
            var printed = await EtcdCtl.RunAsync(
                three.Cluster.Endpoints, "move-leader", target.ToString("x", CultureInfo.InvariantCulture));
            Assert.Matches($"^Leadership transferred from [0-9a-f]+ to {target:x}\n$", printed);
            // The member must be the leader when the call returns, not only some time later.
            Assert.True(await client.LeadsAsync());
            await writer.WaitForMoreAsync(20);
        }

        await writer.DisposeAsync();
        using var reader = new Client(three.Cluster.Nodes[0].ClientUrl);
        var kept = await reader.ReadAllAsync("w/", serializable: false);
        Assert.All(writer.Acknowledged, pair => Assert.Equal(pair.Value, kept[pair.Key]));
    }

    [Fact]
    public async Task Only_the_leader_moves_and_only_to_a_voter()
    {
        foreach (var node in three.Cluster.Nodes)
        {
            using var client = new Client(node.ClientUrl);
            var (code, text) = await client.LeadsAsync()
                ? (StatusCode.FailedPrecondition, "etcdserver: bad leader transferee")
                : (StatusCode.FailedPrecondition, "etcdserver: not leader");
            var error = await Assert.ThrowsAsync<RpcException>(
                () => client.Maintenance.MoveLeaderAsync(new MoveLeaderRequest { TargetID = 42 }).ResponseAsync);
            Assert.Equal((code, text), (error.StatusCode, error.Status.Detail));
        }
    }

    [Fact]
    [Trait("Tier", "interop")]
    public async Task A_target_that_does_not_answer_is_given_up()
    {
        // The target would start an election when it is resumed, so no other test may use this cluster.
        using var cluster = await TestCluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        var silent = cluster.Nodes.First(node => node != leader);
        using var silentClient = new Client(silent.ClientUrl);
        var target = (await silentClient.Maintenance.StatusAsync(new StatusRequest())).Header.MemberId;
        silent.Process!.Pause();

        using var client = new Client(leader.ClientUrl);
        var error = await Assert.ThrowsAsync<RpcException>(
            () => client.Maintenance.MoveLeaderAsync(new MoveLeaderRequest { TargetID = target }).ResponseAsync);

        Assert.Equal(StatusCode.Unknown, error.StatusCode);
        Assert.Equal("etcdserver: request timed out, leader transfer took too long", error.Status.Detail);
        await EtcdCtl.RunAsync(leader.ClientUrl, "put", "still", "writable");
    }
}
