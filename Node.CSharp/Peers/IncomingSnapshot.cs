using System.Buffers;
using System.Diagnostics;
using System.IO.Pipelines;

namespace Kv.Node.Peers;

/// <summary>Joins the request bodies of one snapshot transfer into one stream, whose reader only waits while
/// the link is cut. <see cref="OutgoingSnapshot"/> is the other side. Thread-safe.</summary>
internal sealed class IncomingSnapshot
{
    private const int ReadBytes = 64 << 10;

    private readonly Pipe _pipe = new(new PipeOptions(
        pauseWriterThreshold: 512 << 10, resumeWriterThreshold: 256 << 10, minimumSegmentSize: ReadBytes,
        useSynchronizationContext: false));

    /// <summary>Completes when the transfer is given up.</summary>
    private readonly TaskCompletionSource _abandoned =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The newest connection, which replaces all earlier ones.</summary>
    private Connection? _connection;
    private long _offset;
    private long _progressAt = Stopwatch.GetTimestamp();
    private volatile bool _isComplete;

    /// <param name="read">Reads the snapshot. Returns the reason for a failure; empty after a
    /// success.</param>
    public IncomingSnapshot(Func<IncomingSnapshot, Stream, CancellationToken, Task<string>> read) =>
        Result = Task.Run(() => ReadAsync(read));

    /// <summary>The reason for a failure; empty once the snapshot is installed.</summary>
    public Task<string> Result { get; }

    /// <summary>Number of bytes that have arrived.</summary>
    public long Offset => Volatile.Read(ref _offset);

    /// <summary>The term of the sender; the highest one until the snapshot's message has been read.</summary>
    public ulong Term { get; set; } = ulong.MaxValue;

    /// <summary>True if bytes are missing, and no connection delivers them.</summary>
    public bool IsWaiting =>
        !_isComplete && Volatile.Read(ref _connection) is { Ended.Task.IsCompleted: true };

    public bool IsAbandoned => _abandoned.Task.IsCompleted;

    public TimeSpan SinceProgress => Stopwatch.GetElapsedTime(Volatile.Read(ref _progressAt));

    private bool IsInstalled => Result is { IsCompletedSuccessfully: true, Result: "" };

    /// <summary>Cancels the reader, and waits until it has released its data.</summary>
    public async Task AbandonAsync()
    {
        _abandoned.TrySetResult();
        await ((Task)Result).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Passes a request body to the reader. Ends the previous connection first: after a silent cut,
    /// that one still looks open.</summary>
    /// <param name="start">The offset of the body, at most <see cref="Offset"/>.</param>
    /// <param name="exchange">Cancels the reads of the body.</param>
    /// <returns>False if the connection broke or was replaced before the reader had all that it
    /// needs.</returns>
    public async Task<bool> FeedAsync(Stream body, long start, CancellationTokenSource exchange)
    {
        var own = new Connection();
        var previous = Interlocked.Exchange(ref _connection, own);
        previous?.Replaced.TrySetResult();
        await (previous?.Ended.Task ?? Task.CompletedTask);
        var copying = CopyAsync(body, start, exchange.Token);
        try
        {
            // After a success, only the end of the body is left. Reading it keeps the connection usable.
            if (await Task.WhenAny(copying, own.Replaced.Task, Result) == Result && IsInstalled)
            {
                await Task.WhenAny(copying, own.Replaced.Task);
            }

            if (!copying.IsCompleted)
            {
                await exchange.CancelAsync();
            }

            await copying;
            return true;
        }
        catch (Exception problem) when (problem is IOException or OperationCanceledException)
        {
            return Result.IsCompleted;
        }
        finally
        {
            own.Ended.SetResult();
        }
    }

    private async Task CopyAsync(Stream body, long position, CancellationToken token)
    {
        var buffer = new byte[ReadBytes];
        while (true)
        {
            await FlushAsync(token);
            var count = await body.ReadAsync(buffer, token);
            if (count == 0)
            {
                break;
            }

            // The previous connection may have delivered further bytes after the sender read the offset.
            var known = (int)Math.Min(count, _offset - position);
            position += count;
            if (known < count && !_isComplete && !Result.IsCompleted)
            {
                _pipe.Writer.Write(buffer.AsSpan(known..count));
                Volatile.Write(ref _offset, position);
                Volatile.Write(ref _progressAt, Stopwatch.GetTimestamp());
            }
        }

        _isComplete = true;
        await _pipe.Writer.CompleteAsync();
    }

    /// <summary>Hands the written bytes to the reader, even if the token is cancelled, and waits for
    /// room.</summary>
    private async Task FlushAsync(CancellationToken token)
    {
        if (!_isComplete)
        {
            var flushing = _pipe.Writer.FlushAsync(CancellationToken.None);
            await using var registration = token.Register(_pipe.Writer.CancelPendingFlush);
            await flushing;
        }
    }

    private async Task<string> ReadAsync(Func<IncomingSnapshot, Stream, CancellationToken, Task<string>> read)
    {
        using var cancel = new CancellationTokenSource();
        await using var stream = _pipe.Reader.AsStream();
        var reading = Task.Run(() => read(this, stream, cancel.Token));
        if (await Task.WhenAny(reading, _abandoned.Task) != reading)
        {
            await cancel.CancelAsync();
        }

        return await reading;
    }

    private sealed class Connection
    {
        public TaskCompletionSource Replaced { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
