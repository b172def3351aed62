using Harness;
using Xunit;

namespace ServerTests;

/// <summary>The life of a member managed by kubeadm and operators: it is added as a learner, started, promoted, moved and
/// removed. Also tests wrong starts.</summary>
[Trait("Tier", "interop")]
public sealed class MemberLifecycleTests
{
    private readonly Random _random = new(TestSeed.Value);

    [Fact]
    [Trait("Tier", "ci")]
    public async Task Kubeadms_procedure_from_learner_to_removal()
    {
        using var cluster = await TestCluster.StartAsync(1, Elections.Rare);
        var first = cluster.Nodes[0];
        await EtcdCtl.RunAsync(first.ClientUrl, "put", "before", "joining");
        var joiner = cluster.PlanJoiner();

        await Membership.AddAsync(first.ClientUrl, joiner);
        var added = (await Membership.ListAsync(first.ClientUrl)).Single(row => row.PeerUrls == joiner.PeerUrl);
        Assert.Equal((false, "", "", true), (added.IsStarted, added.Name, added.ClientUrls, added.IsLearner));
        var early = await EtcdCtl.TryAsync(first.ClientUrl, "member", "promote", added.Id);
        Assert.Contains("can only promote a learner member which is in sync with leader", early.Error, StringComparison.Ordinal);

        await joiner.Start().WhenReadyAsync();
        await LearnerServesOnlyItsOwn(joiner);

        await Membership.PromoteAsync(first.ClientUrl, joiner);
        var again = await EtcdCtl.TryAsync(joiner.ClientUrl, "member", "promote", added.Id);
        Assert.Contains("etcdserver: can only promote a learner member", again.Error, StringComparison.Ordinal);
        await EtcdCtl.RunAsync(joiner.ClientUrl, "put", "after", "joining");
        Assert.Equal("after\njoining\n", await EtcdCtl.RunAsync(first.ClientUrl, "get", "after"));

        // Send the request to the member to remove, whether or not it is the leader.
        await Membership.RemoveAsync(joiner.ClientUrl, joiner);
        await AssertLeaves(joiner);
        await EtcdCtl.RunAsync(first.ClientUrl, "put", "alone", "again");
        var gone = await EtcdCtl.TryAsync(first.ClientUrl, "member", "remove", added.Id);
        Assert.Contains("etcdserver: member not found", gone.Error, StringComparison.Ordinal);

        joiner.Start();
        await AssertLeaves(joiner);
        joiner.Wipe();
        Assert.Equal(1, await joiner.Start().WhenExitedAsync());
        Assert.Contains("add it before starting", joiner.Process!.Log.Split('\n')[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_learner_that_has_just_stopped_is_not_promoted()
    {
        using var cluster = await TestCluster.StartAsync(1, Elections.Rare);
        var voter = cluster.Nodes[0].ClientUrl;
        var learner = cluster.PlanJoiner();
        await Membership.AddAsync(voter, learner);
        await learner.Start().WhenReadyAsync();
        var id = await Membership.IdOfAsync(voter, learner);

        // The hardest case: it has the whole log, and its connections stay open.
        learner.Process!.Pause();
        await Eventually.Holds(
            async () =>
            {
                var promotion = await EtcdCtl.TryAsync(voter, "member", "promote", id);
                Assert.NotEqual(0, promotion.ExitCode);
                return promotion.Error.Contains("in sync with leader", StringComparison.Ordinal);
            },
            "the promotion is refused");

        await EtcdCtl.RunAsync(voter, "put", "quorum", "intact");
        learner.Process.Resume();
        await Membership.PromoteAsync(voter, learner);
    }

    [Fact]
    public async Task The_member_asked_knows_of_the_change_when_it_answers()
    {
        using var cluster = await TestCluster.StartAsync(3, "--strict-reconfig-check=false");
        var leader = await cluster.LeaderAsync();
        var asked = cluster.Nodes.First(n => n != leader).ClientUrl;
        // Under load, a follower is always a little behind the leader.
        await using var writer = new Writer([leader.ClientUrl], "load/", clients: 64);
        for (var i = 0; i < 40; i++)
        {
            var added = await PostAsync("add", """{"peerURLs":["http://127.0.0.1:9"],"isLearner":true}""");
            var id = added.GetProperty("member").GetProperty("ID").GetString();
            Assert.Equal(4, await CountAsync());
            await PostAsync("remove", $"{{\"ID\":\"{id}\"}}");
            Assert.Equal(3, await CountAsync());
        }

        async Task<int> CountAsync() => (await PostAsync("list", "{}")).GetProperty("members").GetArrayLength();

        async Task<System.Text.Json.JsonElement> PostAsync(string call, string body)
        {
            using var http = new HttpClient();
            using var content = new StringContent(body);
            using var answer = await http.PostAsync(new Uri($"{asked}/v3/cluster/member/{call}"), content);
            var text = await answer.Content.ReadAsStringAsync();
            Assert.True(answer.IsSuccessStatusCode, text);
            return System.Text.Json.JsonElement.Parse(text);
        }
    }

    [Fact]
    public async Task A_node_that_was_down_when_it_was_removed_is_told_by_the_others()
    {
        using var cluster = await TestCluster.StartAsync(3, "--strict-reconfig-check=false");
        var leader = await cluster.LeaderAsync();
        var victim = cluster.Nodes.First(n => n != leader);
        victim.Kill();
        await Membership.RemoveAsync(leader.ClientUrl, victim);
        await EtcdCtl.RunAsync(leader.ClientUrl, "put", "k", "v");

        victim.Start();
        await AssertLeaves(victim);

        // The id cannot be used again: with its old flags and no data, the member finds no cluster that accepts it.
        victim.Wipe();
        victim.Start();
        await AssertLeaves(victim);
        cluster.Forget(victim);
        await DurabilityTests.AssertSame(cluster);
    }

    [Fact]
    public async Task A_joiner_must_describe_the_cluster_as_it_is()
    {
        using var cluster = await TestCluster.StartAsync(1, Elections.Rare);
        var first = cluster.Nodes[0];
        var joiner = cluster.PlanJoiner();
        await RefusedAsync("add it before starting");
        await Membership.AddAsync(first.ClientUrl, joiner);
        var me = $"{joiner.Name}={joiner.PeerUrl}";
        await RefusedAsync("member count is unequal", $"{first.Name}={first.PeerUrl},{me},more=http://127.0.0.1:9");
        await RefusedAsync(
            "no other member in --initial-cluster responded: http://127.0.0.1:9: Connection refused; "
            + $"{first.ClientUrl}: HTTP status 404",
            $"x=http://127.0.0.1:9,y={first.ClientUrl},{me}");
        await RefusedAsync("has no member named", $"{first.Name}={first.PeerUrl}");

        // Kill the member before and during the transfer of its data; it resumes.
        joiner.Start();
        await joiner.Process!.WhenLoggedAsync("joins cluster");
        joiner.Kill();
        await joiner.Start().WhenReadyAsync();
        await Membership.PromoteAsync(first.ClientUrl, joiner);
        await DurabilityTests.AssertSame(cluster);

        async Task RefusedAsync(string reason, string? described = null)
        {
            string[] flags = described is null ? [] : ["--initial-cluster", described];
            Assert.Equal(1, await joiner.Start(flags).WhenExitedAsync());
            Assert.Contains(reason, joiner.Process!.Log.Split('\n')[^1], StringComparison.Ordinal);
            Assert.DoesNotContain("   at ", joiner.Process.Log, StringComparison.Ordinal);
        }
    }

    [Fact]
    [Trait("Tier", "ci")]
    public async Task A_member_that_lost_its_data_is_not_let_in_under_its_old_id()
    {
        using var cluster = await TestCluster.StartAsync(3, "--strict-reconfig-check=false");
        var leader = await cluster.LeaderAsync();
        var victim = cluster.Nodes.First(n => n != leader);
        victim.Kill();
        victim.Wipe();

        foreach (var clusterState in new[] { "new", "existing" })
        {
            var others = cluster.Nodes.Where(n => n != victim).ToArray();
            Array.ForEach(others, other => other.Process!.Pause());
            var starting = victim.Start("--initial-cluster-state", clusterState);
            // The members that know it may be on a busy machine, and respond only when the check for an existing cluster is over.
            await starting.WhenLoggedAsync("starting kvnode");
            await Task.Delay(TimeSpan.FromSeconds(1.5));
            Array.ForEach(others, other => other.Process!.Resume());
            Assert.Equal(1, await starting.WhenExitedAsync());
            Assert.Contains("has already been bootstrapped", victim.Process!.Log.Split('\n')[^1], StringComparison.Ordinal);
        }

        // To return, the member is removed, added and joins again.
        await Membership.RemoveAsync(leader.ClientUrl, victim);
        await Membership.AddAsync(leader.ClientUrl, victim, isLearner: false);
        await victim.Start("--initial-cluster-state", "existing").WhenReadyAsync();
        await DurabilityTests.AssertSame(cluster);
    }

    [Fact]
    public async Task A_member_that_lost_its_data_while_nobody_could_be_asked_ends_when_another_comes_back()
    {
        using var cluster = await TestCluster.StartAsync(3, "--strict-reconfig-check=false");
        var leader = await cluster.LeaderAsync();
        var behind = cluster.Nodes.First(n => n != leader);
        var victim = cluster.Nodes.Last(n => n != leader);
        behind.Kill();
        // Only these two members have this write. It would be lost if the member without data could vote for the one that never
        // had it.
        await EtcdCtl.RunAsync(leader.ClientUrl, "put", "only", "two");
        victim.Kill();
        leader.Kill();
        victim.Wipe();
        victim.Start();
        await victim.Process!.WhenLoggedAsync("of new cluster");

        behind.Start();
        await AssertRefused(victim.Process!);
        await AssertRefused(victim.Start());

        await leader.Start().WhenReadyAsync();
        Assert.Equal("only\ntwo\n", await EtcdCtl.RunAsync(behind.ClientUrl, "get", "only"));
        victim.Wipe();
        await Membership.RemoveAsync(leader.ClientUrl, victim);
        await Membership.AddAsync(leader.ClientUrl, victim, isLearner: false);
        await victim.Start("--initial-cluster-state", "existing").WhenReadyAsync();
        await DurabilityTests.AssertSame(cluster);
        Assert.Equal("only\ntwo\n", await EtcdCtl.RunAsync(victim.ClientUrl, "get", "only"));

        static async Task AssertRefused(ServerProcess process)
        {
            Assert.Equal(1, await process.WhenExitedAsync());
            // Other threads may still try to connect after this line.
            Assert.Contains("has already been bootstrapped", process.Log, StringComparison.Ordinal);
            Assert.DoesNotContain("   at ", process.Log, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_new_cluster_comes_up_however_its_members_are_killed_in_their_first_second()
    {
        for (var round = 0; round < 4; round++)
        {
            using var cluster = TestCluster.Plan(3);
            foreach (var node in cluster.Nodes.Concat(cluster.Nodes))
            {
                node.Kill();
                node.Start();
                await Task.Delay(_random.Next(1_000));
                node.Kill();
                node.Start();
            }

            foreach (var node in cluster.Nodes)
            {
                await node.Process!.WhenReadyAsync();
            }

            await DurabilityTests.AssertSame(cluster);
        }
    }

    [Fact]
    public async Task A_member_moves_to_another_address()
    {
        using var cluster = await TestCluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        var mover = cluster.Nodes.First(n => n != leader);
        var elsewhere = $"http://127.0.0.1:{Ports.FreeOne()}";
        var id = await Membership.IdOfAsync(leader.ClientUrl, mover);
        mover.Kill();

        await EtcdCtl.RunAsync(mover == cluster.Nodes[^1] ? cluster.Nodes[0].ClientUrl : cluster.Nodes[^1].ClientUrl,
            "member", "update", id, $"--peer-urls={elsewhere}");
        await EtcdCtl.RunAsync(leader.ClientUrl, "put", "moved", "yes");
        string[] moved =
        [
            "--listen-peer-urls", elsewhere, "--initial-advertise-peer-urls", elsewhere,
            "--initial-cluster", string.Join(
                ',', cluster.Nodes.Select(n => $"{n.Name}={(n == mover ? elsewhere : n.PeerUrl)}")),
        ];
        await mover.Start([.. moved, "--initial-cluster-state", "existing"]).WhenReadyAsync();
        await DurabilityTests.AssertSame(cluster);
        Assert.Equal("moved\nyes\n", await EtcdCtl.RunAsync(mover.ClientUrl, "get", "moved"));

        // The log contains the new address now, so the flags for a new cluster with this address match.
        mover.Kill();
        await mover.Start(moved).WhenReadyAsync();
    }

    internal static async Task AssertLeaves(Node node)
    {
        Assert.Equal(0, await node.Process!.WhenExitedAsync());
        Assert.Contains("has been removed from the cluster", node.Process.Log, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", node.Process.Log, StringComparison.Ordinal);
    }

    private static async Task LearnerServesOnlyItsOwn(Node learner)
    {
        Assert.Equal("before\njoining\n", await EtcdCtl.RunAsync(learner.ClientUrl, "get", "before", "--consistency=s"));
        Assert.Contains("true", await EtcdCtl.RunAsync(learner.ClientUrl, "endpoint", "status"), StringComparison.Ordinal);
        foreach (var command in new string[][] { ["put", "k", "v"], ["get", "k"], ["member", "list"], ["lease", "grant", "60"] })
        {
            var refused = await EtcdCtl.TryAsync(learner.ClientUrl, command);
            Assert.Contains("etcdserver: rpc not supported for learner", refused.Error, StringComparison.Ordinal);
        }
    }
}
