using Google.Protobuf;
using Grpc.Core;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Budgets;
using Kv.Node.Api.Http2;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Grpc;

/// <summary>A call with one request and one reply.</summary>
internal sealed class UnaryCall(
    int id, GrpcHeaders headers, StreamTable streams, UnaryRpc rpc, RequestIntake intake)
    : GrpcCall(id, headers, streams)
{
    /// <summary>A request that arrives in parts; null if it arrived at once.</summary>
    private RequestBytes? _parts;

    /// <summary>The length of the message; null until its prefix has arrived.</summary>
    private int? _length;

    /// <summary>The wait for memory; null for a small request.</summary>
    private Task? _admission;

    private volatile Upload? _upload;

    /// <summary>True if the handler may still read the request. It may do so until the reply, even if the
    /// client disconnects.</summary>
    private bool _isServed;

    /// <summary>During the admission, the client can send only the rest of its window.</summary>
    protected override bool WantsMore => _admission is null || _upload is not null;

    private bool IsLarge => _length > intake.MessageBytesMax;

    /// <summary>Receives a part of the request. The last part runs the handler before this method returns,
    /// unless the request has to wait.</summary>
    public override void Take(ReadOnlySpan<byte> data, bool isLast)
    {
        try
        {
            if (_parts is null && isLast && Metadata.Encoding is null)
            {
                Serve(data, held: default);
                return;
            }

            Append(_parts ??= new RequestBytes(), data, isLast);
            if (isLast)
            {
                Finish(_parts);
            }
        }
        catch (RpcException refused)
        {
            // In the other order, the cancelled admission could end the call with its own error.
            Fail(refused);
            Cancel();
        }
    }

    public override void DropRequest()
    {
        if (!_isServed)
        {
            FreeRequest();
        }

        Cancel();
    }

    /// <summary>A deadline can end the call while its request is still arriving.</summary>
    public override void DropResponse()
    {
        base.DropResponse();
        if (!_isServed)
        {
            _upload?.Dispose();
        }
    }

    /// <summary>Sends the reply. Exactly one call to this method or <see cref="Fail"/> must follow a
    /// request.</summary>
    public void Reply(IMessage reply)
    {
        FreeRequest();
        var compressed = Metadata.Encoding?.Encode(reply) ?? default;
        lock (Writer.Gate)
        {
            if (TrySend(reply, compressed))
            {
                Writer.Flush();
            }
        }
    }

    /// <summary>Ends the call with an error. Any exception other than <see cref="RpcException"/> is a
    /// bug.</summary>
    public void Fail(Exception error)
    {
        FreeRequest();
        End(error);
    }

    /// <summary>Sends headers, message and trailers at once.</summary>
    protected override void SendWhole(IMessage message, int length)
    {
        var output = Writer.GetSpan((2 * HeadersMax) + Frame.HeaderBytes + length);
        var at = WriteStart(output);
        at += WriteMessage(output[at..], message, length);
        at += WriteEnd(output[at..]);
        Writer.Advance(at);
        Writer.CountData(this, length);
        Streams.Finish(this);
    }

    protected override void OnSent() => SendEnd();

    private static RpcException NotOneMessage() =>
        GrpcMessage.Error(StatusCode.Internal, "the request must be exactly one complete message");

    private void FreeRequest()
    {
        _parts?.Clear();
        _upload?.Dispose();
    }

    private void Append(RequestBytes parts, ReadOnlySpan<byte> data, bool isLast)
    {
        if (_upload is { } upload)
        {
            upload.Count(data.Length);
            parts.Reserve(GrpcMessage.PrefixBytes + _length!.Value);
        }

        parts.Append(data);
        if (parts.Length >= GrpcMessage.PrefixBytes)
        {
            _length ??= GrpcMessage.ReadPrefix(parts.Span, LimitOf(parts));
            if (parts.Length > GrpcMessage.PrefixBytes + _length)
            {
                throw NotOneMessage();
            }

            if (_admission is null && MemoryFor(parts, isLast) is > RequestBudget.SmallBytes and var bytes)
            {
                _admission = AdmitAsync(bytes);
            }
        }

        var isSmall = _admission is null;
        if (_upload is null && !(isSmall && isLast) && !Streams.TryHold(this, parts.Capacity, isSmall))
        {
            throw RpcErrors.TryTranslate(EtcdErrors.TooManyRequests)!;
        }
    }

    /// <summary>A compressed request keeps the ordinary limit, because its real size is unknown.</summary>
    private int LimitOf(RequestBytes parts) =>
        parts.Span[0] == 0 && rpc.Info.Large is { } large
            ? Math.Max(large.MessageBytesMax, intake.MessageBytesMax)
            : intake.MessageBytesMax;

    /// <summary>Returns the size of the message in memory, as far as it is known.</summary>
    private int MemoryFor(RequestBytes parts, bool isLast)
    {
        var length = _length!.Value;
        if (parts.Span[0] == 0 || Metadata.Encoding is not { } encoding)
        {
            return length;
        }

        var isLarger = length > RequestBudget.SmallBytes
            || (isLast && encoding.Exceeds(parts.Span[GrpcMessage.PrefixBytes..], RequestBudget.SmallBytes));
        return isLarger ? intake.MessageBytesMax : length;
    }

    /// <summary>May continue on another thread, so it does not touch the parts.</summary>
    private async Task AdmitAsync(int bytes)
    {
        try
        {
            var origin = new CallOrigin(Metadata, IsGateway: false);
            if (IsLarge)
            {
                await rpc.RequireLoginAsync(origin, Gone);
            }

            Keep(await intake.AdmitAsync(origin, rpc.Info, bytes, Gone));
            Admit();
            GiveBack();
        }
        // Report every error to the client, so that it does not wait forever.
        catch (Exception e)
        {
            End(RpcErrors.TryTranslate(e) ?? e);
        }
    }

    private void Keep(Upload upload)
    {
        EndIfStalled(upload);
        lock (Writer.Gate)
        {
            _upload = upload;
            if (IsOver)
            {
                upload.Dispose();
            }
        }
    }

    private void Finish(RequestBytes parts)
    {
        _isServed = true;
        if (_admission is null || (_admission.IsCompleted && _upload is not null && !IsLarge))
        {
            _upload?.Complete();
            Serve(parts.Span, parts.Segment);
        }
        else
        {
            // Parsing a large change takes long, and this thread also reads the lease renewals of others.
            _ = Task.Run(() => ServeAdmittedAsync(parts));
        }
    }

    private async Task ServeAdmittedAsync(RequestBytes parts)
    {
        await _admission!;
        if (_upload is not { } upload || IsOver)
        {
            FreeRequest();
            return;
        }

        upload.Complete();
        try
        {
            if (!IsLarge)
            {
                Serve(parts.Span, parts.Segment);
            }
            else if (parts.Length == GrpcMessage.PrefixBytes + _length)
            {
                // The parsed message has its own copy, so the bytes are freed before the change is
                // replicated.
                _parts = null;
                rpc.ServeLarge(this, parts.Segment[GrpcMessage.PrefixBytes..]);
                parts.Clear();
            }
            else
            {
                throw NotOneMessage();
            }
        }
        // Report every error to the client, so that it does not wait forever.
        catch (Exception e)
        {
            Fail(e);
        }
    }

    /// <param name="body">Must be exactly one complete message.</param>
    /// <param name="held">The same bytes, if they remain valid until the reply.</param>
    private void Serve(ReadOnlySpan<byte> body, ArraySegment<byte> held)
    {
        if (body.Length < GrpcMessage.PrefixBytes)
        {
            throw GrpcMessage.Error(StatusCode.Internal, "the request contains no message");
        }

        if (GrpcMessage.ReadPrefix(body, intake.MessageBytesMax) != body.Length - GrpcMessage.PrefixBytes)
        {
            throw NotOneMessage();
        }

        var isCompressed = body[0] != 0;
        rpc.Serve(
            this,
            GrpcMessage.Decode(body, Metadata.Encoding, intake.MessageBytesMax),
            held.Count == 0 || isCompressed ? default : held[GrpcMessage.PrefixBytes..]);
    }
}
