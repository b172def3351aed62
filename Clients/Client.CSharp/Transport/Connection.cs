using Google.Protobuf;
using Grpc.Core;
using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Logins;
using Kv.Client.Core.Members;
using Microsoft.Extensions.Logging.Abstractions;
using RequestSubject = Kv.Client.Core.Messages.RequestSubject;

namespace Kv.Client.Transport;

/// <summary>The client core on gRPC, with the exceptions and the log of <see cref="KvClient"/>.</summary>
internal sealed class Connection : IDisposable
{
    /// <exception cref="FormatException">An endpoint or a certificate file is invalid.</exception>
    public Connection(ClientSettings settings, Telemetry? telemetry = null)
    {
        (Settings, Telemetry, Endpoints) = (settings, telemetry, settings.ParseEndpoints());
        if (!settings.MayMixTls && Endpoints.Any(endpoint => endpoint.IsTls != Endpoints[0].IsTls))
        {
            throw new FormatException("some endpoints use TLS and others do not: use https:// or http:// for all");
        }

        // Report mistakes in the files before connecting.
        ClientTls.Read(settings);
        var logger = settings.Logger ?? NullLogger.Instance;
        (Guard, Blockers) = (new LeaseGuard(this), new Blockers(logger));
        Core = new(new(settings.Endpoints, CreateChannel, CreateException, new ProviderRuntime(settings.Time))
        {
            Observer = new ConnectionLog(this, logger),
            Cluster = settings.Cluster ?? new(null),
            Timeout = settings.CommandTimeout,
            SetupTimeout = settings.SetupTimeout,
            FailoverTimeout = settings.FailoverTimeout,
            TimeoutHint = settings.IsCommand ? $" ({settings.Names.Timeout})" : "",
            IsCommand = settings.IsCommand,
            SplitsReadTime = !settings.IsCommand,
            LogsIn = settings.LogsIn,
            Token = settings.Token,
            Identity = settings.Identity,
            SharedLogin = settings.Identity is { IsKerberos: true } account ? account.SharedLogin : null,
        });
    }

    public ClusterClient Core { get; }

    public ClientSettings Settings { get; }

    /// <summary>Null for kvctl and kvnode.</summary>
    public Telemetry? Telemetry { get; }

    public IReadOnlyList<Endpoint> Endpoints { get; }

    /// <summary>The endpoint that was chosen last; null if none has ever responded.</summary>
    public Endpoint? Latest => (Core.Members.Latest?.Link as MemberChannel)?.Endpoint;

    public LeaseGuard Guard { get; }

    public Blockers Blockers { get; }

    /// <summary>Connects and logs in now instead of at the first call, and returns the member in use.</summary>
    public Task<Endpoint> ConnectAsync() =>
        RunAsync(
            static (member, _) => Task.FromResult(member.Endpoint), isRepeatable: true,
            Settings.SetupTimeout);

    /// <summary>Calls a method that is safe to repeat.</summary>
    public Task<TResponse> ReadAsync<TRequest, TResponse>(
        Method<TRequest, TResponse> method, TRequest request, TimeSpan? limit = null, CancellationToken stop = default)
        where TRequest : class
        where TResponse : class =>
        RunAsync(
            (member, options) => member.CallAsync(method, request, options), isRepeatable: true, limit, 0,
            stop);

    /// <summary>Calls a method at most once.</summary>
    public Task<TResponse> WriteAsync<TRequest, TResponse>(
        Method<TRequest, TResponse> method, TRequest request, TimeSpan? limit = null, string? comment = null,
        CancellationToken stop = default)
        where TRequest : class, IMessage
        where TResponse : class => Core.RunAsync(
        (member, attempt) => ((MemberChannel)member.Link).GuardAsync(
            (channel, options) => channel.CallAsync(method, request, options), attempt),
        new(IsRepeatable: false) { Bytes = request.CalculateSize() },
        new(stop) { Timeout = limit, Comment = comment });

    /// <summary>Makes a call for which the core has no message.</summary>
    /// <exception cref="KvException">The call failed.</exception>
    public Task<T> RunAsync<T>(
        Func<MemberChannel, CallOptions, Task<T>> call, bool isRepeatable, TimeSpan? limit = null,
        int bytes = 0, CancellationToken stop = default) => Core.RunAsync(
        (member, attempt) => ((MemberChannel)member.Link).GuardAsync(call, attempt),
        new(isRepeatable) { Bytes = bytes },
        new(stop) { Timeout = limit });

    public void Dispose() => Core.Dispose();

    /// <summary>A call for one member may use an address that is not one of the endpoints.</summary>
    private MemberChannel CreateChannel(Member member)
    {
        var endpoint = Endpoints.FirstOrDefault(endpoint => endpoint.Text == member.Address)
            ?? (Settings with { Endpoints = [member.Address] }).ParseEndpoints()[0];
        return new(Settings, endpoint, member);
    }

    private Exception CreateException(Failure failure)
    {
        var (message, code, cause) =
            (failure.Message, (StatusCode)failure.Code, failure.LastError?.InnerException);
        // Scripts know the server's own errors from etcdctl, so kvctl prints them unchanged.
        var isVerbatim = Settings.IsCommand && failure.LastError?.Fault == AttemptFault.Refused;
        KvException? problem = failure.Kind switch
        {
            FailureKind.Closed => null,
            FailureKind.Unavailable => new KvUnavailableException(message, cause),
            FailureKind.OutcomeUnknown =>
                new KvOutcomeUnknownException(
                    isVerbatim ? message : message + KvOutcomeUnknownException.Hint, code, cause),
            FailureKind.Compacted or FailureKind.Restored => new KvHistoryLostException(message, cause),
            FailureKind.LockBusy => new KvLockTimeoutException(KeyText.Printable(message)),
            FailureKind.LockLost => new KvLockLostException(KeyText.Printable(message)),
            FailureKind.Conflict or FailureKind.KeyExists =>
                new KvConflictException(KeyText.Printable(message)),
            FailureKind.NeedsForce => new KvConflictException(
                $"{KeyText.Printable(message)} To undo it anyway, set KvChangeOptions.Force."),
            FailureKind.NeedsSecretChoice => new KvConflictException(
                $"{KeyText.Printable(message)} Set KvChangeOptions.IncludeSecrets or ExcludeSecrets."),
            FailureKind.NeedsTakeover => new KvConflictException(
                $"{KeyText.Printable(message)} Leave the key out, or set KvChangeOptions.OverwriteExpiring."),
            FailureKind.NeedsLarge => new(
                $"{message} To allow several revisions, set KvChangeOptions.IsNonAtomic, or split the "
                + "transaction. If all watchers of these keys accept larger messages, use AllowLarge of "
                + "KvChangeOptions or KvTransaction.",
                code),
            FailureKind.LimitConflict or FailureKind.KeyNotFound or FailureKind.TaskRefused
                or FailureKind.TaskFailed or FailureKind.Invalid =>
                new(KeyText.Printable(message), code),
            FailureKind.WrongCluster => new(
                $"the profile is for cluster {Core.Cluster.ProfileId:x}, but {message}. A profile follows "
                + "a cluster that was restored or repaired in place, but not a copy or a new installation. "
                + $"If this is the right cluster, add {Core.Cluster.Id:x} to its setting replaces-clusters, "
                + "or import a new profile from Export-KvProfile",
                code),
            _ when code == StatusCode.PermissionDenied && !isVerbatim =>
                new(ExplainDenial(failure), code, cause),
            _ => new(message, code, cause),
        };
        problem?.Failure = failure;
        return problem ?? (Exception)new ObjectDisposedException(typeof(KvClient).FullName);
    }

    private string ExplainDenial(Failure failure) =>
        RequestSubject.Join(Credentials.UserOf(Settings), RequestSubject.Of(failure.Request)) is { } subject
            ? $"{failure.Message} ({KeyText.Printable(subject)})"
            : failure.Message;

    private sealed class ProviderRuntime(TimeProvider time) : SystemRuntime
    {
        private readonly long _begun = time.GetTimestamp();

        public override TimeSpan Now => time.GetElapsedTime(_begun);

        public override Task Delay(TimeSpan delay, CancellationToken stop) => Task.Delay(delay, time, stop);
    }
}
