using Google.Protobuf;
using Grpc.Core;
using Kv.Node.Net;

namespace Kv.Client.Transport;

/// <summary>How a call is made.</summary>
/// <param name="IsRepeatable">Whether running it twice is harmless.</param>
/// <param name="Limit">The time limit, if it is not that of all calls. May be infinite.</param>
/// <param name="AttemptLimit">The time after which another member is tried.</param>
/// <param name="NeedsLeader">Whether a member without a leader also rejects it for kvctl, many of whose calls need none.</param>
/// <param name="Bytes">The size of a write.</param>
internal readonly record struct CallPolicy(
    bool IsRepeatable, TimeSpan? Limit = null, TimeSpan? AttemptLimit = null, bool NeedsLeader = false,
    int Bytes = 0)
{
    /// <summary>The request, whose keys a denial names.</summary>
    public object? Request { get; init; }
}

/// <summary>Makes calls to a cluster, and decides which failed ones are repeated: a write only if it certainly had no
/// effect.</summary>
internal sealed class Connection : IDisposable
{
    /// <summary>More than the responses to probes and renewals during one call.</summary>
    private const int DownloadBytesMin = 64 * 1024;

    private readonly CancellationTokenSource _closed = new();
    private readonly MemberPool _members;

    /// <exception cref="FormatException">An endpoint or a certificate file is invalid.</exception>
    public Connection(ClientSettings settings, Telemetry? telemetry = null)
    {
        (Settings, Telemetry) = (settings, telemetry);
        Endpoints = settings.ParseEndpoints();
        if (!settings.MayMixTls && Endpoints.Any(endpoint => endpoint.IsTls != Endpoints[0].IsTls))
        {
            throw new FormatException("some endpoints use TLS and others do not: use https:// or http:// for all");
        }

        if (settings.Identity is not null && Endpoints.FirstOrDefault(endpoint => !endpoint.IsTls) is { } plain)
        {
            var login = settings.Identity.IsKerberos ? "a login with a domain account" : "an identity token";
            throw new FormatException($"{login} needs TLS, but {plain.Text} does not use it");
        }

        // Report mistakes in the files before connecting.
        ClientTls.Read(settings);
        _members = new MemberPool(settings, Endpoints, telemetry, Closed);
        Guard = new LeaseGuard(this);
        Blockers = new Blockers(settings.Logger);
    }

    public ClientSettings Settings { get; }

    /// <summary>Null for kvctl and kvnode.</summary>
    public Telemetry? Telemetry { get; }

    public TimeProvider Time => Settings.Time;

    public IReadOnlyList<Endpoint> Endpoints { get; }

    /// <inheritdoc cref="MemberPool.Latest"/>
    public Endpoint? Latest => _members.Latest;

    /// <inheritdoc cref="MemberPool.SinceSuccess"/>
    public TimeSpan SinceSuccess => _members.SinceSuccess;

    public LeaseGuard Guard { get; }

    public Blockers Blockers { get; }

    public CancellationToken Closed => _closed.Token;

    /// <summary>Connects and logs in now instead of at the first call, and returns the member in use.</summary>
    public Task<Endpoint> ConnectAsync() => RunAsync(
        0, static (_, member, _) => Task.FromResult(member.Endpoint), new(IsRepeatable: true, Settings.SetupTimeout), CancellationToken.None);

    /// <summary>Chooses a member without logging in, which reveals a successor of the profile's
    /// cluster.</summary>
    /// <exception cref="KvException">No member of that cluster responds.</exception>
    public Task FindClusterAsync() => _members.GetAsync();

    /// <summary>Calls a method that is safe to repeat.</summary>
    public Task<TResponse> ReadAsync<TRequest, TResponse>(
        Method<TRequest, TResponse> method, TRequest request, TimeSpan? limit = null, CancellationToken stop = default)
        where TRequest : class
        where TResponse : class => TraceAsync(method, request, new(IsRepeatable: true, limit), stop);

    /// <summary>Calls a method at most once.</summary>
    public Task<TResponse> WriteAsync<TRequest, TResponse>(
        Method<TRequest, TResponse> method, TRequest request, TimeSpan? limit = null, CancellationToken stop = default)
        where TRequest : class
        where TResponse : class => TraceAsync(method, request, new(IsRepeatable: false, limit, Bytes: ((IMessage)request).CalculateSize()), stop);

    /// <summary>Repeats a call for as long as the cluster is unavailable.</summary>
    public async Task<T> PersistAsync<T>(Func<Task<T>> call, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                return await call().ConfigureAwait(false);
            }
            catch (KvUnavailableException)
            {
                await PauseAsync(stop).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Returns the error for a caller whose time ran out before any attempt had failed.</summary>
    public KvUnavailableException Unavailable() => new(
        Settings.Identity?.Problem
        ?? _members.Problem
        ?? MemberPool.NoResponse(Settings, string.Join(", ", Settings.Endpoints)));

    public Task PauseAsync(CancellationToken stop) => Task.Delay(Background.Pause, Time, stop);

    /// <inheritdoc cref="MemberPool.Avoid"/>
    public void Avoid(MemberChannel member, string reason) => _members.Avoid(member, reason);

    /// <summary>Makes attempts until one succeeds.</summary>
    /// <param name="attempt">Calls the member, and throws an <see cref="RpcException"/> or <see cref="TimeoutException"/> if that
    /// fails.</param>
    /// <exception cref="KvException">The call failed.</exception>
    public async Task<T> RunAsync<TState, T>(
        TState state, Func<TState, MemberChannel, CallOptions, Task<T>> attempt, CallPolicy policy, CancellationToken stop)
    {
        var (begun, limit) = (Time.GetTimestamp(), policy.Limit ?? Settings.CommandTimeout);
        var needsLeader = policy.NeedsLeader || !Settings.IsCommand;
        var (logins, moves, refusals, mismatches) = (0, 0, 0, 0);
        KvUnavailableException? latest = null;
        for (var failures = 0; ; failures++)
        {
            ThrowIfStopped(stop);
            if (failures > 1)
            {
                // The random part keeps clients from returning all at once.
                var pause = TimeSpan.FromMilliseconds(Math.Min(failures, 10) * Random.Shared.Next(10, 30));
                await Task.Delay(Background.Shorter(pause, Remaining(begun, limit)), Time, stop).ConfigureAwait(false);
            }

            MemberChannel member;
            try
            {
                var left = Remaining(begun, limit);
                member = left > TimeSpan.Zero ? await _members.GetAsync().WaitAsync(left, Time, stop).ConfigureAwait(false) : throw new TimeoutException();
            }
            catch (KvUnavailableException problem) when (!Settings.IsCommand)
            {
                latest = problem;
                continue;
            }
            catch (TimeoutException)
            {
                throw latest is null ? Unavailable() : new KvUnavailableException(latest.Message, latest.InnerException) { IsSlow = latest.IsSlow };
            }

            // A read stays with a member once it has tried all.
            var moved = policy.IsRepeatable
                ? moves < _members.Count ? member.Left : default
                : Settings.IsCommand ? default : member.Abandoned;
            using var linked = stop.CanBeCanceled ? CancellationTokenSource.CreateLinkedTokenSource(stop, moved) : null;
            var token = linked?.Token ?? moved;
            var time = Background.Shorter(AttemptLimit(policy, limit), Remaining(begun, limit));
            Headers? headers = null;
            var received = member.Sockets.Received;
            member.BeginCall(policy.Bytes);
            try
            {
                DateTime? deadline = limit == Timeout.InfiniteTimeSpan ? null : DateTime.UtcNow + time;
                headers = await member.Login.GetAsync().WaitAsync(time, Time, token).ConfigureAwait(false);
                if (headers.ClusterId != Settings.Cluster?.Id)
                {
                    // The client has learned of a successor since this login.
                    member.Login.Forget(headers);
                    continue;
                }

                var result = await attempt(state, member, new(needsLeader ? headers.WithLeader : headers.Plain, deadline, token)).ConfigureAwait(false);
                member.NoteResponse();
                _members.NoteSuccess();
                return result;
            }
            catch (Exception problem) when (problem is TimeoutException or KvUnavailableException
                && headers is null && Settings.Identity?.Problem is { } missing)
            {
                // The platform has failed, and not the member.
                latest = new KvUnavailableException(missing, problem);
            }
            catch (RpcException problem)
                when (problem.Status.IsWrongCluster() && Settings.Cluster is { } cluster)
            {
                // The call had no effect.
                member.Login.Forget(headers);
                if (!cluster.Follow(problem.Status, Settings.Logger))
                {
                    var reason = member.Explain(problem.Status);
                    _members.Avoid(member, reason);
                    latest = new KvUnavailableException(reason, problem);
                    // Members that ignore the header pass the probes, so the search cannot rule them out.
                    if (++mismatches >= _members.Count * ProfileCluster.RefusalsPerChannel)
                    {
                        throw cluster.IsFromReplaced(problem.Status) ? latest : cluster.Mismatch(reason);
                    }
                }
            }
            catch (KvException problem) when (headers is null && problem is not KvUnavailableException)
            {
                if (!await HasSuccessorAsync(stop).ConfigureAwait(false))
                {
                    throw;
                }
            }
            catch (Exception problem) when (problem is RpcException or TimeoutException or OperationCanceledException)
            {
                ThrowIfStopped(stop);
                var status = (problem as RpcException)?.Status
                    ?? new Status(problem is TimeoutException ? StatusCode.DeadlineExceeded : StatusCode.Cancelled, "", problem);
                var reason = member.Explain(status);
                var needsLogin = member.Login.CanRenew && ClientRules.NeedsLogin(status.Detail);
                if (needsLogin && logins++ < ClientRules.LoginsMax)
                {
                    member.Login.Forget(headers);
                    continue;
                }

                var isHarmless = policy.IsRepeatable || headers is null || status.DialFailure() is not null
                    || status.IsWrongMember() || (needsLeader && status.IsLeaderless());
                // A full disk may have room again soon, so an application waits as it does for a leader.
                var isFinal =
                    status.IsWrongMember() && (Settings.IsCommand || !ClientRules.IsDiskFull(status.Detail));
                if (isFinal ? ++refusals >= _members.Count : !status.IsTemporary())
                {
                    if (headers is null && await HasSuccessorAsync(stop).ConfigureAwait(false))
                    {
                        continue;
                    }

                    throw Refusal(status, isHarmless, policy.Request, problem);
                }

                var isSlow = member.Sockets.Received - received > DownloadBytesMin && member.Sockets.Silence < Settings.FailoverTimeout
                    && status.StatusCode == StatusCode.DeadlineExceeded;
                if (moved.IsCancellationRequested)
                {
                    moves++;
                }
                else if (isSlow)
                {
                    reason = $"{member.Endpoint.Text} was still sending at the time limit; the link is too slow for this much data ({Settings.Names.Timeout})";
                }
                else
                {
                    _members.Avoid(member, reason);
                }

                // A last, short attempt would hide that the earlier ones were slow.
                latest = !isHarmless ? throw Unknown(status, reason, problem)
                    : latest is { IsSlow: true } ? latest : new KvUnavailableException(reason, problem) { IsSlow = isSlow };
            }
            finally
            {
                member.EndCall(policy.Bytes);
            }
        }
    }

    /// <summary>Returns the exception for a request that the server has refused.</summary>
    public KvException Refusal(string message, StatusCode code, object? request, Exception? cause = null) =>
        code == StatusCode.PermissionDenied
            ? new(Denial.Explain(message, Settings, request), code, cause)
            : new(message, code, cause);

    /// <summary>Adds a call that uses <see cref="RunAsync"/> to the traces and metrics.</summary>
    public Task<T> TraceAsync<T>(IMethod method, Func<Task<T>> call) =>
        Telemetry?.CallAsync(method.Name, this, call) ?? call();

    public void ThrowIfStopped(CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        ObjectDisposedException.ThrowIf(_closed.IsCancellationRequested, typeof(KvClient));
    }

    public void Dispose()
    {
        _closed.Cancel();
        _members.Dispose();
    }

    /// <summary>Called after a refused login, because a replaced cluster may have outdated users.</summary>
    private Task<bool> HasSuccessorAsync(CancellationToken stop) => _members.SurveyAsync().WaitAsync(stop);

    private KvException Refusal(Status status, bool isHarmless, object? request, Exception cause) =>
        !isHarmless && (Failures.IsResponseTooLarge(status.Detail) || status.StatusCode is StatusCode.Unknown or StatusCode.DataLoss)
            && status.Detail != "etcdserver: too many requests" ? Unknown(status, status.Describe(), cause)
        : ClientRules.IsDiskFull(status.Detail) ? new KvUnavailableException(status.Detail, cause)
        : status.Detail == KvHistoryLostException.Compacted ? new KvHistoryLostException(status.Detail, cause)
        : Refusal(status.Describe(), status.StatusCode, request, cause);

    /// <summary>Scripts know the server's own errors from etcdctl, so kvctl prints them unchanged.</summary>
    private KvOutcomeUnknownException Unknown(Status status, string reason, Exception cause) =>
        new(Settings.IsCommand && reason == status.Describe() ? reason : reason + KvOutcomeUnknownException.Hint, status.StatusCode, cause);

    private TimeSpan Remaining(long begun, TimeSpan limit) =>
        Background.Clamp(limit == Timeout.InfiniteTimeSpan ? TimeSpan.MaxValue : limit - Time.GetElapsedTime(begun));

    /// <summary>Leaves time for another member, in case this one responds to probes but not to calls, as with a hung disk.</summary>
    private TimeSpan? AttemptLimit(CallPolicy policy, TimeSpan limit) =>
        Endpoints.Count == 1 ? null : policy.AttemptLimit ?? (policy.IsRepeatable && !Settings.IsCommand ? limit / 2 : null);

    private Task<TResponse> TraceAsync<TRequest, TResponse>(Method<TRequest, TResponse> method, TRequest request, CallPolicy policy, CancellationToken stop)
        where TRequest : class
        where TResponse : class =>
        TraceAsync(method, () => CallAsync(method, request, policy with { Request = request }, stop));

    private Task<TResponse> CallAsync<TRequest, TResponse>(Method<TRequest, TResponse> method, TRequest request, CallPolicy policy, CancellationToken stop)
        where TRequest : class
        where TResponse : class =>
        RunAsync((method, request), static (call, member, options) => member.CallAsync(call.method, call.request, options), policy, stop);
}
