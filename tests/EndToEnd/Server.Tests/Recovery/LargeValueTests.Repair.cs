using System.Net;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Harness;
using Xunit;

namespace ServerTests.Recovery;

public sealed partial class LargeValueTests
{
    [Fact]
    public async Task Missing_files_are_repaired_unasked_and_the_last_member_with_their_values_is_not_removed()
    {
        using var cluster = await TestCluster.StartAsync(3, [.. Flags, .. NothingInMemory]);
        var (damaged, intact) = (cluster.Nodes[..2], cluster.Nodes[2]);
        using var http = new HttpClient();
        using var writer = new Client(intact.ClientUrl);
        var intactId = (await writer.Maintenance.StatusAsync(new StatusRequest())).Header.MemberId;
        await PutAllAsync(writer, 'a');
        foreach (var node in cluster.Nodes)
        {
            await WhenOnlyFilesHaveValuesAsync(node);
        }

        Array.ForEach(cluster.Nodes, node => node.Kill());
        var lost = Directory.GetFiles(ValuesOf(damaged[0]));
        Array.ForEach(damaged, node => Directory.Delete(ValuesOf(node), recursive: true));
        await Task.WhenAll(damaged.Select(node => node.Start().WhenReadyAsync()));

        var url = damaged[0].ClientUrl;
        foreach (var path in new[] { "/readyz", "/health" })
        {
            using var response = await http.GetAsync(url + path);
            Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        }

        using var client = new Client(url);
        Assert.Contains(
            $"{Keys * ValueBytes} bytes of values in missing or damaged files are not repaired yet",
            (await client.Maintenance.StatusAsync(new StatusRequest())).Errors);
        var removal = new MemberRemoveRequest { ID = intactId };
        var refusal = await Assert.ThrowsAsync<RpcException>(async () => await client.Cluster.MemberRemoveAsync(removal));
        Assert.Contains("last copy of some values", refusal.Status.Detail, StringComparison.Ordinal);

        await intact.Start().WhenReadyAsync();
        await Task.WhenAll(damaged.Select(node => node.Process!.WhenLoggedAsync("value files repaired")));
        Assert.Equal("ok\n", await http.GetStringAsync(url + "/readyz/values"));
        Assert.DoesNotContain(lost, File.Exists);
        await Eventually.Holds(
            async () =>
            {
                await Membership.PostAsync(url, "remove", $$"""{"ID":"{{intactId}}"}""");
                return intact.Process!.HasExited;
            },
            "the member is removed");
        Array.ForEach(damaged, node => node.Kill());
        await Task.WhenAll(damaged.Select(node => node.Start().WhenReadyAsync()));
        await ReadAllAsync(damaged[0], 'a');
    }

    [Fact]
    public async Task Salvage_recovers_the_intact_keys_and_lists_the_others()
    {
        using var cluster = await TestCluster.StartAsync(1, [.. Flags, .. NothingInMemory]);
        var node = cluster.Nodes[0];
        using var writer = new Client(node.ClientUrl);
        await PutAllAsync(writer, 'a');
        await WhenOnlyFilesHaveValuesAsync(node);
        node.Kill();
        await node.Start("--snapshot-count=100000").WhenReadyAsync();
        using var client = new Client(node.ClientUrl);
        var swap = await client.Kv.TxnAsync(new TxnRequest
        {
            Compare = { new Compare { Key = Key(0), Target = Compare.Types.CompareTarget.Value, Value = Value(0, 'a') } },
            Success = { new RequestOp { RequestPut = new PutRequest { Key = Key(0), Value = ByteString.CopyFromUtf8("new") } } },
        });
        await client.Kv.CompactAsync(new CompactionRequest { Revision = swap.Header.Revision, Physical = true });
        node.Kill();
        // The compacted value of the first key, which the log compares, and the current value of the second one.
        foreach (var path in Directory.GetFiles(ValuesOf(node)))
        {
            var content = await File.ReadAllTextAsync(path);
            await File.WriteAllTextAsync(path, System.Text.RegularExpressions.Regex.Replace(content, @"a(?=[01](?!\d))", "c"));
        }

        Assert.NotEqual(0, await node.Start().WhenExitedAsync());
        await node.Process!.WhenLoggedAsync("kvnode salvage");
        var report = await Command.RunAsync(Tools.KvNode, "salvage", node.DataDirectory);

        Assert.Contains("Lost key: \"k01\"\nMissing: 1 keys and 0 earlier values.", report, StringComparison.Ordinal);
        await node.Start().WhenReadyAsync();
        using var reader = new Client(node.ClientUrl);
        var expected = Enumerable.Range(2, Keys - 2).ToDictionary(i => Key(i).ToStringUtf8(), i => Value(i, 'a').ToStringUtf8());
        expected["k00"] = "new";
        Assert.Equal(expected, await reader.ReadAllAsync("k"));
    }

    [Fact]
    public async Task A_watcher_that_does_not_read_keeps_no_file()
    {
        using var cluster = await TestCluster.StartAsync(1, [.. Flags, .. NothingInMemory, "--value-waste-bytes=1M", "--value-release-interval=1s"]);
        var node = cluster.Nodes[0];
        using var client = new Client(node.ClientUrl);
        var all = ByteString.CopyFrom(0);
        for (var i = 0; i < Keys; i++)
        {
            await client.Kv.PutAsync(new PutRequest { Key = Key(i), Value = ByteString.CopyFrom(new byte[1 << 20]) });
        }

        await WhenOnlyFilesHaveValuesAsync(node, valueBytes: 1 << 20);
        using var watcher = new Client(node.ClientUrl);
        using var watch = watcher.Watch.Watch();
        await watch.RequestStream.WriteAsync(new WatchRequest
        {
            CreateRequest = new WatchCreateRequest { Key = all, RangeEnd = all, StartRevision = 1, PrevKv = true },
        });
        Assert.True(await watch.ResponseStream.MoveNext(CancellationToken.None));

        var deleted = await client.Kv.DeleteRangeAsync(new DeleteRangeRequest { Key = all, RangeEnd = all });
        await client.Kv.CompactAsync(new CompactionRequest { Revision = deleted.Header.Revision });

        await Eventually.Holds(() => Directory.GetFiles(ValuesOf(node)).Length == 0, "the files are deleted");
    }

    /// <summary>Waits until both snapshots refer to files for all values.</summary>
    private static async Task WhenOnlyFilesHaveValuesAsync(Node node, int valueBytes = ValueBytes)
    {
        using var http = new HttpClient();
        await Eventually.Holds(
            async () => (await Scrape.OfAsync(http, node.ClientUrl))["kv_values_on_disk_bytes"] == Keys * valueBytes, "all values are in files");
        // The first snapshot may have begun earlier.
        for (var i = 0; i < 3; i++)
        {
            await PutUntilSnapshotAsync(node);
        }
    }
}
