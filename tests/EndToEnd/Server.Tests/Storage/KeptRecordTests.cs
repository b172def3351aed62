using Harness;
using Xunit;

namespace ServerTests;

public sealed class KeptRecordTests
{
    [Fact]
    public async Task A_current_value_keeps_its_record_after_a_compaction_a_restart_and_a_restore()
    {
        using var cluster = await TestCluster.StartAsync(1, "--snapshot-count=2");
        var (node, file) = (cluster.Nodes[0], Path.Combine(cluster.Directory, "kv.db"));
        await RunAsync("put", "k", "v", "--comment", "the reason");
        await RunAsync("put", "other", "v");
        var record = await RunAsync("changes", "k");
        Assert.Contains("the reason", record, StringComparison.Ordinal);

        await RunAsync("compaction", "3", "--physical");
        Assert.Equal(record, await RunAsync("changes", "k"));

        await RunAsync("snapshot", "save", file);
        node.Kill();
        await node.Start().WhenReadyAsync();
        Assert.Equal(record, await RunAsync("changes", "k"));

        node.Kill();
        node.Wipe();
        await Command.RunAsync(
            Tools.KvNode, "snapshot", "restore", file, "--name", node.Name, "--data-dir", node.DataDirectory,
            "--initial-advertise-peer-urls", node.PeerUrl);
        await node.Start().WhenReadyAsync();
        Assert.Equal(record, await RunAsync("changes", "k"));

        Task<string> RunAsync(params string[] command) =>
            KvCtl.RunAsync(["--endpoints", node.ClientUrl, .. command]);
    }
}
