using System.Net;
using RawClient = Harness.Client;

namespace Kv.Client.Tests.Faults;

/// <summary>Upgrades a cluster of release 0.6.0 member by member, while clients write.</summary>
[Trait("Tier", "releases")]
[Trait("Needs", "linux")]
public sealed class RollingUpgradeTests
{
    private static readonly string Previous =
        Path.Combine(DocsPage.Repository, "artifacts/previous/0.6.0/kvnode/kvnode");

    private static readonly string Key = ChangeClient.KeyOf("app/", 0);

    [Fact]
    public async Task Changes_begin_with_the_last_upgrade_and_then_keep_older_members_out()
    {
        using var cluster = TestCluster.Plan(
            3, "--election-timeout=3000", "--snapshot-count=200", "--snapshot-catchup-entries=20");
        var (first, second, third) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        Array.ForEach(cluster.Nodes, node => node.Program = Previous);
        await cluster.StartAllAsync();
        using var client = new ChangeClient(first.ClientUrl);
        var change = ChangeClient.Puts("app/", count: 1_000, "new");
        var writer = new Writer([.. cluster.Nodes.Select(node => node.ClientUrl)], "load/");
        await using (writer)
        {
            await RestartAsync(first, program: null, writer);
            await RestartAsync(second, program: null, writer);
            await EtcdCtl.RunAsync(first.ClientUrl, "put", Key, "old");
            var refusal = await client.TryApplyAsync(change);
            Assert.Equal(HttpStatusCode.NotImplemented, refusal.Status);
            Assert.EndsWith("member n3 runs an earlier release", (string?)refusal.Body["message"]);
            Assert.Single(await client.ListAsync(Key));

            // Until the last upgrade, a member can go back.
            await RestartAsync(second, Previous, writer);
            await RestartAsync(second, program: null, writer);
            await RestartAsync(third, program: null, writer);
            await client.ApplyAsync(change, "upgraded");
            await writer.WaitForMoreAsync(300);
        }

        Assert.Equal(["upgraded", ""], (await client.ListAsync(Key)).Select(listed => listed.Comment));
        await cluster.WhenAppliedAsync();
        List<(uint, long, long)> hashes = [];
        foreach (var node in cluster.Nodes)
        {
            using var member = new RawClient(node.ClientUrl);
            Assert.Empty(await member.FindLostAsync(writer.Acknowledged));
            hashes.Add(await member.HashAsync());
        }

        Assert.Single(hashes.Distinct());
        var old = cluster.PlanJoiner();
        old.Program = Previous;
        await Membership.AddAsync(first.ClientUrl, old);
        await old.Start().WhenLoggedAsync("this cluster's data needs Kv 0.7.0 or later");
    }

    /// <summary>The member misses so many writes that it gets a snapshot.</summary>
    private static async Task RestartAsync(Server node, string? program, Writer writer)
    {
        node.Kill();
        await writer.WaitForMoreAsync(500);
        node.Program = program;
        await node.Start().WhenReadyAsync();
    }
}
