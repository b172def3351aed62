// A store with millions of small keys: how long writes and a restart take, and how much memory they need. The latencies are those
// of one client that reads a key meanwhile, so their maximum is the longest pause of the node.
using System.Diagnostics;
using Etcdserverpb;
using Google.Protobuf;
using Harness;

namespace Bench.Scenarios;

internal static class ManyKeys
{
    private const int KeysPerRequest = 100;

    private const int SinglePuts = 300_000;

    private const int SnapshotPuts = 800_000;

    private const int Clients = 500;

    /// <param name="millions">Number of writes.</param>
    /// <param name="memory">Memory limit in GiB.</param>
    /// <param name="versions">Writes per key. With more than one, the history is compacted afterwards.</param>
    public static async Task<int> RunAsync(int millions, int memory, int versions)
    {
        var count = millions * 1_000_000;
        var keys = count / versions;
        using var cluster = StepTable.Plan(memory);
        var (node, table) = (cluster.Nodes[0], new StepTable("keys"));
        table.PrintHead($"{count:N0} writes to {keys:N0} keys of 40 bytes with values of 16 bytes, in random order, {memory} GiB of memory");
        await table.RunAsync("start without data", node, _ => StepTable.StartAsync(node));
        using var client = new Client(node.ClientUrl);
        Task Measure(string what, int from, int to, int step, int clients, Func<int, Task> call) =>
            table.RunAsync(what, node, times => WhileReadingAsync(node, times, RepeatAsync(from, to, step, clients, call)));
        Task PutAsync(int number) => client.Kv.PutAsync(Put(number % keys)).ResponseAsync;
        Task PutManyAsync(int first) => client.Kv.TxnAsync(new TxnRequest
        {
            Success = { Enumerable.Range(first, KeysPerRequest).Select(number => new RequestOp { RequestPut = Put(number % keys) }) },
        }).ResponseAsync;

        await Measure("put the first", 0, SinglePuts, 1, Clients, PutAsync);
        await Measure($"put the rest, {KeysPerRequest} at once", SinglePuts, count, KeysPerRequest, 8, PutManyAsync);
        if (versions > 1)
        {
            await client.Kv.CompactAsync(new CompactionRequest { Revision = await client.RevisionAsync() });
            await Measure("put more after a compaction", 0, count / 10, KeysPerRequest, 8, PutManyAsync);
        }

        await Measure("put some again", 0, SinglePuts, 1, Clients, PutAsync);
        await table.RunAsync("kill and restart", node, _ => StepTable.RestartAsync(node));
        await Measure("get some", 0, SinglePuts, 1, Clients, async i =>
        {
            var put = Put((int)((long)i * keys / SinglePuts));
            if ((await client.Kv.RangeAsync(new RangeRequest { Key = put.Key })).Kvs[0].Value != put.Value)
            {
                throw new InvalidOperationException($"{put.Key.ToStringUtf8()} has another value");
            }
        });
        await Measure("put until a snapshot is due", 0, SnapshotPuts, KeysPerRequest, 8, PutManyAsync);
        await table.RunAsync("wait for a snapshot", node, times => WhileReadingAsync(node, times, SnapshotAsync(node)));
        await table.RunAsync("kill and restart", node, _ => StepTable.RestartAsync(node));
        return 0;
    }

    /// <summary>Waits for the first snapshot after the start.</summary>
    private static async Task<long> SnapshotAsync(Node node)
    {
        while (!node.Process!.Log.Contains("snapshot written", StringComparison.Ordinal))
        {
            await Task.Delay(1_000);
        }

        return 0;
    }

    private static async Task<long> RepeatAsync(int from, int to, int step, int clients, Func<int, Task> call)
    {
        var next = from;
        await Task.WhenAll(Enumerable.Range(0, clients).Select(async _ =>
        {
            for (int number; (number = Interlocked.Add(ref next, step) - step) < to;)
            {
                await call(number);
            }
        }));
        return to - from;
    }

    private static async Task<long> WhileReadingAsync(Node node, List<double> times, Task<long> work)
    {
        using var reader = new Client(node.ClientUrl);
        while (!work.IsCompleted)
        {
            var clock = Stopwatch.StartNew();
            await reader.Kv.RangeAsync(new RangeRequest { Key = Put(0).Key, Serializable = true });
            times.Add(clock.Elapsed.TotalMilliseconds);
            await Task.Delay(5);
        }

        return await work;
    }

    private static PutRequest Put(int number) => new()
    {
        // Multiplying by an odd number gives each number another key.
        Key = ByteString.CopyFromUtf8($"/registry/objects/names/{(ulong)number * 0x9E3779B97F4A7C15:x16}"),
        Value = ByteString.CopyFromUtf8($"{number:x16}"),
    };
}
