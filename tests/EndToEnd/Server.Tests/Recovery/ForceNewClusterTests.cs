using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Tests --force-new-cluster, which recovers a cluster from a single remaining data directory.</summary>
[Trait("Tier", "faults")]
public sealed class ForceNewClusterTests
{
    [Fact]
    public async Task A_flag_that_was_left_in_the_settings_loses_nothing_and_a_later_disaster_is_recoverable()
    {
        using var cluster = await TestCluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        var node = cluster.Nodes.First(other => other != leader);
        node.Kill();
        await RunAsync(leader, "put", "k", "1");
        cluster.Nodes.Single(other => other != leader && other != node).Kill();
        await node.Start("--force-new-cluster").WhenReadyAsync();
        Assert.Contains("because a majority of the members is running", node.Process!.Log, StringComparison.Ordinal);
        Assert.Equal("k\n1\n", await RunAsync(node, "get", "k"));

        // After a power cut, this member starts first.
        await cluster.Nodes.Single(other => other != leader && other != node).Start().WhenReadyAsync();
        node.Kill();
        await RunAsync(leader, "get", "k");
        await RunAsync(leader, "put", "k", "2");
        Array.ForEach(cluster.Nodes, member => member.Kill());
        await node.Start("--force-new-cluster").WhenLoggedAsync("because the previous start also had it");
        leader.Start();
        await node.Process.WhenReadyAsync();
        Assert.Equal("k\n2\n", await RunAsync(node, "get", "k"));

        Array.ForEach(cluster.Nodes, member => member.Kill());
        File.Delete(Path.Combine(node.DataDirectory, "member/forced"));
        await node.Start("--force-new-cluster").WhenReadyAsync();

        // A wrong address takes the majority away again.
        await RunAsync(node, "member", "add", "typo", "--peer-urls", leader.PeerUrl);
        node.Kill();
        await node.Start("--force-new-cluster").WhenReadyAsync();
        Assert.Equal("k\n2\n", await RunAsync(node, "get", "k"));
    }

    [Fact]
    [Trait("Tier", "interop")]
    [Trait("Tier", "ci")]
    public async Task One_survivor_goes_on_alone_and_grows_again()
    {
        using var cluster = await TestCluster.StartAsync(3, "--snapshot-count", "100");
        var leader = await cluster.LeaderAsync();
        var survivor = cluster.Nodes.First(n => n != leader);
        var writer = new Writer([.. cluster.Nodes.Select(n => n.ClientUrl)], "k/");
        await using (writer)
        {
            await writer.WaitForMoreAsync(500);
        }

        await DurabilityTests.AssertSame(cluster);
        using var client = new Client(survivor.ClientUrl);
        var lost = await client.RevisionAsync();
        var id = await Membership.IdOfAsync(survivor.ClientUrl, survivor);
        foreach (var node in cluster.Nodes)
        {
            node.Kill();
        }

        await survivor.Start("--force-new-cluster").WhenReadyAsync();
        Assert.Contains("continues with member", survivor.Process!.Log, StringComparison.Ordinal);
        var revision = await client.RevisionAsync();
        Assert.InRange(revision, lost + 1_000_000_000, long.MaxValue);
        await AssertAloneAsync();

        // Using the flag again changes nothing, and neither does a start without it.
        survivor.Kill();
        await survivor.Start("--force-new-cluster").WhenReadyAsync();
        await AssertAloneAsync();
        survivor.Kill();
        await survivor.Start().WhenReadyAsync();
        await AssertAloneAsync();

        // A removed member that returns is refused; a new one is accepted.
        var dropped = cluster.Nodes.First(n => n != survivor);
        dropped.Start();
        await MemberLifecycleTests.AssertLeaves(dropped);
        foreach (var node in cluster.Nodes.Where(n => n != survivor).ToArray())
        {
            cluster.Forget(node);
        }

        await Membership.GrowAsync(survivor.ClientUrl, cluster.PlanJoiner());
        await EtcdCtl.RunAsync(survivor.ClientUrl, "put", "new", "life");
        await DurabilityTests.AssertSame(cluster);

        async Task AssertAloneAsync()
        {
            var only = Assert.Single(await Membership.ListAsync(survivor.ClientUrl));
            Assert.Equal((id, false), (only.Id, only.IsLearner));
            Assert.Equal(revision, await client.RevisionAsync());
            await DurabilityTests.AssertHolds(survivor, writer.Acknowledged);
            Assert.DoesNotContain("this is a bug", survivor.Process!.Log, StringComparison.Ordinal);
        }
    }

    [Fact]
    [Trait("Tier", "ci")]
    public async Task A_survivor_that_missed_a_write_does_not_use_its_revision_again()
    {
        using var cluster = await TestCluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        var survivor = cluster.Nodes.First(node => node != leader);
        await RunAsync(survivor, "put", "k", "kept", "--comment", "the reason");
        survivor.Kill();
        await RunAsync(leader, "put", "k", "lost");
        using var old = new Client(leader.ClientUrl);
        var lost = await old.RevisionAsync();
        Array.ForEach(cluster.Nodes, node => node.Kill());

        await survivor.Start("--force-new-cluster").WhenReadyAsync();

        await RunAsync(survivor, "put", "k", "new");
        using var client = new Client(survivor.ClientUrl);
        Assert.InRange(await client.RevisionAsync(), lost + 1, long.MaxValue);
        Assert.InRange((await client.HashAsync()).Compacted, lost + 1, long.MaxValue);
        Assert.Contains("the reason", await RunAsync(survivor, "changes", "k"), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "interop")]
    public async Task A_learner_can_be_the_survivor()
    {
        using var cluster = await TestCluster.StartAsync(1, Elections.Rare);
        await EtcdCtl.RunAsync(cluster.Nodes[0].ClientUrl, "put", "k", "v");
        var learner = cluster.PlanJoiner();
        await Membership.AddAsync(cluster.Nodes[0].ClientUrl, learner);
        await learner.Start().WhenReadyAsync();
        cluster.Nodes[0].Kill();
        learner.Kill();

        await learner.Start("--force-new-cluster").WhenReadyAsync();

        Assert.False(Assert.Single(await Membership.ListAsync(learner.ClientUrl)).IsLearner);
        Assert.Equal("k\nv\n", await EtcdCtl.RunAsync(learner.ClientUrl, "get", "k"));
    }

    [Fact]
    public async Task It_needs_a_directory_to_survive_in()
    {
        using var cluster = TestCluster.Plan(1);
        Assert.Equal(1, await cluster.Nodes[0].Start("--force-new-cluster").WhenExitedAsync());
        Assert.Contains("--force-new-cluster requires", cluster.Nodes[0].Process!.Log.Split('\n')[^1], StringComparison.Ordinal);
    }

    private static Task<string> RunAsync(Node member, params string[] command) =>
        KvCtl.RunAsync(["--endpoints", member.ClientUrl, .. command]);
}
