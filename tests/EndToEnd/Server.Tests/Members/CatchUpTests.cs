using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Tests with full-size data: a member that missed more entries than the log still contains, and directories that must
/// not grow forever.</summary>
[Trait("Tier", "faults")]
public sealed class CatchUpTests
{
    private static readonly ParallelOptions Parallelism = new() { MaxDegreeOfParallelism = 128 };

    [Fact]
    [Trait("Tier", "ci")]
    public async Task A_follower_behind_the_log_comes_back_through_a_snapshot_while_writes_go_on()
    {
        using var cluster = await TestCluster.StartAsync(3, "--snapshot-count", "1000");
        var leader = await cluster.LeaderAsync();
        await FillAsync(leader, keys: 200_000, valueBytes: 256);
        var follower = cluster.Nodes.First(n => n != leader);
        follower.Kill();
        var writer = new Writer(
            [.. cluster.Nodes.Where(n => n != follower).Select(n => n.ClientUrl)], "k/", clients: 16, valueBytes: 4_096);
        await using (writer)
        {
            // More entries than the leader keeps in memory for slow followers.
            await writer.WaitForMoreAsync(12_000);
            await follower.Start().WhenReadyAsync();
            await writer.WaitForMoreAsync(500);
        }

        await DurabilityTests.AssertSame(cluster);
        await follower.Process!.WhenLoggedAsync("snapshot received from");
        using var client = new Client(follower.ClientUrl);
        var found = await client.ReadAllAsync("k/");
        Assert.All(writer.Acknowledged, write => Assert.Equal(write.Value, found.GetValueOrDefault(write.Key)));
        Assert.Equal(200_000, (await client.ReadAllAsync("fill/")).Count);
    }

    /// <summary>The leader keeps only 50 entries in memory, and clients write more than that during any snapshot.</summary>
    [Fact]
    [Trait("Tier", "interop")]
    public async Task Members_of_a_large_store_catch_up_from_the_log_on_disk()
    {
        using var cluster = await TestCluster.StartAsync(1, Elections.Rare, "--snapshot-catchup-entries", "1");
        var (leader, joiner) = (cluster.Nodes[0], cluster.PlanJoiner());
        using var client = new Client(leader.ClientUrl);
        var value = ByteString.CopyFrom(new byte[1_000_000]);
        for (var i = 0; i < 280; i++)
        {
            await client.Kv.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8($"large/{i}"), Value = value });
        }

        var writer = new Writer([leader.ClientUrl], "k/");
        await using (writer)
        {
            await Membership.AddAsync(leader.ClientUrl, joiner);
            await joiner.Start().WhenReadyAsync();
            joiner.Kill();
            await writer.WaitForMoreAsync(1_000);
            await joiner.Start().WhenReadyAsync();
        }

        await Membership.PromoteAsync(leader.ClientUrl, joiner);
        await DurabilityTests.AssertSame(cluster);
        using var http = new HttpClient();
        Assert.Contains("sending the log from index", leader.Process!.Log, StringComparison.Ordinal);
        Assert.Equal(1, (await Scrape.OfAsync(http, leader.ClientUrl)).Sum("etcd_network_snapshot_send_success"));
    }

    [Fact]
    public async Task Log_and_snapshot_directories_stay_bounded_under_overwrites()
    {
        using var cluster = await TestCluster.StartAsync(1, "--snapshot-count", "2000");
        using var client = new Client(cluster.Nodes[0].ClientUrl);
        var size = 0L;
        for (var round = 0; round < 10; round++)
        {
            await OverwriteAsync(client, keys: 100, times: 4_000, valueBytes: 6_400);
            await client.Kv.CompactAsync(new CompactionRequest { Revision = await client.RevisionAsync() });
            size = Math.Max(size, SizeOf(cluster.Nodes[0], "wal") + SizeOf(cluster.Nodes[0], "snap"));
        }

        // 256 MB of values were written, of which 640 KB remain. A log segment takes 64 MiB.
        Assert.InRange(size, 1, 512L << 20);
        await Eventually.Holds(
            () => Task.FromResult(
                SizeOf(cluster.Nodes[0], "snap") < 64L << 20 && SizeOf(cluster.Nodes[0], "wal") < 256L << 20),
            "old segments and snapshots are deleted");
    }

    private static long SizeOf(Node node, string part) =>
        new DirectoryInfo(Path.Combine(node.DataDirectory, "member", part)).EnumerateFiles().Sum(f => f.Length);

    private static async Task FillAsync(Node node, int keys, int valueBytes)
    {
        using var client = new Client(node.ClientUrl);
        var value = ByteString.CopyFrom(new byte[valueBytes]);
        await Parallel.ForEachAsync(
            Enumerable.Range(0, keys / 100),
            Parallelism,
            async (batch, token) =>
            {
                var txn = new TxnRequest();
                for (var i = 0; i < 100; i++)
                {
                    var key = ByteString.CopyFromUtf8($"fill/{(batch * 100) + i}");
                    txn.Success.Add(new RequestOp { RequestPut = new PutRequest { Key = key, Value = value } });
                }

                await Eventually.Holds(() => IsWrittenAsync(client, txn, token), "a write");
            });
    }

    /// <summary>Returns false if the leader changed during the call, which can happen on a busy machine.</summary>
    private static async Task<bool> IsWrittenAsync(Client client, TxnRequest txn, CancellationToken token)
    {
        try
        {
            await client.Kv.TxnAsync(txn, cancellationToken: token);
            return true;
        }
        catch (RpcException lost) when (lost.StatusCode == StatusCode.Unavailable)
        {
            return false;
        }
    }

    private static async Task OverwriteAsync(Client client, int keys, int times, int valueBytes)
    {
        var value = ByteString.CopyFrom(new byte[valueBytes]);
        await Parallel.ForEachAsync(
            Enumerable.Range(0, times),
            Parallelism,
            async (i, token) => await client.Kv.PutAsync(
                new PutRequest { Key = ByteString.CopyFromUtf8($"k{i % keys}"), Value = value }, cancellationToken: token));
    }
}
