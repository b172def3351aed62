using Harness;
using Xunit;

namespace ServerTests;

/// <summary>The kernel keeps the connections of a frozen process open.</summary>
[Trait("Tier", "faults")]
public sealed class FrozenMemberTests
{
    [Fact]
    public async Task A_frozen_member_does_not_count_as_alive_until_it_continues()
    {
        using var cluster = await TestCluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        var followers = cluster.Nodes.Where(node => node != leader).ToArray();
        var (healthy, frozen) = (followers[0], followers[1]);
        using var http = new HttpClient();
        var healthyId = await IdOfAsync(healthy);

        frozen.Process!.Pause();
        await WhenAliveAsync(leader, 1);
        await WhenAliveAsync(healthy, 1);
        var refusal = await Membership.PostAsync(leader.ClientUrl, "remove", $$"""{"ID":"{{healthyId}}"}""");
        Assert.Contains("unhealthy cluster", refusal.Message, StringComparison.Ordinal);

        frozen.Process.Resume();
        await WhenAliveAsync(healthy, 2);

        async Task<ulong> IdOfAsync(Node node)
        {
            var list = await KvCtl.RunAsync($"--endpoints={leader.ClientUrl}", "member", "list");
            var row = list.Split('\n').Single(line => line.Contains(node.PeerUrl, StringComparison.Ordinal));
            return Convert.ToUInt64(row.Split(',')[0], 16);
        }

        Task WhenAliveAsync(Node node, int peers) => Eventually.Holds(
            async () =>
            {
                var metrics = await http.GetStringAsync(node.ClientUrl + "/metrics");
                return peers == metrics.Split('\n').Count(line =>
                    line.StartsWith("etcd_network_active_peers", StringComparison.Ordinal)
                    && line.EndsWith(" 1", StringComparison.Ordinal));
            },
            $"{peers} live peers");
    }
}
