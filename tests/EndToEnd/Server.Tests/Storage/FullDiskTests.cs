// A disk fills up under a node: writes are refused while there is still some space, reads keep working, no data is lost, and the
// node recovers when space is available again. The test uses a small file system of each type, because they need the remaining
// space for different purposes: XFS and ext4 for file names, btrfs for overwriting.
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Harness;
using Xunit;

namespace ServerTests;

[Trait("Tier", "system")]
public sealed class FullDiskTests : IDisposable
{
    private const int ValueBytes = 1_000_000;

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-full-disk-").FullName;
    private readonly int[] _ports = Ports.Free(2);
    private SmallDisk? _disk;

    public void Dispose()
    {
        _disk?.Dispose();
        Directory.Delete(_directory);
    }

    [Fact]
    public async Task Writes_through_the_leader_leave_the_followers_room_to_delete_and_compact()
    {
        _disk = await SmallDisk.MountAsync("ext4", _directory, bytes: 1L << 30);
        using var cluster = TestCluster.Plan(2);
        var (leader, follower) = (cluster.Nodes[0], cluster.Nodes[1]);
        await Task.WhenAll(leader.Start().WhenReadyAsync(), follower.Start("--data-dir", Path.Combine(_directory, "data")).WhenReadyAsync());
        await EtcdCtl.RunAsync(cluster.Endpoints, "move-leader", await Membership.IdOfAsync(cluster.Endpoints, leader));
        await WhenTheNextSegmentIsReservedAsync();
        await Command.RunAsync("fallocate", "-l", $"{new DriveInfo(_directory).AvailableFreeSpace - (250 << 20)}", Path.Combine(_directory, "other"));
        using var client = new Client(leader.ClientUrl);
        using var http = new HttpClient();
        await Eventually.Holds(
            async () => (await Scrape.OfAsync(http, leader.ClientUrl))["etcd_server_quota_backend_bytes"] < 250 << 20, "the leader reports the limit");

        var value = ByteString.CopyFrom(new byte[ValueBytes]);
        var refusal = await Assert.ThrowsAsync<RpcException>(async () =>
        {
            for (var i = 0; i < 500; i++)
            {
                await client.Kv.PutAsync(new PutRequest { Key = KeyOf(i), Value = value });
            }
        });
        Assert.Equal("etcdserver: mvcc: database space exceeded", refusal.Status.Detail);
        await leader.Process!.WhenLoggedAsync($"the disk is full on {follower.Name}");

        var deleted = await client.Kv.DeleteRangeAsync(new DeleteRangeRequest { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0) });
        await client.Kv.CompactAsync(new CompactionRequest { Revision = deleted.Header.Revision });
        await Eventually.Holds(async () => (await EtcdCtl.TryAsync(leader.ClientUrl, "put", "k", "v")).ExitCode == 0, "writes resume");
    }

    [Fact]
    public async Task Small_values_may_fill_more_than_a_seventh_of_the_disk()
    {
        _disk = await SmallDisk.MountAsync("ext4", _directory, bytes: 1L << 30);
        using var node = Start("10000");
        await node.WhenReadyAsync();
        using var client = new Client(Url);
        var value = ByteString.CopyFrom(new byte[1_000]);
        foreach (var keys in Enumerable.Range(0, 172_000).Chunk(128))
        {
            await client.Kv.TxnAsync(new TxnRequest { Success = { keys.Select(i => new RequestOp { RequestPut = new() { Key = KeyOf(i), Value = value } }) } });
        }

        await AssertAllAsync(client, 172_000);
    }

    [Theory]
    [InlineData("ext4")]
    [InlineData("xfs")]
    [InlineData("btrfs")]
    public async Task Writes_are_refused_and_reads_go_on_until_there_is_room(string fileSystem)
    {
        _disk = await SmallDisk.MountAsync(fileSystem, _directory);
        var node = Start("1000000");
        try
        {
            await node.WhenReadyAsync();
            using var client = new Client(Url);
            var value = ByteString.CopyFrom(new byte[ValueBytes]);
            var acknowledged = 0;
            while (acknowledged < 5)
            {
                await client.Kv.PutAsync(new PutRequest { Key = KeyOf(acknowledged++), Value = value });
            }

            await WhenTheNextSegmentIsReservedAsync();
            await _disk.FillAsync();
            await FillLogDirectoryAsync();

            // Deletions may use the reserve. These fill the current segment, and continue in the next one.
            for (var i = 0; i < 14; i++)
            {
                await client.Kv.DeleteRangeAsync(new DeleteRangeRequest { Key = value });
            }

            await node.WhenLoggedAsync("the disk is full: cannot ");
            var refusal = await Assert.ThrowsAsync<RpcException>(
                async () =>
                    await client.Kv.PutAsync(new PutRequest { Key = KeyOf(acknowledged), Value = value }));
            Assert.Equal("etcdserver: mvcc: database space exceeded", refusal.Status.Detail);
            await AssertAllAsync(client, acknowledged);

            using var http = new HttpClient();
            using var health = await http.GetAsync($"{Url}/health");
            Assert.Contains("the disk is full", await health.Content.ReadAsStringAsync(), StringComparison.Ordinal);
            await client.Kv.DeleteRangeAsync(new DeleteRangeRequest { Key = KeyOf(--acknowledged) });

            // A restart has only this space available.
            node.Kill();
            node.Dispose();
            await _disk.FillAsync();
            node = Start("1000000");
            await node.WhenReadyAsync();
            await AssertAllAsync(client, acknowledged);
            await node.WhenLoggedAsync("the disk is full: cannot ");
            refusal = await Assert.ThrowsAsync<RpcException>(
                async () => await client.Kv.PutAsync(new PutRequest { Key = KeyOf(acknowledged), Value = value }));
            Assert.Equal("etcdserver: mvcc: database space exceeded", refusal.Status.Detail);

            _disk.Empty();
            await node.WhenLoggedAsync("disk space is available again");
            await Eventually.Holds(
                async () => (await http.GetAsync($"{Url}/health")).IsSuccessStatusCode, "it is healthy");
            await client.Kv.PutAsync(new PutRequest { Key = KeyOf(acknowledged), Value = value });
            acknowledged++;

            node.Kill();
            node.Dispose();
            node = Start("1000000");
            await node.WhenReadyAsync();
            await AssertAllAsync(client, acknowledged);
        }
        finally
        {
            node.Dispose();
        }
    }

    [Fact]
    public async Task A_snapshot_that_does_not_fit_costs_nothing_and_is_tried_again()
    {
        _disk = await SmallDisk.MountAsync("xfs", _directory);
        using var node = Start("10");
        await node.WhenReadyAsync();
        await WhenTheNextSegmentIsReservedAsync();
        using var client = new Client(Url);

        // Random values, which do not compress.
        var bytes = new byte[ValueBytes];
        new Random(1).NextBytes(bytes);
        var value = ByteString.CopyFrom(bytes);
        await client.Kv.PutAsync(new PutRequest { Key = KeyOf(0), Value = value });
        await _disk.FillAsync();

        await node.WhenLoggedAsync("cannot write a snapshot, will retry");
        Assert.DoesNotContain("No space left on device :", node.Log, StringComparison.Ordinal);
        Assert.False(node.HasExited);
        await AssertAllAsync(client, 1);

        _disk.Empty();
        await node.WhenLoggedAsync("snapshot written");
    }

    [Fact]
    public async Task A_small_volume_survives_overwrites_and_recovers_by_deleting_and_compacting()
    {
        _disk = await SmallDisk.MountAsync("ext4", _directory, bytes: 1L << 30);
        using var node = Start("10000", "--quota-backend-bytes=8G");
        await node.WhenReadyAsync();
        using var client = new Client(Url);
        using var http = new HttpClient();
        var (random, bytes) = (new Random(1), new byte[ValueBytes]);
        random.NextBytes(bytes);
        var value = ByteString.CopyFrom(bytes);
        async Task<long> PutAsync(int key) => (await client.Kv.PutAsync(new PutRequest { Key = KeyOf(key), Value = value })).Header.Revision;
        for (var i = 1; i <= 1_500; i++)
        {
            if (await PutAsync(random.Next(100)) is var revision && i % 100 == 0)
            {
                await client.Kv.CompactAsync(new CompactionRequest { Revision = revision });
            }
        }

        var refusal = await Assert.ThrowsAsync<RpcException>(async () =>
        {
            for (var i = 0; i < 1_100; i++)
            {
                await PutAsync(i);
            }
        });
        Assert.Equal("etcdserver: mvcc: database space exceeded", refusal.Status.Detail);

        var deleted = await client.Kv.DeleteRangeAsync(new DeleteRangeRequest { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0) });
        await client.Kv.CompactAsync(new CompactionRequest { Revision = deleted.Header.Revision });
        await Eventually.Holds(() => new DriveInfo(_directory).AvailableFreeSpace > 600L << 20, "the space returns");
        await Eventually.Holds(async () => (await http.GetAsync($"{Url}/health")).IsSuccessStatusCode, "the node is healthy");
        await PutAsync(0);
    }

    private string Url => $"http://127.0.0.1:{_ports[0]}";

    private string LogDirectory => Path.Combine(_directory, "data/member/wal");

    private ServerProcess Start(string snapshotCount, params string[] flags) => ServerProcess.Start(Tools.KvNode,
    [
        "--data-dir", Path.Combine(_directory, "data"), "--listen-client-urls", Url, "--advertise-client-urls", Url,
        "--listen-peer-urls", $"http://127.0.0.1:{_ports[1]}", "--snapshot-count", snapshotCount, .. flags,
    ]);

    private Task WhenTheNextSegmentIsReservedAsync() => Eventually.Holds(
        () =>
            Task.FromResult(
                new FileInfo(Path.Combine(LogDirectory, "next.tmp")) is { Exists: true, Length: > 16 << 20 }),
        "the next segment is reserved");

    /// <summary>Makes the next segment's file name need another block, by filling the directory's own space. Links only need
    /// space for their names: create long names first to be fast, then short ones.</summary>
    private async Task FillLogDirectoryAsync() => await Command.RunAsync("/bin/sh", "-c", """
        for name in "$(printf %0100d 0)" name; do
          i=10
          while [ $i -lt 60 ] && ln "$0/data/member/times" "$0/data/member/wal/$name-$i" 2>/dev/null; do i=$((i + 1)); done
        done
        """, _directory);

    private static async Task AssertAllAsync(Client client, int count)
    {
        var all = await client.Kv.RangeAsync(new RangeRequest
        {
            Key = ByteString.CopyFromUtf8("k/"),
            RangeEnd = ByteString.CopyFromUtf8("k0"),
            CountOnly = true,
        });
        Assert.Equal(count, all.Count);
    }

    private static ByteString KeyOf(int number) => ByteString.CopyFromUtf8($"k/{number}");
}
