using System.Diagnostics;
using Kv.Node.Diagnostics;
using Kv.Node.Platform.Threads;

namespace Kv.Node.Peers;

/// <summary>Writes queued messages to a message stream, in batches. Other threads may only add messages.</summary>
internal sealed class StreamSender(ulong peerId, PeerOptions options, PeerMetrics metrics, ILogger logger)
{
    private readonly FrameBuffer _frames = new();
    private readonly FollowerTraffic? _traffic = options.Traffic?.To(peerId);

    // Sizes of the append messages in the current batch. Used only for statistics.
    private readonly List<int> _appends = [];

    private readonly AsyncSignal _queued = new(resumesInline: true);
    private volatile bool _isWriting;

    public PeerQueue Queue { get; } = new(options.QueueCountMax, options.QueueBytesMax);

    public bool IsWriting => _isWriting;

    /// <summary>Writes the queue, unless a write is in progress. A socket thread does that itself, after its current work. No thread has
    /// reserved the stream until then, so a busy one cannot delay the messages of others.</summary>
    /// <param name="isSmall">True to let any thread write, because the queue never has large messages. Writes do not block.</param>
    public void Wake(bool isSmall)
    {
        if (isSmall && !DeferredWork.IsOpen)
        {
            _queued.Set();
        }
        else
        {
            DeferredWork.Run(static queued => ((AsyncSignal)queued!).Set(), _queued);
        }
    }

    /// <summary>Writes until the stream fails.</summary>
    /// <param name="attempt">Cancelled if a write makes no progress.</param>
    public async Task RunAsync(Stream body, CancellationTokenSource attempt)
    {
        var stream = new DeadlineStream(body, attempt, options.WriteTimeout);
        using var ending = attempt.Token.Register(_queued.Set);
        try
        {
            while (true)
            {
                attempt.Token.ThrowIfCancellationRequested();
                _isWriting = true;
                while (FillFrames())
                {
                    var started = Stopwatch.GetTimestamp();
                    await _frames.WriteToAsync(stream, attempt.Token);
                    metrics.SentBytes.Inc(_frames.Length);
                    CountAppends(Stopwatch.GetElapsedTime(started));
                }

                await body.FlushAsync(attempt.Token);
                _isWriting = false;
                attempt.CancelAfter(Timeout.InfiniteTimeSpan);
                await _queued.WaitAsync();
            }
        }
        finally
        {
            _isWriting = false;
            _traffic?.Fail(_appends.Count);
            _appends.Clear();
            // An interrupted write must not keep a large entry in memory until the peer returns.
            _frames.Clear();
            // This may be the thread of the Raft loop.
            await Task.Yield();
        }
    }

    // Moves a batch from the queue into frames. Returns false if the queue was empty.
    private bool FillFrames()
    {
        _frames.Clear();
        while (_frames.Length < options.BatchBytes && Queue.TryTake(out var message))
        {
            if (message is null)
            {
                _frames.AddKeepAlive();
                continue;
            }

            var size = _frames.Add(message, options.FrameBytesMax);
            if (_traffic is not null && message.Body.IsAppend)
            {
                _appends.Add(size);
            }

            if (size > options.FrameBytesMax)
            {
                logger.MessageTooLarge(PeerHeaders.Hex(peerId), size, options.FrameBytesMax);
                metrics.SentFailures.Inc();
            }
        }

        return _frames.Length > 0;
    }

    private void CountAppends(TimeSpan took)
    {
        foreach (var size in _appends)
        {
            options.Traffic!.Sent.Add(size);
            _traffic!.Succeed(took);
        }

        _appends.Clear();
    }
}
