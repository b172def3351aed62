using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Text;

namespace Kv.Node.Api.Http2;

/// <summary>Writes the frames of a client's connection. Streams take turns, one frame each. Responses wait in their streams, not yet
/// encoded, until the client can receive them. A flush also sends what other threads wrote before it.</summary>
internal sealed class FrameWriter(PipeWriter output, FloodGuard guard, Action<long> countSent)
{
    /// <summary>Initial size of flow-control windows (RFC 9113 §6.9.2).</summary>
    public const int WindowAtFirst = 65_535;

    /// <summary>Number of written bytes after which to flush. Data must not pile up in the pipe while the client does not
    /// read.</summary>
    private const int FlushAt = 64 * 1024;

    private readonly Queue<Http2Stream> _waiting = new();
    private long _unflushed;

    /// <summary>Number of bytes the connection's flow-control window allows to send.</summary>
    private long _window = WindowAtFirst;

    private bool _isReading;
    private Task _flushing = Task.CompletedTask;

    /// <summary>Protects the writer, the streams and their responses.</summary>
    public Lock Gate { get; } = new();

    private bool CanSend => _window > 0 && _unflushed < FlushAt && _flushing.IsCompleted;

    /// <summary>Delays flushes until <see cref="EndReading"/>, because many requests are answered while the input is
    /// read.</summary>
    public void BeginReading()
    {
        lock (Gate)
        {
            _isReading = true;
        }
    }

    /// <summary>Flushes the output.</summary>
    /// <returns>Completes when the client has received enough for reading to continue.</returns>
    public Task EndReading()
    {
        lock (Gate)
        {
            _isReading = false;
            Flush();
            return _flushing;
        }
    }

    /// <summary>Enlarges the connection's flow-control window, at the client's request.</summary>
    public void Widen(int bytes)
    {
        lock (Gate)
        {
            _window += bytes;
            if (_window > int.MaxValue)
            {
                throw new Http2Exception(Http2Error.FlowControl, "the window of the connection is too large");
            }

            SendWaiting();
        }
    }

    /// <summary>Allows the client to send more bytes on a stream, or on all together (0).</summary>
    public void GiveBack(int stream, int bytes)
    {
        lock (Gate)
        {
            Write(FrameType.WindowUpdate, stream, bytes);
            Flush();
        }
    }

    /// <param name="payload">Eight bytes, which the client returns.</param>
    public void Ping(ReadOnlySpan<byte> payload)
    {
        lock (Gate)
        {
            Write(new Frame(payload.Length, FrameType.Ping, FrameFlags.None, Stream: 0), payload);
            Flush();
        }
    }

    /// <summary>Acknowledges a client's ping.</summary>
    /// <exception cref="Http2Exception">The client sends pings too often.</exception>
    public void AnswerPing(ReadOnlySpan<byte> payload)
    {
        lock (Gate)
        {
            guard.CountPing();
            Write(new Frame(payload.Length, FrameType.Ping, FrameFlags.Ack, Stream: 0), payload);
        }
    }

    /// <summary>True if nothing more can be sent. This member and those below require the lock.</summary>
    public bool IsClosed { get; private set; }

    public HeaderEncoder Headers { get; } = new();

    /// <summary>Queues a stream that has something to send.</summary>
    public void Queue(Http2Stream stream)
    {
        if (!stream.IsWaiting)
        {
            stream.IsWaiting = true;
            _waiting.Enqueue(stream);
        }
    }

    /// <summary>Sends as much of the queued responses as the client can receive.</summary>
    public void SendWaiting()
    {
        while (CanSend && _waiting.TryDequeue(out var stream))
        {
            stream.IsWaiting = false;
            if (stream.HasMore && stream.SendNext())
            {
                Queue(stream);
            }
        }
    }

    /// <summary>Returns the maximum length of a data frame that the client can receive now.</summary>
    public int SpaceFor(Http2Stream stream) => (int)Math.Clamp(Math.Min(stream.Window, _window), 0, Frame.LengthMax);

    /// <summary>True if the client can receive this many bytes now, and they are few enough to buffer.</summary>
    public bool HasSpaceFor(Http2Stream stream, int bytes) => bytes <= Math.Min(4 * FlushAt, Math.Min(stream.Window, _window));

    /// <summary>Writes a frame with as much of the data as the client's windows allow.</summary>
    /// <returns>The number of bytes written.</returns>
    public int WriteData(Http2Stream stream, ReadOnlySpan<byte> data)
    {
        var length = Math.Min(data.Length, SpaceFor(stream));
        if (length > 0)
        {
            Write(new Frame(length, FrameType.Data, FrameFlags.None, stream.Id), data[..length]);
            CountData(stream, length);
        }

        return length;
    }

    /// <summary>Counts sent data against the client's windows.</summary>
    public void CountData(Http2Stream stream, int bytes)
    {
        _window -= bytes;
        stream.Window -= bytes;
        stream.SentBytes += bytes;
        guard.OnSent();
    }

    /// <summary>Writes a header block as one HEADERS frame and as many CONTINUATION frames as needed.</summary>
    public void WriteHeaders(int stream, ReadOnlySpan<byte> block, bool endsStream)
    {
        var type = FrameType.Headers;
        var flags = endsStream ? FrameFlags.EndStream : FrameFlags.None;
        do
        {
            var part = block[..Math.Min(block.Length, Frame.LengthMax)];
            block = block[part.Length..];
            flags |= block.IsEmpty ? FrameFlags.EndHeaders : FrameFlags.None;
            Write(new Frame(part.Length, type, flags, stream), part);
            (type, flags) = (FrameType.Continuation, FrameFlags.None);
        }
        while (!block.IsEmpty);
    }

    /// <summary>Writes a frame whose payload is a number: a reset or a window update.</summary>
    public void Write(FrameType type, int stream, int number)
    {
        Span<byte> payload = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(payload, number);
        Write(new Frame(payload.Length, type, FrameFlags.None, stream), payload);
    }

    public void Write(Frame frame, ReadOnlySpan<byte> payload)
    {
        if (!IsClosed)
        {
            payload.CopyTo(frame.Write(GetSpan(Frame.HeaderBytes + payload.Length)));
            Advance(Frame.HeaderBytes + payload.Length);
        }
    }

    /// <param name="lastStream">The client may safely retry requests on later streams. The maximum value only announces that the
    /// connection will close soon (RFC 9113 §6.8).</param>
    /// <param name="reason">The same in words.</param>
    public void WriteGoAway(int lastStream, Http2Error code, string reason)
    {
        var payload = new byte[8 + Encoding.ASCII.GetByteCount(reason)];
        BinaryPrimitives.WriteInt32BigEndian(payload, lastStream);
        BinaryPrimitives.WriteInt32BigEndian(payload.AsSpan(4), (int)code);
        Encoding.ASCII.GetBytes(reason, payload.AsSpan(8));
        Write(new Frame(payload.Length, FrameType.GoAway, FrameFlags.None, Stream: 0), payload);
    }

    /// <summary>Returns space for frames that are encoded in place. <see cref="Advance"/> must follow.</summary>
    public Span<byte> GetSpan(int length) => output.GetSpan(length);

    public void Advance(int bytes)
    {
        output.Advance(bytes);
        _unflushed += bytes;
    }

    public void Flush()
    {
        while (!_isReading && _unflushed > 0 && _flushing.IsCompleted)
        {
            countSent(_unflushed);
            _unflushed = 0;
            var flush = FlushOutputAsync();
            if (flush.IsCompletedSuccessfully)
            {
                SendWaiting();
            }
            else
            {
                _flushing = ContinueAfterAsync(flush);
            }
        }
    }

    /// <summary>Flushes the output, and ignores everything written later.</summary>
    public void Close()
    {
        _isReading = false;
        Flush();
        IsClosed = true;
    }

    /// <summary>Ignores everything written later, because the client has disconnected.</summary>
    public void Abandon() => IsClosed = true;

    /// <summary>Reports errors in the returned task, and never throws synchronously.</summary>
    private async Task FlushOutputAsync() => await output.FlushAsync();

    /// <summary>Sends the output that accumulated while a slow client was receiving the previous flush.</summary>
    private async Task ContinueAfterAsync(Task flush)
    {
        await flush.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        lock (Gate)
        {
            _flushing = Task.CompletedTask;
            // If the flush failed, the client has disconnected. The connection's reader will also notice this.
            IsClosed |= flush.IsFaulted;
            if (!IsClosed)
            {
                SendWaiting();
                Flush();
            }
        }
    }
}
