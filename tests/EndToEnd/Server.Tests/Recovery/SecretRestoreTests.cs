using System.Security.Cryptography;
using Harness;
using ServerTests.Backups;
using ServerTests.Joining;
using Xunit;

namespace ServerTests.Recovery;

/// <summary>The original clusters have other parent directories than the restored ones, as on other
/// machines.</summary>
[Trait("Tier", "faults")]
public sealed class SecretRestoreTests : BackupTestBase
{
    private const string Key = "db/password";
    private const string TaskOutput = "kv-tasks/job/output";

    private string Backup => Path.Combine(Folder, "backup");

    private string Snapshot => Path.Combine(Folder, "kv.db");

    private string SavedKeys => Path.Combine(Folder, "kv.data-keys");

    [Fact]
    [Trait("Tier", "ci")]
    public async Task An_encrypted_backup_restores_secrets_after_both_keys_were_replaced()
    {
        var (keyFile, oldKey, newKey) = (Path.Combine(Folder, "backup.key"), NewKey(), NewKey());
        await File.WriteAllLinesAsync(keyFile, [oldKey]);
        using var cluster =
            await TestCluster.StartAsync(1, "--backup-to", Backup, "--backup-key-file", keyFile);
        var node = cluster.Nodes[0];
        await WhenUploadedAsync(node);
        var first = await SecretAccess.PutAsync(node.ClientUrl, Key, "first");
        Assert.Contains("now outdated", await CtlAsync(node, "data-key", "replace"));
        await WhenUploadedAsync(node);
        node.Kill();
        var ofOldKey = Directory.GetFiles(Path.Combine(Backup, "copies/data-keys"));
        await File.WriteAllLinesAsync(keyFile, [newKey, oldKey]);
        await node.Start().WhenReadyAsync();
        await SecretAccess.PutAsync(node.ClientUrl, Key, "second");
        await WhenUploadedAsync(node);
        node.Kill();
        Assert.Contains("ok: ", await KvNodeAsync("backup", "verify", Backup, "--backup-key-file", keyFile));
        AssertNoDataKeyIn(Backup, node);

        // Only the second copies under the new backup key remain.
        Directory.Delete(Path.Combine(Backup, "data-keys"), recursive: true);
        Array.ForEach(ofOldKey, File.Delete);

        string[] source = ["--from", Backup, "--backup-key-file", keyFile];
        Assert.Equal("second", await RestoreAndReadAsync(source));
        Assert.Equal("first", await RestoreAndReadAsync([.. source, $"--revision={first}"]));
    }

    [Fact]
    [Trait("Tier", "ci")]
    public async Task A_restore_needs_no_data_key_for_the_output_of_tasks_and_for_earlier_versions()
    {
        using var cluster = await TestCluster.StartAsync(1, "--backup-to", Backup);
        var node = cluster.Nodes[0];
        await SecretAccess.PutAsync(node.ClientUrl, TaskOutput, "oops");
        await WhenUploadedAsync(node);
        // A verification covers all restore points, and a later one may have the secret that is removed.
        Assert.DoesNotContain("data-key save", (await TryKvNodeAsync("backup", "verify", Backup)).Error);
        await SecretAccess.PutAsync(node.ClientUrl, Key, "removed");
        await CtlAsync(node, "del", Key);
        await WhenUploadedAsync(node);
        Assert.False((bool)(await StatusAsync(node))!["needsDataKeyFile"]!);
        var saved = await KvCtl.TryAsync($"--endpoints={node.ClientUrl}", "snapshot", "save", Snapshot);
        await CtlAsync(node, "data-key", "save", SavedKeys);
        node.Kill();

        Assert.DoesNotContain("data-key save", saved.Error);
        Assert.DoesNotContain("missingDataKeys", await KvNodeAsync("snapshot", "inventory", Snapshot));
        foreach (var source in new string[][] { [Snapshot], ["--from", Backup] })
        {
            var target = Path.Combine(Folder, $"restored-{source.Length}");
            var restore = await TryKvNodeAsync(["snapshot", "restore", .. source, "--data-dir", target]);
            Assert.Equal(0, restore.ExitCode);
            Assert.Contains("the output of failed tasks and the earlier versions of secrets", restore.Error);
        }

        using var restored = await RestoreWithAsync([Snapshot, "--data-key-file", SavedKeys]);
        Assert.Equal("oops", await SecretAccess.ReadAsync(restored.ClientUrl, TaskOutput));
    }

    [Fact]
    public async Task Members_that_restore_with_and_without_the_key_of_a_task_form_one_cluster()
    {
        using (var old = await TestCluster.StartAsync(1))
        {
            await SecretAccess.PutAsync(old.Endpoints, TaskOutput, "oops");
            await CtlAsync(old.Nodes[0], "snapshot", "save", Snapshot);
            await CtlAsync(old.Nodes[0], "data-key", "save", SavedKeys);
        }

        using var cluster = TestCluster.Plan(2);
        var members = string.Join(',', cluster.Nodes.Select(node => $"{node.Name}={node.PeerUrl}"));
        foreach (var (node, keys) in cluster.Nodes.Zip(new string[][] { [], ["--data-key-file", SavedKeys] }))
        {
            await KvNodeAsync([
                "snapshot", "restore", Snapshot, .. keys, "--bump-revision=9", "--name", node.Name,
                "--data-dir", node.DataDirectory, "--initial-cluster", members,
                "--initial-advertise-peer-urls", node.PeerUrl,
            ]);
        }

        await cluster.StartAllAsync();
        await SecretAccess.PutAsync(cluster.Nodes[0].ClientUrl, Key, "text");
        Assert.Equal("text", await SecretAccess.ReadAsync(cluster.Nodes[1].ClientUrl, Key));
        Assert.Null(await SecretAccess.ReadAsync(cluster.Nodes[1].ClientUrl, TaskOutput));
    }

    [Fact]
    public async Task A_file_that_was_saved_before_the_first_secret_restores_that_secret()
    {
        using var cluster = await TestCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        await CtlAsync(node, "data-key", "save", SavedKeys);
        await SecretAccess.PutAsync(node.ClientUrl, Key, "text");
        await CtlAsync(node, "snapshot", "save", Snapshot);

        Assert.Equal("text", await RestoreAndReadAsync(Snapshot, "--data-key-file", SavedKeys));
    }

    [Fact]
    [Trait("Tier", "ci")]
    public async Task A_plain_backup_has_no_data_key_and_names_the_file_that_a_restore_needs()
    {
        using var cluster = await TestCluster.StartAsync(1, "--backup-to", Backup);
        var node = cluster.Nodes[0];
        await SecretAccess.PutAsync(node.ClientUrl, Key, "text");
        await WhenUploadedAsync(node);
        await CtlAsync(node, "data-key", "save", SavedKeys);
        await WhenUploadedAsync(node);
        Assert.True((bool)(await StatusAsync(node))!["needsDataKeyFile"]!);
        node.Kill();

        Assert.Single(node.Process!.Log.Split('\n'), line => line.Contains("kvctl data-key save"));
        Assert.Contains("kvctl data-key save", (await TryKvNodeAsync("backup", "status", Backup)).Error);
        Assert.Contains("kvctl data-key save", (await TryKvNodeAsync("backup", "verify", Backup)).Error);
        Assert.Contains("\"missingDataKeys\":[", await KvNodeAsync("backup", "status", Backup, "-w=json"));
        AssertNoDataKeyIn(Backup, node);
        await AssertRefusedAsync("--from", Backup);
        Assert.Equal("text", await RestoreAndReadAsync("--from", Backup, "--data-key-file", SavedKeys));
    }

    [Fact]
    [Trait("Tier", "ci")]
    public async Task A_snapshot_needs_the_current_data_key_or_the_consent_to_lose_its_secrets()
    {
        using var cluster = await TestCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        await SecretAccess.PutAsync(node.ClientUrl, Key, "text");
        await CtlAsync(node, "data-key", "save", SavedKeys);
        await CtlAsync(node, "data-key", "replace");
        var saved = await KvCtl.TryAsync($"--endpoints={node.ClientUrl}", "snapshot", "save", Snapshot);
        Assert.Contains("kvctl data-key save", saved.Error);
        Assert.Contains("\"missingDataKeys\":[", await KvNodeAsync("snapshot", "inventory", Snapshot));

        await AssertRefusedAsync(Snapshot, "--data-key-file", SavedKeys);
        await CtlAsync(node, "data-key", "save", SavedKeys);
        Assert.Equal("text", await RestoreAndReadAsync(Snapshot, "--data-key-file", SavedKeys));

        using var restored = await RestoreWithAsync([Snapshot, "--without-secrets"]);
        Assert.Null(await SecretAccess.ReadAsync(restored.ClientUrl, Key));
        await SecretAccess.PutAsync(restored.ClientUrl, Key, "again");
        Assert.Equal("again", await SecretAccess.ReadAsync(restored.ClientUrl, Key));

        // The new cluster has another key, so its file must not replace that of the old one.
        var foreign =
            await KvCtl.TryAsync($"--endpoints={restored.ClientUrl}", "data-key", "save", SavedKeys);
        Assert.Contains("choose another file", foreign.Error);
    }

    [Fact]
    public async Task A_restore_next_to_the_old_data_directory_needs_no_option()
    {
        using var cluster = await TestCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        await SecretAccess.PutAsync(node.ClientUrl, Key, "text");
        var saved = await TryKvNodeAsync("snapshot", "save", Snapshot, $"--endpoints={node.ClientUrl}");
        Assert.Contains("kvctl data-key save", saved.Error);
        node.Kill();
        Directory.Move(node.DataDirectory, node.DataDirectory + ".old");

        var restored = await KvCtl.TryAsync(
            "snapshot", "restore", Snapshot, "--name", node.Name, "--data-dir", node.DataDirectory,
            "--initial-cluster", $"{node.Name}={node.PeerUrl}",
            "--initial-advertise-peer-urls", node.PeerUrl);

        Assert.Contains($"come from {node.DataDirectory}.old", restored.Error);
        await node.Start().WhenReadyAsync();
        Assert.Equal("text", await SecretAccess.ReadAsync(node.ClientUrl, Key));
    }

    [Fact]
    public async Task Init_refuses_without_the_data_keys_and_gives_them_to_every_member()
    {
        using (var cluster = await TestCluster.StartAsync(1))
        {
            await SecretAccess.PutAsync(cluster.Endpoints, Key, "text");
            await CtlAsync(cluster.Nodes[0], "snapshot", "save", Snapshot);
            await CtlAsync(cluster.Nodes[0], "data-key", "save", SavedKeys);
        }

        using var hosts = await JoiningHosts.CreateAsync(2);
        hosts.Start(0, [0, 1]);
        hosts.Start(1, [0, 1]);
        string[] init = [.. hosts.InitArguments(0, 1), "--snapshot", Snapshot, "--allow-open"];

        Assert.Contains("add --data-key-file", (await Command.TryAsync(Tools.KvNode, init)).Error);
        await Command.RunAsync(Tools.KvNode, [.. init, "--data-key-file", SavedKeys]);

        var expected = await File.ReadAllTextAsync(SavedKeys);
        Assert.Equal(expected, await File.ReadAllTextAsync(hosts.PathOf("n0/member/data-keys")));
        Assert.Equal(expected, await File.ReadAllTextAsync(hosts.PathOf("n1/member/data-keys")));
    }

    [Fact]
    public async Task A_survivor_keeps_its_secrets_and_refuses_to_continue_without_their_key()
    {
        using var cluster = await TestCluster.StartAsync(3);
        var survivor = cluster.Nodes[2];
        await SecretAccess.PutAsync(cluster.Nodes[0].ClientUrl, Key, "text");
        await cluster.WhenAppliedAsync();
        Array.ForEach(cluster.Nodes, node => node.Kill());
        Array.ForEach(cluster.Nodes[..2], node => node.Wipe());

        File.Move(KeysOf(survivor), SavedKeys);
        Assert.Equal(1, await survivor.Start("--force-new-cluster").WhenExitedAsync());
        Assert.Contains("lacks the data key", survivor.Process!.Log);
        File.Copy(SavedKeys, KeysOf(survivor));
        await survivor.Start("--force-new-cluster").WhenReadyAsync();
        Assert.Equal("text", await SecretAccess.ReadAsync(survivor.ClientUrl, Key));
        survivor.Kill();

        await File.WriteAllTextAsync(KeysOf(survivor), "damage");
        var check = await TryKvNodeAsync("check", "-w=json", $"--data-dir={survivor.DataDirectory}");
        Assert.Contains("data-keys is damaged", check.Output);
        Assert.Contains("\"missingDataKeys\":[", check.Output);
        var refused = await TryKvNodeAsync("salvage", survivor.DataDirectory);
        Assert.Contains("add --data-key-file", refused.Error);
        await KvNodeAsync("salvage", survivor.DataDirectory, "--data-key-file", SavedKeys);
        await survivor.Start().WhenReadyAsync();
        Assert.Equal("text", await SecretAccess.ReadAsync(survivor.ClientUrl, Key));
    }

    private static string NewKey() => Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));

    private static string KeysOf(Node node) => Path.Combine(node.DataDirectory, "member/data-keys");

    private static Task<string> CtlAsync(Node node, params string[] arguments) =>
        KvCtl.RunAsync([$"--endpoints={node.ClientUrl}", .. arguments]);

    private static void AssertNoDataKeyIn(string directory, Node node)
    {
        var key = File.ReadLines(KeysOf(node)).Last().Split(' ')[1];
        var files = Directory.GetFiles(directory, "*", SearchOption.AllDirectories);
        Assert.DoesNotContain(files, file => File.ReadAllText(file).Contains(key));
    }

    private async Task AssertRefusedAsync(params string[] source)
    {
        var target = Path.Combine(Folder, "refused");
        var refused = await TryKvNodeAsync(["snapshot", "restore", .. source, "--data-dir", target]);
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("add --data-key-file", refused.Error);
        Assert.Contains($"These secrets are affected: \"{Key}\"", refused.Error);
        Assert.False(Path.Exists(target));
    }

    /// <summary>Deletes the restored member, because a later restore would find its keys.</summary>
    private async Task<string?> RestoreAndReadAsync(params string[] source)
    {
        using var node = await RestoreWithAsync(source);
        var text = await SecretAccess.ReadAsync(node.ClientUrl, Key);
        node.Kill();
        node.Wipe();
        return text;
    }
}
