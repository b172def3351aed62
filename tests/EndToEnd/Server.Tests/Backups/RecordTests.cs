using Harness;
using Xunit;

namespace ServerTests.Backups;

/// <summary>The records of revisions and the ids of changes go wherever the keys go.</summary>
[Trait("Needs", "linux")]
[Trait("Tier", "faults")]
public sealed class RecordTests : BackupTestBase
{
    private const string Root = "--user=root:pw";

    private static readonly string Key = ChangeClient.KeyOf("app/", 0);

    private readonly string _change = ChangeClient.Puts("app/", count: 200, "v");

    [Fact]
    [Trait("Tier", "ci")]
    public async Task Records_survive_a_restart_and_reach_a_new_member_in_a_snapshot()
    {
        using var cluster = await TestCluster.StartAsync(
            1, "--snapshot-count=5", "--snapshot-catchup-entries=1");
        var first = cluster.Nodes[0];
        var expected = await WriteAsync(first);
        first.Kill();
        await first.Start().WhenReadyAsync();
        await RequireAsync(first, expected);

        await EtcdCtl.RunAsync(first.ClientUrl, Root, "auth", "disable");
        var second = cluster.PlanJoiner();
        await Membership.GrowAsync(first.ClientUrl, second);
        await Membership.RemoveAsync(second.ClientUrl, first);
        using var client = new ChangeClient(second.ClientUrl);
        Assert.Equal(expected[^1].Revision, await client.ApplyAsync(_change));
        Assert.Equal(expected, await client.ListAsync(Key));
    }

    [Fact]
    public async Task Records_survive_the_restore_of_a_snapshot()
    {
        using var cluster = await TestCluster.StartAsync(1);
        var expected = await WriteAsync(cluster.Nodes[0]);
        var file = Path.Combine(Folder, "store.db");
        await EtcdCtl.RunAsync(cluster.Endpoints, Root, "snapshot", "save", file);

        using var restored = await RestoreAsync(file);
        await RequireAsync(restored, expected);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restore_that_raises_the_revision_keeps_the_record_of_each_key(bool isBackup)
    {
        var (backup, file) = (Path.Combine(Folder, "backup"), Path.Combine(Folder, "store.db"));
        using var cluster = await TestCluster.StartAsync(1, "--backup-to", backup);
        var expected = await WriteAsync(cluster.Nodes[0]);
        await WhenUploadedAsync(cluster.Nodes[0]);
        await EtcdCtl.RunAsync(cluster.Endpoints, Root, "snapshot", "save", file);

        using var restored = await RestoreWithAsync(isBackup ? ["--from", backup] : [file]);
        using var client = new ChangeClient(restored.ClientUrl);
        await client.LogInAsync("root", "pw");
        var kept = Assert.Single(await client.ListAsync(Key));
        Assert.Equal((expected[0].Revision, "root"), (kept.Revision, kept.User));
    }

    /// <summary>The backup begins after some of the writes, so it has records in its snapshot and its
    /// log.</summary>
    [Fact]
    public async Task Records_survive_the_restore_of_a_backup()
    {
        using var cluster = await TestCluster.StartAsync(1);
        var (node, backup) = (cluster.Nodes[0], Path.Combine(Folder, "backup"));
        await WriteAsync(node);
        node.Kill();
        await node.Start("--backup-to", backup).WhenReadyAsync();
        await WhenUploadedAsync(node);
        using var client = new ChangeClient(node.ClientUrl);
        await client.LogInAsync("root", "pw");
        await client.ApplyAsync(ChangeClient.Puts("app/", count: 1, "w"), "in the log");
        await WhenUploadedAsync(node);

        using var restored = await RestoreAsync("--from", backup);
        await RequireAsync(restored, await client.ListAsync(Key));
    }

    private async Task<ListedChange[]> WriteAsync(Node node)
    {
        await EtcdCtl.RunAsync(node.ClientUrl, "user", "add", "root:pw");
        await EtcdCtl.RunAsync(node.ClientUrl, "auth", "enable");
        using var client = new ChangeClient(node.ClientUrl);
        await client.LogInAsync("root", "pw");
        await client.ApplyAsync(_change, "first");
        for (var i = 0; i < 10; i++)
        {
            await client.ApplyAsync(ChangeClient.Puts("app/", count: 1, "v"), $"step {i}");
        }

        await EtcdCtl.RunAsync(node.ClientUrl, Root, "put", Key, "by etcdctl");
        var listed = await client.ListAsync(Key);
        Assert.Equal(("", "step 9", "first"), (listed[0].Comment, listed[1].Comment, listed[^1].Comment));
        Assert.All(listed, change => Assert.Equal("root", change.User));
        return listed;
    }

    private async Task RequireAsync(Node node, ListedChange[] expected)
    {
        using var client = new ChangeClient(node.ClientUrl);
        await client.LogInAsync("root", "pw");
        Assert.Equal(expected[^1].Revision, await client.ApplyAsync(_change));
        Assert.Equal(expected, await client.ListAsync(Key));
    }
}
