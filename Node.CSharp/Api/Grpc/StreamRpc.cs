using System.Diagnostics;
using Google.Protobuf;
using Grpc.Core;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Logging;
using Kv.Node.Diagnostics;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Grpc;

/// <summary>The messages of a stream, in gRPC or JSON. Reading and writing may happen concurrently.</summary>
internal interface IMessageStream
{
    /// <summary>Reads the client's next message into an empty one.</summary>
    /// <returns>False at the end of the requests.</returns>
    /// <exception cref="RpcException">The message is invalid.</exception>
    /// <exception cref="OperationCanceledException">The client has disconnected.</exception>
    ValueTask<bool> ReadAsync(IMessage request, CancellationToken token);

    /// <param name="isFollowed">True if another message follows soon, so that both can be flushed together.</param>
    /// <returns>Completes when the message has been sent.</returns>
    /// <exception cref="OperationCanceledException">The client has disconnected.</exception>
    Task WriteAsync(IMessage message, bool isFollowed, CancellationToken token);
}

/// <summary>A streaming RPC, independent of its message types.</summary>
internal abstract class StreamRpc
{
    public abstract RpcInfo Info { get; }

    /// <summary>Serves a stream from gRPC or the JSON gateway.</summary>
    /// <exception cref="RpcException">The stream ended with an error.</exception>
    public abstract Task ServeAsync(IMessageStream messages, CallOrigin origin, CancellationToken token);
}

/// <summary>A bidirectional streaming RPC.</summary>
/// <param name="handler">Serves a stream until its requests end or the token is cancelled.</param>
internal sealed class StreamRpc<TRequest, TResponse>(
    RpcGate gate,
    LeaderMonitor leader,
    RpcInfo info,
    Func<IAsyncStreamReader<TRequest>, IAsyncStreamWriter<TResponse>, CallIdentity, CancellationToken, Task> handler,
    CancellationToken stopping) : StreamRpc
    where TRequest : class, IMessage, new()
    where TResponse : class, IMessage
{
    private readonly StreamScope _scope = new(gate, leader, "bidi_stream", info, stopping);

    public override RpcInfo Info { get; } = info;

    public override Task ServeAsync(IMessageStream messages, CallOrigin origin, CancellationToken token)
    {
        var typed = new TypedMessages<TRequest, TResponse>(messages, _scope.Metrics);
        return _scope.RunAsync(
            (identity, ended) => handler(typed, typed, identity, ended), servedByLearner: false, request: null, origin, token);
    }
}

/// <summary>An RPC with one request and a stream of responses.</summary>
/// <param name="handler">Serves a request until the response is complete or the token is cancelled.</param>
/// <param name="servedByLearner">Selects the requests that a learner serves; none by default.</param>
internal sealed class ServerStreamRpc<TRequest, TResponse>(
    RpcGate gate,
    LeaderMonitor leader,
    RpcInfo info,
    Func<TRequest, IAsyncStreamWriter<TResponse>, CallIdentity, CancellationToken, Task> handler,
    CancellationToken stopping,
    Predicate<TRequest>? servedByLearner = null) : StreamRpc
    where TRequest : class, IMessage, new()
    where TResponse : class, IMessage
{
    private readonly StreamScope _scope = new(gate, leader, "server_stream", info, stopping);

    public override RpcInfo Info { get; } = info;

    public override async Task ServeAsync(IMessageStream messages, CallOrigin origin, CancellationToken token)
    {
        var typed = new TypedMessages<TRequest, TResponse>(messages, _scope.Metrics);
        // In the JSON gateway, an empty body is an empty request.
        if (!await typed.MoveNext(token) && !origin.IsGateway)
        {
            throw GrpcMessage.Error(StatusCode.Internal, "the request contains no message");
        }

        if (DeferredWork.IsOpen)
        {
            // Leave the thread that reads connections: a snapshot or a large range takes long.
            await Task.Yield();
        }

        var request = typed.Current;
        await _scope.RunAsync(
            (identity, ended) =>
                handler(request, new LoginWriter<TResponse>(typed, identity), identity, ended),
            servedByLearner?.Invoke(request) == true,
            request,
            origin,
            token);
    }
}

/// <summary>Reads and writes the messages of a stream with the types that its handler uses, and counts them.</summary>
internal sealed class TypedMessages<TRequest, TResponse>(IMessageStream stream, RpcMetrics metrics)
    : IAsyncStreamReader<TRequest>, IAsyncStreamWriter<TResponse>
    where TRequest : class, IMessage, new()
    where TResponse : class, IMessage
{
    public TRequest Current { get; private set; } = new();

    public WriteOptions? WriteOptions { get; set; }

    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        var request = new TRequest();
        if (!await stream.ReadAsync(request, cancellationToken))
        {
            return false;
        }

        metrics.CountReceived();
        Current = request;
        return true;
    }

    public Task WriteAsync(TResponse message) => WriteAsync(message, CancellationToken.None);

    public Task WriteAsync(TResponse message, CancellationToken cancellationToken)
    {
        metrics.CountSent();
        return stream.WriteAsync(message, WriteOptions?.Flags.HasFlag(WriteFlags.BufferHint) == true, cancellationToken);
    }
}

/// <summary>Runs the streams of one RPC. Checks access, counts messages, converts errors, and ends streams when the leader is
/// lost or the node shuts down.</summary>
/// <param name="type">The type in metrics.</param>
internal sealed class StreamScope(RpcGate gate, LeaderMonitor leader, string type, RpcInfo info, CancellationToken stopping)
{
    private readonly AccessRule _rule = gate.RuleOf(info);

    public RpcMetrics Metrics { get; } = new(gate.Metrics, type, info);

    /// <param name="request">The request of a server stream; null if the client sends several.</param>
    /// <exception cref="RpcException">The stream was refused, or ended with an error.</exception>
    public async Task RunAsync(
        Func<CallIdentity, CancellationToken, Task> handler,
        bool servedByLearner,
        IMessage? request,
        CallOrigin origin,
        CancellationToken token)
    {
        if (!origin.IsGateway)
        {
            gate.StreamClients.Count(origin.Metadata);
        }

        var started = Metrics.CountStarted();
        var trace = Tracing.StartCall(info.Service, info.Method, origin.Metadata);
        var log = gate.Calls.IsOn ? new StreamLog(gate.Calls, info, origin, started) : null;
        using var lost = new CancellationTokenSource();
        var fence = info.IsServedByFenced ? CancellationToken.None : gate.Fence;
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(token, stopping, lost.Token, fence);
        try
        {
            var requiresLeader = origin.RequiresLeader;
            gate.Check(origin, servedByLearner, info.IsServedByFenced, requiresLeader);
            using var watching = requiresLeader ? leader.Watch(lost) : null;
            var identity = new CallIdentity(gate, log?.Origin ?? origin, log is null ? null : log.Write);
            if (gate.IsAuthEnabled && _rule is not (AccessRule.Open or AccessRule.Content))
            {
                await gate.DemandAsync(origin, _rule, await identity.IdentifyAsync(token), token);
            }

            await handler(identity, ended.Token);
            Metrics.CountHandled(StatusCode.OK, started);
            log?.End(request, error: null);
            Tracing.End(trace, StatusCode.OK);
        }
        catch (Exception e)
        {
            gate.OnError(e);
            var error = RpcErrors.TryTranslate(Reason(e, lost.Token, fence, ended.Token));
            Metrics.CountHandled(error?.StatusCode ?? StatusCode.Unknown, started);
            log?.End(request, error ?? RpcErrors.Unexpected);
            Tracing.End(trace, error?.StatusCode ?? StatusCode.Unknown);
            if (error is null || ReferenceEquals(error, e))
            {
                throw;
            }

            throw error;
        }
    }

    /// <summary>Returns the reason for a cancelled stream. After a cancellation, writes can fail with different
    /// exceptions.</summary>
    private Exception Reason(Exception error, CancellationToken lost, CancellationToken fence, CancellationToken ended)
    {
        if (!ended.IsCancellationRequested
            || error is not (OperationCanceledException or IOException or InvalidOperationException))
        {
            // The connection broke, and the client's token will soon be cancelled.
            return error is IOException ? new OperationCanceledException(error.Message, error) : error;
        }

        return fence.IsCancellationRequested ? EtcdErrors.Corrupt
            : lost.IsCancellationRequested ? EtcdErrors.NoLeader
            : stopping.IsCancellationRequested ? EtcdErrors.Stopped
            : new OperationCanceledException(error.Message, error);
    }

    /// <summary>Logs a stream: each request that is logged separately, or otherwise its end.</summary>
    private sealed class StreamLog(CallLog calls, RpcInfo rpc, CallOrigin origin, long started)
    {
        private bool _hasRequests;

        public CallOrigin Origin { get; } = origin with { Caller = new CallerName() };

        public void Write(IMessage request, EtcdException? refusal)
        {
            _hasRequests = true;
            calls.Write(new CallReport(
                rpc, Origin, request, Response: null, refusal is null ? null : RpcErrors.TryTranslate(refusal), TimeSpan.Zero));
        }

        public void End(IMessage? request, RpcException? error)
        {
            if (request is not null || (!_hasRequests && error is not null))
            {
                calls.Write(new CallReport(rpc, Origin, request, Response: null, error, Stopwatch.GetElapsedTime(started)));
            }
        }
    }
}
