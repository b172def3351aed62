// A store with much more data than memory: how long writes, reads, watches, snapshots, a new member, cleaning and a restart take, and
// how much memory they need. All values that are read are compared with those that were written.
using System.Diagnostics;
using System.Globalization;
using Etcdserverpb;
using Google.Protobuf;
using Harness;
using Mvccpb;

namespace Bench.Scenarios;

internal static class LargeStore
{
    public const int ValueBytes = 8_000;

    private const int ValuesPerRequest = 50;

    private const int Writers = 8;

    private const int Reads = 20_000;

    private const int SinglePuts = 10_000;

    /// <summary>Writes per second while the new member joins, in bytes.</summary>
    private const int LoadBytes = 20_000_000;

    private static readonly byte[] Content = NewContent();

    /// <param name="gigabytes">Total size of the values.</param>
    /// <param name="memory">Memory limit of each member in GiB.</param>
    public static async Task<int> RunAsync(int gigabytes, int memory)
    {
        var count = (int)(gigabytes * 1_000_000_000L / ValueBytes);
        using var cluster = StepTable.Plan(memory);
        var (first, second, table) = (cluster.Nodes[0], cluster.Nodes[1], new StepTable("MB"));
        table.PrintHead($"{count:N0} values of {ValueBytes:N0} bytes, {memory} GiB of memory");

        // Keys are not written in their order, so the values of neighbouring keys are far apart on the disk.
        int Shuffled(int position) => (int)(position * 1_000_003L % count);
        await table.RunAsync("start without data", first, _ => StepTable.StartAsync(first));
        using var client = new Client(first.ClientUrl);
        await table.RunAsync("write all", first, times => WriteAsync(client, count, Shuffled, times));
        await table.RunAsync("kill and restart", first, _ => StepTable.RestartAsync(first));
        var random = new Random(1);
        await table.RunAsync("read the newest 1,000 often", first, times => ReadAsync(client, () => Shuffled(count - 1 - random.Next(1_000)), times));
        await table.RunAsync("read any", first, times => ReadAsync(client, () => random.Next(count), times));
        await table.RunAsync("watch the last tenth again", first, _ => WatchAsync(client, count / 10));
        await table.RunAsync("save a snapshot", first, _ => SaveAsync(client));
        using (var stop = new CancellationTokenSource())
        {
            var load = LoadAsync(client, count, stop.Token);
            var join = table.RunAsync($"a member joins, {LoadBytes / 1_000_000} MB/s written", second, _ => JoinAsync(first, second));
            await await Task.WhenAny(join, load);
            await stop.CancelAsync();
            await load;
        }

        await WaitForAsync(first, second);
        var joined = await ReceivedBytesAsync(second);
        second.Kill();
        await WriteAsync(client, count / 100, Shuffled, []);
        await table.RunAsync("it returns after missing 1 %", second, _ => CatchUpAsync(first, second));
        var returned = await ReceivedBytesAsync(second);
        table.PrintHead($"\nThe member received {joined / 1e6:N0} MB when it joined, and {returned / 1e6:N0} MB when it returned. Without it:");
        await Membership.RemoveAsync(first.ClientUrl, second);
        second.Kill();
        second.Wipe();
        await table.RunAsync("put one at a time", first, times => PutWhileAsync(client, () => times.Count < SinglePuts, times));
        var full = ValueFileBytes(first);
        await DeleteMostAsync(client, count);
        await table.RunAsync("the same while files are cleaned", first, times => PutWhileAsync(client, () => ValueFileBytes(first) > full * 0.8, times));
        return 0;
    }

    public static async Task<long> WriteAsync(Client client, int count, Func<int, int> keyAt, List<double> times)
    {
        var next = 0;
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(async _ =>
        {
            for (int start; (start = Interlocked.Add(ref next, ValuesPerRequest) - ValuesPerRequest) < count;)
            {
                var clock = Stopwatch.StartNew();
                await client.Kv.TxnAsync(PutAll(Enumerable.Range(start, Math.Min(ValuesPerRequest, count - start)).Select(keyAt)));
                lock (times)
                {
                    times.Add(clock.Elapsed.TotalMilliseconds);
                }
            }
        }));
        return (long)count * ValueBytes;
    }

    private static TxnRequest PutAll(IEnumerable<int> keys) => new()
    {
        Success = { keys.Select(i => new RequestOp { RequestPut = new PutRequest { Key = Key(i), Value = Value(i) } }) },
    };

    private static async Task<long> ReadAsync(Client client, Func<int> next, List<double> times)
    {
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(async _ =>
        {
            for (var i = 0; i < Reads / Writers; i++)
            {
                int number;
                lock (times)
                {
                    number = next();
                }

                var clock = Stopwatch.StartNew();
                var reply = await client.Kv.RangeAsync(new RangeRequest { Key = Key(number) });
                Check(reply.Kvs[0]);
                lock (times)
                {
                    times.Add(clock.Elapsed.TotalMilliseconds);
                }
            }
        }));
        return (long)Reads * ValueBytes;
    }

    private static async Task<long> WatchAsync(Client client, int count)
    {
        var revision = await client.RevisionAsync();
        using var watch = client.Watch.Watch();
        await watch.RequestStream.WriteAsync(new WatchRequest
        {
            CreateRequest = new WatchCreateRequest
            {
                Key = ByteString.CopyFromUtf8("k"),
                RangeEnd = ByteString.CopyFromUtf8("l"),
                StartRevision = revision - (count / ValuesPerRequest) + 1,
            },
        });
        var seen = 0;
        while (seen < count && await watch.ResponseStream.MoveNext(CancellationToken.None))
        {
            foreach (var change in watch.ResponseStream.Current.Events)
            {
                Check(change.Kv);
                seen++;
            }
        }

        return (long)seen * ValueBytes;
    }

    private static async Task<long> SaveAsync(Client client)
    {
        long bytes = 0;
        using var snapshot = client.Maintenance.Snapshot(new SnapshotRequest());
        while (await snapshot.ResponseStream.MoveNext(CancellationToken.None))
        {
            bytes += snapshot.ResponseStream.Current.Blob.Length;
        }

        return bytes;
    }

    private static async Task LoadAsync(Client client, int from, CancellationToken stop)
    {
        var clock = Stopwatch.StartNew();
        for (long written = 0; !stop.IsCancellationRequested; written += ValuesPerRequest)
        {
            // Otherwise a member that never catches up would let the disk fill up.
            if (written * ValueBytes > Math.Max(2e9, from / 2.0 * ValueBytes))
            {
                throw new TimeoutException($"the new member has not caught up after {clock.Elapsed.TotalSeconds:N0} s of writes");
            }

            var start = from + (int)written;
            await client.Kv.TxnAsync(PutAll(Enumerable.Range(start, ValuesPerRequest)), cancellationToken: CancellationToken.None);
            var due = TimeSpan.FromSeconds((double)written * ValueBytes / LoadBytes) - clock.Elapsed;
            await Task.Delay(due > TimeSpan.Zero ? due : TimeSpan.Zero, CancellationToken.None);
        }
    }

    /// <summary>Puts small values, so that the size of the files depends only on the cleaning.</summary>
    private static async Task<long> PutWhileAsync(Client client, Func<bool> continues, List<double> times)
    {
        while (continues())
        {
            for (var i = 0; i < 100; i++)
            {
                var clock = Stopwatch.StartNew();
                await client.Kv.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8("small"), Value = Key(i) });
                times.Add(clock.Elapsed.TotalMilliseconds);
                await Task.Delay(1);
            }
        }

        return 0;
    }

    /// <summary>Deletes two thirds of the values, and compacts the history.</summary>
    private static async Task DeleteMostAsync(Client client, int count)
    {
        foreach (var firsts in Enumerable.Range(0, count / 30).Select(i => i * 30).Chunk(ValuesPerRequest))
        {
            var ranges = firsts.Select(first => new DeleteRangeRequest { Key = Key(first), RangeEnd = Key(first + 20) });
            await client.Kv.TxnAsync(new TxnRequest { Success = { ranges.Select(range => new RequestOp { RequestDeleteRange = range }) } });
        }

        await client.Kv.CompactAsync(new CompactionRequest { Revision = await client.RevisionAsync(), Physical = true });
    }

    private static long ValueFileBytes(Node node) =>
        new DirectoryInfo(Path.Combine(node.DataDirectory, "member", "values")).EnumerateFiles().Sum(file => file.Exists ? file.Length : 0);

    private static async Task<long> JoinAsync(Node first, Node second)
    {
        await Membership.AddAsync(first.ClientUrl, second);
        return await CatchUpAsync(first, second);
    }

    private static Task<long> CatchUpAsync(Node first, Node second)
    {
        second.Start();
        return WaitForAsync(first, second);
    }

    /// <summary>The entries and snapshots that a member has received since its start.</summary>
    private static async Task<double> ReceivedBytesAsync(Node node)
    {
        using var http = new HttpClient();
        return (await Scrape.OfAsync(http, node.ClientUrl)).Sum("etcd_network_peer_received_bytes_total");
    }

    /// <summary>Waits until a member has everything that was written before.</summary>
    private static async Task<long> WaitForAsync(Node first, Node second)
    {
        using var leader = new Client(first.ClientUrl);
        using var joined = new Client(second.ClientUrl);
        while (true)
        {
            var revision = await leader.RevisionAsync();
            try
            {
                if (await joined.RevisionAsync() >= revision - 10)
                {
                    return 0;
                }
            }
            catch (Grpc.Core.RpcException)
            {
                // It does not serve clients yet.
            }

            await Task.Delay(100);
        }
    }

    public static void Check(KeyValue row)
    {
        if (row.Value != Value(int.Parse(row.Key.ToStringUtf8()[1..], CultureInfo.InvariantCulture)))
        {
            throw new InvalidOperationException($"{row.Key.ToStringUtf8()} has another value");
        }
    }

    public static ByteString Key(int number) => ByteString.CopyFromUtf8($"k{number:00000000}");

    private static ByteString Value(int number) =>
        ByteString.CopyFrom(Content, (int)(number * 7919L % (Content.Length - ValueBytes)), ValueBytes);

    /// <summary>Mostly zeros, so that a file system with compression can hold a store that is larger than its disk.</summary>
    private static byte[] NewContent()
    {
        var (bytes, random) = (new byte[1 << 20], new Random(7));
        for (var at = 0; at < bytes.Length; at += 512)
        {
            random.NextBytes(bytes.AsSpan(at, 16));
        }

        return bytes;
    }
}
