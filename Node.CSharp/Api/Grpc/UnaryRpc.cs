using System.Diagnostics;
using Google.Protobuf;
using Grpc.Core;
using Kv.Common.Protos;
using Kv.Core.Auth;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Http2;
using Kv.Node.Api.Kv;
using Kv.Node.Diagnostics;
using Kv.Node.Platform.Threads;
using Kv.Node.Platform;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Grpc;

/// <summary>A call with one request and one reply.</summary>
internal sealed class UnaryCall(int id, GrpcHeaders headers, StreamTable streams, UnaryRpc rpc, int messageBytesMax)
    : GrpcCall(id, headers, streams)
{
    /// <summary>A request that arrives in parts; null if it arrived at once.</summary>
    private RequestBytes? _parts;

    /// <summary>Checks the login and reserves memory once a request has exceeded the ordinary size.</summary>
    private Task? _admission;

    /// <summary>Replaces the parts after the admission.</summary>
    private volatile LargeRequest? _large;

    /// <summary>True if the handler may still read the request. It may do so until the reply, even if the client
    /// disconnects.</summary>
    private bool _isServed;

    /// <summary>During the admission, the client can send only the rest of its window.</summary>
    protected override bool WantsMore => _admission is null || _large is not null;

    /// <summary>Receives a part of the request. The last part runs the handler before this method returns.</summary>
    public override void Take(ReadOnlySpan<byte> data, bool isLast)
    {
        try
        {
            if (_parts is null && isLast)
            {
                Serve(data, held: default);
                return;
            }

            _parts ??= new RequestBytes();
            if (_admission is not null
                || _parts.Length + data.Length > messageBytesMax + GrpcMessage.PrefixBytes)
            {
                _admission ??= BeginLarge(_parts);
                TakeLarge(_parts, data, isLast);
                return;
            }

            _parts.Append(data);
            if (isLast)
            {
                _isServed = true;
                Serve(_parts.Span, _parts.Segment);
            }
        }
        catch (RpcException refused)
        {
            Cancel();
            Fail(refused);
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
            _large?.Dispose();
        }
    }

    /// <summary>Sends the reply. Exactly one call to this method or <see cref="Fail"/> must follow a request.</summary>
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

    /// <summary>Ends the call with an error. Any exception other than <see cref="RpcException"/> is a bug.</summary>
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
        _large?.Dispose();
    }

    /// <summary>A compressed request keeps the ordinary limit, because its real size is unknown.</summary>
    private Task BeginLarge(RequestBytes parts)
    {
        if (rpc.Info.Large is not { } budget || parts.Length < GrpcMessage.PrefixBytes || parts.Span[0] != 0)
        {
            throw GrpcMessage.TooLarge(messageBytesMax);
        }

        var length = GrpcMessage.ReadPrefix(parts.Span, budget.MessageBytesMax);
        if (length < parts.Length - GrpcMessage.PrefixBytes)
        {
            throw NotOneMessage();
        }

        return AdmitAsync(budget, length);
    }

    /// <summary>May continue on another thread, so it does not touch the parts.</summary>
    private async Task AdmitAsync(LargeRequests budget, int length)
    {
        try
        {
            await rpc.RequireLoginAsync(new CallOrigin(Metadata, IsGateway: false), Gone);
            Keep(new LargeRequest(budget, length));
            GiveBack();
        }
        // Report every error to the client, so that it does not wait forever.
        catch (Exception e)
        {
            End(RpcErrors.TryTranslate(e) ?? e);
        }
    }

    private void Keep(LargeRequest large)
    {
        large.OnStall(() => End(RpcErrors.TryTranslate(ChangeErrors.UploadStalled)));
        lock (Writer.Gate)
        {
            _large = large;
            if (IsOver)
            {
                large.Dispose();
            }
        }
    }

    private void TakeLarge(RequestBytes parts, ReadOnlySpan<byte> data, bool isLast)
    {
        if (_large is not { } large)
        {
            parts.Append(data);
        }
        else if (!TryMove(parts, large) || !large.TryAppend(data))
        {
            throw NotOneMessage();
        }

        if (isLast)
        {
            // Parsing takes long, and this thread also reads the lease renewals of other clients.
            _isServed = true;
            _ = Task.Run(() => ServeLargeAsync(parts));
        }
    }

    private async Task ServeLargeAsync(RequestBytes parts)
    {
        await _admission!;
        if (_large is not { } large)
        {
            // The admission has ended the call.
            FreeRequest();
        }
        else if (TryMove(parts, large) && large.IsFull)
        {
            rpc.ServeLarge(this, large.Take());
        }
        else
        {
            Fail(NotOneMessage());
        }
    }

    /// <summary>Moves the bytes that arrived before the admission, if that has not happened yet.</summary>
    /// <returns>False if they exceed the announced length.</returns>
    private static bool TryMove(RequestBytes parts, LargeRequest large)
    {
        var fits = parts.Length == 0 || large.TryAppend(parts.Span[GrpcMessage.PrefixBytes..]);
        parts.Clear();
        return fits;
    }

    /// <param name="body">Must be exactly one complete message.</param>
    /// <param name="held">The same bytes, if they remain valid until the reply.</param>
    private void Serve(ReadOnlySpan<byte> body, ArraySegment<byte> held)
    {
        if (body.Length < GrpcMessage.PrefixBytes)
        {
            throw GrpcMessage.Error(StatusCode.Internal, "the request contains no message");
        }

        if (GrpcMessage.ReadPrefix(body, messageBytesMax) != body.Length - GrpcMessage.PrefixBytes)
        {
            throw NotOneMessage();
        }

        var isCompressed = body[0] != 0;
        rpc.Serve(
            this,
            GrpcMessage.Decode(body, Metadata.Encoding, messageBytesMax),
            held.Count == 0 || isCompressed ? default : held[GrpcMessage.PrefixBytes..]);
    }
}

/// <summary>A unary RPC, independent of its message types.</summary>
internal abstract class UnaryRpc
{
    public abstract RpcInfo Info { get; }

    /// <summary>Serves a gRPC call. The reply may come before or after this method returns.</summary>
    /// <param name="message">The request. Valid until this method returns.</param>
    /// <param name="held">The request, if it remains valid until the reply; otherwise empty.</param>
    public abstract void Serve(UnaryCall call, ReadOnlySpan<byte> message, ArraySegment<byte> held);

    /// <summary>Checks the caller of a large request before the request gets any memory.</summary>
    /// <exception cref="RpcException">The call was refused.</exception>
    public virtual Task RequireLoginAsync(CallOrigin origin, CancellationToken token) => Task.CompletedTask;

    /// <summary>Like <see cref="Serve"/>, for a request that <see cref="RpcInfo.Large"/> allows.</summary>
    public virtual void ServeLarge(UnaryCall call, ArraySegment<byte> message) =>
        Serve(call, message, message);

    /// <summary>Serves a request of the JSON gateway.</summary>
    /// <param name="fill">Parses the body into a new request.</param>
    /// <exception cref="RpcException">The request failed.</exception>
    public abstract Task<IMessage> InvokeAsync(Action<IMessage> fill, CallOrigin origin, CancellationToken token);
}

/// <summary>A unary RPC with its handler. Checks access, counts calls and converts errors. Every put and get passes through here,
/// so there is only one async method.</summary>
internal sealed class UnaryRpc<TRequest, TResponse> : UnaryRpc
    where TRequest : class, IMessage, new()
    where TResponse : class, IMessage
{
    private readonly RpcGate _gate;
    private readonly RpcMetrics _metrics;
    private readonly Func<TRequest, CallOrigin, Caller, CallToken, ValueTask<TResponse>> _handler;
    private readonly AccessRule _rule;
    private readonly Predicate<TRequest> _servedByLearner = static _ => false;
    private readonly Predicate<TRequest> _isBrief = static _ => false;

    /// <param name="servedByLearner">Selects the requests that a learner serves; none by default.</param>
    /// <param name="isBrief">Selects the requests that take little work, however large the store is; none by default.</param>
    public UnaryRpc(
        RpcGate gate,
        RpcInfo info,
        Func<TRequest, Caller, CallToken, ValueTask<TResponse>> handler,
        Predicate<TRequest>? servedByLearner = null,
        Predicate<TRequest>? isBrief = null)
        : this(gate, info, (request, origin, caller, token) =>
            handler(request, info.TakesComment ? CommentHeader.AddTo(caller, origin) : caller, token))
    {
        _servedByLearner = servedByLearner ?? _servedByLearner;
        _isBrief = isBrief ?? _isBrief;
    }

    /// <summary>For a handler that also needs the connection.</summary>
    public UnaryRpc(RpcGate gate, RpcInfo info, Func<TRequest, CallOrigin, Caller, CallToken, ValueTask<TResponse>> handler)
    {
        _gate = gate;
        _metrics = new RpcMetrics(gate.Metrics, "unary", info);
        _handler = handler;
        _rule = gate.RuleOf(info);
        Info = info;
    }

    public override RpcInfo Info { get; }

    public override void Serve(UnaryCall call, ReadOnlySpan<byte> message, ArraySegment<byte> held)
    {
        var request = new TRequest();
        try
        {
            if (held.Count > 0 && request is PutRequest put)
            {
                KvMessages.Parse(put, held);
            }
            else
            {
                request.MergeFrom(message);
            }
        }
        catch (InvalidProtocolBufferException e)
        {
            call.Fail(RpcErrors.NotA(request, e));
            return;
        }

        _gate.UnaryClients.Count(call.Metadata);
        if (!DeferredWork.IsOpen || _isBrief(request))
        {
            _ = ReplyAsync(request, call);
        }
        else
        {
            ReplyFromPool(request, call);
        }
    }

    public override async Task RequireLoginAsync(CallOrigin origin, CancellationToken token)
    {
        origin = origin with { Caller = new CallerName() };
        try
        {
            _gate.Check(origin, servedByLearner: false, Info.IsServedByFenced, origin.RequiresLeader);
            await _gate.DemandAsync(origin, AccessRule.User, await _gate.IdentifyAsync(origin, token), token);
        }
        catch (EtcdException refusal)
        {
            // The metrics and the audit log show the refusal like that of a complete request.
            var error = RpcErrors.TryTranslate(refusal)!;
            End(error.StatusCode, _metrics.CountStarted(), trace: null, origin, new(), response: null, error);
            throw error;
        }
    }

    public override void ServeLarge(UnaryCall call, ArraySegment<byte> message)
    {
        try
        {
            LargeRequests.RequireFewFields(message, new TRequest().Descriptor);
            Serve(call, message, held: default);
        }
        // Report every error to the client, so that it does not wait forever.
        catch (Exception e)
        {
            call.Fail(RpcErrors.TryTranslate(e) ?? e);
        }
    }

    public override async Task<IMessage> InvokeAsync(Action<IMessage> fill, CallOrigin origin, CancellationToken token)
    {
        var request = new TRequest();
        fill(request);
        return await InvokeAsync(request, origin, await _gate.HearCallerAsync(token) with { Recipient = origin.Recipient });
    }

    /// <summary>Serves a request from gRPC or the JSON gateway.</summary>
    /// <exception cref="RpcException">The request failed.</exception>
    public async Task<TResponse> InvokeAsync(TRequest request, CallOrigin origin, CallToken caller)
    {
        var token = _gate.TokenOf(origin, caller);
        var started = _metrics.CountStarted();
        var trace = Tracing.StartCall(Info.Service, Info.Method, origin.Metadata);
        if (_gate.Calls.IsOn)
        {
            origin = origin with { Caller = new CallerName() };
        }

        try
        {
            _gate.Check(origin, _servedByLearner(request), Info.IsServedByFenced, origin.RequiresLeader);
            var response = _gate.IsAuthEnabled
                ? await ServeKnownAsync(request, origin, token)
                : await _handler(request, origin, Caller.Nobody, token);
            End(StatusCode.OK, started, trace, origin, request, response, error: null);
            return response;
        }
        catch (Exception e)
        {
            _gate.OnError(e);
            var error = RpcErrors.TryTranslate(e);
            End(error?.StatusCode ?? StatusCode.Unknown, started, trace, origin, request, response: null, error ?? RpcErrors.Unexpected);
            if (error is null || ReferenceEquals(error, e))
            {
                throw;
            }

            throw error;
        }
    }

    /// <summary>Serves a call that requires an identified caller. A separate method, because its closure would otherwise be
    /// allocated for every call, even while authentication is disabled.</summary>
    private ValueTask<TResponse> ServeKnownAsync(TRequest request, CallOrigin origin, CallToken token) =>
        _gate.ServeAsync(origin, _rule, caller => _handler(request, origin, caller, token), token);

    /// <summary>Serves a call on another thread, so that this one can read other connections. A separate method, because its
    /// closure would otherwise be allocated for every call.</summary>
    private void ReplyFromPool(TRequest request, UnaryCall call) => _ = Task.Run(() => ReplyAsync(request, call));

    private async Task ReplyAsync(TRequest request, UnaryCall call)
    {
        TResponse response;
        try
        {
            response = await InvokeAsync(
                request, new CallOrigin(call.Metadata, IsGateway: false), new CallToken(call.Gone) { HeardAt = call.HeardAt, Recipient = call });
        }
        // Report every error to the client, so that it does not wait forever.
        catch (Exception e)
        {
            call.Fail(e);
            return;
        }

        call.Reply(response);
    }

    private void End(
        StatusCode code, long started, Activity? trace, in CallOrigin origin, TRequest request, TResponse? response, RpcException? error)
    {
        var took = _metrics.CountHandled(code, started, request is TxnRequest txn && TxnMessages.IsReadOnly(txn));
        if (_gate.Calls.IsOn || (Info.IsTimed && _gate.Calls.IsSlow(took)))
        {
            _gate.Calls.Write(new CallReport(Info, origin, request, response, error, took), Info.IsTimed);
        }

        Tracing.End(trace, code);
    }
}
