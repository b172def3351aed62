using System.Collections.Concurrent;
using System.Diagnostics;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Harness;

namespace Bench.Scenarios;

/// <summary>Puts keys at a constant rate, regardless of the response times. Each put has a due time, from which its latency is
/// measured.</summary>
/// <param name="token">The user's token; null without users.</param>
internal sealed class PutLoad(string url, string prefix, int rate, string? token = null)
{
    private const int ConnectionCount = 4;

    private const int InFlightMax = 2_000;

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(1);

    private readonly ConcurrentBag<(TimeSpan Due, double Milliseconds)> _times = [];
    private readonly Metadata _metadata = token is null ? [] : new Metadata { { "token", token } };
    private int _done;

    public int Done => Volatile.Read(ref _done);

    /// <summary>The sorted latencies in milliseconds, measured from the due time.</summary>
    public double[] Latencies => [.. _times.Select(time => time.Milliseconds).Order()];

    /// <summary>The latencies in each time window, in order.</summary>
    public IEnumerable<double[]> LatenciesOf(TimeSpan window) => _times
        .GroupBy(time => (int)(time.Due / window), time => time.Milliseconds)
        .OrderBy(group => group.Key)
        .Select(group => group.Order().ToArray());

    /// <summary>Puts keys until canceled, and waits for pending calls.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var room = new SemaphoreSlim(InFlightMax);
        var clients = Enumerable.Range(0, ConnectionCount).Select(_ => new Client(url)).ToArray();
        var calls = clients.Select(client => client.Kv).ToArray();
        var value = ByteString.CopyFrom(new byte[32]);
        var clock = Stopwatch.StartNew();
        long sent = 0;
        while (!stop.IsCancellationRequested)
        {
            for (var due = (long)(clock.Elapsed.TotalSeconds * rate); sent <= due; sent++)
            {
                await room.WaitAsync(CancellationToken.None);
                _ = PutAsync(
                    calls[sent % ConnectionCount], ByteString.CopyFromUtf8($"{prefix}{sent % 1_000}"), value,
                    TimeSpan.FromSeconds((double)sent / rate), clock, room);
            }

            await Task.Delay(Step, CancellationToken.None);
        }

        for (var i = 0; i < InFlightMax; i++)
        {
            await room.WaitAsync(CancellationToken.None);
        }

        Array.ForEach(clients, client => client.Dispose());
    }

    private async Task PutAsync(KV.KVClient kv, ByteString key, ByteString value, TimeSpan due, Stopwatch clock, SemaphoreSlim room)
    {
        try
        {
            await kv.PutAsync(new PutRequest { Key = key, Value = value }, _metadata);
            Interlocked.Increment(ref _done);
            _times.Add((due, (clock.Elapsed - due).TotalMilliseconds));
        }
        finally
        {
            room.Release();
        }
    }
}
