using Harness;
using ServerTests.Backups;
using ServerTests.Recovery;
using Xunit;

namespace ServerTests;

[Trait("Tier", "interop")]
[Trait("Tier", "ci")]
public sealed class SecretsOnEtcdTests : BackupTestBase
{
    private const string Stray = "kv-secret:00112233445566778899aabbccddeeff";

    [Fact]
    public async Task A_secret_that_etcd_has_renamed_survives_a_compaction_and_a_stray_reference_is_named()
    {
        var (snapshot, keys) = (Path.Combine(Folder, "snapshot.db"), Path.Combine(Folder, "saved"));
        using (var cluster = await TestCluster.StartAsync(1))
        {
            await SecretAccess.PutAsync(cluster.Endpoints, "old", "text");
            await KvCtl.RunAsync($"--endpoints={cluster.Endpoints}", "snapshot", "save", snapshot);
            await KvCtl.RunAsync($"--endpoints={cluster.Endpoints}", "data-key", "save", keys);
        }

        using (var stay = TestCluster.Plan(1))
        {
            var etcd = stay.Nodes[0];
            etcd.Program = Tools.Etcd;
            await Command.RunAsync(
                Tools.EtcdUtl, "snapshot", "restore", snapshot, "--data-dir", etcd.DataDirectory);
            await stay.StartAllAsync();
            var reference = await EtcdCtl.RunAsync(etcd.ClientUrl, "get", "old", "--print-value-only");
            await EtcdCtl.RunAsync(etcd.ClientUrl, "put", "new", reference.Trim());
            await EtcdCtl.RunAsync(etcd.ClientUrl, "del", "old");
            await EtcdCtl.RunAsync(etcd.ClientUrl, "put", "stray", Stray);
            await EtcdCtl.RunAsync(etcd.ClientUrl, "snapshot", "save", snapshot);
        }

        var refused = await TryKvNodeAsync(
            "snapshot", "restore", snapshot, "--data-dir", Path.Combine(Folder, "x"));
        Assert.Contains("does not contain: \"stray\";", refused.Error);
        Assert.Contains("These secrets are affected: \"new\"", refused.Error);
        using var restored = await RestoreWithAsync([snapshot, "--data-key-file", keys]);
        using var client = new Client(restored.ClientUrl);
        await EtcdCtl.RunAsync(restored.ClientUrl, "put", "other", "1");
        await client.Kv.CompactAsync(new() { Revision = await client.RevisionAsync() });
        Assert.Equal("text", await SecretAccess.ReadAsync(restored.ClientUrl, "new"));
    }

    [Fact]
    public async Task A_takeover_names_stray_references_and_then_accepts_secrets()
    {
        using var cluster = TestCluster.Plan(1);
        var etcd = cluster.Nodes[0];
        etcd.Program = Tools.Etcd;
        await cluster.StartAllAsync();
        await EtcdCtl.RunAsync(etcd.ClientUrl, "put", "stray", Stray);
        var node = cluster.PlanJoiner();
        await Membership.AddAsync(etcd.ClientUrl, node);
        await node.Start().WhenReadyAsync();
        await Membership.PromoteAsync(etcd.ClientUrl, node);
        var early = await KvCtl.TryWithInputAsync(
            "text", $"--endpoints={node.ClientUrl}", "secret", "put", "k");
        Assert.Contains("the cluster has etcd members", early.Error);

        await Membership.RemoveAsync(node.ClientUrl, etcd);

        await node.Process!.WhenLoggedAsync("these keys refer to secrets that the data does not contain");
        await node.Process.WhenLoggedAsync("all members run Kv 0.9.0 or later");
        await SecretAccess.PutAsync(node.ClientUrl, "stray", "text");
        Assert.Equal("text", await SecretAccess.ReadAsync(node.ClientUrl, "stray"));
    }
}
