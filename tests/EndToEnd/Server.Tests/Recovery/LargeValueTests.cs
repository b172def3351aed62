using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Harness;
using Xunit;

namespace ServerTests.Recovery;

/// <summary>Tests members whose snapshots refer to large values in other files, when they are killed and when these files are
/// damaged.</summary>
[Trait("Tier", "faults")]
public sealed partial class LargeValueTests
{
    private const int Keys = 40;
    private const int ValueBytes = 20_000;

    /// <summary>Many snapshots, so that nearly all values are in files after a restart.</summary>
    private static readonly string[] Flags = ["--snapshot-count", "5", "--snapshot-catchup-entries", "5"];

    private static readonly string[] NothingInMemory = ["--value-memory-bytes=0", "--value-batch-bytes=16K"];

    [Fact]
    [Trait("Tier", "ci")]
    public async Task Clients_do_not_notice_damaged_values_because_other_members_have_them()
    {
        using var cluster = await TestCluster.StartAsync(3, Flags);
        using var writer = new Client(cluster.Nodes[0].ClientUrl);
        await PutAllAsync(writer, 'a');
        var node = cluster.Nodes[2];
        await RestartAsync(node);
        await cluster.WhenAppliedAsync();

        Damage(node, content => content.Write(new byte[content.Length]));

        await ReadAllAsync(node, 'a');
        await node.Process!.WhenLoggedAsync("is damaged");

        // The next changes move the values to new files.
        await PutAllAsync(writer, 'b');
        node.Kill();
        Directory.Delete(ValuesOf(node), recursive: true);
        await node.Start().WhenReadyAsync();
        await ReadAllAsync(node, 'b');
    }

    [Fact]
    public async Task Values_that_no_member_has_are_errors_until_they_are_written_again()
    {
        using var cluster = await TestCluster.StartAsync(1, Flags);
        var node = cluster.Nodes[0];
        using var client = new Client(node.ClientUrl);
        await PutAllAsync(client, 'a');
        await RestartAsync(node);
        await client.Kv.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8("small"), Value = ByteString.CopyFromUtf8("value") });
        await PutAllAsync(client, 'b');
        node.Kill();
        Damage(node, content => content.SetLength(0));

        await node.Start().WhenReadyAsync();

        Assert.Contains(".values is missing or too short", node.Process!.Log, StringComparison.Ordinal);
        var old = new RangeRequest { Key = Key(0), Revision = Keys + 1 };
        var error = await Assert.ThrowsAsync<RpcException>(async () => await client.Kv.RangeAsync(old));
        Assert.Equal(StatusCode.DataLoss, error.StatusCode);
        Assert.Equal("value", (await client.Kv.RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("small") })).Kvs[0].Value.ToStringUtf8());
        await PutAllAsync(client, 'c');
        await ReadAllAsync(node, 'c');
    }

    [Fact]
    public async Task Every_request_that_needs_a_lost_value_reports_the_loss()
    {
        using var cluster = await TestCluster.StartAsync(1, Flags);
        var node = cluster.Nodes[0];
        using var client = new Client(node.ClientUrl);
        // Elections see the oldest key below their name as the leader.
        var (key, end) = (ByteString.CopyFromUtf8("seat/1"), ByteString.CopyFromUtf8("seat0"));
        await client.Kv.PutAsync(new PutRequest { Key = key, Value = Value(0, 'a') });
        await PutAllAsync(client, 'a');
        await node.Process!.WhenLoggedAsync("snapshot written");
        await RestartAsync(node);
        Damage(node, content => content.Write(new byte[content.Length]));

        var (first, stop, name) = (key.ToBase64(), end.ToBase64(), ByteString.CopyFromUtf8("seat").ToBase64());
        var sorted = $$"""{"key":"{{first}}","range_end":"{{stop}}","keys_only":true,"sort_target":"VALUE"}""";
        var compare = $$"""{"key":"{{first}}","target":"VALUE","result":"LESS","value":"{{name}}"}""";
        var put = $$$"""{"request_put":{"key":"{{{name}}}"}}""";
        (string Path, string Body)[] requests =
        [
            ("/v3/kv/range", sorted),
            ("/v3/kv/txn", $$"""{"success":[{"request_range":{{sorted}}}]}"""),
            ("/v3/kv/txn", $$"""{"success":[{{put}},{"request_range":{{sorted}}}]}"""),
            ("/v3/kv/txn", $$"""{"compare":[{{compare}}]}"""),
            ("/v3/kv/txn", $$"""{"compare":[{{compare}}],"success":[{{put}}]}"""),
            ("/v3/kv/txn", $$$"""{"success":[{"request_txn":{"compare":[{{{compare}}}]}}]}"""),
            ("/v3/election/leader", $$"""{"name":"{{name}}"}"""),
            ("/v3/maintenance/snapshot", "{}"),
            ("/console/api/search", $$"""{"key":"{{first}}","rangeEnd":"{{stop}}","text":"{{stop}}","inValues":true,"limit":1}"""),
        ];
        using var http = new HttpClient();
        foreach (var (path, body) in requests)
        {
            using var response = await http.PostAsync(new Uri(node.ClientUrl + path), new StringContent(body, null, "application/json"));
            var error = await response.Content.ReadAsStringAsync();
            Assert.True(error.Contains("no other member returned it", StringComparison.Ordinal), $"{path} {body}: {error}");
        }
    }

    [Fact]
    public async Task A_node_that_has_lost_all_value_files_still_takes_snapshots()
    {
        using var cluster = await TestCluster.StartAsync(1, Flags);
        var node = cluster.Nodes[0];
        await MoveAllToFilesAsync(node);
        Directory.Delete(ValuesOf(node), recursive: true);
        await node.Start().WhenReadyAsync();

        await PutUntilSnapshotAsync(node);

        Assert.DoesNotContain("fatal", node.Process!.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_backup_that_needs_a_lost_value_fails_without_stopping_the_node()
    {
        using var cluster = await TestCluster.StartAsync(1, Flags);
        var node = cluster.Nodes[0];
        await MoveAllToFilesAsync(node);
        Damage(node, content => content.Write(new byte[content.Length]));
        var backup = Path.Combine(cluster.Directory, "backup");

        await node.Start("--backup-to", backup).WhenLoggedAsync("no other member returned it");

        await node.Process!.WhenReadyAsync();
        using var writer = new Client(node.ClientUrl);
        await PutAllAsync(writer, 'c');
        await writer.Kv.CompactAsync(new CompactionRequest { Revision = await writer.RevisionAsync() });
        await Eventually.Holds(
            async () => (await Command.TryAsync(Tools.KvNode, "backup", "verify", backup)).ExitCode == 0, "the backup works without the lost values");
    }

    [Fact]
    public async Task A_node_starts_with_a_log_that_is_larger_than_its_memory()
    {
        const int Count = 700;
        const int Bytes = 1_000_000;
        using var cluster = await TestCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        using var client = new Client(node.ClientUrl);
        // No snapshot can be written, so the log keeps all entries.
        var snapshots = Path.Combine(node.DataDirectory, "member", "snap");
        Directory.Move(snapshots, snapshots + ".away");
        for (var i = 0; i < Count; i++)
        {
            await client.Kv.PutAsync(new PutRequest { Key = Key(i), Value = Large(i) });
        }

        node.Kill();
        Directory.Move(snapshots + ".away", snapshots);
        node.Environment["DOTNET_GCHeapHardLimit"] = "20000000"; // 512 MiB
        await node.Start().WhenReadyAsync();

        using var reader = new Client(node.ClientUrl);
        for (var i = 0; i < Count; i++)
        {
            Assert.True(Large(i) == (await reader.Kv.RangeAsync(new RangeRequest { Key = Key(i) })).Kvs[0].Value, $"key {i} has another value");
        }

        await node.Process!.WhenLoggedAsync("snapshot written");

        static ByteString Large(int number) => ByteString.CopyFromUtf8($"{number}".PadLeft(Bytes));
    }

    /// <summary>No reader may keep its pin.</summary>
    [Fact]
    public async Task The_files_of_deleted_values_disappear_after_they_were_read()
    {
        using var cluster = await TestCluster.StartAsync(1, Flags);
        var node = cluster.Nodes[0];
        using var client = new Client(node.ClientUrl);
        await PutAllAsync(client, 'a');
        await RestartAsync(node);
        var files = Directory.GetFiles(ValuesOf(node));
        Assert.NotEmpty(files);
        foreach (var file in files)
        {
            // Other threads read the values that are not in the page cache.
            await Command.RunAsync("dd", $"of={file}", "oflag=nocache", "conv=notrunc,fdatasync", "count=0");
        }

        await ReadAllAsync(node, 'a');
        using var reader = new Client(node.ClientUrl);
        var all = ByteString.CopyFrom(0);
        using var watch = reader.Watch.Watch();
        await watch.RequestStream.WriteAsync(new WatchRequest
        {
            CreateRequest = new WatchCreateRequest { Key = all, RangeEnd = all, StartRevision = 1, PrevKv = true },
        });
        await reader.HashAsync();
        await reader.Kv.RangeAsync(new RangeRequest { Key = all, RangeEnd = all, SortTarget = RangeRequest.Types.SortTarget.Value });
        var revision = (await reader.Kv.DeleteRangeAsync(new DeleteRangeRequest { Key = all, RangeEnd = all, PrevKv = true })).Header.Revision;
        while (await watch.ResponseStream.MoveNext(CancellationToken.None) && watch.ResponseStream.Current.Events.All(change => change.Kv.ModRevision < revision))
        {
        }

        await reader.Kv.CompactAsync(new CompactionRequest { Revision = revision, Physical = true });
        await Eventually.Holds(
            async () =>
            {
                await PutAllAsync(reader, 'b');
                await reader.Maintenance.DefragmentAsync(new DefragmentRequest());
                return !files.Any(File.Exists);
            },
            "the files are deleted");
    }

    private static async Task RestartAsync(Node node)
    {
        node.Kill();
        await node.Start().WhenReadyAsync();
    }

    /// <summary>Writes all keys, and kills the node once its snapshot refers to files for all of their values.</summary>
    private static async Task MoveAllToFilesAsync(Node node)
    {
        using var client = new Client(node.ClientUrl);
        await PutAllAsync(client, 'a');
        // The first snapshot may have begun before the last put. A start moves the values in its snapshot to files.
        await PutUntilSnapshotAsync(node);
        await PutUntilSnapshotAsync(node);
        await RestartAsync(node);
        await PutUntilSnapshotAsync(node);
        node.Kill();
    }

    /// <summary>Writes values that stay in memory.</summary>
    private static async Task PutUntilSnapshotAsync(Node node)
    {
        using var client = new Client(node.ClientUrl);
        int Count() => node.Process!.Log.AsSpan().Count("snapshot written");
        for (var before = Count(); Count() == before;)
        {
            await client.Kv.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8("small"), Value = ByteString.CopyFrom(new byte[1_000]) });
        }
    }

    private static string ValuesOf(Node node) => Path.Combine(node.DataDirectory, "member", "values");

    private static void Damage(Node node, Action<FileStream> change)
    {
        var files = Directory.GetFiles(ValuesOf(node));
        Assert.NotEmpty(files);
        foreach (var path in files)
        {
            using var content = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            change(content);
        }
    }

    private static async Task PutAllAsync(Client client, char letter)
    {
        for (var i = 0; i < Keys; i++)
        {
            await client.Kv.PutAsync(new PutRequest { Key = Key(i), Value = Value(i, letter) });
        }
    }

    private static async Task ReadAllAsync(Node node, char letter)
    {
        using var client = new Client(node.ClientUrl);
        for (var i = 0; i < Keys; i++)
        {
            var reply = await client.Kv.RangeAsync(new RangeRequest { Key = Key(i), Serializable = true });
            Assert.Equal(Value(i, letter), reply.Kvs[0].Value);
        }
    }

    private static ByteString Key(int number) => ByteString.CopyFromUtf8($"k{number:00}");

    private static ByteString Value(int number, char letter) => ByteString.CopyFromUtf8($"{number}".PadLeft(ValueBytes, letter));
}
