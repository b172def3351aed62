using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;
using System.Runtime.InteropServices;

namespace Bench.Http2;

/// <summary>Drives all connections of a load with one thread: waits until some are readable, processes their data, and sends
/// pending requests.</summary>
internal sealed partial class Poller : IDisposable
{
    private const int EventsMax = 256;
    private const int Add = 1;
    private const uint Readable = 1;

    // The kernel uses packed events only on x64.
    private static readonly int EventBytes = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 12 : 16;

    private readonly int _handle = epoll_create1(0);
    private readonly List<Connection> _connections = [];
    private readonly List<Connection> _unsent = [];
    private readonly byte[] _events = new byte[EventsMax * EventBytes];

    /// <summary>Opens a connection.</summary>
    public Connection Connect(IPEndPoint server)
    {
        var connection = new Connection(server, _unsent.Add);
        Span<byte> registration = stackalloc byte[EventBytes];
        BinaryPrimitives.WriteUInt32LittleEndian(registration, Readable);
        BinaryPrimitives.WriteInt32LittleEndian(registration[(EventBytes - 8)..], _connections.Count);
        _connections.Add(connection);
        Check(epoll_ctl(_handle, Add, connection.Handle, ref registration[0]));
        return connection;
    }

    /// <summary>Runs the connections until a condition holds.</summary>
    /// <exception cref="TimeoutException">The condition did not hold in time.</exception>
    public void RunUntil(Func<bool> isDone, TimeSpan timeLimit)
    {
        var begun = Stopwatch.GetTimestamp();
        while (!isDone())
        {
            RunOnce(milliseconds: 1000);
            if (Stopwatch.GetElapsedTime(begun) > timeLimit)
            {
                throw new TimeoutException($"no response for {timeLimit.TotalSeconds:F0} s");
            }
        }
    }

    /// <summary>Sends pending data, waits for at most this time, and reads the received data.</summary>
    public void RunOnce(int milliseconds)
    {
        Flush();
        var count = epoll_wait(_handle, ref _events[0], EventsMax, _unsent.Count > 0 ? 1 : milliseconds);
        for (var i = 0; i < count; i++)
        {
            var place = BinaryPrimitives.ReadInt32LittleEndian(_events.AsSpan((i + 1) * EventBytes - 8));
            var connection = _connections[place];
            connection.Read();
            if (connection.Closed is { } reason)
            {
                throw new IOException($"the server closed a connection: {reason}");
            }

            Flush();
        }
    }

    public void Dispose()
    {
        _connections.ForEach(connection => connection.Dispose());
        _ = close(_handle);
    }

    private void Flush()
    {
        if (_unsent.Count > 0)
        {
            _unsent.RemoveAll(connection => connection.Flush());
        }
    }

    private static void Check(int result)
    {
        if (result < 0)
        {
            throw new IOException($"epoll: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int epoll_create1(int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int epoll_ctl(int handle, int operation, int target, ref byte registration);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int epoll_wait(int handle, ref byte events, int count, int milliseconds);

    [LibraryImport("libc")]
    private static partial int close(int handle);
}
