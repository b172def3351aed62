using System.Collections.Concurrent;
using System.Net.Sockets;

namespace Kv.Client.Transport;

/// <summary>The open sockets of a channel. Their traffic distinguishes a slow link from a silent member.</summary>
internal sealed class MemberSockets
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

    private static TimeSpan Since(long ticks) => TimeSpan.FromMilliseconds(Environment.TickCount64 - ticks);

    private sealed class CountingStream(MemberSockets owner, Socket socket) : NetworkStream(socket, ownsSocket: true)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            // HttpClient waits with an empty buffer, so the other reads complete without an allocation.
            buffer.IsEmpty ? base.ReadAsync(buffer, cancellationToken) : CountAsync(buffer, cancellationToken);

        protected override void Dispose(bool disposing)
        {
            owner._opened.TryRemove(this, out _);
            base.Dispose(disposing);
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
