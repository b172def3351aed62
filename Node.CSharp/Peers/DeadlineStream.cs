using Kv.Common.Platform;

namespace Kv.Node.Peers;

/// <summary>Cancels the whole exchange if the inner stream makes no progress for too long. This includes the time
/// between operations, because an HTTP client that waits for its writer neither reads a response nor detects a closed
/// connection. Only for asynchronous code.</summary>
/// <param name="inner">The wrapped stream, which is not closed with this one.</param>
/// <param name="exchange">Cancelled on a timeout.</param>
/// <param name="timeout">Maximum time without progress.</param>
internal sealed class DeadlineStream(Stream inner, CancellationTokenSource exchange, TimeSpan timeout) : SequentialStream
{
    /// <summary>Larger writes are split, so that their progress is visible.</summary>
    private const int PieceBytes = 64 << 10;

    public long Transferred { get; private set; }

    public override bool CanRead => inner.CanRead;

    public override bool CanWrite => inner.CanWrite;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        exchange.CancelAfter(timeout);
        var count = await inner.ReadAsync(buffer, exchange.Token);
        var isEnd = count == 0 && buffer.Length > 0;
        exchange.CancelAfter(isEnd ? Timeout.InfiniteTimeSpan : timeout);
        cancellationToken.ThrowIfCancellationRequested();
        Transferred += count;
        return count;
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        exchange.CancelAfter(timeout);
        for (var start = 0; start < buffer.Length; start += PieceBytes)
        {
            await inner.WriteAsync(buffer.Slice(start, Math.Min(PieceBytes, buffer.Length - start)), exchange.Token);
            exchange.CancelAfter(timeout);
        }

        Transferred += buffer.Length;
    }

    public override async Task FlushAsync(CancellationToken cancellationToken)
    {
        exchange.CancelAfter(timeout);
        await inner.FlushAsync(exchange.Token);
        exchange.CancelAfter(timeout);
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();
}
