using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Kv.Node.Platform.Threads;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Kv.Node.Net;

/// <summary>A connection whose socket is read and written by the threads of <see cref="Epoll"/>.</summary>
internal sealed class EpollConnection : DefaultConnectionContext, IMemoryPoolFeature
{
    /// <summary>Minimum size of a read buffer in bytes.</summary>
    private const int BufferMin = 2048;

    private readonly Socket _socket;
    private readonly SocketEvents _events = new();
    private readonly long _number;
    private readonly Pipe _received;
    private readonly Pipe _toSend;
    private readonly CancellationTokenSource _closed = new();
    private readonly Lock _gate = new();
    private readonly List<ArraySegment<byte>> _parts = [];
    private readonly Task _receiving;
    private readonly Task _sending;

    /// <summary>The reason for closing the socket; null while it is open.</summary>
    private Exception? _reason;

    /// <summary>Only the first call on a broken socket gets its error. If that is a send, a receive finds an orderly end.</summary>
    private SocketException? _sendFailure;

    /// <exception cref="IOException">The system is out of a resource.</exception>
    public EpollConnection(Socket socket, SocketTransportOptions options, MemoryPool<byte> memory)
    {
        (_socket, MemoryPool) = (socket, memory);
        socket.Blocking = false;
        var receiving = new ReceivingScheduler();
        _received = new Pipe(Options(receiving, options.MaxReadBufferSize));
        _toSend = new Pipe(Options(SendingScheduler.Instance, options.MaxWriteBufferSize));
        (LocalEndPoint, RemoteEndPoint, ConnectionClosed) = (socket.LocalEndPoint, socket.RemoteEndPoint, _closed.Token);
        Transport = new Ends(_received.Reader, _toSend.Writer);
        Features.Set(receiving);
        Features.Set<IMemoryPoolFeature>(this);
        _number = Epoll.OfProcess.Add(socket.SafeHandle, _events);
        (_receiving, _sending) = (ReceiveAsync(), SendAsync());

        PipeOptions Options(PipeScheduler scheduler, long? bytesMax) =>
            new(memory, scheduler, PipeScheduler.ThreadPool, bytesMax ?? 0, (bytesMax ?? 0) / 2, useSynchronizationContext: false);
    }

    public MemoryPool<byte> MemoryPool { get; }

    public override void Abort(ConnectionAbortedException abortReason)
    {
        Close(abortReason);
        _toSend.Reader.CancelPendingRead();
    }

    public override ValueTask DisposeAsync()
    {
        _received.Reader.Complete();
        _toSend.Writer.Complete();
        return new(Task.WhenAll(_sending, _receiving, base.DisposeAsync().AsTask()));
    }

    private async Task ReceiveAsync()
    {
        var failure = default(Exception);
        try
        {
            do
            {
                // Allocate no buffer while the connection is idle.
                await _events.WhenReadable();
            }
            while (await TakeAsync());
        }
        // Pass every error to the reader, so that it does not wait forever.
        catch (Exception e)
        {
            failure = Reset(e);
        }

        await _received.Writer.CompleteAsync(ReasonToEnd(failure));
        // Run the callbacks asynchronously, so that they do not block this thread.
        await _closed.CancelAsync();
    }

    /// <returns>Null for an orderly end.</returns>
    private Exception? ReasonToEnd(Exception? receiveFailure)
    {
        lock (_gate)
        {
            return _reason ?? receiveFailure ?? (_sendFailure is null ? null : Reset(_sendFailure));
        }
    }

    /// <summary>Reads all available data.</summary>
    /// <returns>False at the end of the connection.</returns>
    private async ValueTask<bool> TakeAsync()
    {
        int count;
        Memory<byte> room;
        do
        {
            room = _received.Writer.GetMemory(BufferMin);
            count = _socket.Receive(room.Span, SocketFlags.None, out var error);
            if (error == SocketError.WouldBlock)
            {
                return true;
            }

            if (error != SocketError.Success)
            {
                throw new SocketException((int)error);
            }

            _received.Writer.Advance(count);
            if (count == 0 || await _received.Writer.FlushAsync() is { IsCompleted: true } or { IsCanceled: true })
            {
                return false;
            }

            if (count == room.Length)
            {
                // The log must not wait for a sender that never pauses.
                DeferredWork.HandOverLast();
            }
        }
        while (count == room.Length || _events.MustReadOn);
        return true;
    }

    private async Task SendAsync()
    {
        var failure = default(Exception);
        try
        {
            ReadResult read;
            do
            {
                read = await _toSend.Reader.ReadAsync();
                if (!read.IsCanceled)
                {
                    await SendAsync(read.Buffer);
                }

                _toSend.Reader.AdvanceTo(read.Buffer.End);
            }
            while (!read.IsCompleted && !read.IsCanceled);
        }
        catch (Exception e)
        {
            failure = Reset(e);
        }

        Close(failure);
        await _toSend.Reader.CompleteAsync();
        _received.Writer.CancelPendingFlush();
    }

    private async ValueTask SendAsync(ReadOnlySequence<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            int count;
            SocketError error;
            lock (_gate)
            {
                count = Send(bytes, out error);
                if (error is not (SocketError.Success or SocketError.WouldBlock))
                {
                    _sendFailure = new SocketException((int)error);
                    throw _sendFailure;
                }
            }

            if (error == SocketError.WouldBlock)
            {
                await _events.WhenWritable();
                continue;
            }

            bytes = bytes.Slice(count);
        }
    }

    /// <summary>Sends as much as the socket accepts. All parts are sent in a single call, because each call costs as much as
    /// sending many bytes.</summary>
    private int Send(ReadOnlySequence<byte> bytes, out SocketError error)
    {
        if (bytes.IsSingleSegment)
        {
            return _socket.Send(bytes.FirstSpan, SocketFlags.None, out error);
        }

        foreach (var part in bytes)
        {
            MemoryMarshal.TryGetArray(part, out var array);
            _parts.Add(array);
        }

        var count = _socket.Send(_parts, SocketFlags.None, out error);
        _parts.Clear();
        return count;
    }

    /// <param name="failure">The error to report to the remote side by resetting the connection; null to close it
    /// normally.</param>
    private void Close(Exception? failure)
    {
        lock (_gate)
        {
            if (_reason is not null)
            {
                return;
            }

            _reason = failure ?? new ConnectionAbortedException("the connection was closed by this server");
        }

        Epoll.OfProcess.Remove(_number);
        if (failure is null)
        {
            try
            {
                _socket.Shutdown(SocketShutdown.Both);
            }
            catch (SocketException)
            {
                // The remote side has already closed the connection.
            }

            _socket.Dispose();
        }
        else
        {
            _socket.Close(timeout: 0);
        }

        _events.End();
    }

    private static ConnectionResetException Reset(Exception cause) => new(cause.Message, cause);

    private sealed record Ends(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
