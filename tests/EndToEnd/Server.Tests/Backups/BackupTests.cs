using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Etcdserverpb;
using Google.Protobuf;
using Harness;
using ServerTests.Recovery;
using Xunit;

namespace ServerTests.Backups;

[Trait("Tier", "interop")]
public sealed class BackupTests : BackupTestBase
{
    [Fact]
    [Trait("Tier", "ci")]
    public async Task An_encrypted_backup_in_a_bucket_has_everything_and_survives_an_outage_of_the_store()
    {
        using var store = await ObjectStore.StartAsync(Path.Combine(Folder, "store"));
        var keys = Path.Combine(Folder, "backup.key");
        await File.WriteAllTextAsync(keys, Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)) + "\n");
        using var cluster = TestCluster.Plan(3, "--backup-to", store.Address("prod"), "--backup-key-file", keys);
        Array.ForEach(cluster.Nodes, node => AddTo(node.Environment, ObjectStore.Credentials()));
        await cluster.StartAllAsync();
        await EtcdCtl.RunAsync(cluster.Endpoints, "put", "color", "crimson-plaintext");
        await EtcdCtl.RunAsync(cluster.Endpoints, "put", "color", "blue");
        await EtcdCtl.RunAsync(cluster.Endpoints, "lease", "grant", "5000");
        await WhenUploadedAsync(cluster.Nodes[0]);

        store.Kill();
        await EtcdCtl.RunAsync(cluster.Endpoints, "put", "during", "outage");
        await Eventually.Holds(async () => (string)(await StatusAsync(cluster.Nodes[0]))!["problem"]! != "", "a member reports the outage");
        await store.StartAsync();
        await EtcdCtl.RunAsync(cluster.Endpoints, "user", "add", "root:secret");
        await EtcdCtl.RunAsync(cluster.Endpoints, "user", "grant-role", "root", "root");
        await EtcdCtl.RunAsync(cluster.Endpoints, "auth", "enable");
        await WhenUploadedAsync(cluster.Nodes[0]);
        Array.ForEach(cluster.Nodes, node => node.Kill());

        Assert.Contains("ok: ", await KvNodeAsync("backup", "verify", store.Address("prod"), "--backup-key-file", keys), StringComparison.Ordinal);
        var refused = await TryKvNodeAsync("backup", "verify", store.Address("prod"));
        Assert.Contains("is encrypted: --backup-key-file is required", refused.Error, StringComparison.Ordinal);
        using var restored = await RestoreAsync("--from", store.Address("prod"), "--backup-key-file", keys);
        string[] login = ["--user", "root:secret"];
        Assert.Equal("color\nblue\nduring\noutage\n", await EtcdCtl.RunAsync(restored.ClientUrl, [.. login, "get", "", "--prefix"]));
        Assert.Equal("color\ncrimson-plaintext\n", await EtcdCtl.RunAsync(restored.ClientUrl, [.. login, "get", "color", "--rev", "2"]));
        Assert.Contains("found 1 leases", await EtcdCtl.RunAsync(restored.ClientUrl, [.. login, "lease", "list"]), StringComparison.Ordinal);
        Assert.DoesNotContain(cluster.Nodes, node => node.Process!.Log.Contains(ObjectStore.Secret, StringComparison.Ordinal));

        store.Kill();
        Assert.DoesNotContain(
            Directory.EnumerateFiles(Path.Combine(Folder, "store"), "*", SearchOption.AllDirectories),
            file => File.ReadAllBytes(file).AsSpan().IndexOf("crimson-plaintext"u8) >= 0);
    }

    [Fact]
    public async Task Rejected_credentials_are_reported_but_not_revealed()
    {
        using var store = await ObjectStore.StartAsync(Path.Combine(Folder, "store"));
        using var cluster = TestCluster.Plan(1, "--backup-to", store.Address("prod"));
        var node = cluster.Nodes[0];
        AddTo(node.Environment, ObjectStore.Credentials("wr0ng-secret"));
        await cluster.StartAllAsync();
        await Eventually.Holds(async () => (string)(await StatusAsync(node))!["problem"]! != "", "the member reports the problem");
        await EtcdCtl.RunAsync(cluster.Endpoints, "put", "k", "v");

        Assert.Contains("SignatureDoesNotMatch", (string)(await StatusAsync(node))!["problem"]!, StringComparison.Ordinal);
        await node.Process!.WhenLoggedAsync("backup failed");
        Assert.DoesNotContain("wr0ng-secret", node.Process.Log, StringComparison.Ordinal);

        node.Kill();
        AddTo(node.Environment, ObjectStore.Credentials());
        await node.Start().WhenReadyAsync();
        await WhenUploadedAsync(node);
    }

    [Fact]
    public async Task A_password_in_the_endpoint_is_not_revealed()
    {
        using var cluster = TestCluster.Plan(1, "--backup-to", $"s3://bucket/kv?endpoint=http://me:hunter2@127.0.0.1:{Ports.Free(1)[0]}");
        var node = cluster.Nodes[0];
        AddTo(node.Environment, ObjectStore.Credentials());
        await cluster.StartAllAsync();
        await Eventually.Holds(() => node.Process!.Log.Contains("backup failed", StringComparison.Ordinal), "the member reports the problem");

        Assert.DoesNotContain("hunter2", node.Process!.Log + await StatusAsync(node), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "system")]
    public async Task A_full_file_system_delays_the_backup_but_no_writes()
    {
        using var disk = await SmallDisk.MountAsync("ext4", Path.Combine(Folder, "disk"));
        var backup = Path.Combine(disk.Directory, "kv");
        using var cluster = await TestCluster.StartAsync(1, "--backup-to", backup);
        var node = cluster.Nodes[0];
        await EtcdCtl.RunAsync(cluster.Endpoints, "put", "before", "1");
        await WhenUploadedAsync(node);
        await disk.FillAsync();
        await EtcdCtl.RunAsync(cluster.Endpoints, "put", "full", new string('x', 100_000));
        await Eventually.Holds(async () => (string)(await StatusAsync(node))!["problem"]! != "", "the member reports the problem");
        await EtcdCtl.RunAsync(cluster.Endpoints, "put", "after", "2");

        disk.Empty();
        await WhenUploadedAsync(node);

        Assert.Contains("ok: ", await KvNodeAsync("backup", "verify", backup), StringComparison.Ordinal);
        using var keys = System.Text.Json.JsonDocument.Parse(await KvNodeAsync("backup", "keys", backup));
        Assert.Equal("3", keys.RootElement.GetProperty("count").GetString());
    }

    [Fact]
    public async Task Lost_and_damaged_files_are_reported_with_their_times()
    {
        var backup = Path.Combine(Folder, "backup");
        using var cluster = await TestCluster.StartAsync(1, "--backup-to", backup);
        var node = cluster.Nodes[0];
        // The log follows the first snapshot.
        await WhenUploadedAsync(node);
        var times = new List<DateTimeOffset>();
        for (var i = 1; i <= 3; i++)
        {
            await EtcdCtl.RunAsync(cluster.Endpoints, "put", "k", $"{i}");
            await WhenUploadedAsync(node);
            times.Add((DateTimeOffset)(await StatusAsync(node))!["latest"]!);
        }

        node.Kill();
        var files = Directory.GetFiles(Path.Combine(backup, "log"), "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal).ToArray();
        var pieces = Array.FindAll(files, file => new FileInfo(file).Length > 0);
        Assert.True(pieces.Length >= 3, string.Join('\n', pieces));

        // Without the newest files and a cluster that uploads them again, the backup ends earlier.
        Array.ForEach(files[Array.IndexOf(files, pieces[^1])..], File.Delete);
        Assert.Contains("ok: ", await KvNodeAsync("backup", "verify", backup), StringComparison.Ordinal);

        var bytes = await File.ReadAllBytesAsync(pieces[^2]);
        bytes[^1] ^= 1;
        await File.WriteAllBytesAsync(pieces[^2], bytes);
        var damaged = await TryKvNodeAsync("backup", "verify", backup);
        Assert.Equal(1, damaged.ExitCode);
        Assert.Matches("^damaged: the log from [0-9TZ:-]+ to [0-9TZ:-]+ is damaged", damaged.Output);
        var early = await KvNodeAsync(
            "snapshot", "restore", "--from", backup, "--at", Text(times[0]), "--bump-revision=0",
            "--to-file", Path.Combine(Folder, "early.db"));
        Assert.Contains("revision 2", early, StringComparison.Ordinal);
        var bumped = await KvNodeAsync(
            "snapshot", "restore", "--from", backup, "--revision", "2", "--bump-revision", "100", "--mark-compacted", "--to-file", Path.Combine(Folder, "bumped.db"));
        Assert.Matches(@"bumped\.db: revision 102 of \S+ \(2 in the backup\)", bumped);
        var late = await TryKvNodeAsync("snapshot", "restore", "--from", backup, "--to-file", Path.Combine(Folder, "late.db"));
        Assert.Contains("is damaged, so restore an earlier or a later point in time", late.Error, StringComparison.Ordinal);
        Assert.Contains("add --allow-partial", late.Error, StringComparison.Ordinal);
        var rest = await TryKvNodeAsync("backup", "keys", backup, "--allow-partial");
        Assert.Matches("^kvnode: warning: writes from .* are lost.*\nkvnode: read revision 2 of [0-9TZ:-]+, incomplete\n$", rest.Error);
        using var restored = await RestoreAsync("--from", backup, "--allow-partial");
        Assert.Equal("k\n1\n", await EtcdCtl.RunAsync(restored.ClientUrl, "get", "k"));
    }

    [Fact]
    public async Task If_an_outage_outlasts_the_local_log_the_backup_continues_with_a_snapshot_and_reports_the_gap()
    {
        var (backup, key) = (Path.Combine(Folder, "backup"), await WriteKeyFileAsync());
        using var cluster = await TestCluster.StartAsync(
            1, "--backup-to", backup, key, "--backup-backlog-bytes", "1000000", "--snapshot-count", "5");
        var node = cluster.Nodes[0];
        using var client = new Client(node.ClientUrl);
        // The log needs to be longer than a second, so that there is a point in time before the gap.
        await WhenUploadedAsync(node);
        await WhenUploadedAsync(node);
        await EtcdCtl.RunAsync(cluster.Endpoints, "put", "before", "1");
        await WhenUploadedAsync(node);

        // This is how an unmounted file system looks.
        Directory.Move(backup, backup + ".lost");
        await WhenMissingAsync(node);
        await SecretAccess.PutAsync(node.ClientUrl, "secret", "during the outage");
        var (oldest, missing) = (OldestLogOf(node), default(DateTimeOffset));
        for (var i = 0; OldestLogOf(node) == oldest; i++)
        {
            Assert.True(i < 1_000, "the log is never deleted");
            // The next snapshot has the exact state of any second that begins after the last write.
            missing = DateTimeOffset.UtcNow;
            await client.Kv.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8("large"), Value = UnsafeByteOperations.UnsafeWrap(new byte[1_000_000]) });
        }

        Assert.False(Directory.Exists(backup));
        Directory.Move(backup + ".lost", backup);
        await WhenUploadedAsync(node);
        await EtcdCtl.RunAsync(cluster.Endpoints, "put", "after", "2");
        await WhenUploadedAsync(node);
        await node.Process!.WhenLoggedAsync("Points in time between the two cannot be restored");
        node.Kill();

        var listing = await KvNodeAsync("backup", "list", backup, key);
        var ranges = listing.Split('\n').Where(line => line is [>= '0' and <= '9', ..]).ToArray();
        Assert.Equal(2, ranges.Length);
        foreach (var time in ranges.SelectMany(range => Time().Matches(range)).Select(time => time.Value))
        {
            await KvNodeAsync("backup", "keys", backup, key, "--prefix", "before", "--at", time);
        }

        var gap = await TryKvNodeAsync("backup", "keys", backup, key, "--at", Text(missing));
        Assert.Contains("is missing, so restore an earlier or a later point in time", gap.Error, StringComparison.Ordinal);
        Assert.Matches(
            "^damaged: the log from [0-9TZ:-]+ to [0-9TZ:-]+ is missing",
            (await TryKvNodeAsync("backup", "verify", backup, key)).Output);
        using var restored = await RestoreAsync("--from", backup, key);
        Assert.Equal("after\n2\nbefore\n1\n", await EtcdCtl.RunAsync(restored.ClientUrl, "get", "a", "c"));
        Assert.Equal("during the outage", await SecretAccess.ReadAsync(restored.ClientUrl, "secret"));
    }

    [Fact]
    [Trait("Tier", "ci")]
    public async Task A_member_that_starts_without_its_share_waits_for_it_or_for_the_operator()
    {
        var (backup, key) = (Path.Combine(Folder, "backup"), await WriteKeyFileAsync());
        using var cluster = await TestCluster.StartAsync(1, "--backup-to", backup, key);
        var node = cluster.Nodes[0];
        await WhenUploadedAsync(node);
        await SecretAccess.PutAsync(node.ClientUrl, "before", "text");
        node.Kill();
        Directory.Move(backup, backup + ".share");
        Directory.CreateDirectory(backup);
        var check = await TryKvNodeAsync(
            "check", "--data-dir", node.DataDirectory, "--backup-to", backup, key,
            "--listen-client-urls", node.ClientUrl,
            "--advertise-client-urls", node.ClientUrl, "--listen-peer-urls", node.PeerUrl, "--initial-advertise-peer-urls", node.PeerUrl);
        Assert.Contains(Missing, check.Output + check.Error, StringComparison.Ordinal);
        await node.Start().WhenReadyAsync();
        await WhenMissingAsync(node);
        await EtcdCtl.RunAsync(cluster.Endpoints, "put", "during", "2");
        await Eventually.Holds(() => node.Process!.Log.Contains(Missing, StringComparison.Ordinal), "the log has the problem");
        using var http = new HttpClient();
        Assert.Matches(@"(?m)^kv_backup_age_seconds [0-9.]*[1-9]", await http.GetStringAsync($"{node.ClientUrl}/metrics"));
        Assert.Contains("the latest restorable point is ", await http.GetStringAsync($"{node.ClientUrl}/readyz?verbose"), StringComparison.Ordinal);

        // This fails unless the mount point is empty.
        Directory.Delete(backup);
        Directory.Move(backup + ".share", backup);
        await WhenUploadedAsync(node);
        Assert.Contains(
            "ok: the log and all snapshots (1)", await KvNodeAsync("backup", "verify", backup, key));
        Assert.Contains(
            "\"count\":\"2\"", await KvNodeAsync("backup", "keys", backup, key), StringComparison.Ordinal);
        Assert.Contains("already contains a backup", (await TryKvNodeAsync("backup", "init", backup)).Error, StringComparison.Ordinal);
        Assert.Contains(
            "\"hasBackup\":true", (await TryKvNodeAsync("backup", "init", backup, "-w=json")).Output);
        Assert.Matches(@"^cluster \w+, revision \d+ of ", await KvNodeAsync("backup", "status", backup, key));

        Directory.Move(backup, backup + ".deleted");
        await WhenMissingAsync(node);
        await KvNodeAsync("backup", "init", backup);
        await WhenUploadedAsync(node);
        Assert.Contains(
            "\"count\":\"2\"", await KvNodeAsync("backup", "keys", backup, key), StringComparison.Ordinal);
        using var restored = await RestoreAsync("--from", backup, key);
        Assert.Equal("text", await SecretAccess.ReadAsync(restored.ClientUrl, "before"));
    }

    /// <summary>The values have three times the size of the memory that the commands may use. One half is in a snapshot, the other in
    /// the log.</summary>
    [Fact]
    public async Task A_backup_larger_than_memory_is_verified_and_restored()
    {
        const int count = 400;
        var backup = Path.Combine(Folder, "backup");
        using var cluster = await TestCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        await PutLargeAsync(0);
        node.Kill();
        await node.Start("--backup-to", backup).WhenReadyAsync();
        await WhenUploadedAsync(node);
        await PutLargeAsync(count / 2);
        await WhenUploadedAsync(node);
        node.Kill();

        Assert.Contains("ok: ", await KvNodeAsync("backup", "verify", backup), StringComparison.Ordinal);
        using var restored = await RestoreAsync("--from", backup);
        using var client = new Client(restored.ClientUrl);
        for (var i = 0; i < count; i++)
        {
            var found = await client.Kv.RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8($"{i}") });
            Assert.Equal(LargeValue(i), Assert.Single(found.Kvs).Value);
        }

        var file = Path.Combine(Folder, "kv.db");
        await KvNodeAsync("snapshot", "restore", "--from", backup, "--to-file", file);
        Assert.Contains($"{count} keys", await KvNodeAsync("snapshot", "restore", file, "--data-dir", Path.Combine(Folder, "again")), StringComparison.Ordinal);
        File.Delete(file);
        Assert.Empty(Directory.EnumerateFiles(Folder));

        async Task PutLargeAsync(int first)
        {
            using var client = new Client(node.ClientUrl);
            for (var i = first; i < first + (count / 2); i++)
            {
                await client.Kv.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8($"{i}"), Value = LargeValue(i) });
            }
        }

        static ByteString LargeValue(int number)
        {
            var value = new byte[1_000_000];
            MemoryMarshal.Cast<byte, int>(value.AsSpan()).Fill(number);
            return UnsafeByteOperations.UnsafeWrap(value);
        }
    }

    /// <summary>Both clusters have the same id, because they were created with the same flags.</summary>
    [Fact]
    public async Task Another_cluster_cannot_use_the_same_destination()
    {
        var backup = Path.Combine(Folder, "backup");
        using var cluster = await TestCluster.StartAsync(1, "--backup-to", backup);
        var node = cluster.Nodes[0];
        await WhenUploadedAsync(node);
        node.Kill();
        node.Wipe();
        await node.Start().WhenReadyAsync();
        for (var i = 0; i < 20; i++)
        {
            await EtcdCtl.RunAsync(cluster.Endpoints, "put", "k", $"{i}");
        }

        await Eventually.Holds(
            async () => ((string)(await StatusAsync(node))!["problem"]!).Contains("has the backup of another cluster", StringComparison.Ordinal),
            "the second cluster is refused");
        Assert.DoesNotContain("uploaded to", node.Process!.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_file_contains_no_other_points_in_time()
    {
        var refused = await TryKvNodeAsync("snapshot", "restore", "kv.db", "--at", "2026-12-22T13:05:00Z");

        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("--at, --revision, --list, --to-file and --backup-key-file require --from", refused.Error, StringComparison.Ordinal);
    }
}
