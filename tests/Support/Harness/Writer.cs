using System.Collections.Concurrent;
using System.Diagnostics;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Harness;

/// <summary>Clients that write numbered values under a prefix until they are stopped, and record every acknowledged
/// write.</summary>
internal sealed class Writer : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _clients = [];
    private readonly IReadOnlyList<string> _urls;
    private readonly string _prefix;
    private readonly int _valueBytes;
    private readonly TimeSpan _patience;
    private readonly Func<HttpMessageHandler>? _transport;

    /// <param name="urls">The members. Each client uses one, and moves to the next after a failure.</param>
    /// <param name="prefix">The prefix of the keys, followed by the client's number and a serial number.</param>
    /// <param name="clients">The number of clients.</param>
    /// <param name="valueBytes">The size of a value, which begins with its key.</param>
    /// <param name="transport">Creates the message handler of a client; null for the default.</param>
    /// <param name="timeLimit">How long a client waits for a write. The default of 2 s lets it leave a failed
    /// member soon, but a busy machine also exceeds that.</param>
    public Writer(
        IReadOnlyList<string> urls, string prefix, int clients = 4, int valueBytes = 0,
        Func<HttpMessageHandler>? transport = null, TimeSpan? timeLimit = null)
    {
        _patience = timeLimit ?? TimeSpan.FromSeconds(2);
        (_urls, _prefix, _valueBytes, _transport) = (urls, prefix, valueBytes, transport);
        AddClients(clients);
    }

    /// <summary>The keys and values of all acknowledged writes.</summary>
    public ConcurrentDictionary<string, string> Acknowledged { get; } = new();

    /// <summary>The errors of the writes with an unknown outcome, and how often each occurred.</summary>
    public ConcurrentDictionary<string, int> Failures { get; } = new();

    private readonly Lock _stalls = new();
    private TimeSpan _longestStall;
    private TimeSpan _longestWait;
    private long _lastAcknowledgedAt;

    /// <summary>Adds clients.</summary>
    public void AddClients(int count)
    {
        for (var i = 0; i < count; i++)
        {
            var number = _clients.Count;
            _clients.Add(Task.Run(() => RunAsync(number)));
        }
    }

    /// <summary>Returns the longest times without an acknowledged write since the last call, for all clients together and for a
    /// single one.</summary>
    public (TimeSpan Everybody, TimeSpan OneClient) TakeStalls()
    {
        lock (_stalls)
        {
            var stalls = (_longestStall, _longestWait);
            (_longestStall, _longestWait) = (default, default);
            return stalls;
        }
    }

    /// <summary>Waits for this number of additional acknowledged writes.</summary>
    public async Task WaitForMoreAsync(int count)
    {
        var target = Acknowledged.Count + count;
        // Each step has its own time limit, so that only a stall fails, and a slow machine does not.
        const int Step = 100;
        while (Acknowledged.Count is var done && done < target)
        {
            var next = Math.Min(done + Step, target);
            await Eventually.Holds(() => Acknowledged.Count >= next, $"{target - done} more writes");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_clients);
        _stop.Dispose();
    }

    /// <param name="before">The time of the client's previous acknowledgement, or 0.</param>
    private void Note(long before, long now)
    {
        lock (_stalls)
        {
            _longestStall = Longer(_longestStall, _lastAcknowledgedAt, now);
            _longestWait = Longer(_longestWait, before, now);
            _lastAcknowledgedAt = Math.Max(now, _lastAcknowledgedAt);
        }
    }

    private static TimeSpan Longer(TimeSpan longest, long before, long now) =>
        before != 0 && Stopwatch.GetElapsedTime(before, now) is var stall && stall > longest ? stall : longest;

    private async Task RunAsync(int number)
    {
        var channels = _urls.Select(url => GrpcChannel.ForAddress(
            url, new GrpcChannelOptions { HttpHandler = _transport?.Invoke(), DisposeHttpClient = true })).ToArray();
        var acknowledgedAt = 0L;
        var serial = 0;
        for (var at = number; !_stop.IsCancellationRequested;)
        {
            var key = $"{_prefix}{number}/{serial++}";
            var value = key.PadRight(_valueBytes, '.');
            var request = new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(value) };
            try
            {
                await new KV.KVClient(channels[at % channels.Length]).PutAsync(
                    request, deadline: DateTime.UtcNow + _patience);
                Acknowledged[key] = value;
                var now = Stopwatch.GetTimestamp();
                Note(acknowledgedAt, now);
                acknowledgedAt = now;
            }
            catch (RpcException error)
            {
                // The outcome is unknown, so the value may be present or missing later.
                Failures.AddOrUpdate(
                    $"{error.StatusCode}: {error.Status.Detail}", 1, (_, count) => count + 1);
                at++;
            }
        }

        foreach (var channel in channels)
        {
            channel.Dispose();
        }
    }
}
