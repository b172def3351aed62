using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Google.Protobuf;

namespace Bench.Http2;

/// <summary>An HTTP/2 connection with only the features of a gRPC client, driven by a <see cref="Poller"/>. To use little CPU
/// time, it writes frames to one buffer and reads them from another, with few system calls.</summary>
internal sealed class Connection : IDisposable
{
    private const int FrameHeaderBytes = 9;
    private const int MessagePrefixBytes = 5;
    private const int FrameBytesMax = 16_384;
    private const int HeaderBlockBytesMax = 512;

    // The same window as that of h2load.
    private const int WindowBytes = (1 << 30) - 1;

    private const byte Data = 0;
    private const byte Headers = 1;
    private const byte Reset = 3;
    private const byte Settings = 4;
    private const byte Ping = 6;
    private const byte GoAway = 7;
    private const byte WindowUpdate = 8;

    private const byte EndStream = 1;
    private const byte Acknowledged = 1;
    private const byte EndHeaders = 4;

    private readonly Socket _socket;
    private readonly TlsSocket? _tls;
    private readonly Action<Connection> _onUnsent;
    private readonly RequestHeaders _requests;
    private readonly ResponseHeaders _answers = new();
    private readonly Call?[] _calls = new Call?[1024];

    private byte[] _in = new byte[65_536];
    private int _inBytes;
    private byte[] _out = new byte[16_384];
    private int _outBytes;
    private int _nextId = 1;
    private int _unreturned;
    private long _sendWindow = 65_535;

    public Connection(IPEndPoint server, Action<Connection> onUnsent)
    {
        _onUnsent = onUnsent;
        _requests = new RequestHeaders(server.ToString(), server as SecureEndPoint);
        _socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        _socket.Connect(server);
        _tls = server is SecureEndPoint secure ? new TlsSocket(_socket, secure) : null;
        _socket.Blocking = false;

        "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8.CopyTo(Reserve(24));
        var settings = Frame(Settings, 0, 0, 6);
        BinaryPrimitives.WriteUInt16BigEndian(settings, 4); // window of a new stream
        BinaryPrimitives.WriteInt32BigEndian(settings[2..], WindowBytes);
        BinaryPrimitives.WriteInt32BigEndian(Frame(WindowUpdate, 0, 0, 4), WindowBytes - 65_535);
    }

    /// <summary>The socket's handle.</summary>
    public int Handle => (int)_socket.Handle;

    /// <summary>The reason why the server has closed the connection; null while it is open.</summary>
    public string? Closed { get; private set; }

    /// <summary>True if the server's window is large enough for any message.</summary>
    public bool HasSpace => _sendWindow >= FrameBytesMax;

    /// <summary>Opens a stream for a call.</summary>
    public void Open(Call call, string path)
    {
        // Skip ids whose slot belongs to a long-running stream.
        while (_calls[(_nextId >> 1) & 1023] is not null)
        {
            _nextId += 2;
        }

        call.StreamId = _nextId;
        call.Unreturned = 0;
        _calls[(_nextId >> 1) & 1023] = call;
        _nextId += 2;

        Span<byte> block = stackalloc byte[HeaderBlockBytesMax];
        var length = _requests.Write(path, block);
        block[..length].CopyTo(Frame(Headers, EndHeaders, call.StreamId, length));
    }

    /// <summary>Sends a message on a call's stream.</summary>
    public void Send(Call call, IMessage message, bool isLast)
    {
        var length = message.CalculateSize();
        var bytes = length + MessagePrefixBytes;
        _sendWindow -= bytes;
        if (_sendWindow < 0)
        {
            throw new InvalidOperationException($"a message of {length} bytes exceeds the server's current window");
        }

        var (flags, isSplit) = (isLast ? EndStream : (byte)0, bytes > FrameBytesMax);
        var encoded = isSplit ? new byte[bytes] : Frame(Data, flags, call.StreamId, bytes);
        encoded[0] = 0;
        BinaryPrimitives.WriteInt32BigEndian(encoded[1..], length);
        message.WriteTo(encoded[MessagePrefixBytes..]);
        for (var at = 0; isSplit && at < bytes; at += FrameBytesMax)
        {
            var part = encoded[at..Math.Min(bytes, at + FrameBytesMax)];
            part.CopyTo(Frame(Data, at + part.Length == bytes ? flags : (byte)0, call.StreamId, part.Length));
        }
    }

    /// <summary>Resets a call's stream. The call receives nothing more.</summary>
    public void Cancel(Call call)
    {
        const int Cancelled = 8;
        _calls[(call.StreamId >> 1) & 1023] = null;
        BinaryPrimitives.WriteInt32BigEndian(Frame(Reset, 0, call.StreamId, 4), Cancelled);
    }

    /// <summary>Sends the buffered data.</summary>
    /// <returns>False if the socket did not accept all of it.</returns>
    public bool Flush()
    {
        if (_tls is not null)
        {
            _tls.Send(_out.AsSpan(0, _outBytes));
            _outBytes = 0;
            return true;
        }

        var sent = _socket.Send(_out.AsSpan(0, _outBytes), SocketFlags.None, out var error);
        if (error is not (SocketError.Success or SocketError.WouldBlock))
        {
            Closed = error.ToString();
            _outBytes = 0;
            return true;
        }

        _out.AsSpan(sent, _outBytes - sent).CopyTo(_out);
        _outBytes -= sent;
        return _outBytes == 0;
    }

    /// <summary>Reads what has arrived, and notifies the calls.</summary>
    public void Read()
    {
        while (true)
        {
            var room = _in.AsMemory(_inBytes);
            var received = _tls is null ? _socket.Receive(room.Span, SocketFlags.None, out var error) : _tls.Receive(room, out error);
            if (received == 0 && error != SocketError.WouldBlock)
            {
                Closed ??= error.ToString();
                return;
            }

            _inBytes += received;
            ReadFrames();
            if (_tls is null ? received < room.Length : received == 0)
            {
                return;
            }
        }
    }

    public void Dispose()
    {
        _tls?.Dispose();
        _socket.Dispose();
    }

    private void ReadFrames()
    {
        var at = 0;
        while (_inBytes - at >= FrameHeaderBytes)
        {
            var header = _in.AsSpan(at, FrameHeaderBytes);
            var length = BinaryPrimitives.ReadInt32BigEndian(header) >> 8;
            if (_inBytes - at - FrameHeaderBytes < length)
            {
                break;
            }

            OnFrame(
                header[3],
                header[4],
                BinaryPrimitives.ReadInt32BigEndian(header[5..]),
                _in.AsSpan(at + FrameHeaderBytes, length));
            at += FrameHeaderBytes + length;
        }

        _in.AsSpan(at, _inBytes - at).CopyTo(_in);
        _inBytes -= at;
    }

    private void OnFrame(byte type, byte flags, int streamId, ReadOnlySpan<byte> payload)
    {
        var place = (streamId >> 1) & 1023;
        var call = _calls[place]?.StreamId == streamId ? _calls[place] : null;
        switch (type)
        {
            case Data when call is not null:
                Return(call, payload.Length);
                call.Receive(payload);
                break;
            case Headers:
                // The headers of a cancelled call also change the dynamic table.
                var status = _answers.Read(payload);
                if (call is not null && (flags & EndStream) != 0)
                {
                    _calls[place] = null;
                    call.OnEnd(status);
                }

                break;
            case Reset when call is not null:
                _calls[place] = null;
                call.OnEnd(ResponseHeaders.NoStatus);
                break;
            case Settings when flags != Acknowledged:
                Frame(Settings, Acknowledged, 0, 0);
                break;
            case Ping when flags != Acknowledged:
                payload.CopyTo(Frame(Ping, Acknowledged, 0, payload.Length));
                break;
            case WindowUpdate when streamId == 0:
                _sendWindow += BinaryPrimitives.ReadInt32BigEndian(payload);
                break;
            case GoAway:
                // The id of the last stream, the error code, and a message.
                Closed = $"code {BinaryPrimitives.ReadInt32BigEndian(payload[4..])} {Encoding.ASCII.GetString(payload[8..])}";
                break;
        }
    }

    /// <summary>Extends the server's flow-control window before it is exhausted.</summary>
    private void Return(Call call, int bytes)
    {
        call.Unreturned += bytes;
        _unreturned += bytes;
        if (call.Unreturned > WindowBytes / 2)
        {
            BinaryPrimitives.WriteInt32BigEndian(Frame(WindowUpdate, 0, call.StreamId, 4), call.Unreturned);
            call.Unreturned = 0;
        }

        if (_unreturned > WindowBytes / 2)
        {
            BinaryPrimitives.WriteInt32BigEndian(Frame(WindowUpdate, 0, 0, 4), _unreturned);
            _unreturned = 0;
        }
    }

    private Span<byte> Frame(byte type, byte flags, int streamId, int length)
    {
        var frame = Reserve(FrameHeaderBytes + length);
        BinaryPrimitives.WriteInt32BigEndian(frame, length << 8 | type);
        frame[4] = flags;
        BinaryPrimitives.WriteInt32BigEndian(frame[5..], streamId);
        return frame[FrameHeaderBytes..];
    }

    private Span<byte> Reserve(int bytes)
    {
        if (_outBytes == 0)
        {
            _onUnsent(this);
        }

        if (_out.Length < _outBytes + bytes)
        {
            Array.Resize(ref _out, 2 * (_outBytes + bytes));
        }

        _outBytes += bytes;
        return _out.AsSpan(_outBytes - bytes, bytes);
    }
}
