using System.Buffers.Binary;
using System.Collections.Frozen;
using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Kv.Node.Api.Budgets;
using Kv.Node.Api.Http2;
using Kv.Node.Diagnostics;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Kv.Node.Api.Grpc;

/// <summary>Creates the stream that serves a call with these headers.</summary>
internal delegate GrpcCall GrpcRoute(int id, GrpcHeaders headers, StreamTable streams);

/// <summary>The headers of a gRPC call.</summary>
internal sealed class GrpcHeaders(HeaderField[] fields, ConnectionContext connection, GrpcRoute route)
    : RequestHeaders(fields, connection), ICallMetadata
{
    public CallTimeout Timeout { get; init; }

    /// <summary>The compression of the call's messages; null if they are not compressed.</summary>
    public MessageEncoding? Encoding { get; init; }

    public X509Certificate2? ClientCertificate => Connection.Features.Get<ITlsConnectionFeature>()?.ClientCertificate;

    public bool IsTls => Connection.Features.Get<ITlsHandshakeFeature>() is not null;

    public string Client => field ??= ICallMetadata.Show(Connection.RemoteEndPoint);

    public override Http2Stream Open(int id, StreamTable streams) => route(id, this, streams);
}

/// <summary>Recognizes gRPC calls among the requests of HTTP/2 connections, and finds their RPCs by path.</summary>
internal sealed class GrpcRoutes
{
    public const string ContentType = "application/grpc";

    private readonly FrozenDictionary<string, GrpcRoute> _rpcs;
    private readonly FrozenSet<string> _services;

    public GrpcRoutes(IEnumerable<UnaryRpc> unary, IEnumerable<StreamRpc> streams, RequestIntake intake)
    {
        _rpcs = unary
            .Select(rpc => KeyValuePair.Create<string, GrpcRoute>(
                rpc.Info.Path, (id, headers, table) => new UnaryCall(id, headers, table, rpc, intake)))
            .Concat(streams.Select(rpc => KeyValuePair.Create<string, GrpcRoute>(
                rpc.Info.Path, (id, headers, table) => new StreamCall(id, headers, table, rpc, intake))))
            .ToFrozenDictionary(StringComparer.Ordinal);
        _services = _rpcs.Keys.Select(path => path[1..path.LastIndexOf('/')]).ToFrozenSet(StringComparer.Ordinal);
    }

    private GrpcRoutes() =>
        (_rpcs, _services) = (FrozenDictionary<string, GrpcRoute>.Empty, FrozenSet<string>.Empty);

    /// <summary>Refuses every call.</summary>
    public static GrpcRoutes None { get; } = new();

    /// <summary>Returns the headers of a gRPC call; null if the request is plain HTTP.</summary>
    public RequestHeaders? TryAccept(HeaderField[] fields, ConnectionContext connection)
    {
        var (path, encoding) = ("", MessageEncoding.Identity);
        var (isPost, isGrpc) = (false, false);
        CallTimeout timeout = default;
        foreach (var (name, value) in fields)
        {
            switch (name)
            {
                case ":method":
                    isPost = value == "POST";
                    break;
                case ":path":
                    path = value;
                    break;
                case "content-type":
                    isGrpc = value.StartsWith(ContentType, StringComparison.Ordinal)
                        && (value.Length == ContentType.Length || value[ContentType.Length] is '+' or ';');
                    break;
                case MessageEncoding.Header:
                    encoding = value;
                    break;
                case CallTimeout.Header:
                    timeout = CallTimeout.Parse(value);
                    break;
            }
        }

        return isPost && isGrpc
            ? new GrpcHeaders(fields, connection, Find(path, timeout, encoding)) { Timeout = timeout, Encoding = MessageEncoding.Find(encoding) }
            : null;
    }

    private GrpcRoute Find(string path, CallTimeout timeout, string encoding)
    {
        if (timeout.Fault is { } fault)
        {
            return Refuse(GrpcMessage.Error(StatusCode.Internal, $"malformed grpc-timeout: {fault}"), StatusCodes.Status400BadRequest);
        }

        if (encoding != MessageEncoding.Identity && MessageEncoding.Find(encoding) is null)
        {
            return Refuse(new RpcException(
                new Status(StatusCode.Unimplemented, $"unsupported grpc-encoding \"{encoding}\""),
                new Metadata { { "grpc-accept-encoding", MessageEncoding.Names } }));
        }

        return !_rpcs.TryGetValue(path, out var route) ? Refuse(GrpcMessage.Error(StatusCode.Unimplemented, Unknown(path)))
            : timeout.Value <= TimeSpan.Zero ? Refuse(GrpcCall.DeadlineExceeded)
            : route;
    }

    private static GrpcRoute Refuse(RpcException reason, int httpStatus = StatusCodes.Status200OK) =>
        (id, headers, streams) => new RefusedCall(id, headers, streams, reason, httpStatus);

    /// <summary>The wording of gRPC's Go server, which clients look for.</summary>
    private string Unknown(string path)
    {
        var end = path.LastIndexOf('/');
        return end < 1 ? $"malformed method name: \"{path}\""
            : _services.Contains(path[1..end]) ? $"unknown method {path[(end + 1)..]} for service {path[1..end]}"
            : $"unknown service {path[1..end]}";
    }
}

/// <summary>A gRPC call on an HTTP/2 stream: its deadline, and its response of messages and a status.</summary>
#pragma warning disable CA1001 // The timer is disposed with the response, and the token source holds no resources.
internal abstract class GrpcCall(int id, GrpcHeaders headers, StreamTable streams) : Http2Stream(id, headers, streams), IRecipient
#pragma warning restore CA1001
{
    /// <summary>Maximum size of the frame with the response headers, and of the one with the trailers.</summary>
    protected const int HeadersMax = Frame.HeaderBytes + 24;

    /// <summary>The maximum interval of a timer.</summary>
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromMilliseconds(uint.MaxValue - 1);

    // The name "content-type" has index 31 in the static table.
    private static readonly CommonHeader ContentType = new(
        added: [0x5f, 16, .. "application/grpc"u8], plain: [0x0f, 0x10, 16, .. "application/grpc"u8]);

    private static readonly CommonHeader Success = new(
        added: [0x40, 11, .. "grpc-status"u8, 1, (byte)'0'], plain: [0x00, 11, .. "grpc-status"u8, 1, (byte)'0']);

    private readonly CancellationTokenSource _gone = new();
    private Timer? _deadline;
    private bool _hasStarted;
    private IMessage? _message;
    private ReadOnlyMemory<byte> _compressed;
    private LargeMessage? _pieces;
    private IDisposable? _memory;

    /// <summary>The error for a call whose deadline has passed.</summary>
    public static RpcException DeadlineExceeded => GrpcMessage.Error(StatusCode.DeadlineExceeded, "context deadline exceeded");

    public GrpcHeaders Metadata { get; } = headers;

    /// <summary>Cancelled when the client no longer waits for the response.</summary>
    public CancellationToken Gone => _gone.Token;

    public override bool HasMore => _message is not null && !IsOver;

    /// <summary>The HTTP status of a failed call that has not sent a message.</summary>
    protected virtual int HttpStatus => StatusCodes.Status200OK;

    public override void Begin()
    {
        if (Metadata.Timeout.Value is { } timeout)
        {
            _deadline = new Timer(
                static call => ((GrpcCall)call!).OnDeadline(), this, timeout < TimeoutMax ? timeout : TimeoutMax, Timeout.InfiniteTimeSpan);
        }
    }

    public override void Cancel() => _ = _gone.CancelAsync();

    public override void DropResponse()
    {
        ForgetMessage();
        _deadline?.Dispose();
        _memory?.Dispose();
        _memory = null;
    }

    public void KeepUntilSent(IDisposable memory)
    {
        lock (Writer.Gate)
        {
            _memory?.Dispose();
            _memory = memory;
            if (IsLost)
            {
                DropResponse();
            }
        }
    }

    public void Abort()
    {
        End(RpcErrors.TryTranslate(EtcdErrors.ClientTooSlow));
        Cancel();
    }

    public sealed override bool SendNext()
    {
        if (_pieces is null)
        {
            var length = GrpcMessage.PrefixBytes + _message!.CalculateSize();
            if (Metadata.Encoding is null && length <= Writer.SpaceFor(this))
            {
                SendWhole(_message, length);
                return false;
            }

            SendStart();
            if (_compressed.IsEmpty && Writer.HasSpaceFor(this, length))
            {
                var frames = new DataFrames(Writer, this, length);
                GrpcMessage.WritePrefix(frames.GetSpan(), length);
                frames.Advance(GrpcMessage.PrefixBytes);
                _message.WriteTo(frames);
                OnSent();
                return false;
            }

            _pieces = _compressed.IsEmpty ? new LargeMessage(_message, length) : new LargeMessage(_compressed.Span);
        }

        if (_pieces.SendNext(this, Writer))
        {
            OnSent();
            return false;
        }

        return Window > 0;
    }

    /// <summary>Sends a message as soon as the client can receive it. Requires the writer's lock.</summary>
    /// <param name="compressed">The encoded message, if it is compressed.</param>
    /// <returns>False if the call has ended.</returns>
    protected bool TrySend(IMessage message, ReadOnlyMemory<byte> compressed)
    {
        if (IsLost)
        {
            return false;
        }

        (_message, _compressed) = (message, compressed);
        Writer.Queue(this);
        Writer.SendWaiting();
        return true;
    }

    /// <param name="error">Null if the call succeeded.</param>
    protected void End(Exception? error)
    {
        if (error is not (null or RpcException))
        {
            Streams.Settings.Logger.CallFailed(error);
        }

        lock (Writer.Gate)
        {
            if (IsLost)
            {
                DropResponse();
                return;
            }

            if (error is null)
            {
                SendStart();
                SendEnd();
            }
            else
            {
                var trailers = Trailers(error as RpcException ?? GrpcMessage.Error(StatusCode.Unknown, "internal error"));
                Writer.WriteHeaders(Id, Writer.Headers.Encode(_hasStarted ? null : HttpStatus, trailers), endsStream: true);
                Streams.Finish(this);
            }

            Writer.Flush();
        }
    }

    /// <summary>Ends the call with an error once its upload has stalled.</summary>
    protected void EndIfStalled(Upload upload) => upload.Stalled.Register(() =>
    {
        End(RpcErrors.TryTranslate(ChangeErrors.UploadStalled));
        Cancel();
    });

    /// <summary>Sends the response headers, unless they have been sent.</summary>
    protected void SendStart()
    {
        if (_hasStarted)
        {
            return;
        }

        if (Metadata.Encoding is { } encoding)
        {
            var block = Writer.Headers.Encode(
                StatusCodes.Status200OK, [("content-type", GrpcRoutes.ContentType), (MessageEncoding.Header, encoding.Name)]);
            Writer.WriteHeaders(Id, block, endsStream: false);
        }
        else
        {
            Writer.Advance(WriteStart(Writer.GetSpan(HeadersMax)));
        }

        _hasStarted = true;
    }

    /// <summary>Sends the trailers of a successful call. They need no space in the client's windows.</summary>
    protected void SendEnd()
    {
        Writer.Advance(WriteEnd(Writer.GetSpan(HeadersMax)));
        Streams.Finish(this);
    }

    /// <summary>Writes the frame with the response headers.</summary>
    /// <returns>The length of the frame.</returns>
    protected int WriteStart(Span<byte> output) => WriteHeader(output, ContentType, hasStatus: true, FrameFlags.EndHeaders);

    /// <summary>Writes the frame with a message.</summary>
    /// <param name="length">The length of the message with its prefix.</param>
    /// <returns>The length of the frame.</returns>
    protected int WriteMessage(Span<byte> output, IMessage message, int length)
    {
        GrpcMessage.Encode(message, new Frame(length, FrameType.Data, FrameFlags.None, Id).Write(output)[..length]);
        return Frame.HeaderBytes + length;
    }

    /// <summary>Writes the frame with the trailers of a successful call.</summary>
    /// <returns>The length of the frame.</returns>
    protected int WriteEnd(Span<byte> output) =>
        WriteHeader(output, Success, hasStatus: false, FrameFlags.EndHeaders | FrameFlags.EndStream);

    /// <summary>Sends a message that fits into one frame, and then does the same as <see cref="OnSent"/>.</summary>
    protected abstract void SendWhole(IMessage message, int length);

    /// <summary>Called after the last part of a message was sent.</summary>
    protected abstract void OnSent();

    protected void ForgetMessage() => (_message, _compressed, _pieces) = (null, default, null);

    private int WriteHeader(Span<byte> output, CommonHeader header, bool hasStatus, FrameFlags flags)
    {
        var length = Writer.Headers.Write(output[Frame.HeaderBytes..], header, hasStatus);
        new Frame(length, FrameType.Headers, flags, Id).Write(output);
        return Frame.HeaderBytes + length;
    }

    private IEnumerable<(string Name, string Value)> Trailers(RpcException error)
    {
        if (!_hasStarted)
        {
            yield return ("content-type", GrpcRoutes.ContentType);
        }

        yield return ("grpc-status", ((int)error.StatusCode).ToString(CultureInfo.InvariantCulture));
        yield return ("grpc-message", Escape(error.Status.Detail));
        foreach (var entry in error.Trailers)
        {
            yield return (entry.Key, entry.IsBinary ? Convert.ToBase64String(entry.ValueBytes) : entry.Value);
        }
    }

    /// <summary>Percent-encodes all characters except printable ASCII, as gRPC requires for messages.</summary>
    private static string Escape(string text)
    {
        var escaped = new StringBuilder(text.Length);
        foreach (var value in Encoding.UTF8.GetBytes(text))
        {
            if (value is >= 0x20 and <= 0x7e and not (byte)'%')
            {
                escaped.Append((char)value);
            }
            else
            {
                escaped.Append(CultureInfo.InvariantCulture, $"%{value:X2}");
            }
        }

        return escaped.ToString();
    }

    private void OnDeadline()
    {
        End(DeadlineExceeded);
        Cancel();
    }
}

internal sealed class RefusedCall(int id, GrpcHeaders headers, StreamTable streams, RpcException reason, int httpStatus)
    : GrpcCall(id, headers, streams)
{
    protected override int HttpStatus => httpStatus;

    public override void Begin() => End(reason);

    public override void Take(ReadOnlySpan<byte> data, bool isLast)
    {
    }

    protected override void SendWhole(IMessage message, int length) => throw new NotSupportedException();

    protected override void OnSent() => throw new NotSupportedException();
}

/// <summary>The framing of gRPC messages: each has a prefix with a compression flag and the message's length.</summary>
internal static class GrpcMessage
{
    public const int PrefixBytes = 5;

    /// <summary>Additional bytes allowed for the other fields of a request of the maximum size, as in etcd.</summary>
    private const int OverheadBytes = 512 << 10;

    /// <summary>Maximum size of a received message. Larger ones are refused before they are parsed.</summary>
    public static int ReceiveBytesMax(NodeOptions options) => options.MaxRequestBytes + OverheadBytes;

    /// <summary>Writes a message with its prefix. The target must have exactly the length of both.</summary>
    public static void Encode(IMessage message, Span<byte> target)
    {
        WritePrefix(target, target.Length);
        message.WriteTo(target[PrefixBytes..]);
    }

    /// <param name="length">The length of the message including the prefix.</param>
    /// <param name="isCompressed">By the encoding of its call.</param>
    public static void WritePrefix(Span<byte> target, int length, bool isCompressed = false)
    {
        target[0] = isCompressed ? (byte)1 : (byte)0;
        BinaryPrimitives.WriteInt32BigEndian(target[1..], length - PrefixBytes);
    }

    /// <summary>Reads a prefix, and returns the length of the message.</summary>
    /// <exception cref="RpcException">The message is too large.</exception>
    public static int ReadPrefix(ReadOnlySpan<byte> bytes, int messageBytesMax)
    {
        var length = BinaryPrimitives.ReadUInt32BigEndian(bytes[1..]);
        return length <= messageBytesMax ? (int)length : throw TooLarge(messageBytesMax);
    }

    /// <summary>Returns the message after a prefix, decompressed if necessary.</summary>
    /// <exception cref="RpcException">The message is not compressed with the encoding of its call.</exception>
    public static ReadOnlySpan<byte> Decode(ReadOnlySpan<byte> bytes, MessageEncoding? encoding, int messageBytesMax) => bytes[0] switch
    {
        0 => bytes[PrefixBytes..],
        1 when encoding is not null => encoding.Decode(bytes[PrefixBytes..], messageBytesMax),
        _ => throw Error(StatusCode.Internal, "the message is compressed, but the request has no grpc-encoding header"),
    };

    public static RpcException TooLarge(int messageBytesMax) =>
        Error(StatusCode.ResourceExhausted, $"the message exceeds the limit of {messageBytesMax} bytes");

    public static RpcException Error(StatusCode code, string reason) => new(new Status(code, reason));
}
