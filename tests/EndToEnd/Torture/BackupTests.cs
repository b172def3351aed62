// Destroys a cluster under load, restores it from its backup to many points in time, and checks that each restored state is what
// a client would have read at that moment.
using System.Globalization;
using System.Text.RegularExpressions;
using Checking;
using Etcdserverpb;
using Google.Protobuf;
using Harness;
using Torture.Workload;
using Xunit;

namespace Torture;

public sealed partial class BackupTests : IDisposable
{
    private const int RestoreCount = 20;

    /// <summary>How long before each second its read begins.</summary>
    private static readonly TimeSpan Early = TimeSpan.FromMilliseconds(20);

    /// <summary>For each second, a read of all keys that a client could have made. The restored states are its responses. With it,
    /// a time of the history just after the second began.</summary>
    private readonly Dictionary<long, (Operation Read, long Begun)> _reads = [];

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-backup-").FullName;

    private string Backup => Path.Combine(_directory, "backup");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task A_destroyed_cluster_is_restored_to_any_second_as_its_clients_saw_it()
    {
        var seed = TestSeed.Value;
        var history = new History();
        var destroyed = await RunAndDestroyAsync(history, new Random(seed));

        var latest = await RestoreAsync();
        Assert.True(destroyed - latest.Second <= 10, $"{destroyed - latest.Second} seconds are missing");
        await Parallel.ForEachAsync(_reads, new ParallelOptions { MaxDegreeOfParallelism = 2 }, async (second, _) =>
        {
            var (read, begun) = second.Value;
            (read.Outcome, read.Reply) = (Outcome.Ok, await ReadAsync("--at", Text(second.Key)));
            Assert.DoesNotContain(history.Operations, later => later.CallTime > begun && later.Reply is PutReply put && put.Revision <= read.Reply.Revision);
        });

        var report = HistoryCheck.Run(history);
        Assert.True(report.IsGood, $"seed {seed}: {report}");
        Assert.True(report.Revisions > 1_000, report.ToString());
    }

    /// <summary>Returns the second in which all members and their data were destroyed.</summary>
    private async Task<long> RunAndDestroyAsync(History history, Random random)
    {
        using var cluster = await TestCluster.StartAsync(3, "--backup-to", Backup, "--backup-snapshot-interval", "8s");
        await Eventually.Holds(
            () => Directory.Exists(Path.Combine(Backup, "snapshots")) && Directory.EnumerateFiles(Path.Combine(Backup, "snapshots")).Any(),
            "the first snapshot is in the backup");
        var clients = cluster.Nodes.Select(node => new Client(node.ClientUrl)).ToArray();
        var context = new WorkloadContext(history, [.. cluster.Nodes.Zip(clients, (node, client) => new Endpoint(node.Name, client))]);
        using var load = new Load(context, random, new LoadSize(Keys: 6, Leases: 1, Locks: 1, Followers: 1, RandomWatchers: 0));
        while (_reads.Count < RestoreCount)
        {
            await RecordSecondAsync(history, clients[0]);
        }

        // The last seconds may be missing in the backup.
        await Task.Delay(TimeSpan.FromSeconds(10));
        foreach (var node in cluster.Nodes)
        {
            node.Kill();
            node.Wipe();
        }

        var destroyed = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        await load.EndWorkAsync();
        await load.EndWatchesAsync();
        Array.ForEach(clients, client => client.Dispose());
        return destroyed;
    }

    /// <summary>Restores the latest state, starts a new cluster with it, and compares its keys with those in the backup.</summary>
    private async Task<(long Second, long Revision)> RestoreAsync()
    {
        var ports = Ports.Free(2);
        using var node = new Node("restored", _directory, "http", ports[0], ports[1], $"restored=http://127.0.0.1:{ports[1]}");
        var output = await Command.RunAsync(
            Tools.KvNode, "snapshot", "restore", "--from", Backup, "--name", node.Name, "--data-dir", node.DataDirectory,
            "--bump-revision=0",
            "--initial-cluster", $"{node.Name}={node.PeerUrl}", "--initial-advertise-peer-urls", node.PeerUrl);
        var parts = Summary().Match(output);
        Assert.True(parts.Success, output);
        var revision = long.Parse(parts.Groups[2].Value, CultureInfo.InvariantCulture);
        await node.Start().WhenReadyAsync();
        using var client = new Client(node.ClientUrl);
        // Leases may expire while the new cluster runs, so read the restored revision.
        var served = MessageMapping.Of(await client.Kv.RangeAsync(MessageMapping.Of(new ReadRange(KeyRange.All, revision))));
        Assert.Equal((await ReadAsync()).Rows, served.Rows);
        return (DateTimeOffset.Parse(parts.Groups[1].Value, CultureInfo.InvariantCulture).ToUnixTimeSeconds(), revision);
    }

    /// <summary>Reads all keys from the backup.</summary>
    private async Task<ReadReply> ReadAsync(params string[] point) =>
        MessageMapping.Of(JsonParser.Default.Parse<RangeResponse>(await Command.RunAsync(Tools.KvNode, ["backup", "keys", Backup, .. point])));

    /// <summary>Records a read that is in progress when the next second begins. It has no response yet.</summary>
    private async Task RecordSecondAsync(History history, Client client)
    {
        var next = DateTimeOffset.FromUnixTimeSeconds((DateTimeOffset.UtcNow + Early).ToUnixTimeSeconds() + 1);
        await Task.Delay(TimeSpan.FromTicks(Math.Max(0, (next - Early - DateTimeOffset.UtcNow).Ticks)));
        var read = history.Call(0, new ReadRange(KeyRange.All), WorkloadContext.Now, $"backup at {Text(next.ToUnixTimeSeconds())}");
        var isInTime = DateTimeOffset.UtcNow < next;
        SpinWait.SpinUntil(() => DateTimeOffset.UtcNow >= next);
        var begun = WorkloadContext.Now;

        // The backup includes writes that were in the leader's log by now, but not yet committed. The read lasts until they are.
        await Eventually.Holds(() => TryCommitAsync(client), "the log is committed");
        history.Fail(read, "not restored", WorkloadContext.Now);
        if (isInTime)
        {
            _reads.Add(next.ToUnixTimeSeconds(), (read, begun));
        }
    }

    /// <summary>Commits an entry that changes nothing.</summary>
    private static async Task<bool> TryCommitAsync(Client client)
    {
        try
        {
            await client.Kv.DeleteRangeAsync(new DeleteRangeRequest { Key = ByteString.CopyFromUtf8("no such key") });
            return true;
        }
        catch (Grpc.Core.RpcException)
        {
            return false;
        }
    }

    private static string Text(long second) =>
        DateTimeOffset.FromUnixTimeSeconds(second).ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture);

    [GeneratedRegex("as of (\\S+) into .*: revision ([0-9]+),")]
    private static partial Regex Summary();
}
