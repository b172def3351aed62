using Grpc.Core;
using Grpc.Net.Client;
using Kv.Node.Protos;

namespace Kv.Ctl.Client;

/// <summary>A gRPC connection to one member of a cluster. If it breaks, the next call connects to another member.</summary>
internal sealed class Connection : IDisposable
{
    /// <summary>Maximum logins for one call. A new token is refused as well if users or roles change right after the login.</summary>
    public const int LoginsMax = 3;

    private static readonly string[] LoginErrors = ["invalid auth token", "revision of auth store is old", "user name is empty"];

    /// <summary>etcd closes connections that send pings more often.</summary>
    private static readonly TimeSpan KeepAliveMin = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    private readonly ClientSettings _settings;
    private readonly Dialer _dialer;
    private readonly GrpcChannel _channel;
    private readonly Lock _gate = new();
    private volatile Metadata _headers = [];
    private Task _login = Task.CompletedTask;

    private Connection(ClientSettings settings)
    {
        _settings = settings;
        var endpoints = settings.Endpoints.Select(text => Endpoint.Parse(text, settings.HasTls)).ToList();
        if (endpoints.Any(endpoint => endpoint.IsTls != endpoints[0].IsTls))
        {
            throw new CtlException(ExitCode.BadArguments, "some endpoints use TLS and others do not: use https:// or http:// for all");
        }

        Endpoints = endpoints;
        _dialer = new Dialer(settings, endpoints);
        _dialer.CheckFiles();

        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            UseCookies = false,
            ConnectCallback = (_, stop) => _dialer.DialAsync(stop),
            KeepAlivePingDelay = settings.KeepAliveTime > KeepAliveMin ? settings.KeepAliveTime : KeepAliveMin,
            KeepAlivePingTimeout = settings.KeepAliveTimeout,
            EnableMultipleHttp2Connections = true,
        };
        _channel = GrpcChannel.ForAddress(endpoints[0].Url, new GrpcChannelOptions
        {
            HttpClient = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan },
            DisposeHttpClient = true,
            MaxReceiveMessageSize = settings.ResponseBytesMax,
            MaxSendMessageSize = settings.RequestBytesMax,
        });
        Invoker = _channel.CreateCallInvoker();
        Kv = new KV.KVClient(Invoker);
    }

    public IReadOnlyList<Endpoint> Endpoints { get; }

    public CallInvoker Invoker { get; }

    public KV.KVClient Kv { get; }

    public Auth.AuthClient Auth => new(Invoker);

    public Cluster.ClusterClient Cluster => new(Invoker);

    public Lease.LeaseClient Lease => new(Invoker);

    public Maintenance.MaintenanceClient Maintenance => new(Invoker);

    public ClientSettings Settings => _settings;

    /// <summary>Connects, and logs in if there is a user.</summary>
    /// <exception cref="CtlException">The login failed, or a setting is invalid.</exception>
    public static async Task<Connection> OpenAsync(ClientSettings settings)
    {
        var connection = new Connection(settings);
        if (settings.Token.Length > 0)
        {
            connection._headers.Add("token", settings.Token);
        }
        else if (settings.User.Length > 0)
        {
            try
            {
                await connection.LogInAsync().ConfigureAwait(false);
            }
            catch (CtlException problem)
            {
                throw new CtlException(ExitCode.BadConnection, problem.Message, problem);
            }
        }

        return connection;
    }

    /// <summary>Calls a method that only reads. It is repeated if the member becomes unavailable.</summary>
    public Task<TResponse> ReadAsync<TRequest, TResponse>(
        Func<TRequest, CallOptions, AsyncUnaryCall<TResponse>> call, TRequest request, TimeSpan? limit = null) =>
        WithLoginAsync(() => RepeatAsync(deadline => call(request, Options(deadline)), limit));

    private async Task<TResponse> RepeatAsync<TResponse>(Func<DateTime, AsyncUnaryCall<TResponse>> call, TimeSpan? limit)
    {
        var deadline = Deadline(limit);
        var broken = 0;
        while (true)
        {
            try
            {
                return await call(deadline).ConfigureAwait(false);
            }
            catch (RpcException problem)
            {
                // A server that responds may soon have a leader. A connection that breaks again will not get better.
                broken += problem.Status.DebugException is null ? 0 : 1;
                if (problem.StatusCode != StatusCode.Unavailable || Unreachable(problem) is not null || broken > Endpoints.Count
                    || DateTime.UtcNow + RetryPause > deadline)
                {
                    throw await ExplainAsync(problem).ConfigureAwait(false);
                }
            }

            await Task.Delay(RetryPause).ConfigureAwait(false);
        }
    }

    /// <summary>Calls a method that may change something. It is repeated only if the server refused the token.</summary>
    /// <param name="limit">The time limit, if it is not that of all commands.</param>
    /// <param name="failure">The message of a failure, with {0} for the reason.</param>
    public async Task<TResponse> WriteAsync<TRequest, TResponse>(
        Func<TRequest, CallOptions, AsyncUnaryCall<TResponse>> call, TRequest request, TimeSpan? limit = null, string failure = "{0}")
    {
        try
        {
            return await WithLoginAsync(() => call(request, Options(Deadline(limit))).ResponseAsync).ConfigureAwait(false);
        }
        catch (RpcException problem)
        {
            var reason = await ExplainAsync(problem).ConfigureAwait(false);
            var isUncertain = problem.StatusCode == StatusCode.DeadlineExceeded || (problem.Status.DebugException is not null && Unreachable(problem) is null);
            var message = isUncertain ? $"{reason.Message}; the change may have been made" : reason.Message;
            throw new CtlException(reason.Code, failure.Replace("{0}", message, StringComparison.Ordinal), problem);
        }
    }

    /// <summary>Returns the options of a call that runs until it is stopped.</summary>
    /// <param name="needsLeader">Whether the server ends the call when it has no leader.</param>
    public CallOptions Streaming(CancellationToken stop, bool needsLeader = false) =>
        new(needsLeader ? [.. _headers, new Metadata.Entry("hasleader", "true")] : _headers, cancellationToken: stop);

    /// <summary>Writes to a stream that the server may already have refused.</summary>
    public static async Task SendAsync<TRequest, TResponse>(AsyncDuplexStreamingCall<TRequest, TResponse> call, TRequest message)
    {
        try
        {
            await call.RequestStream.WriteAsync(message).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem is RpcException or InvalidOperationException or IOException)
        {
            // Reading from the stream reports the reason.
        }
    }

    /// <summary>Makes a call. If the server refuses the token, the call had no effect: logs in again and repeats it.</summary>
    public async Task<T> WithLoginAsync<T>(Func<Task<T>> call)
    {
        for (var logins = 0; ; logins++)
        {
            try
            {
                return await call().ConfigureAwait(false);
            }
            catch (Exception problem) when (problem is RpcException or CtlException && logins < LoginsMax && NeedsLogin(problem.Message))
            {
                await LogInAsync().ConfigureAwait(false);
            }
        }
    }

    /// <summary>Returns whether a new login can resolve an error: the token has expired, the member has restarted, users or roles
    /// have changed, or authentication has been enabled. The status code varies between calls, so only the text counts.</summary>
    public bool NeedsLogin(string error) => _settings is { User.Length: > 0, Token.Length: 0 }
        && LoginErrors.Any(text => error.Contains(text, StringComparison.Ordinal));

    /// <summary>Gets a new token. Concurrent callers share one login.</summary>
    public Task LogInAsync()
    {
        lock (_gate)
        {
            return _login = _login.IsCompleted ? AuthenticateAsync() : _login;
        }
    }

    private async Task AuthenticateAsync()
    {
        var request = new AuthenticateRequest { Name = _settings.User, Password = _settings.Password };
        // A login waits for bcrypt and the cluster like any other call. Scripts for etcdctl extend it with --dial-timeout.
        var limit = _settings.DialTimeout > _settings.CommandTimeout ? _settings.DialTimeout : _settings.CommandTimeout;
        try
        {
            var response = await RepeatAsync(deadline => Auth.AuthenticateAsync(request, deadline: deadline), limit).ConfigureAwait(false);
            _headers = [new Metadata.Entry("token", response.Token)];
        }
        catch (CtlException problem) when (problem.Message.Contains("authentication is not enabled", StringComparison.Ordinal))
        {
            // Users may be given before authentication is enabled, as with etcdctl.
            _headers = [];
        }
    }

    /// <summary>Returns an exception with the cause of a failed call.</summary>
    public async Task<CtlException> ExplainAsync(RpcException problem)
    {
        if (Unreachable(problem) is { } reason)
        {
            return new CtlException(ExitCode.Error, reason, problem);
        }

        var endpoint = _dialer.Current ?? Endpoints[0];
        if (problem.StatusCode == StatusCode.DeadlineExceeded)
        {
            return new CtlException(
                ExitCode.Error, $"{endpoint.Text} did not respond in time; the cluster may have no leader (--command-timeout)", problem);
        }

        if (problem.Status.DebugException is { } lost)
        {
            var hint = !endpoint.IsTls && await PortProbe.IsTlsAsync(endpoint, _settings.DialTimeout).ConfigureAwait(false)
                ? "uses TLS; use https:// for this endpoint"
                : $"closed the connection: {lost.GetBaseException().Message}";
            return new CtlException(ExitCode.Error, $"{endpoint.Text} {hint}", problem);
        }

        return new CtlException(ExitCode.Error, Describe(problem.Status), problem);
    }

    public void Dispose() => _channel.Dispose();

    /// <summary>Returns the text of an error like etcd's client.</summary>
    private static string Describe(Status status) =>
        status.Detail.StartsWith("etcdserver: ", StringComparison.Ordinal)
            ? status.Detail
            : $"rpc error: code = {status.StatusCode} desc = {status.Detail}";

    private static string? Unreachable(RpcException problem)
    {
        for (var cause = problem.Status.DebugException; cause is not null; cause = cause.InnerException)
        {
            if (cause is ConnectionException)
            {
                return cause.Message;
            }
        }

        return null;
    }

    private DateTime Deadline(TimeSpan? limit) =>
        (limit ?? _settings.CommandTimeout) is var time && time == Timeout.InfiniteTimeSpan ? DateTime.MaxValue : DateTime.UtcNow + time;

    private CallOptions Options(DateTime deadline) => new(_headers, deadline == DateTime.MaxValue ? null : deadline);
}
