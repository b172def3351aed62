// Upgrades a cluster of an older release member by member, and goes back through a snapshot. Members miss so many writes while
// they are down that they need a snapshot, so snapshots with large values travel between the releases in both directions.
using System.Globalization;
using Etcdserverpb;
using Google.Protobuf;
using Harness;

namespace Bench.Scenarios;

internal sealed class RollingUpgrade(TestCluster cluster)
{
    /// <summary>Together more than the values that a member keeps in memory.</summary>
    private const int ValuesPerRound = 100;

    private const int ValueBytes = 900_000;

    private int _written;

    /// <param name="old">The program of the older release.</param>
    public static async Task<int> RunAsync(string old)
    {
        using var cluster = TestCluster.Plan(3, Elections.AsShipped, "--snapshot-count", "20", "--snapshot-catchup-entries", "5");
        var test = new RollingUpgrade(cluster);
        var (first, second, third) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        Array.ForEach(cluster.Nodes, node => node.Program = old);
        await cluster.StartAllAsync();
        await test.RestartAsync(first, program: null, leader: second, "the first member is upgraded and gets a snapshot from an old one");
        RequireSnapshot(first);
        await test.RestartAsync(third, old, leader: first, "an old member gets a snapshot from a new one");
        RequireSnapshot(third);
        // The store is now so large that members may catch up from the log instead.
        await test.RestartAsync(second, program: null, leader: first, "the second member is upgraded");
        await test.RestartAsync(third, program: null, leader: second, "the last member is upgraded");
        await test.DowngradeAsync(old);
        await test.WipeMajorityAsync();
        return 0;
    }

    private static ByteString Key(int number) => ByteString.CopyFromUtf8(number.ToString("00000", CultureInfo.InvariantCulture));

    private static ByteString Value(int number)
    {
        var bytes = new byte[ValueBytes];
        new Random(number).NextBytes(bytes);
        return ByteString.CopyFrom(bytes);
    }

    private static void Require(bool holds, string what)
    {
        if (!holds)
        {
            throw new InvalidOperationException($"expected: {what}");
        }
    }

    private static void RequireSnapshot(Node node) =>
        Require(node.Process!.Log.Contains("snapshot received", StringComparison.Ordinal), $"{node.Name} received a snapshot");

    private async Task RestartAsync(Node node, string? program, Node leader, string title)
    {
        await EtcdCtl.RunAsync(cluster.Endpoints, "move-leader", await Membership.IdOfAsync(cluster.Endpoints, leader));
        node.Kill();
        using var client = new Client(leader.ClientUrl);
        for (var end = _written + ValuesPerRound; _written < end; _written++)
        {
            await client.Kv.PutAsync(new PutRequest { Key = Key(_written), Value = Value(_written) });
        }

        node.Program = program;
        await node.Start().WhenReadyAsync();
        await CheckAsync(node, leader);
        Console.WriteLine($"ok: {title}");
    }

    private async Task DowngradeAsync(string old)
    {
        var (file, directory) = (Path.Combine(cluster.Directory, "store.db"), Path.Combine(cluster.Directory, "downgraded"));
        await Command.RunAsync(Tools.KvNode, "snapshot", "save", file, "--endpoints", cluster.Nodes[0].ClientUrl);
        await Command.RunAsync(old, "snapshot", "restore", file, "--data-dir", directory);
        using var server = await SingleServer.StartAsync(old, directory);
        await CheckValuesAsync(server.Client);
        Console.WriteLine("ok: the old release restores a snapshot of the new one");
    }

    private async Task WipeMajorityAsync()
    {
        var (survivor, wiped) = (cluster.Nodes[0], cluster.Nodes[1..]);
        await Rosters.WhenSavedAsync(cluster.Nodes);
        Array.ForEach(cluster.Nodes, node => node.Kill());
        Array.ForEach(wiped, node => node.Wipe());
        await Task.WhenAll(wiped.Select(node => node.Start().WhenReadyAsync()));
        await Rosters.WhenSavedAsync(wiped);
        await survivor.Start().WhenExitedAsync();
        Require(survivor.Process!.Log.Contains("different history", StringComparison.Ordinal), "the survivor reports another history");
        await survivor.Start("--force-new-cluster").WhenReadyAsync();
        using var client = new Client(survivor.ClientUrl);
        await CheckValuesAsync(client);
        Console.WriteLine("ok: an upgraded member rejects a cluster of two wiped members, and keeps its data");
    }

    private async Task CheckAsync(Node node, Node leader)
    {
        using var client = new Client(node.ClientUrl);
        using var other = new Client(leader.ClientUrl);
        await CheckValuesAsync(client);
        var request = new HashKVRequest { Revision = await client.RevisionAsync() };
        Require(
            (await client.Maintenance.HashKVAsync(request)).Hash == (await other.Maintenance.HashKVAsync(request)).Hash,
            $"{node.Name} has the hash of the leader");
    }

    private async Task CheckValuesAsync(Client client)
    {
        for (var i = 0; i < _written; i++)
        {
            var reply = await client.Kv.RangeAsync(new RangeRequest { Key = Key(i) });
            Require(reply.Kvs is [var row] && row.Value == Value(i), $"key {i} has its value");
        }
    }
}
