using System.Diagnostics;
using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Connecting;

namespace Kv.Ctl.Commands;

/// <summary>Puts many keys from several clients, and measures each call.</summary>
internal sealed class LoadRun(Connection[] clients, string prefix, int keySize, int valueSize)
{
    private readonly List<double> _seconds = [];
    private readonly Dictionary<string, int> _errors = [];
    private long _begun;

    /// <summary>The number of calls per error message.</summary>
    public IReadOnlyDictionary<string, int> Errors => _errors;

    public double PerSecond { get; private set; }

    public double Slowest => _seconds.DefaultIfEmpty().Max();

    public double Deviation
    {
        get
        {
            var mean = _seconds.DefaultIfEmpty().Average();
            return Math.Sqrt(_seconds.DefaultIfEmpty().Average(time => (time - mean) * (time - mean)));
        }
    }

    /// <summary>Opens a connection for each client.</summary>
    public static Task<Connection[]> ConnectAsync(ClientSettings settings, int count) =>
        Task.WhenAll(Enumerable.Range(0, count).Select(_ => Connector.OpenAsync(settings)));

    /// <summary>Runs until the number of puts is reached or the run is stopped.</summary>
    /// <param name="rate">Maximum number of puts per second; 0 for no limit.</param>
    public async Task RunAsync(long count, double rate, CancellationToken stop)
    {
        var clock = Stopwatch.StartNew();
        await Task.WhenAll(clients.Select(client => Task.Run(() => PutAsync(client, count, rate, clock, stop), CancellationToken.None)));
        PerSecond = _seconds.Count / clock.Elapsed.TotalSeconds;
    }

    private async Task PutAsync(Connection client, long count, double rate, Stopwatch clock, CancellationToken stop)
    {
        var key = new byte[keySize];
        var value = ByteString.CopyFrom(new byte[valueSize]);
        while (!stop.IsCancellationRequested && Interlocked.Increment(ref _begun) is var number && number <= count)
        {
            if (rate > 0 && TimeSpan.FromSeconds(number / rate) - clock.Elapsed is var early && early > TimeSpan.Zero)
            {
                await Task.Delay(early, stop).ContinueWith(_ => { }, CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
                if (stop.IsCancellationRequested)
                {
                    return;
                }
            }

            Random.Shared.NextBytes(key.AsSpan(0, sizeof(long)));
            var request = new PutRequest { Key = ByteString.CopyFrom([.. RawText.Encode(prefix).Span, .. key]), Value = value };
            var start = clock.Elapsed;
            string? error = null;
            try
            {
                await client.WriteAsync(Rpc.Put, request, stop: CancellationToken.None);
            }
            catch (KvException problem)
            {
                error = problem.Message;
            }

            lock (_seconds)
            {
                _seconds.Add((clock.Elapsed - start).TotalSeconds);
                if (error is not null)
                {
                    _errors[error] = _errors.GetValueOrDefault(error) + 1;
                }
            }
        }
    }
}
