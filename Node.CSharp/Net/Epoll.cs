using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Kv.Common.Platform;
using Kv.Node.Platform.Threads;

namespace Kv.Node.Net;

/// <summary>Threads that wait for the events of many sockets with Linux's epoll, and also process them. .NET would process them
/// on another thread, and waking it costs more than a small request. Do not run long work on these threads.</summary>
internal sealed partial class Epoll
{
    private const int CloseOnExec = 0x80000;
    private const int AddSocket = 1;
    private const int Interrupted = 4;

    private static readonly Lazy<Epoll> Shared = new(static () => new Epoll());

    /// <summary>An event consists of 4 bytes of flags and an 8-byte number, which is unaligned only on x86.</summary>
    private static readonly int NumberAt = RuntimeInformation.ProcessArchitecture is Architecture.X64 or Architecture.X86 ? 4 : 8;

    private readonly int _descriptor = Create(CloseOnExec);
    private readonly ConcurrentDictionary<long, SocketEvents> _sockets = new();
    private long _last;

    /// <exception cref="IOException">The system refused to create the epoll descriptor.</exception>
    private Epoll()
    {
        if (_descriptor < 0)
        {
            throw NativeFiles.Failure(Marshal.GetLastPInvokeError());
        }

        // One more than the number of processors, because one thread may wait for the log's disk. With many
        // more, requests would wait for threads that have already started on them.
        for (var i = 0; i < Environment.ProcessorCount + 1; i++)
        {
            new Thread(Run) { Name = "sockets", IsBackground = true }.Start();
        }
    }

    /// <summary>The shared threads of this process.</summary>
    public static Epoll OfProcess => Shared.Value;

    /// <summary>Reports a socket's events until it is removed.</summary>
    /// <returns>The number to pass to <see cref="Remove"/>.</returns>
    /// <exception cref="IOException">The system refused to watch the socket.</exception>
    public long Add(SafeHandle socket, SocketEvents events)
    {
        var number = Interlocked.Increment(ref _last);
        _sockets[number] = events;
        Span<byte> wanted = stackalloc byte[2 * sizeof(long)];
        MemoryMarshal.Write(wanted, SocketEvents.Wanted);
        MemoryMarshal.Write(wanted[NumberAt..], number);
        if (Control(_descriptor, AddSocket, socket, ref MemoryMarshal.GetReference(wanted)) != 0)
        {
            var error = Marshal.GetLastPInvokeError();
            Remove(number);
            throw NativeFiles.Failure(error);
        }

        return number;
    }

    /// <summary>Stops reporting a socket's events. The system removes the socket when it is closed.</summary>
    public void Remove(long number) => _sockets.TryRemove(number, out _);

    private void Run()
    {
        Span<byte> received = stackalloc byte[2 * sizeof(long)];
        while (true)
        {
            // Take one event at a time, so that no other event has to wait for this thread.
            var count = Wait(_descriptor, ref MemoryMarshal.GetReference(received), countMax: 1, timeout: -1);
            if (count < 0 && Marshal.GetLastPInvokeError() is not Interrupted and var error)
            {
                throw NativeFiles.Failure(error);
            }

            if (count > 0 && _sockets.TryGetValue(MemoryMarshal.Read<long>(received[NumberAt..]), out var events))
            {
                events.Notify(MemoryMarshal.Read<uint>(received));
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "epoll_create1", SetLastError = true)]
    private static partial int Create(int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl", SetLastError = true)]
    private static partial int Control(int descriptor, int operation, SafeHandle socket, ref byte wanted);

    [LibraryImport("libc", EntryPoint = "epoll_wait", SetLastError = true)]
    private static partial int Wait(int descriptor, ref byte received, int countMax, int timeout);
}

/// <summary>The events of a socket since the last attempt to read or write.</summary>
internal sealed class SocketEvents
{
    /// <summary>All events below, edge-triggered: each is reported only when its state changes.</summary>
    public const uint Wanted = CanRead | Urgent | CanWrite | PeerClosed | (1u << 31);

    private const uint CanRead = 0x1;
    private const uint Urgent = 0x2;
    private const uint CanWrite = 0x4;
    private const uint Failed = 0x8;
    private const uint Closed = 0x10;
    private const uint PeerClosed = 0x2000;

    private readonly AsyncSignal _canRead = new(resumesInline: true);
    private readonly AsyncSignal _canWrite = new(resumesInline: true);
    private volatile bool _mustReadOn;

    /// <summary>True if reading must continue until nothing is left, even after a read that did not fill its buffer. No event
    /// reports the end of a connection after its last bytes, or data after urgent data, where a read stops.</summary>
    public bool MustReadOn => _mustReadOn;

    /// <summary>Completes when there may be data to read.</summary>
    public ValueTask WhenReadable() => _canRead.WaitAsync();

    /// <summary>Completes when there may be space to write.</summary>
    public ValueTask WhenWritable() => _canWrite.WaitAsync();

    /// <summary>Wakes all waiting operations, because the socket was closed.</summary>
    public void End() => Notify(Closed);

    /// <summary>Wakes the operations that wait for these events. They continue on this thread.</summary>
    public void Notify(uint events)
    {
        if ((events & (Urgent | PeerClosed | Closed | Failed)) != 0)
        {
            _mustReadOn = true;
        }

        if ((events & ~CanWrite) != 0)
        {
            Wake(_canRead);
        }

        if ((events & (CanWrite | Closed | Failed)) != 0)
        {
            Wake(_canWrite);
        }
    }

    private static void Wake(AsyncSignal waiting) => DeferredWork.Within(static signal => ((AsyncSignal)signal!).Set(), waiting);
}
