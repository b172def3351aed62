using System.Text;
using Harness;
using Xunit;

namespace Kv.Ctl.Tests;

[Collection(OneByOne.Name)]
[Trait("Tier", "extended")]
public sealed class ClusterTests
{
    [Fact]
    public async Task Leadership_moves_and_a_dead_member_is_reported()
    {
        using var cluster = await TestCluster.StartAsync(3);
        var ctl = new Cli(cluster.Endpoints);
        var leader = await cluster.LeaderAsync();
        var next = cluster.Nodes.First(node => node != leader);
        var ids = (await ctl.RunAsync("member", "list")).Split('\n').SkipLast(1).Select(line => line.Split(", ")).ToDictionary(row => row[2], row => row[0]);

        var refused = await new Cli(next.ClientUrl).TryAsync("move-leader", ids[next.Name]);
        Assert.Equal(128, refused.ExitCode);
        Assert.Contains($"Error: no leader endpoint given at [{next.ClientUrl}]\n", refused.Error, StringComparison.Ordinal);
        Assert.Equal(
            $"Leadership transferred from {ids[leader.Name]} to {ids[next.Name]}\n", await ctl.RunAsync("move-leader", ids[next.Name]));
        Assert.Equal(next, await cluster.LeaderAsync());

        leader.Kill();
        var health = await new Cli(next.ClientUrl).TryAsync("endpoint", "health", "--cluster");
        Assert.Equal(1, health.ExitCode);
        Assert.Equal(2, Encoding.UTF8.GetString(health.Output).Split(" is healthy: ").Length - 1);
        Assert.EndsWith(
            $"{leader.ClientUrl} is unhealthy: failed to commit proposal: connection refused; no server listens on this port\nError: unhealthy cluster\n",
            health.Error, StringComparison.Ordinal);
    }
}
