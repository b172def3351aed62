// Tests a store that has reached its quota: which requests are refused, which still work, and how it recovers.
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Harness;
using Xunit;

namespace ServerTests;

[Trait("Tier", "faults")]
public sealed class QuotaTests : IDisposable
{
    private const string Refusal = "etcdserver: mvcc: database space exceeded";

    private static readonly string Value = new('v', 20_000);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("kv-test-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    [Trait("Tier", "interop")]
    [Trait("Tier", "ci")]
    public async Task A_full_store_refuses_what_adds_to_it_on_every_member_until_there_is_room_and_the_alarm_is_disarmed()
    {
        using var cluster = await TestCluster.StartAsync(3, "--quota-backend-bytes", "1000000");
        var (one, other) = (cluster.Nodes[0].ClientUrl, cluster.Nodes[1].ClientUrl);
        await FillAsync(one);
        await Eventually.Holds(
            async () => (await EtcdCtl.RunAsync(other, "alarm", "list")).Contains("alarm:NOSPACE", StringComparison.Ordinal), "the alarm is raised");

        // This value would fit, and the member has not reached the quota itself.
        await AssertRefusedAsync(other, "put", "small", "v");
        await AssertRefusedAsync(other, "lease", "grant", "60");
        Assert.Contains(Refusal, (await EtcdCtl.TryWithInputAsync(other, "\nput a b\n\n\n", "txn")).Error, StringComparison.Ordinal);
        await EtcdCtl.RunAsync(other, "get", "k/0");
        await EtcdCtl.RunAsync(other, "get", "--prefix", "k/", "--keys-only");
        using (var http = new HttpClient())
        {
            using var health = await http.GetAsync($"{other}/health");
            Assert.Contains("ALARM NOSPACE", await health.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }

        Assert.Contains("alarm:NOSPACE", await EtcdCtl.RunAsync(other, "endpoint", "status", "-w", "fields"), StringComparison.Ordinal);

        // Deletions and compactions free space.
        await EtcdCtl.RunAsync(other, "del", "--prefix", "k/");
        await CompactAsync(other);
        await AssertRefusedAsync(other, "put", "small", "v");
        foreach (var node in cluster.Nodes)
        {
            node.Kill();
        }

        // The alarm is part of the replicated state.
        await cluster.StartAllAsync();
        await AssertRefusedAsync(one, "put", "small", "v");
        Assert.Contains("alarm:NOSPACE", await EtcdCtl.RunAsync(one, "alarm", "disarm"), StringComparison.Ordinal);
        await EtcdCtl.RunAsync(one, "put", "small", "v");
        Assert.Equal("", await EtcdCtl.RunAsync(other, "alarm", "list"));
    }

    [Fact]
    [Trait("Tier", "interop")]
    public async Task An_alarm_that_may_clear_itself_does_so_once_there_is_room()
    {
        using var cluster = await TestCluster.StartAsync(1, "--quota-backend-bytes", "1000000", "--quota-auto-clear");
        var url = cluster.Nodes[0].ClientUrl;
        await FillAsync(url);
        await EtcdCtl.RunAsync(url, "del", "--prefix", "k/");
        await CompactAsync(url);

        await Eventually.Holds(async () => (await EtcdCtl.RunAsync(url, "alarm", "list")).Length == 0, "the alarm is cleared");

        await EtcdCtl.RunAsync(url, "put", "small", "v");
        await cluster.Nodes[0].Process!.WhenLoggedAsync("cleared the alarm NOSPACE");
    }

    [Fact]
    [Trait("Tier", "interop")]
    public async Task A_learner_whose_quota_is_smaller_than_the_data_is_not_promoted()
    {
        using var cluster = await TestCluster.StartAsync(1, Elections.Rare);
        var leader = cluster.Nodes[0].ClientUrl;
        for (var i = 0; i < 10; i++)
        {
            await EtcdCtl.RunAsync(leader, "put", $"k/{i}", Value);
        }

        var learner = cluster.PlanJoiner();
        await Membership.AddAsync(leader, learner);
        await learner.Start("--quota-backend-bytes=100000").WhenReadyAsync();
        await learner.Process!.WhenLoggedAsync("before promoting it");
        var id = await Membership.IdOfAsync(leader, learner);
        await Eventually.Holds(
            async () => (await EtcdCtl.TryAsync(leader, "member", "promote", id)).Error.Contains(
                "can only promote a learner member whose --quota-backend-bytes is larger than the data", StringComparison.Ordinal),
            "it is not promoted");

        learner.Kill();
        await learner.Start().WhenReadyAsync();
        await Membership.PromoteAsync(leader, learner);
    }

    [Fact]
    [Trait("Tier", "interop")]
    public async Task Without_a_quota_nothing_is_refused()
    {
        using var cluster = await TestCluster.StartAsync(1, "--quota-backend-bytes", "-1");
        for (var i = 0; i < 100; i++)
        {
            await EtcdCtl.RunAsync(cluster.Nodes[0].ClientUrl, "put", $"k/{i}", Value);
        }
    }

    [Fact]
    public async Task All_members_report_and_enforce_the_smallest_quota_and_warn_before_it_is_reached()
    {
        using var cluster = TestCluster.Plan(2);
        var (large, small) = (cluster.Nodes[0], cluster.Nodes[1]);
        await Task.WhenAll(large.Start().WhenReadyAsync(), small.Start("--quota-backend-bytes=1000000").WhenReadyAsync());
        using var http = new HttpClient();
        async Task<double> QuotaAsync() => (await Scrape.OfAsync(http, large.ClientUrl))["etcd_server_quota_backend_bytes"];
        await Eventually.Holds(async () => await QuotaAsync() == 1_000_000, "the smaller quota applies");
        await large.Process!.WhenLoggedAsync("1000000 bytes, that of member");
        using var client = new Client(large.ClientUrl);
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("k"), Value = ByteString.CopyFrom(new byte[900_000]) };

        await client.Kv.PutAsync(put);
        await large.Process.WhenLoggedAsync("is full at 1000000");
        Assert.Equal(Refusal, (await Assert.ThrowsAsync<RpcException>(async () => await client.Kv.PutAsync(put))).Status.Detail);

        small.Kill();
        small.Start("--quota-backend-bytes=2000000");
        await Eventually.Holds(async () => await QuotaAsync() == 2_000_000, "the raised quota applies");
    }

    [Fact]
    [Trait("Tier", "ci")]
    public async Task A_store_full_of_history_names_the_setting_in_its_warning_and_its_status()
    {
        const string Advice = "of the store is history: compact it and set --auto-compaction-retention";
        using var cluster = await TestCluster.StartAsync(1, "--quota-backend-bytes=1000000");
        using var client = new Client(cluster.Nodes[0].ClientUrl);
        var value = ByteString.CopyFrom(new byte[300_000]);
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("k"), Value = value };
        for (var i = 0; i < 3; i++)
        {
            await client.Kv.PutAsync(put);
        }

        await cluster.Nodes[0].Process!.WhenLoggedAsync(Advice);
        Assert.Empty((await client.Maintenance.StatusAsync(new())).Errors);

        await Assert.ThrowsAsync<RpcException>(async () => await client.Kv.PutAsync(put));
        await Eventually.Holds(
            async () =>
                (await client.Maintenance.StatusAsync(new())).Errors.Any(error => error.Contains(Advice)),
            "the status names the cause");
    }

    [Theory]
    [InlineData("0", "a third of the available memory")]
    [InlineData("100G", "half of the available memory")]
    public async Task A_store_is_full_before_the_memory_is(string quota, string reason)
    {
        const int LimitBytes = 256 << 20;
        const int PutsAtOnce = 100;
        using var server = await SingleServer.StartAsync(
            Tools.KvNode, Path.Combine(_directory.FullName, "small"),
            new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = $"0x{LimitBytes:X}", ["ETCD_QUOTA_BACKEND_BYTES"] = quota });
        var written = 0;

        // Small values have the greatest relative overhead.
        var refused = await Assert.ThrowsAsync<RpcException>(() => Parallel.ForAsync(0, LimitBytes, async (i, cancel) =>
        {
            var puts = Enumerable.Range(0, PutsAtOnce).Select(n => new RequestOp
            {
                RequestPut = new PutRequest { Key = ByteString.CopyFromUtf8($"k{i}/{n}"), Value = ByteString.CopyFromUtf8("v") },
            });
            await server.Client.Kv.TxnAsync(new TxnRequest { Success = { puts } }, cancellationToken: cancel);
            Interlocked.Add(ref written, PutsAtOnce);
        }));

        Assert.Equal(Refusal, refused.Status.Detail);
        var counted = await server.Client.Kv.RangeAsync(
            new RangeRequest { Key = ByteString.CopyFromUtf8("k"), RangeEnd = ByteString.CopyFromUtf8("l"), CountOnly = true });
        Assert.InRange(counted.Count, written, LimitBytes);
        await Eventually.Holds(() => server.Log.Contains(reason, StringComparison.Ordinal), "the log names the limit");
    }

    [Fact]
    public async Task Leaked_leases_are_refused_before_the_heap_is_full_and_keys_can_still_be_written()
    {
        using var cluster = TestCluster.Plan(1);
        var node = cluster.Nodes[0];
        node.Environment["DOTNET_GCHeapHardLimit"] = $"0x{96 << 20:X}";
        await cluster.StartAllAsync();
        using var client = new Client(node.ClientUrl);

        var refused = await Assert.ThrowsAsync<RpcException>(() => Parallel.ForAsync(
            0, 1_000_000, new ParallelOptions { MaxDegreeOfParallelism = 64 },
            async (_, cancel) =>
                await client.Lease.LeaseGrantAsync(new() { TTL = 3600 }, cancellationToken: cancel)));

        Assert.Equal(Refusal, refused.Status.Detail);
        await node.Process!.WhenLoggedAsync("of the store is leases: revoke unused leases");
        await client.Kv.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8("k") });
        Assert.Empty((await client.Maintenance.StatusAsync(new())).Errors);
    }

    [Fact]
    public async Task A_node_whose_store_has_filled_a_tiny_heap_shuts_down_normally()
    {
        using var cluster = TestCluster.Plan(1);
        var node = cluster.Nodes[0];
        node.Environment["DOTNET_GCHeapHardLimit"] = $"0x{32 << 20:X}";
        await cluster.StartAllAsync();
        using var http = new HttpClient { Timeout = Eventually.TimeLimit };
        var value = ByteString.CopyFrom(new byte[100]);
        RequestOp Put(int i) =>
            new() { RequestPut = new() { Key = ByteString.CopyFromUtf8($"k{i}"), Value = value } };

        // JSON leaves more garbage than gRPC, so the heap reaches its limit.
        foreach (var puts in Enumerable.Range(0, 1_000_000).Select(Put).Chunk(100))
        {
            using var body = new StringContent($"{new TxnRequest { Success = { puts } }}");
            using var response = await http.PostAsync($"{node.ClientUrl}/v3/kv/txn", body);
            if (!response.IsSuccessStatusCode)
            {
                var error = await response.Content.ReadAsStringAsync();
                Assert.Contains(Refusal, error, StringComparison.Ordinal);
                break;
            }
        }

        node.Process!.Terminate();
        Assert.Equal(0, await node.Process.WhenExitedAsync());
    }

    [Fact]
    public async Task A_range_that_exceeds_the_memory_is_refused_and_can_be_read_in_parts()
    {
        using var server = await SingleServer.StartAsync(
            Tools.KvNode, Path.Combine(_directory.FullName, "small"),
            new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = $"0x{768 << 20:X}", ["ETCD_QUOTA_BACKEND_BYTES"] = "1G" });
        var value = ByteString.CopyFrom(new byte[500_000]);
        for (var i = 0; i < 1_600; i++)
        {
            await server.Client.Kv.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8($"k{i:0000}"), Value = value });
        }

        var all = new RangeRequest { Key = ByteString.CopyFromUtf8("k"), RangeEnd = ByteString.CopyFromUtf8("l") };
        var refused = await Assert.ThrowsAsync<RpcException>(async () => await server.Client.Kv.RangeAsync(all));

        Assert.Contains("not enough memory for the response", refused.Status.Detail, StringComparison.Ordinal);
        all.Limit = 5;
        Assert.Equal(Enumerable.Repeat(value, 5), (await server.Client.Kv.RangeAsync(all)).Kvs.Select(row => row.Value));
        // The garbage of one response must not count against the next.
        all.Limit = 460;
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal(all.Limit, (await server.Client.Kv.RangeAsync(all)).Kvs.Count);
        }
    }

    [Fact]
    public async Task Many_ranges_or_lagging_watchers_over_many_small_keys_do_not_exhaust_the_memory()
    {
        const int Keys = 64_000;
        using var server = await SingleServer.StartAsync(
            Tools.KvNode, Path.Combine(_directory.FullName, "small"), new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = $"0x{192 << 20:X}" });
        var all = new RangeRequest { Key = ByteString.CopyFromUtf8("k"), RangeEnd = ByteString.CopyFromUtf8("l") };
        static RequestOp Put(int i) => new() { RequestPut = new() { Key = ByteString.CopyFromUtf8($"k{i}") } };
        async Task<TxnResponse> TxnAsync(IEnumerable<RequestOp> operations) => await server.Client.Kv.TxnAsync(new() { Success = { operations } });
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(Put).Chunk(128).Select(TxnAsync));
        RequestOp[] ranges = [.. Enumerable.Repeat(new RequestOp { RequestRange = all }, 127)];

        foreach (var operations in new[] { ranges, [Put(0), .. ranges] })
        {
            var refused = await Assert.ThrowsAsync<RpcException>(() => TxnAsync(operations));
            Assert.Contains("not enough memory for the response", refused.Status.Detail, StringComparison.Ordinal);
        }

        var deleted = await TxnAsync([ranges[0], new() { RequestDeleteRange = new() { Key = all.Key, RangeEnd = all.RangeEnd } }, ranges[0]]);
        Assert.Equal((Keys, 0), (deleted.Responses[0].ResponseRange.Kvs.Count, deleted.Responses[2].ResponseRange.Kvs.Count));
        await Task.WhenAll(Enumerable.Range(0, 40).Select(async _ =>
        {
            using var watch = server.Client.Watch.Watch();
            await watch.RequestStream.WriteAsync(new() { CreateRequest = new() { Key = all.Key, RangeEnd = all.RangeEnd, StartRevision = deleted.Header.Revision } });
            Assert.Equal(Keys, (await watch.ResponseStream.ReadAllAsync().ElementAtAsync(1)).Events.Count);
        }));
    }

    private static async Task CompactAsync(string url)
    {
        using var client = new Client(url);
        await EtcdCtl.RunAsync(url, "compaction", "--physical", $"{await client.RevisionAsync()}");
    }

    /// <summary>Puts keys until the store is full. Every accepted put must be stored.</summary>
    private static async Task FillAsync(string url)
    {
        for (var i = 0; i < 60; i++)
        {
            var put = await EtcdCtl.TryAsync(url, "put", $"k/{i}", Value);
            if (put.ExitCode != 0)
            {
                Assert.Contains(Refusal, put.Error, StringComparison.Ordinal);
                Assert.InRange(i, 40, 50);
                Assert.Contains($"k/{i - 1}", await EtcdCtl.RunAsync(url, "get", $"k/{i - 1}", "--keys-only"), StringComparison.Ordinal);
                return;
            }
        }

        Assert.Fail("the quota was never reached");
    }

    private static async Task AssertRefusedAsync(string url, params string[] command)
    {
        var result = await EtcdCtl.TryAsync(url, command);
        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains(Refusal, result.Error, StringComparison.Ordinal);
    }
}
