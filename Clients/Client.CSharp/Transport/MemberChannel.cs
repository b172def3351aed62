using Grpc.Core;
using Grpc.Net.Client;
using Kv.Node.Protos.Health;

namespace Kv.Client.Transport;

/// <summary>The result of checking a member.</summary>
/// <param name="Responds">Whether the member responds, although it may have no leader.</param>
/// <param name="Problem">Null if the member is ready.</param>
/// <param name="Refusal">The member's response if it belongs to another cluster.</param>
internal sealed record Probe(MemberChannel Member, bool Responds, string? Problem, Status? Refusal = null);

/// <summary>The gRPC channel to one member. It connects at its first use, and again after a connection breaks.</summary>
internal sealed class MemberChannel : IDisposable
{
    /// <summary>etcd closes connections that send pings more often.</summary>
    private static readonly TimeSpan KeepAliveMin = TimeSpan.FromSeconds(10);

    /// <summary>.NET accepts no shorter one.</summary>
    private static readonly TimeSpan PingTimeoutMin = TimeSpan.FromSeconds(1);

    private readonly ClientSettings _settings;
    private readonly GrpcChannel _channel;
    private readonly Lock _gate = new();
    private CancellationTokenSource _left = new();
    private CancellationTokenSource _abandoned = new();
    private Task<Probe>? _probe;
    private volatile bool _isDialing;
    private bool _hasResponded;
    private int _calls;
    private long _requestBytes;

    public MemberChannel(ClientSettings settings, Endpoint endpoint)
    {
        (_settings, Endpoint, Login) = (settings, endpoint, new Login(settings, this));
        Sockets = new(onClosed: () => Login.Forget());
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            UseCookies = false,
            ConnectCallback = DialAsync,
            KeepAlivePingDelay = settings.KeepAliveTime > KeepAliveMin ? settings.KeepAliveTime : KeepAliveMin,
            KeepAlivePingTimeout = settings.KeepAliveTimeout > PingTimeoutMin ? settings.KeepAliveTimeout : PingTimeoutMin,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
            EnableMultipleHttp2Connections = true,
        };
        _channel = GrpcChannel.ForAddress(endpoint.Url, new GrpcChannelOptions
        {
            HttpClient = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan },
            DisposeHttpClient = true,
            MaxReceiveMessageSize = settings.ResponseBytesMax,
            MaxSendMessageSize = settings.RequestBytesMax,
        });
        Invoker = _channel.CreateCallInvoker();
    }

    public Endpoint Endpoint { get; }

    public Login Login { get; }

    public CallInvoker Invoker { get; }

    public MemberSockets Sockets { get; }

    public bool IsDialing => _isDialing;

    public bool HasCalls => Volatile.Read(ref _calls) > 0;

    /// <summary>The size of the writes that await their response.</summary>
    public long RequestBytes => Volatile.Read(ref _requestBytes);

    /// <summary>Canceled when the client switches to another member. Reads and watches follow it.</summary>
    public CancellationToken Left => _left.Token;

    /// <summary>Canceled when the member is silent while another one responds. Only then do writes stop waiting for their
    /// outcome.</summary>
    public CancellationToken Abandoned => _abandoned.Token;

    /// <summary>Writes to a stream that the server may already have refused.</summary>
    public static async Task SendAsync<TRequest, TResponse>(AsyncDuplexStreamingCall<TRequest, TResponse> call, TRequest message)
    {
        try
        {
            await call.RequestStream.WriteAsync(message).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem is RpcException or InvalidOperationException or IOException or OperationCanceledException)
        {
            // Reading from the stream reports the reason.
        }
    }

    public Task<TResponse> CallAsync<TRequest, TResponse>(Method<TRequest, TResponse> method, TRequest request, CallOptions options)
        where TRequest : class
        where TResponse : class => Invoker.AsyncUnaryCall(method, null, options, request).ResponseAsync;

    /// <summary>Gives a load balancer the chance to lead the next call to another member.</summary>
    public async Task DisconnectAsync() => await Sockets.CloseAllAsync().WaitAsync(_settings.DialTimeout)
        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    public void Leave() => _ = Interlocked.Exchange(ref _left, new()).CancelAsync();

    public void Abandon() => _ = Interlocked.Exchange(ref _abandoned, new()).CancelAsync();

    public void BeginCall(int bytes)
    {
        Interlocked.Increment(ref _calls);
        Interlocked.Add(ref _requestBytes, bytes);
    }

    public void EndCall(int bytes)
    {
        Interlocked.Decrement(ref _calls);
        Interlocked.Add(ref _requestBytes, -bytes);
    }

    public void NoteResponse() => Volatile.Write(ref _hasResponded, true);

    /// <summary>Returns whether calls are waiting, and none has succeeded since the last check.</summary>
    public bool CheckSilence() => !Interlocked.Exchange(ref _hasResponded, false) && HasCalls;

    /// <summary>Checks that the member responds and has a leader. A connection proves nothing: the kernel accepts it for a frozen
    /// process, and with TLS 1.3 a server rejects a certificate only after the handshake.</summary>
    public Task<Probe> ProbeAsync()
    {
        lock (_gate)
        {
            return _probe is { IsCompleted: false } ? _probe : _probe = SendProbeAsync();
        }
    }

    /// <summary>Returns the cause of a failed call.</summary>
    public string Explain(Status status) => status.DialFailure() ?? status switch
    {
        { StatusCode: StatusCode.DeadlineExceeded } => MemberPool.NoResponse(_settings, Endpoint.Text),
        { DebugException: OperationCanceledException } => $"{Endpoint.Text} stopped responding",
        { DebugException: { } lost } => $"{Endpoint.Text} closed the connection: {lost.GetBaseException().Message}",
        _ when status.IsWrongCluster() && _settings.Cluster is { } cluster =>
            cluster.Explain(Endpoint, status),
        _ => status.Describe(),
    };

    public void Dispose() => _channel.Dispose();

    private async ValueTask<Stream> DialAsync(SocketsHttpConnectionContext context, CancellationToken stop)
    {
        _isDialing = true;
        try
        {
            // The previous connection may still be open, if the server is shutting it down.
            Login.Forget();
            return await new Dialer(_settings, Endpoint).DialAsync(Sockets, stop).ConfigureAwait(false);
        }
        finally
        {
            _isDialing = false;
        }
    }

    private async Task<Probe> SendProbeAsync()
    {
        try
        {
            var headers = Headers.Of("", _settings.Cluster?.Id).WithLeader;
            var options = new CallOptions(headers, DateTime.UtcNow + _settings.SetupTimeout);
            var health = await CallAsync(Rpc.Check, new HealthCheckRequest(), options).ConfigureAwait(false);
            return new(this, true, health.Status == HealthCheckResponse.Types.ServingStatus.Serving ? null : "not serving");
        }
        catch (RpcException problem)
            when (problem.Status.IsWrongCluster() && _settings.Cluster is { } cluster)
        {
            if (cluster.Follow(problem.Status, _settings.Logger))
            {
                return await SendProbeAsync().ConfigureAwait(false);
            }

            await DisconnectAsync().ConfigureAwait(false);
            return new(this, true, Explain(problem.Status), problem.Status);
        }
        catch (RpcException problem) when (problem.Status is { DebugException: null, StatusCode: not StatusCode.DeadlineExceeded } status)
        {
            // A proxy may lack the health service, which is no reason to avoid it.
            return new(this, true, status.IsTemporary() || status.IsWrongMember() ? status.Describe() : null);
        }
        catch (RpcException problem)
        {
            return new(this, false, await ExplainProbeAsync(problem.Status).ConfigureAwait(false));
        }
        catch (ObjectDisposedException)
        {
            return new(this, false, "the client is disposed");
        }
    }

    private async Task<string> ExplainProbeAsync(Status status) =>
        status.StatusCode is StatusCode.DeadlineExceeded or StatusCode.Cancelled || status.DialFailure() is not null ? Explain(status)
        : Endpoint.IsTls ? $"{Explain(status).TrimEnd('.')}; the client certificate may be missing, revoked, expired or not trusted"
        : await PortProbe.IsTlsAsync(Endpoint, _settings.DialTimeout).ConfigureAwait(false) ? $"{Endpoint.Text} uses TLS; use https:// for this endpoint"
        : Explain(status);
}
