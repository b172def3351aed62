using Kv.Node.Platform.Threads;

namespace Kv.Node.Api.Http2;

/// <summary>An open HTTP/2 stream: a request and its response.</summary>
/// <remarks>The connection's reader owns the request. The lock of <see cref="FrameWriter"/> protects the response.</remarks>
internal abstract class Http2Stream(int id, RequestHeaders headers, StreamTable streams)
{
    /// <summary>The bytes that a client may send ahead on a stream whose request has been admitted.</summary>
    public const int ReceiveWindow = 1 << 20;

    /// <summary>Number of processed bytes after which the window is enlarged again.</summary>
    public const int ReturnAt = 16 * 1024;

    private int _receiveWindow = streams.Settings.StreamWindow;
    private int _unreturned;
    private long _bodyBytes;

    public int Id { get; } = id;

    /// <summary>True if the whole request has been received.</summary>
    public bool IsRequestOver { get; set; }

    /// <summary>Timestamp at which the client was last known to wait for the response.</summary>
    public long HeardAt { get; set; }

    /// <summary>True if the response is complete or the stream has been closed.</summary>
    public bool IsOver { get; set; }

    /// <summary>Number of bytes the stream's flow-control window allows to send. Negative if the client has reduced the
    /// window.</summary>
    public long Window { get; set; }

    /// <summary>Total size of the data frames that have been written.</summary>
    public long SentBytes { get; set; }

    /// <summary>True if there is data left to send.</summary>
    public abstract bool HasMore { get; }

    /// <summary>True if the stream is queued for sending.</summary>
    public bool IsWaiting { get; set; }

    /// <summary>The bytes of the request that count as <see cref="EarlyBytes"/>.</summary>
    public int HeldBytes { get; set; }

    protected RequestHeaders Headers => headers;

    protected StreamTable Streams => streams;

    protected FrameWriter Writer => streams.Writer;

    /// <summary>True if the response can no longer be sent. Requires the writer's lock.</summary>
    protected bool IsLost => IsOver || Writer.IsClosed;

    /// <summary>True if the stream can accept more of the request.</summary>
    protected virtual bool WantsMore => true;

    /// <summary>Called once the stream is open, before any part of the request body.</summary>
    public abstract void Begin();

    /// <summary>Processes a part of the request body.</summary>
    public abstract void Take(ReadOnlySpan<byte> data, bool isLast);

    /// <summary>Cancels the handler, because the client no longer waits for the response.</summary>
    public abstract void Cancel();

    /// <summary>Called when the server shuts down. Must end streams that could stay open forever.</summary>
    public virtual void OnShutdown()
    {
    }

    /// <summary>Discards the request and cancels the handler. Called only by the connection's reader.</summary>
    public virtual void DropRequest() => Cancel();

    /// <summary>Sends one frame, or several that belong together. Requires the writer's lock, and space in the connection's
    /// window.</summary>
    /// <returns>True if more can be sent now.</returns>
    public abstract bool SendNext();

    /// <summary>Discards unsent data. Requires the writer's lock.</summary>
    public abstract void DropResponse();

    /// <summary>Counts received bytes of the body.</summary>
    /// <returns>False if the body does not match its content-length.</returns>
    public bool CountBody(int bytes, bool isLast)
    {
        _bodyBytes += bytes;
        return headers.ContentLength is not { } length || (isLast ? _bodyBytes == length : _bodyBytes <= length);
    }

    /// <summary>Counts received bytes against the flow-control window.</summary>
    /// <returns>False if the client has exceeded the window.</returns>
    public bool CountReceived(int bytes) =>
        Interlocked.Add(ref _unreturned, bytes) <= Math.Max(_receiveWindow, FrameWriter.WindowAtFirst);

    /// <summary>Lets the client send at full speed, because memory has been reserved for its
    /// request.</summary>
    public void Admit()
    {
        lock (Writer.Gate)
        {
            Streams.TryHold(this, 0, isSmall: true);
            var growth = ReceiveWindow - _receiveWindow;
            _receiveWindow = ReceiveWindow;
            if (growth > 0 && !IsRequestOver && !IsOver)
            {
                Writer.GiveBack(Id, growth);
            }
        }
    }

    /// <summary>Enlarges the client's window again once enough bytes have been processed.</summary>
    public void GiveBack()
    {
        if (WantsMore
            && Volatile.Read(ref _unreturned) >= Math.Min(ReturnAt, _receiveWindow / 2)
            && Interlocked.Exchange(ref _unreturned, 0) is > 0 and var bytes)
        {
            Writer.GiveBack(Id, bytes);
        }
    }
}

/// <summary>The streams of a client's connection: those that are open, and those that were closed recently, because the client may
/// still send the rest of their requests.</summary>
internal sealed class StreamTable(Http2Settings settings, FrameWriter writer, FloodGuard guard)
{
    /// <summary>Maximum number of closed streams to remember.</summary>
    private const int ClosedMax = 1_000;

    private readonly Dictionary<int, Http2Stream> _open = [];

    /// <summary>The streams that were closed before their requests were complete, and whether the client closed them.</summary>
    private readonly Dictionary<int, bool> _closed = [];

    private readonly Queue<int> _closedOrder = new();
    private readonly TaskCompletionSource _ended = Promise.New();
    private long _window = FrameWriter.WindowAtFirst;
    private long _heldBytes;
    private int _last;
    private int _lastForgotten;

    /// <summary>Close the connection once no stream is open.</summary>
    private bool _isEnding;

    /// <summary>Refuse new streams: the client knows that it must open them on another connection.</summary>
    private bool _isDrained;

    /// <summary>Completes when this server has closed the connection.</summary>
    public Task Ended => _ended.Task;

    public Http2Settings Settings => settings;

    public FrameWriter Writer => writer;

    /// <summary>Adds a stream that the client opened.</summary>
    /// <returns>False if the stream was refused.</returns>
    public bool TryOpen(Http2Stream stream)
    {
        lock (writer.Gate)
        {
            if (writer.IsClosed)
            {
                return false;
            }

            _last = stream.Id;
            if (_open.Count >= settings.StreamsMax || _isDrained)
            {
                WriteReset(stream.Id, Http2Error.RefusedStream, stream.IsRequestOver);
                return false;
            }

            _open.Add(stream.Id, stream);
            stream.Window = _window;
            return true;
        }
    }

    /// <summary>Sets the <see cref="Http2Stream.HeldBytes"/> of a stream, until it is closed.</summary>
    /// <returns>False if too many requests are incomplete or waiting, so this one must be refused.</returns>
    public bool TryHold(Http2Stream stream, int bytes, bool isSmall)
    {
        lock (writer.Gate)
        {
            var held = stream.IsOver ? 0 : bytes;
            var total = _heldBytes - stream.HeldBytes + held;
            var growth = CountedPart(total) - CountedPart(_heldBytes);
            if (growth != 0 && !settings.EarlyBytes.TryAdd(growth, isSmall))
            {
                return false;
            }

            (_heldBytes, stream.HeldBytes) = (total, held);
            return true;
        }

        static long CountedPart(long total) => Math.Max(0, total - EarlyBytes.PerConnection);
    }

    /// <summary>Resets a new stream whose headers are not a valid request.</summary>
    public void RefuseMalformed(int id, bool isRequestOver)
    {
        lock (writer.Gate)
        {
            _last = id;
            WriteReset(id, Http2Error.Protocol, isRequestOver);
        }
    }

    /// <summary>Returns an open stream; null if there is none with this number.</summary>
    public Http2Stream? Find(int id)
    {
        lock (writer.Gate)
        {
            return _open.GetValueOrDefault(id);
        }
    }

    /// <summary>Handles a frame that continues a request on a closed stream (RFC 9113 §5.1).</summary>
    /// <param name="isLast">True if the frame ends the request.</param>
    /// <exception cref="Http2Exception">The request was already complete.</exception>
    public void OnClosed(int id, bool isLast)
    {
        lock (writer.Gate)
        {
            if (_closed.TryGetValue(id, out var byClient) && !byClient)
            {
                // The client sent this before it received the reset.
                if (isLast)
                {
                    _closed.Remove(id);
                }

                return;
            }

            if (!byClient && id > _lastForgotten)
            {
                throw new Http2Exception(Http2Error.StreamClosed, $"stream {id} is closed");
            }

            guard.CountIdle();
            WriteReset(id, Http2Error.StreamClosed, isLast);
        }
    }

    /// <summary>Closes a stream that the client has reset.</summary>
    /// <exception cref="Http2Exception">The client has sent too many resets.</exception>
    public void Close(Http2Stream stream)
    {
        lock (writer.Gate)
        {
            guard.CountIdle();
            if (!stream.IsRequestOver)
            {
                Remember(stream.Id, byClient: true);
            }

            Remove(stream);
        }
    }

    /// <summary>Counts a frame that requests nothing.</summary>
    /// <exception cref="Http2Exception">The client has sent too many.</exception>
    public void CountIdle()
    {
        lock (writer.Gate)
        {
            guard.CountIdle();
        }
    }

    /// <summary>Resets a stream instead of sending a response.</summary>
    public void Reset(Http2Stream stream, Http2Error reason)
    {
        lock (writer.Gate)
        {
            if (!stream.IsOver)
            {
                WriteReset(stream.Id, reason, stream.IsRequestOver);
                Remove(stream);
                writer.Flush();
            }
        }
    }

    /// <summary>Enlarges a stream's flow-control window, at the client's request.</summary>
    /// <returns>False if the window would exceed its maximum.</returns>
    public bool TryWiden(Http2Stream stream, int bytes)
    {
        lock (writer.Gate)
        {
            Widen(stream, bytes);
            writer.SendWaiting();
            return stream.Window <= int.MaxValue;
        }
    }

    /// <summary>Acknowledges and applies a client's settings. The acknowledgement comes first, because the client enforces its
    /// old settings until it arrives (RFC 9113 §6.5.3).</summary>
    public void Accept(ClientSettings client)
    {
        lock (writer.Gate)
        {
            guard.CountIdle();
            writer.Write(new Frame(0, FrameType.Settings, FrameFlags.Ack, Stream: 0), default);
            if (client.TableSize is { } tableSize)
            {
                writer.Headers.SetTableSize(tableSize);
            }

            if (client.StreamWindow is { } window)
            {
                // The windows of open streams change by the difference (§6.9.2).
                foreach (var stream in _open.Values)
                {
                    Widen(stream, window - _window);
                    if (stream.Window > int.MaxValue)
                    {
                        throw new Http2Exception(Http2Error.FlowControl, "the window of a stream is too large");
                    }
                }

                _window = window;
                writer.SendWaiting();
            }
        }
    }

    /// <summary>Closes the connection when its open streams have ended.</summary>
    /// <param name="isDrained">True if this server shuts down, and the client knows.</param>
    public void EndWhenDone(bool isDrained)
    {
        lock (writer.Gate)
        {
            _isEnding = true;
            if (isDrained)
            {
                _isDrained = true;
                foreach (var stream in _open.Values)
                {
                    stream.OnShutdown();
                }
            }

            EndIfDone();
        }
    }

    /// <summary>Closes the connection, and sends the reason to the client.</summary>
    public void Fail(Http2Exception error)
    {
        lock (writer.Gate)
        {
            End(error.Code, error.Message);
        }
    }

    /// <summary>Ends all streams after the client has disconnected. Called by the connection's reader.</summary>
    public void Abandon()
    {
        lock (writer.Gate)
        {
            writer.Abandon();
            foreach (var stream in _open.Values.ToArray())
            {
                stream.DropRequest();
                Remove(stream);
            }
        }
    }

    /// <summary>Completes a response. Ignores the rest of the request, if any (RFC 9113 §8.1). Requires the writer's lock.</summary>
    public void Finish(Http2Stream stream)
    {
        guard.OnResponse();
        if (!stream.IsRequestOver)
        {
            WriteReset(stream.Id, Http2Error.None, isRequestOver: false);
        }

        Remove(stream);
    }

    private void Widen(Http2Stream stream, long bytes)
    {
        stream.Window += bytes;
        if (stream.HasMore)
        {
            writer.Queue(stream);
        }
    }

    private void WriteReset(int stream, Http2Error reason, bool isRequestOver)
    {
        if (!isRequestOver)
        {
            Remember(stream, byClient: false);
        }

        writer.Write(FrameType.Reset, stream, (int)reason);
    }

    private void Remember(int stream, bool byClient)
    {
        if (!_closed.TryAdd(stream, byClient))
        {
            _closed[stream] = byClient;
            return;
        }

        _closedOrder.Enqueue(stream);
        if (_closedOrder.Count > ClosedMax)
        {
            var oldest = _closedOrder.Dequeue();
            _closed.Remove(oldest);
            _lastForgotten = Math.Max(_lastForgotten, oldest);
        }
    }

    private void Remove(Http2Stream stream)
    {
        if (_open.Remove(stream.Id))
        {
            stream.IsOver = true;
            if (stream.HeldBytes > 0)
            {
                TryHold(stream, 0, isSmall: true);
            }

            stream.DropResponse();
            EndIfDone();
        }
    }

    private void EndIfDone()
    {
        if (_isEnding && _open.Count == 0)
        {
            End(Http2Error.None, "");
        }
    }

    private void End(Http2Error code, string reason)
    {
        if (!writer.IsClosed)
        {
            writer.WriteGoAway(_last, code, reason);
            writer.Close();
            _ended.TrySetResult();
        }
    }
}
