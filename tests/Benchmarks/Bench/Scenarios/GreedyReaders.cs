// Clients that together request much more than the node's memory, while some of them never read their responses. The run fails
// if the node exits, logs or returns an unexpected error, returns a wrong value, or loses a lease.
using System.Collections.Concurrent;
using System.Diagnostics;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Harness;
using static Bench.Scenarios.LargeStore;

namespace Bench.Scenarios;

internal sealed class GreedyReaders(Node node, int count, CancellationToken end)
{
    private const int PageKeys = 1_500;

    private readonly ConcurrentDictionary<string, (int Count, double SecondsMax)> _done = new();
    private readonly ConcurrentQueue<string> _failures = new();

    /// <summary>The first tenth of the keys is deleted and written again and again.</summary>
    private int Changing => count / 10;

    public static async Task<int> RunAsync(int seconds, int megabytes, int memory)
    {
        // A client that always has data never returns its thread. With too few, the others would stop reading and renewing.
        ThreadPool.SetMinThreads(300, 300);
        using var group = new MemoryGroup((long)memory << 20);
        using var cluster = TestCluster.Plan(1, "--quota-backend-bytes", "1T");
        var (node, table, count) = (cluster.Nodes[0], new StepTable("MB"), (int)(megabytes * 1_000_000L / ValueBytes));
        node.Launcher = group.Launcher;
        await cluster.StartAllAsync();
        using var client = new Client(node.ClientUrl);
        table.PrintHead($"{count:N0} values of {ValueBytes:N0} bytes in a cgroup of {memory} MiB");
        await table.RunAsync("write all", node, times => WriteAsync(client, count, i => i, times));
        using var end = new CancellationTokenSource(TimeSpan.FromSeconds(seconds));
        var readers = new GreedyReaders(node, count, end.Token);
        await readers.RunAsync();
        if (!node.Process!.HasExited)
        {
            await table.RunAsync("write a tenth after the load", node, times => WriteAsync(client, count / 10, i => i, times));
            using var http = new HttpClient();
            Console.WriteLine($"\nThe node ended {(await Scrape.OfAsync(http, node.ClientUrl))["kv_responses_aborted_total"]} calls of slow clients.");
        }

        return readers.Report();
    }

    private Task RunAsync() => Task.WhenAll(
        RepeatAsync("lease renewed until the end", 1, KeepLeaseAsync),
        RepeatAsync("get", 1, client => ReadAsync(client, 1), pauseMs: 100),
        RepeatAsync("page of 12 MB", 150, client => ReadAsync(client, Math.Min(PageKeys, Changing)), pauseMs: 10_000),
        RepeatAsync("range of a fifth of the store", 1, client => ReadAsync(client, count * 19 / 100), pauseMs: 10_000),
        RepeatAsync("prefix deleted, written, compacted", 1, ChangeAsync, pauseMs: 10_000),
        RepeatAsync("watch with fragments", 96, client => WatchAsync(client, hasFragments: true)),
        RepeatAsync("watch without fragments", 4, client => WatchAsync(client, hasFragments: false)),
        RepeatAsync("stalled client", 10, StallAsync));

    private int Report()
    {
        Console.WriteLine();
        foreach (var (what, (times, secondsMax)) in _done.OrderBy(pair => pair.Key))
        {
            Console.WriteLine($"{times,9:N0} × {what}{(secondsMax > 0 ? $", at most {secondsMax:F1} s" : "")}");
        }

        string[] failures =
        [
            .. _failures.Distinct(),
            .. node.Process!.Log.Split('\n').Where(line => line.Contains("Exception") || line.Contains("Out of memory")).Take(10),
            .. node.Process.HasExited ? ["the node has exited"] : Array.Empty<string>(),
        ];
        Console.WriteLine(failures is [] ? "No crash, internal error or lost lease." : string.Join('\n', failures));
        return failures is [] ? 0 : 1;
    }

    private void Count(string what, double seconds = 0) =>
        _done.AddOrUpdate(what, (1, seconds), (_, before) => (before.Count + 1, Math.Max(before.SecondsMax, seconds)));

    private Task RepeatAsync(string what, int clients, Func<Client, Task> work, int pauseMs = 0) =>
        Task.WhenAll(Enumerable.Range(0, clients).Select(async _ =>
        {
            using var client = new Client(node.ClientUrl);
            while (!end.IsCancellationRequested && !node.Process!.HasExited)
            {
                try
                {
                    var clock = Stopwatch.StartNew();
                    await work(client);
                    Count(what, clock.Elapsed.TotalSeconds);
                    await Task.Delay(pauseMs, end);
                }
                catch (Exception e) when (end.IsCancellationRequested
                    && e is OperationCanceledException or RpcException { StatusCode: StatusCode.Cancelled or StatusCode.Unavailable })
                {
                    return;
                }
                catch (Exception e)
                {
                    _failures.Enqueue($"{what}: {e.Message}");
                    return;
                }
            }
        }));

    private async Task KeepLeaseAsync(Client client)
    {
        var lease = await client.Lease.LeaseGrantAsync(new LeaseGrantRequest { TTL = 10 });
        using var renewals = client.Lease.LeaseKeepAlive();
        while (!end.IsCancellationRequested)
        {
            var clock = Stopwatch.StartNew();
            await renewals.RequestStream.WriteAsync(new LeaseKeepAliveRequest { ID = lease.ID });
            if (!await renewals.ResponseStream.MoveNext() || renewals.ResponseStream.Current.TTL <= 0)
            {
                throw new InvalidOperationException("the lease was lost");
            }

            Count("lease renewal", clock.Elapsed.TotalSeconds);
            await Task.Delay(1_000);
        }
    }

    private RangeRequest AnyRange(int keys)
    {
        var first = Random.Shared.Next(Changing, count - keys);
        return new() { Key = Key(first), RangeEnd = Key(first + keys) };
    }

    private async Task ReadAsync(Client client, int keys)
    {
        var found = (await client.Kv.RangeAsync(AnyRange(keys), cancellationToken: end)).Kvs;
        ArgumentOutOfRangeException.ThrowIfNotEqual(found.Count, keys);
        found.ToList().ForEach(Check);
    }

    private async Task ChangeAsync(Client client)
    {
        await Task.Delay(5_000, end);
        var deleted = await client.Kv.DeleteRangeAsync(new DeleteRangeRequest { Key = Key(0), RangeEnd = Key(Changing) });
        await WriteAsync(client, Changing, i => i, []);
        await client.Kv.CompactAsync(new CompactionRequest { Revision = deleted.Header.Revision - 1 });
    }

    private WatchRequest NewWatch(bool hasFragments) =>
        new() { CreateRequest = new() { Key = Key(0), RangeEnd = Key(Changing), PrevKv = true, Fragment = hasFragments } };

    /// <summary>Watches until a compaction overtakes the watcher.</summary>
    private async Task WatchAsync(Client client, bool hasFragments)
    {
        using var watch = client.Watch.Watch(cancellationToken: end);
        await watch.RequestStream.WriteAsync(NewWatch(hasFragments));
        while (await watch.ResponseStream.MoveNext() && watch.ResponseStream.Current is { CompactRevision: 0 } response)
        {
            ArgumentOutOfRangeException.ThrowIfNotEqual(response.CancelReason, "");
            foreach (var previous in response.Events.Select(change => change.PrevKv).OfType<Mvccpb.KeyValue>())
            {
                Check(previous);
                Count("previous value");
            }
        }
    }

    /// <summary>Starts a watch, a snapshot and a range in JSON, and reads none of them.</summary>
    private async Task StallAsync(Client client)
    {
        await Task.Delay(Random.Shared.Next(20_000), end);
        using var watch = client.Watch.Watch(cancellationToken: end);
        await watch.RequestStream.WriteAsync(NewWatch(hasFragments: Random.Shared.Next(2) == 0));
        using var snapshot = client.Maintenance.Snapshot(new SnapshotRequest(), cancellationToken: end);
        using var http = new HttpClient { Timeout = Timeout.InfiniteTimeSpan };
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{node.ClientUrl}/v3/kv/range")
        {
            Content = new StringContent(JsonFormatter.Default.Format(AnyRange(count / 50))),
        };
        using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, end);
        response.EnsureSuccessStatusCode();
        await Task.Delay(60_000, end);
    }
}
