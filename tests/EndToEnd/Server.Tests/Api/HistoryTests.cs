using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Members that were wiped or restored keep their ids, but must not mix with those that have the cluster's data.</summary>
[Trait("Tier", "interop")]
public sealed class HistoryTests
{
    /// <param name="started">With 2, one member of the second cluster has never met the survivor.</param>
    [Theory]
    [InlineData(3)]
    [InlineData(2)]
    public async Task The_survivor_of_a_recreated_cluster_stops_and_keeps_its_data(int started)
    {
        using var cluster = TestCluster.Plan(3);
        var (survivor, others) = (cluster.Nodes[0], cluster.Nodes[1..]);
        await StartAsync(cluster.Nodes[..started]);
        await EtcdCtl.RunAsync(survivor.ClientUrl, "put", "k", "old");
        Array.ForEach(cluster.Nodes, node => node.Kill());
        Array.ForEach(cluster.Nodes[1..started], node => node.Wipe());
        // The second cluster's leader would replace the survivor's state with a snapshot.
        await StartAsync(others, "--snapshot-count=2", "--snapshot-catchup-entries=1");
        for (var i = 0; i < 10; i++)
        {
            await EtcdCtl.RunAsync(others[0].ClientUrl, "put", "k", "new");
        }

        Assert.Equal(1, await survivor.Start().WhenExitedAsync());

        Assert.Contains("have a different history than this one", survivor.Process!.Log, StringComparison.Ordinal);
        Assert.Equal("k\nnew\n", await EtcdCtl.RunAsync(others[1].ClientUrl, "get", "k"));
        await survivor.Start("--force-new-cluster").WhenReadyAsync();
        Assert.Equal("k\nold\n", await EtcdCtl.RunAsync(survivor.ClientUrl, "get", "k"));
    }

    [Fact]
    public async Task A_member_that_is_restored_again_cannot_form_a_majority_with_a_lagging_one()
    {
        using var cluster = TestCluster.Plan(3);
        var (current, lagging, lost) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        await SaveSnapshotAsync(cluster);
        await Task.WhenAll(cluster.Nodes.Select(node => RestoreAsync(cluster, node)));
        await StartAsync(cluster.Nodes);
        lagging.Kill();
        await Eventually.Holds(
            async () => (await EtcdCtl.TryAsync(current.ClientUrl, EtcdCtl.Briefly, "put", "k", "v")).ExitCode == 0, "a put succeeds");
        current.Kill();
        lost.Kill();
        lost.Wipe();
        await RestoreAsync(cluster, lost);

        lagging.Start();
        Assert.Equal(1, await lost.Start().WhenExitedAsync());

        Assert.Contains("has already been bootstrapped", lost.Process!.Log, StringComparison.Ordinal);
        current.Start();
        await lagging.Process!.WhenReadyAsync();
        Assert.Equal("k\nv\n", await EtcdCtl.RunAsync(lagging.ClientUrl, "get", "k"));
    }

    [Fact]
    public async Task A_restore_ignores_and_keeps_lost_and_found()
    {
        using var cluster = TestCluster.Plan(1);
        var node = cluster.Nodes[0];
        var found = Directory.CreateDirectory(Path.Combine(node.DataDirectory, "lost+found")).FullName;
        await SaveSnapshotAsync(cluster);

        Assert.StartsWith("restored", await RestoreAsync(cluster, node), StringComparison.Ordinal);
        Assert.Contains("already has data", await RestoreAsync(cluster, node), StringComparison.Ordinal);
        await File.WriteAllTextAsync(Path.Combine(node.DataDirectory, "restore.unfinished"), "");
        Assert.StartsWith("restored", await RestoreAsync(cluster, node), StringComparison.Ordinal);
        Assert.True(Directory.Exists(found));
    }

    private static async Task StartAsync(Node[] nodes, params string[] flags)
    {
        await Task.WhenAll(nodes.Select(node => node.Start(flags).WhenReadyAsync()));
        await Rosters.WhenSavedAsync(nodes);
    }

    private static async Task SaveSnapshotAsync(TestCluster cluster)
    {
        using var source = await TestCluster.StartAsync(1);
        await EtcdCtl.RunAsync(source.Endpoints, "snapshot", "save", Path.Combine(cluster.Directory, "kv.db"));
    }

    private static Task<string> RestoreAsync(TestCluster cluster, Node node) => Command.RunAsync(
        Tools.KvNode, "snapshot", "restore", Path.Combine(cluster.Directory, "kv.db"), "--if-missing", "--name", node.Name,
        "--data-dir", node.DataDirectory, "--initial-advertise-peer-urls", node.PeerUrl, "--bump-revision=0",
        "--initial-cluster", string.Join(',', cluster.Nodes.Select(member => $"{member.Name}={member.PeerUrl}")));
}
