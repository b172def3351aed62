using Grpc.Core;
using Grpc.Net.Client;
using Kv.Client.Core.Host;
using Kv.Client.Core.Members;
using Kv.Client.Core.Messages;
using Kv.Common.Protos.Health;
using Proto = Kv.Common.Protos;

namespace Kv.Client.Transport;

/// <summary>The gRPC channel to one member. It connects at its first use, and again after a connection
/// breaks.</summary>
internal sealed class MemberChannel : IMemberLink
{
    /// <summary>More than the responses to probes and renewals during one call.</summary>
    private const int DownloadBytesMin = 64 * 1024;

    /// <summary>etcd closes connections that send pings more often.</summary>
    private static readonly TimeSpan KeepAliveMin = TimeSpan.FromSeconds(10);

    /// <summary>.NET accepts no shorter one.</summary>
    private static readonly TimeSpan PingTimeoutMin = TimeSpan.FromSeconds(1);

    private readonly ClientSettings _settings;
    private readonly Member _member;
    private readonly GrpcChannel _channel;
    private volatile Headers? _headers;
    private volatile bool _isDialing;

    public MemberChannel(ClientSettings settings, Endpoint endpoint, Member member)
    {
        (_settings, Endpoint, _member) = (settings, endpoint, member);
        Sockets = new(onClosed: member.Login.Forget);
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            UseCookies = false,
            ConnectCallback = DialAsync,
            KeepAlivePingDelay = Durations.Max(settings.KeepAliveTime, KeepAliveMin),
            KeepAlivePingTimeout = Durations.Max(settings.KeepAliveTimeout, PingTimeoutMin),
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

    public CallInvoker Invoker { get; }

    public MemberSockets Sockets { get; }

    public bool IsDialing => _isDialing;

    public TimeSpan Silence => Sockets.Silence;

    public Task<TResponse> CallAsync<TRequest, TResponse>(
        Method<TRequest, TResponse> method, TRequest request, CallOptions options)
        where TRequest : class
        where TResponse : class => Invoker.AsyncUnaryCall(method, null, options, request).ResponseAsync;

    public async Task<T> CallAsync<T>(ApiRequest<T> request, Attempt attempt)
        where T : Response
    {
        if (request is IConfidential)
        {
            RequirePrivate();
        }

        return (T)await GuardAsync((_, options) => SendAsync(request, options), attempt)
            .ConfigureAwait(false);
    }

    /// <summary>Runs a call of gRPC as an attempt of the core.</summary>
    public async Task<T> GuardAsync<T>(Func<MemberChannel, CallOptions, Task<T>> call, Attempt attempt)
    {
        var received = Sockets.Received;
        try
        {
            return await call(this, OptionsOf(attempt)).ConfigureAwait(false);
        }
        catch (RpcException problem) when (problem.StatusCode == StatusCode.DeadlineExceeded
            && Sockets.Received - received > DownloadBytesMin && Silence < _settings.FailoverTimeout)
        {
            var reason = $"{Endpoint.Text} was still sending at the time limit; "
                + $"the link is too slow for this much data ({_settings.Names.Timeout})";
            throw new AttemptException(
                AttemptFault.NoResponse, RpcCode.DeadlineExceeded, Endpoint.Text, reason, problem)
            {
                IsSlow = true,
            };
        }
        catch (RpcException problem)
        {
            throw Explain(problem);
        }
    }

    public IWatchCall Watch(WatchCreateRequest request, Attempt attempt) =>
        new WatchCall(this, Invoker.AsyncDuplexStreamingCall(Rpc.Watch, null, OptionsOf(attempt)), request);

    public async Task ProbeAsync(Attempt attempt)
    {
        try
        {
            var health = await CallAsync(Rpc.Check, new HealthCheckRequest(), OptionsOf(attempt))
                .ConfigureAwait(false);
            if (health.Status != HealthCheckResponse.Types.ServingStatus.Serving)
            {
                throw new AttemptException(
                    AttemptFault.Refused, RpcCode.Unavailable, Endpoint.Text, "not serving");
            }
        }
        catch (RpcException problem)
        {
            var error = Explain(problem);
            var isLost = error.Fault == AttemptFault.NoResponse
                && error.Code is not (RpcCode.DeadlineExceeded or RpcCode.Canceled);
            throw isLost
                ? _member.Unusable(await ExplainLossAsync(error.Message).ConfigureAwait(false))
                : error;
        }
    }

    public async Task<string> LogInAsync(Attempt attempt)
    {
        var request = await Credentials.GetAsync(_settings, Endpoint, attempt.Timeout).ConfigureAwait(false);
        var login = GuardAsync((_, options) => CallAsync(Rpc.Authenticate, request, options), attempt);
        return (await login.ConfigureAwait(false)).Token;
    }

    public async Task DisconnectAsync() => await Sockets.CloseAllAsync().WaitAsync(_settings.DialTimeout)
        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    public void CloseOlderThan(TimeSpan age) => Sockets.CloseOlderThan(age);

    /// <summary>Returns the cause of a failed call. A server's error has the text of etcd's client.</summary>
    public AttemptException Explain(RpcException problem)
    {
        var (status, code, address) = (problem.Status, (RpcCode)problem.StatusCode, Endpoint.Text);
        for (var cause = status.DebugException; cause is not null; cause = cause.InnerException)
        {
            if (cause is DialException)
            {
                return new(AttemptFault.NotSent, code, address, cause.Message, problem);
            }
        }

        var described = status.Detail.StartsWith("etcdserver: ", StringComparison.Ordinal)
            ? status.Detail
            : $"rpc error: code = {status.StatusCode} desc = {status.Detail}";
        return status switch
        {
            { StatusCode: StatusCode.DeadlineExceeded } => _member.NoResponse(),
            { DebugException: OperationCanceledException } => _member.StoppedResponding(problem),
            { DebugException: { } lost } =>
                new(
                    AttemptFault.NoResponse, code, address,
                    $"{address} closed the connection: {lost.GetBaseException().Message}", problem),
            _ => new(AttemptFault.Refused, code, address, described, problem) { Detail = status.Detail },
        };
    }

    public void Dispose() => _channel.Dispose();

    /// <summary>Checks all endpoints, so that a program does not start to fail only at a failover.</summary>
    private void RequirePrivate()
    {
        try
        {
            _settings.RequirePrivate(_settings.ParseEndpoints(), "a secret");
        }
        catch (FormatException refusal)
        {
            throw new AttemptException(
                AttemptFault.BadCredentials, RpcCode.FailedPrecondition, Endpoint.Text, refusal.Message);
        }
    }

    private CallOptions OptionsOf(Attempt attempt)
    {
        var headers = _headers is { } known && known.Session == attempt.Session
            ? known
            : _headers = Headers.Of(attempt.Session);
        DateTime? deadline = attempt.Timeout == Durations.Forever
            ? null
            : DateTime.UtcNow + Durations.Clamp(attempt.Timeout);
        var metadata = attempt.NeedsLeader ? headers.WithLeader : headers.Plain;
        if (attempt.Comment is { } comment)
        {
            metadata = [.. metadata, new(Attempt.CommentHeader, comment)];
        }

        if (attempt.Link is { } link)
        {
            metadata = [.. metadata, new(Attempt.LinkHeader, link)];
        }

        return new(metadata, deadline, attempt.Stop);
    }

    private Task<Response> SendAsync<T>(ApiRequest<T> request, CallOptions options)
        where T : Response
    {
        return request switch
        {
            RangeRequest read => Send(Rpc.Range, read.ToWire(), Wire.ToCore),
            PutRequest put => Send(Rpc.Put, put.ToWire(), done => new() { Header = done.Header.ToCore() }),
            DeleteRangeRequest delete => Send(Rpc.DeleteRange, delete.ToWire(), Wire.ToCore),
            TxnRequest txn => Send(Rpc.Txn, txn.ToWire(), Wire.ToCore),
            ApplyRequest change => Send(Rpc.Apply, change.ToWire(), Wire.ToCore),
            ChangeListRequest list => Send(Rpc.List, list.ToWire(), Wire.ToCore),
            StoreSecretsRequest store => Send(Rpc.StoreSecrets, store.ToWire(), SecretWire.ToCore),
            ReadSecretsRequest read => Send(Rpc.ReadSecrets, read.ToWire(), SecretWire.ToCore),
            ListSecretsRequest list => Send(Rpc.ListSecrets, list.ToWire(), SecretWire.ToCore),
            ClearSecretsRequest clear => Send(Rpc.ClearSecrets, clear.ToWire(), SecretWire.ToCore),
            ReplaceDataKeyRequest => Send(Rpc.ReplaceDataKey, new(), SecretWire.ToCore),
            SaveDataKeysRequest => Send(Rpc.SaveDataKeys, new(), SecretWire.ToCore),
            ListAccessRequest access => Send(Rpc.ListAccess, access.ToWire(), SecurityWire.ToCore),
            ListOwnAccessRequest => Send(Rpc.ListOwnAccess, new(), SecurityWire.ToCore),
            ChangeOwnPasswordRequest password => Send(
                Rpc.ChangeOwnPassword, password.ToWire(), done => new() { Header = done.Header.ToCore() }),
            SearchAuditRequest search => Send(Rpc.SearchAudit, search.ToWire(), SecurityWire.ToCore),
            ListSettingsRequest => Send(Rpc.ListSettings, new(), SecurityWire.ToCore),
            LeaseCheckRequest check => Send(
                Rpc.LeaseTimeToLive, new() { ID = check.Id },
                lease => LeaseOf(lease.Header, lease.ID, lease.TTL)),
            LeaseGrantRequest grant => Send(
                Rpc.LeaseGrant, new() { TTL = grant.Ttl, ID = grant.Id },
                lease => LeaseOf(lease.Header, lease.ID, lease.TTL)),
            LeaseKeepAliveRequest renewal => RenewAsync(renewal.Id, options),
            LeaseRevokeRequest revoke => Send(
                Rpc.LeaseRevoke, new() { ID = revoke.Id }, done => new() { Header = done.Header.ToCore() }),
            StatusRequest => Send(Rpc.Status, new(), Wire.ToCore),
            ClockRequest => Send(
                Rpc.Status, new() { Clock = true },
                status => new ClockResponse { Header = status.Header.ToCore(), Time = status.Time }),
            AuthStatusRequest =>
                Send(Rpc.AuthStatus, new(), status => new() { Header = status.Header.ToCore() }),
            MemberListRequest list =>
                Send(Rpc.MemberList, new() { Linearizable = list.Linearizable }, Wire.ToCore),
        };

        async Task<Response> Send<TRequest, TResponse>(
            Method<TRequest, TResponse> method, TRequest sent, Func<TResponse, Response> convert)
            where TRequest : class
            where TResponse : class => convert(await CallAsync(method, sent, options).ConfigureAwait(false));
    }

    private static LeaseResponse LeaseOf(Proto.ResponseHeader header, long id, long seconds) =>
        new() { Header = header.ToCore(), Id = id, Ttl = seconds };

    private async Task<Response> RenewAsync(long lease, CallOptions options)
    {
        using var call = Invoker.AsyncDuplexStreamingCall(Rpc.LeaseKeepAlive, null, options);
        await WatchCall.WriteAsync(call, new() { ID = lease }).ConfigureAwait(false);
        var responses = call.ResponseStream;
        return await responses.MoveNext(CancellationToken.None).ConfigureAwait(false)
            ? LeaseOf(responses.Current.Header, responses.Current.ID, responses.Current.TTL)
            : throw AttemptException.StreamEnded(Endpoint.Text);
    }

    private async ValueTask<Stream> DialAsync(SocketsHttpConnectionContext context, CancellationToken stop)
    {
        _isDialing = true;
        try
        {
            // The previous connection may still be open, if the server is shutting it down.
            _member.Login.Forget();
            return await new Dialer(_settings, Endpoint).DialAsync(Sockets, stop).ConfigureAwait(false);
        }
        finally
        {
            _isDialing = false;
        }
    }

    private async Task<string> ExplainLossAsync(string reason)
    {
        if (Endpoint.IsTls)
        {
            return $"{reason.TrimEnd('.')}; "
                + "the client certificate may be missing, revoked, expired or not trusted";
        }

        var isTls = await PortProbe.IsTlsAsync(Endpoint, _settings.DialTimeout).ConfigureAwait(false);
        return isTls ? $"{Endpoint.Text} uses TLS; use https:// for this endpoint" : reason;
    }
}
