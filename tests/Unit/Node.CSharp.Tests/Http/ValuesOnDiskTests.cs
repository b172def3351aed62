using Google.Protobuf;
using Grpc.Core;
using Kv.Common.Protos;
using Xunit;
using static Kv.Node.Tests.Grpc.Requests;

namespace Kv.Node.Tests.Http;

/// <summary>Tests a node whose values are on disk. All other tests of the API use such a node, too.</summary>
public sealed class ValuesOnDiskTests
{
    private const int ValueBytes = 10_000;

    [Fact]
    public async Task Watches_and_transactions_return_old_values()
    {
        await using var node = await RunningNode.StartAsync();
        await PutAsync(node, "a", 1);
        await PutAsync(node, "a", 2);
        await MovedAsync(node, "a");

        var txn = Then(new RequestOp { RequestPut = new PutRequest { Key = Text("a"), Value = Value(3), PrevKv = true } });
        txn.Compare.Add(new Compare { Key = Text("a"), Target = Compare.Types.CompareTarget.Value, Value = Value(2) });
        var answer = await node.CallAsync<TxnRequest, TxnResponse>("KV", "Txn", txn);
        using var watch = node.Open<WatchRequest, WatchResponse>("Watch", "Watch");
        await watch.RequestStream.WriteAsync(new WatchRequest
        {
            CreateRequest = new WatchCreateRequest { Key = Text("a"), StartRevision = 1, PrevKv = true },
        });
        var events = new List<Event>();
        while (events.Count < 3 && await watch.ResponseStream.MoveNext())
        {
            events.AddRange(watch.ResponseStream.Current.Events);
        }

        Assert.True(answer.Succeeded);
        Assert.Equal(Value(2), answer.Responses[0].ResponsePut.PrevKv.Value);
        Assert.Equal([Value(1), Value(2), Value(3)], events.Select(change => change.Kv.Value));
        Assert.Equal([null, Value(1), Value(2)], events.Select(change => change.PrevKv?.Value));
    }

    [Fact]
    [Trait("Tier", "extended")]
    public async Task The_space_of_compacted_values_is_reclaimed()
    {
        await using var node = await RunningNode.StartAsync();
        await PutAsync(node, "kept", 0);
        var written = 0L;

        await Eventually.Holds(
            async () =>
            {
                for (var i = 0; i < 100; i++)
                {
                    written += ValueBytes;
                    var revision = await PutAsync(node, "a", i);
                    await node.CallAsync<CompactionRequest, CompactionResponse>("KV", "Compact", new CompactionRequest { Revision = revision });
                }

                return FileBytes(node) < written / 4;
            },
            "deleted files");

        Assert.Equal(Value(0), (await GetAsync(node, "kept")).Kvs[0].Value);
    }

    [Fact]
    [Trait("Tier", "extended")]
    public async Task Deleting_and_compacting_frees_the_disk_without_further_writes()
    {
        await using var node = await RunningNode.StartAsync(configure: options => options with { SnapshotCount = 100 });
        for (var i = 0; i < 300; i++)
        {
            await PutAsync(node, i % 10 == 0 ? $"kept/{i}" : $"old/{i}", i);
        }

        await MovedAsync(node, "old/299");
        var deleted = await node.CallAsync<DeleteRangeRequest, DeleteRangeResponse>(
            "KV", "DeleteRange", new DeleteRangeRequest { Key = Text("old/"), RangeEnd = Text("old0") });
        await node.CallAsync<CompactionRequest, CompactionResponse>("KV", "Compact", new CompactionRequest { Revision = deleted.Header.Revision });

        await Eventually.Holds(() => FileBytes(node) < 100 * ValueBytes, "deleted files");
        Assert.Equal(Value(150), (await GetAsync(node, "kept/150")).Kvs[0].Value);
    }

    [Fact]
    [Trait("Tier", "extended")]
    public async Task Defragmenting_frees_space_that_is_otherwise_not_worth_reclaiming()
    {
        await using var node = await RunningNode.StartAsync(configure: options => options with { SnapshotCount = 100 });
        for (var i = 0; i < 90; i++)
        {
            await PutAsync(node, i % 3 == 0 ? $"old/{i}" : $"kept/{i}", i);
        }

        await MovedAsync(node, "kept/89");
        var before = FileBytes(node);
        var deleted = await node.CallAsync<DeleteRangeRequest, DeleteRangeResponse>(
            "KV", "DeleteRange", new DeleteRangeRequest { Key = Text("old/"), RangeEnd = Text("old0") });
        await node.CallAsync<CompactionRequest, CompactionResponse>("KV", "Compact", new CompactionRequest { Revision = deleted.Header.Revision });

        await node.CallAsync<DefragmentRequest, DefragmentResponse>("Maintenance", "Defragment", new DefragmentRequest());

        await Eventually.Holds(() => FileBytes(node) < before - (20 * ValueBytes), "deleted files");
        Assert.Equal(Value(1), (await GetAsync(node, "kept/1")).Kvs[0].Value);
    }

    [Fact]
    public async Task A_damaged_value_is_an_error_for_its_key_until_that_is_written_again()
    {
        await using var node = await RunningNode.StartAsync();
        await PutAsync(node, "a", 1);
        await MovedAsync(node, "a");
        foreach (var file in Files(node))
        {
            using var content = file.Open(FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            content.Write(new byte[file.Length]);
        }

        var error = await Assert.ThrowsAsync<RpcException>(() => GetAsync(node, "a"));

        Assert.Equal(StatusCode.DataLoss, error.StatusCode);
        Assert.Contains("is damaged", error.Status.Detail, StringComparison.Ordinal);
        await PutAsync(node, "a", 2);
        Assert.Equal(Value(2), (await GetAsync(node, "a")).Kvs[0].Value);
    }

    private static ByteString Value(int number) => Text($"{number}".PadLeft(ValueBytes, '.'));

    private static async Task<long> PutAsync(RunningNode node, string key, int number) =>
        (await node.CallAsync<PutRequest, PutResponse>("KV", "Put", new PutRequest { Key = Text(key), Value = Value(number) })).Header.Revision;

    private static Task<RangeResponse> GetAsync(RunningNode node, string key) =>
        node.CallAsync<RangeRequest, RangeResponse>("KV", "Range", new RangeRequest { Key = Text(key) });

    private static Task MovedAsync(RunningNode node, string key) => Eventually.Holds(
        async () =>
        {
            // Values move after the next change.
            await PutAsync(node, "other", 0);
            return node.Engine.Store.State.Get(Text(key).Memory, 0).Place is not null;
        },
        "a value on disk");

    /// <summary>A file can be deleted while the directory is read.</summary>
    private static long FileBytes(RunningNode node) => Files(node).Sum(file => file.Exists ? file.Length : 0);

    private static FileInfo[] Files(RunningNode node) =>
        new DirectoryInfo(Path.Combine(node.DataDirectory, "member", "values")).GetFiles("*.values");
}
