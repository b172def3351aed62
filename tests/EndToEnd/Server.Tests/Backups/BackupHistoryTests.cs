// Restarts, rollbacks, migrations and upgrades of clusters with a backup.
using System.Text.Json.Nodes;
using Harness;
using Xunit;

namespace ServerTests.Backups;

[Trait("Tier", "interop")]
public sealed class BackupHistoryTests : BackupTestBase
{
    /// <summary>The archives get older every day.</summary>
    private const string KeepAll = "--backup-keep-log=800000h";

    private string Backup => Path.Combine(Folder, "backup");

    [Fact]
    public async Task Times_survive_a_restart_during_an_outage_and_a_rolled_back_disk_is_refused()
    {
        using var cluster = await TestCluster.StartAsync(1, "--backup-to", Backup);
        var node = cluster.Nodes[0];
        await WhenUploadedAsync(node);
        Directory.Move(Backup, Backup + ".away");
        await EtcdCtl.RunAsync(node.ClientUrl, "put", "during", "outage");
        var time = await NextSecondAsync();
        await StopAsync(node);
        Directory.Move(Backup + ".away", Backup);
        Assert.Matches("the backup ends before .*; the nearest exact point is ", (await TryKvNodeAsync("backup", "keys", Backup, "--at", time)).Error);

        await Command.RunAsync("/usr/bin/cp", "-a", node.DataDirectory, node.DataDirectory + ".image");
        await node.Start().WhenReadyAsync();
        await EtcdCtl.RunAsync(node.ClientUrl, "put", "first", "history");
        await WhenUploadedAsync(node);
        node.Kill();
        Assert.Equal("1", await CountAsync("--at", time));

        // The second history is longer before it meets the backup, and has the same terms.
        node.Wipe();
        Directory.Move(node.DataDirectory + ".image", node.DataDirectory);
        Directory.Move(Backup, Backup + ".away");
        await node.Start().WhenReadyAsync();
        for (var i = 0; i < 5; i++)
        {
            await EtcdCtl.RunAsync(node.ClientUrl, "put", $"second/{i}", "history");
        }

        Directory.Move(Backup + ".away", Backup);
        await node.Process!.WhenLoggedAsync("before it was restored or rolled back");
        await StopAsync(node);
        Assert.Equal("2", await CountAsync());
    }

    [Fact]
    public async Task The_last_write_before_all_members_stop_is_in_the_backup()
    {
        using var cluster = await TestCluster.StartAsync(3, "--backup-to", Backup);
        await Task.WhenAll(cluster.Nodes.Select(WhenUploadedAsync));
        var leader = await cluster.LeaderAsync();
        await EtcdCtl.RunAsync(leader.ClientUrl, "put", "last", "write");

        // The uploader is a follower, and goes first.
        Array.ForEach([.. cluster.Nodes.Except([leader])], node => node.Kill());
        await StopAsync(leader);

        Assert.Equal("1", await CountAsync());
    }

    [Fact]
    public async Task Under_an_etcd_leader_times_are_exact_or_refused_and_a_second_migration_continues_the_backup()
    {
        using var cluster = TestCluster.Plan(1, "--snapshot-count", "5", "--experimental-snapshot-catchup-entries", "1");
        var etcd = cluster.Nodes[0];
        etcd.Program = Tools.Etcd;
        await cluster.StartAllAsync();
        var first = await JoinAsync();
        await WhenUploadedAsync(first);
        first.Kill();
        await EtcdCtl.RunAsync(etcd.ClientUrl, "put", "missed", "1");
        var missed = await NextSecondAsync();
        await first.Start().WhenReadyAsync();
        await WhenUploadedAsync(first);
        Assert.Contains("the nearest exact points are", (await TryKvNodeAsync("backup", "keys", Backup, "--at", missed)).Error, StringComparison.Ordinal);
        Assert.Equal("1", await CountAsync("--at", (string)(await StatusAsync(first))!["latest"]!));

        first.Kill();
        await Membership.RemoveAsync(etcd.ClientUrl, first);
        cluster.Forget(first);
        first.Wipe();
        for (var i = 0; i < 15; i++)
        {
            await EtcdCtl.RunAsync(etcd.ClientUrl, "put", "later", $"{i}");
        }

        await WhenUploadedAsync(await JoinAsync());
        Assert.Equal("2", await CountAsync());

        async Task<Node> JoinAsync()
        {
            var node = cluster.PlanJoiner("--backup-to", Backup);
            await Membership.AddAsync(etcd.ClientUrl, node);
            await node.Start().WhenReadyAsync();
            return node;
        }
    }

    [Fact]
    public async Task Under_a_busy_etcd_leader_a_restore_has_no_later_write()
    {
        using var cluster = TestCluster.Plan(1);
        var etcd = cluster.Nodes[0];
        etcd.Program = Tools.Etcd;
        await cluster.StartAllAsync();
        var node = cluster.PlanJoiner("--backup-to", Backup);
        await Membership.AddAsync(etcd.ClientUrl, node);
        await node.Start().WhenReadyAsync();
        await WhenUploadedAsync(node);
        using var client = new Client(etcd.ClientUrl);
        static long Now() => DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        var (start, writes) = (Now(), new List<(long Sent, long Acknowledged)>());
        for (var sent = start; sent < start + 4; sent = Now())
        {
            await client.Kv.PutAsync(new() { Key = Google.Protobuf.ByteString.CopyFromUtf8($"k{writes.Count}") });
            writes.Add((sent, Now()));
        }

        await WhenUploadedAsync(node);

        for (var second = start + 1; second < start + 4; second++)
        {
            var restored = await TryKvNodeAsync("backup", "keys", Backup, "--at", $"{DateTimeOffset.FromUnixTimeSeconds(second):s}Z");
            if (restored.ExitCode == 0)
            {
                var keys = JsonNode.Parse(restored.Output)!["kvs"]?.AsArray().Count ?? 0;
                Assert.InRange(keys, writes.Count(write => write.Acknowledged < second), writes.Count(write => write.Sent < second));
            }
            else
            {
                Assert.Contains("the nearest exact point", restored.Error, StringComparison.Ordinal);
            }
        }
    }

    /// <summary>Kv 0.2.0 wrote the archive: k1 and k2 with the first key, k3 to k5 with the second, and k6 during an outage. The file with
    /// the owner still has the first key.</summary>
    [Fact]
    [Trait("Tier", "ci")]
    public async Task A_backup_of_the_first_layout_restores_and_continues()
    {
        await Command.RunAsync("/usr/bin/tar", "-xzf", Path.Combine(DocsPage.Repository, "tests/testdata/backups/layout-1.tar.gz"), "-C", Folder);
        string[] both = ["--backup-key-file", Path.Combine(Folder, "both.key")], second = ["--backup-key-file", Path.Combine(Folder, "second.key")];
        var time = (await File.ReadAllTextAsync(Path.Combine(Folder, "after-k2"))).Trim();
        Assert.Equal("5", await CountAsync(second));

        // That release reported the time of its last upload as the latest, however old the last write was.
        var late = await TryKvNodeAsync(["backup", "keys", Backup, .. second, "--at", "2026-12-30T08:21:04.512Z"]);
        Assert.Contains("\"count\":\"5\"", late.Output, StringComparison.Ordinal);
        Assert.Contains("warning: this is the last state that Kv 0.2.0 uploaded, of 2026-12-30T08:21:00Z", late.Error, StringComparison.Ordinal);
        Assert.Contains("to 2026-12-30T08:21:01Z, every second", await KvNodeAsync(["backup", "list", Backup, .. both]), StringComparison.Ordinal);
        Assert.Matches(@"\(number 1 in the key file\): needed.*\n.*\(not in the key file\): needed", await KvNodeAsync(["backup", "list", Backup, .. second]));
        await File.WriteAllTextAsync(Path.Combine(Backup, "cluster.json"), "");
        Assert.Equal("2", await CountAsync([.. both, "--at", time]));

        using var cluster = TestCluster.Plan(1, ["--backup-to", Backup, "--backup-snapshot-interval=1s", KeepAll, .. both]);
        var node = cluster.Nodes[0];
        Directory.Move(Path.Combine(Folder, "data"), node.DataDirectory);
        await node.Start("--initial-cluster-state=existing").WhenReadyAsync();
        await node.Process!.WhenLoggedAsync("uploaded to");
        await WhenUploadedAsync(node);
        node.Kill();

        Assert.Equal("2", await CountAsync([.. both, "--at", time]));
        Assert.Equal("6", await CountAsync(second));
        Assert.StartsWith("ok: ", await KvNodeAsync(["backup", "verify", Backup, .. both]), StringComparison.Ordinal);
    }

    /// <summary>Kv 0.3.0 to 0.7.0 wrote the archives: k1 and k2 with the first key, k3 with the second, and
    /// k4 without a backup.</summary>
    [Theory]
    [InlineData("layout-2")]
    [InlineData("layout-3")]
    [InlineData("0.4.0")]
    [InlineData("0.5.0")]
    [InlineData("0.6.0")]
    [InlineData("0.7.0")]
    [Trait("Tier", "ci")]
    public async Task A_backup_with_shared_parts_restores_and_continues_with_two_copies(string archive)
    {
        await Command.RunAsync(
            "/usr/bin/tar", "-xzf",
            Path.Combine(DocsPage.Repository, $"tests/testdata/backups/{archive}.tar.gz"), "-C", Folder);
        string[] keys = ["--backup-key-file", Path.Combine(Folder, "both.key")], verify = ["backup", "verify", Backup, .. keys];
        string[] early = [.. keys, "--at", (await File.ReadAllTextAsync(Path.Combine(Folder, "after-k2"))).Trim()];
        Assert.Equal(("2", "3"), (await CountAsync(early), await CountAsync(keys)));
        Assert.Equal(
            archive == "layout-2",
            (await TryKvNodeAsync(verify)).Error.Contains("only one copy", StringComparison.Ordinal));

        using var cluster = TestCluster.Plan(1, ["--backup-to", Backup, "--backup-snapshot-interval=1s", KeepAll, .. keys]);
        var node = cluster.Nodes[0];
        Directory.Move(Path.Combine(Folder, "data"), node.DataDirectory);
        await node.Start("--initial-cluster-state=existing").WhenReadyAsync();
        await node.Process!.WhenLoggedAsync("uploaded to");
        await Eventually.Holds(async () => await TryKvNodeAsync(verify) is { ExitCode: 0, Error: "" }, "all objects have two copies");
        node.Kill();

        Directory.Delete(Path.Combine(Backup, "parts"), recursive: true);
        Directory.Delete(Path.Combine(Backup, "snapshots"), recursive: true);
        Assert.Equal(("2", "4"), (await CountAsync(early), await CountAsync(keys)));
    }

    /// <summary>The release wrote k4 twice while the backup's destination was unavailable. So only the index
    /// of times in the data directory shows which value k4 had at a time between the two writes.</summary>
    [Theory]
    [InlineData("0.5.0")]
    [InlineData("0.6.0")]
    [InlineData("0.7.0")]
    [Trait("Tier", "ci")]
    public async Task Writes_that_an_older_release_did_not_upload_can_be_restored_by_time_after_an_upgrade(
        string release)
    {
        var archive = Path.Combine(DocsPage.Repository, $"tests/testdata/backups/{release}.tar.gz");
        await Command.RunAsync("/usr/bin/tar", "-xzf", archive, "-C", Folder);
        var time = (await File.ReadAllTextAsync(Path.Combine(Folder, "between-k4"))).Trim();
        string[] keys = ["--backup-key-file", Path.Combine(Folder, "both.key")];
        string[] read = ["backup", "keys", Backup, "--prefix", "k4", .. keys];
        Assert.Matches("the backup ends before", (await TryKvNodeAsync([.. read, "--at", time])).Error);

        using var cluster = TestCluster.Plan(1, ["--backup-to", Backup, KeepAll, .. keys]);
        var node = cluster.Nodes[0];
        Directory.Move(Path.Combine(Folder, "data"), node.DataDirectory);
        await node.Start("--initial-cluster-state=existing").WhenReadyAsync();
        await WhenUploadedAsync(node);
        node.Kill();

        Assert.Equal(("first", "second"), (await ValueAsync("--at", time), await ValueAsync()));

        async Task<string> ValueAsync(params string[] flags) =>
            JsonClient.Text(JsonNode.Parse(await KvNodeAsync([.. read, .. flags]))!["kvs"]![0]!["value"]);
    }

    [Theory]
    [InlineData("--at", "11.12.2026 13:05", "ambiguous")]
    [InlineData("--bump-revision", "4611686018427387900", "--bump-revision")]
    public async Task Dangerous_arguments_are_refused(string flag, string value, string error) => Assert.Contains(
        error, (await TryKvNodeAsync("snapshot", "restore", "--from", Backup, "--mark-compacted", "--bump-revision=1", flag, value)).Error, StringComparison.Ordinal);

    private static async Task<string> NextSecondAsync()
    {
        var now = Text(DateTimeOffset.UtcNow);
        await Eventually.Holds(() => Text(DateTimeOffset.UtcNow) != now, "the next second begins");
        return Text(DateTimeOffset.UtcNow);
    }

    private static async Task StopAsync(Node node)
    {
        node.Process!.Terminate();
        Assert.Equal(0, await node.Process.WhenExitedAsync());
    }

    private async Task<string?> CountAsync(params string[] flags) => (string?)JsonNode.Parse(await KvNodeAsync(["backup", "keys", Backup, .. flags]))!["count"];
}
