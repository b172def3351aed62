using System.Diagnostics;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Platform.Threads;

namespace Kv.Node.Peers.Etcd;

/// <summary>A stream that an etcd member opened to read messages from this member. A new stream replaces the old one,
/// which may belong to a connection that the peer has abandoned.</summary>
internal sealed class EtcdOutlet(EtcdStreamKind kind, PeerOptions options, PeerMetrics metrics)
{
    private readonly PeerQueue _queue = new(options.QueueCountMax, options.QueueBytesMax);
    private readonly AsyncMutex _turn = new();
    private CancellationTokenSource? _serving;
    private long _openedAt;

    /// <summary>When the current stream was opened (stopwatch ticks); 0 if none is open.</summary>
    public long OpenedAt => Volatile.Read(ref _openedAt);

    /// <summary>Queues a message. Returns false if the peer has no open stream or reads too slowly.</summary>
    public bool TrySend(Message message) => OpenedAt != 0 && _queue.TryAdd(message);

    public void KeepAlive()
    {
        if (OpenedAt != 0)
        {
            _queue.AddKeepAlive();
        }
    }

    /// <summary>Writes queued messages until either side ends the stream.</summary>
    public async Task ServeAsync(HttpContext http, CancellationToken stopping)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, stopping);
        var replaced = Interlocked.Exchange(ref _serving, ending);
        try
        {
            await (replaced?.CancelAsync() ?? Task.CompletedTask);
        }
        catch (ObjectDisposedException)
        {
            // The previous stream has just ended.
        }

        await _turn.TakeAsync(ending.Token);
        try
        {
            await http.Response.StartAsync(ending.Token);
            await http.Response.Body.FlushAsync(ending.Token);
            Volatile.Write(ref _openedAt, Stopwatch.GetTimestamp());
            await WriteAsync(new DeadlineStream(http.Response.Body, ending, options.WriteTimeout), ending);
        }
        catch (Exception problem) when (problem is IOException or OperationCanceledException)
        {
            // The peer will open a new stream.
        }
        finally
        {
            Volatile.Write(ref _openedAt, 0);
            metrics.SentFailures.Inc(_queue.Clear());
            Interlocked.CompareExchange(ref _serving, null, ending);
            _turn.Release();
        }
    }

    private async Task WriteAsync(Stream stream, CancellationTokenSource ending)
    {
        var frames = new EtcdFrameWriter(kind);
        while (true)
        {
            await _queue.WaitAsync(ending.Token);
            while (Fill(frames))
            {
                await stream.WriteAsync(frames.Written, ending.Token);
                metrics.SentBytes.Inc(frames.Written.Length);
            }

            await stream.FlushAsync(ending.Token);
            ending.CancelAfter(Timeout.InfiniteTimeSpan);
        }
    }

    private bool Fill(EtcdFrameWriter frames)
    {
        frames.Clear();
        while (frames.Written.Length < options.BatchBytes && _queue.TryTake(out var message))
        {
            if (message is null)
            {
                frames.AddKeepAlive();
            }
            else if (EtcdMessages.ToEtcd(message) is { } translated)
            {
                frames.Add(translated);
            }
        }

        return frames.Written.Length > 0;
    }
}
