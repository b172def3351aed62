using System.Diagnostics;
using Google.Protobuf;
using Grpc.Core;
using Kv.Common.Protos;
using Kv.Core.Auth;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Kv;
using Kv.Node.Api.Logging;
using Kv.Node.Diagnostics;
using Kv.Node.Platform.Threads;
using Kv.Node.Platform;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Grpc;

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
