using System.Collections.Concurrent;
using System.Net.Sockets;

namespace Kv.Client.Transport;

/// <summary>The open sockets of a channel. Their traffic distinguishes a slow link from a silent member.</summary>
/// <param name="onClosed">Called when a connection has ended.</param>
internal sealed class MemberSockets(Action onClosed)
{
    private readonly ConcurrentDictionary<CountingStream, long> _opened = new();
    private long _received;
    private long _lastReceived;

    /// <summary>The number of bytes so far.</summary>
    public long Received => Volatile.Read(ref _received);

    public TimeSpan Silence => Since(Volatile.Read(ref _lastReceived));

    public Stream Add(Socket socket)
    {
        var stream = new CountingStream(this, socket);
        _opened[stream] = Environment.TickCount64;
        return stream;
    }

    /// <summary>The channel connects again at its next call.</summary>
    public void CloseOlderThan(TimeSpan age)
    {
        foreach (var (stream, _) in _opened.Where(one => Since(one.Value) > age))
        {
            stream.Dispose();
        }
    }

    /// <summary>Ends all connections. The task completes once the channel has noticed that, so that its next
    /// call opens a new connection.</summary>
    public Task CloseAllAsync() => Task.WhenAll(_opened.Keys.Select(stream => stream.ShutDownAsync()));

    private void Remove(CountingStream stream)
    {
        if (_opened.TryRemove(stream, out _))
        {
            onClosed();
        }
    }

    private static TimeSpan Since(long ticks) => TimeSpan.FromMilliseconds(Environment.TickCount64 - ticks);

    private sealed class CountingStream(MemberSockets owner, Socket socket) : NetworkStream(socket, ownsSocket: true)
    {
        private readonly TaskCompletionSource _disposed =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task ShutDownAsync()
        {
            try
            {
                Socket.Shutdown(SocketShutdown.Both);
            }
            catch (Exception problem) when (problem is SocketException or ObjectDisposedException)
            {
                // The connection has already ended.
            }

            return _disposed.Task;
        }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            // HttpClient waits with an empty buffer, so the other reads complete without an allocation.
            buffer.IsEmpty ? base.ReadAsync(buffer, cancellationToken) : CountAsync(buffer, cancellationToken);

        protected override void Dispose(bool disposing)
        {
            owner.Remove(this);
            base.Dispose(disposing);
            _disposed.TrySetResult();
        }

        private async ValueTask<int> CountAsync(Memory<byte> buffer, CancellationToken stop)
        {
            var count = await base.ReadAsync(buffer, stop).ConfigureAwait(false);
            Interlocked.Add(ref owner._received, count);
            Volatile.Write(ref owner._lastReceived, Environment.TickCount64);
            return count;
        }
    }
}
