using Harness;
using ServerTests.Backups;
using ServerTests.Recovery;
using Xunit;

namespace ServerTests.Upgrade;

/// <summary>Kv 0.8.0 wrote the archive with kvctl: the secret db/password ("old", then "new" after a
/// replacement of the data key), a successful task and a failed one. The archive has the data directory, a
/// snapshot with its saved data keys, and an encrypted backup with its key.</summary>
[Trait("Tier", "faults")]
[Trait("Tier", "ci")]
[Trait("Needs", "linux")]
public sealed class SecretUpgradeTests : BackupTestBase
{
    private string Backup => Path.Combine(Folder, "backup");

    private string BackupKey => $"--backup-key-file={Path.Combine(Folder, "backup.key")}";

    [Fact]
    public async Task The_data_directory_opens_and_continues_its_backup()
    {
        await UnpackAsync();
        using var cluster = TestCluster.Plan(
            1, "--backup-to", Backup, BackupKey, "--backup-keep-log=800000h");
        var node = cluster.Nodes[0];
        Directory.Move(Path.Combine(Folder, "member/data"), node.DataDirectory);

        await node.Start("--initial-cluster-state=existing").WhenReadyAsync();

        await AssertContentAsync(node);
        await node.Process!.WhenLoggedAsync("all members run Kv 0.9.0 or later");
        await WhenUploadedAsync(node);
        node.Kill();
        Assert.StartsWith("ok: ", await KvNodeAsync("backup", "verify", Backup, BackupKey));
        using var restored = await RestoreWithAsync(["--from", Backup, BackupKey]);
        await AssertContentAsync(restored);
    }

    [Fact]
    public async Task The_encrypted_backup_restores_with_only_its_key()
    {
        await UnpackAsync();

        using var restored = await RestoreWithAsync(["--from", Backup, BackupKey]);

        await AssertContentAsync(restored);
    }

    [Fact]
    public async Task The_snapshot_restores_with_the_saved_data_keys()
    {
        await UnpackAsync();

        using var restored = await RestoreWithAsync(
            [Path.Combine(Folder, "snapshot.db"), "--data-key-file", Path.Combine(Folder, "data-keys")]);

        await AssertContentAsync(restored);
    }

    private static async Task AssertContentAsync(Node node)
    {
        Assert.Equal("new", await SecretAccess.ReadAsync(node.ClientUrl, "db/password"));
        var described = await SecretAccess.DescribeAsync(node.ClientUrl, "db/password");
        Assert.Contains("before all members recorded readers", (string?)described["doubt"]);
        Assert.Equal("oops\n", await SecretAccess.ReadAsync(node.ClientUrl, "kv-tasks/failing/output"));
        var tasks = await KvCtl.TryAsync($"--endpoints={node.ClientUrl}", "task", "list");
        Assert.Matches("(?s)failing.*passing", tasks.Output);
    }

    private Task<string> UnpackAsync() => Command.RunAsync(
        "tar", "-C", Folder, "-xzf",
        Path.Combine(DocsPage.Repository, "tests/testdata/backups/0.8.0.tar.gz"));
}
