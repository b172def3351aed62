using System.Net;
using System.Security.Cryptography.X509Certificates;
using Kv.Common.Net;
using Kv.Core;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Api.Budgets;
using Kv.Node.Api.Grpc;
using Kv.Node.Api.Identity;
using Kv.Node.Api.Logging;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Replication;
using Kv.Node.Net;
using Kv.Node.Platform;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Auth;

/// <summary>The user of a call, for the logs. Set once the caller has been identified.</summary>
internal sealed class CallerName
{
    public string Name { get; set; } = "";

    /// <summary>Null unless the caller has an identity token or a domain login.</summary>
    public Workload? Workload { get; set; }

    /// <summary>The comment of a write; null if it has none.</summary>
    public string? Comment { get; set; }
}

/// <summary>The connection and headers of a call, with the credentials they contain. gRPC metadata and HTTP headers are
/// equivalent; the JSON gateway only prefixes the names.</summary>
internal readonly record struct CallOrigin(ICallMetadata Metadata, bool IsGateway)
{
    private const string RequireLeaderKey = "hasleader";

    /// <summary>Prefix of the JSON gateway's headers that contain gRPC metadata.</summary>
    private const string GatewayPrefix = "Grpc-Metadata-";

    private const string TokenKey = "token";

    private const string Bearer = "Bearer ";

    /// <summary>Receives the caller's name for the logs; null if the call is not logged.</summary>
    public CallerName? Caller { get; init; }

    /// <summary>Receives the login of a stream; null for other calls.</summary>
    public StreamLogin? Login { get; init; }

    /// <inheritdoc cref="CallToken.Recipient"/>
    public IRecipient? Recipient { get; init; }

    /// <summary>Receives the Negotiate header for the response; null unless the password of a login comes
    /// from such a header.</summary>
    public Action<string>? ReplyToTicket { get; init; }

    /// <summary>True if the call must fail while the cluster has no leader.</summary>
    public bool RequiresLeader =>
        Metadata.Find(RequireLeaderKey) == "true" || (IsGateway && Metadata.Find(GatewayPrefix + RequireLeaderKey) == "true");

    /// <summary>The cluster that a client with a profile expects; null for other clients.</summary>
    public string? ClusterId => Metadata.Find(ExpectedCluster.Header);

    /// <summary>True if watches get a progress notification every second. A client cannot request one over
    /// HTTP/1.1, because its request ends before it reads the response.</summary>
    public bool WantsFrequentProgress => IsGateway && Metadata.Find("Kv-Frequent-Progress") == "true";

    /// <summary>The caller's timeout; null if there is none. In the JSON gateway 0 also means no timeout, as in etcd.</summary>
    public TimeSpan? Timeout => Metadata.Timeout.Value is { } timeout && !(IsGateway && timeout == TimeSpan.Zero) ? timeout : null;

    public string? Token
    {
        get
        {
            var text = Metadata.Find(TokenKey) ?? Metadata.Find("authorization") ?? "";
            if (text.Length == 0 && IsGateway)
            {
                text = Metadata.Find(GatewayPrefix + TokenKey) ?? "";
            }

            return text.Length == 0 ? null
                : text.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase) ? text[Bearer.Length..]
                : text;
        }
    }

    /// <summary>The common name of the verified client certificate; null without a certificate.</summary>
    public string? CommonName =>
        Metadata.ClientCertificate is { } certificate && CertificateValidator.CommonName(certificate) is { Length: > 0 } name
            ? name
            : null;

    public static CallOrigin OfGateway(HttpContext http) => new(new HttpMetadata(http), IsGateway: true);
}

internal sealed class HttpMetadata(HttpContext http) : ICallMetadata
{
    public X509Certificate2? ClientCertificate => http.Connection.ClientCertificate;

    public bool IsTls => http.Request.IsHttps;

    public string Client => ICallMetadata.Show(
        http.Connection.RemoteIpAddress is { } address ? new IPEndPoint(address, http.Connection.RemotePort) : null);

    public string? Find(string name) =>
        http.Request.Headers.TryGetValue(name, out var values) && values.Count > 0 ? values[0] : null;
}

/// <summary>Decides whether a call is served: this member must be able to serve it, the caller's credentials must be valid, and the
/// RPC's access rule must allow the caller.</summary>
internal sealed class RpcGate(
    ReplicatedStore store, NodeContext node, Leadership leadership, HealthMonitor health, ITokens tokens, CallLog calls,
    IdentityLogins? identities = null)
{
    /// <summary>Maximum attempts per call while users are changing.</summary>
    private const int AttemptsMax = 16;

    public ClusterGate Cluster { get; } = new(node.ClusterId, node.ReplacedClusters);

    public NodeMetrics Metrics => node.Metrics;

    public ClientVersions UnaryClients { get; } = new(node.Metrics, "unary");

    public ClientVersions StreamClients { get; } = new(node.Metrics, "stream");

    public CallLog Calls => calls;

    /// <summary>Cancelled when this member's data is found to be damaged.</summary>
    public CancellationToken Fence => health.Fence;

    public bool IsAuthEnabled => store.State.Auth.IsEnabled;

    public AuthState Auth => store.State.Auth;

    public bool HasKerberos => identities?.Kerberos.IsConfigured == true;

    /// <inheritdoc cref="ReplicatedStore.HearCallerAsync"/>
    public ValueTask<CallToken> HearCallerAsync(CancellationToken gone) => store.HearCallerAsync(gone);

    /// <summary>Returns the token of a call, which includes its timeout.</summary>
    public CallToken TokenOf(CallOrigin origin, CallToken caller) =>
        origin.Timeout is { } timeout ? store.TokenWithin(timeout, caller) : caller;

    /// <exception cref="EtcdException">The call is for another cluster, this is a learner or a member with
    /// damaged data that cannot serve the call, or there is no leader.</exception>
    public void Check(CallOrigin origin, bool servedByLearner, bool servedByFenced, bool requiresLeader)
    {
        if (Cluster.RefusalOf(origin.ClusterId) is { } refusal)
        {
            throw refusal;
        }

        if (!origin.IsGateway && origin.Metadata.IsTls && !IsAuthEnabled)
        {
            RefuseForeignPage(origin);
        }

        if (!servedByFenced && health.IsFenced)
        {
            throw EtcdErrors.Corrupt;
        }

        if (!servedByLearner && leadership.IsLearner)
        {
            throw EtcdErrors.NotSupportedForLearner;
        }

        if (requiresLeader && !leadership.IsKnown)
        {
            throw EtcdErrors.NoLeader;
        }
    }

    /// <summary>Returns the caller, which is anonymous while authentication is disabled.</summary>
    /// <exception cref="EtcdException">The credentials are invalid.</exception>
    public async ValueTask<Caller> IdentifyAsync(CallOrigin origin, CancellationToken token)
    {
        var auth = store.State.Auth;
        if (!auth.IsEnabled)
        {
            return Caller.Nobody;
        }

        if (origin.Token is { } text)
        {
            if (identities is not null && IdentityLogins.IsLogin(text))
            {
                var identity = await identities.FindAsync(text, origin.Metadata, auth, token) ?? throw EtcdErrors.InvalidAuthToken;
                RefuseEnded(identity.User, text);
                origin.Caller?.Workload = identity.Workload;
                var workload = Caller.User(identity.User, auth.Revision, identity.Workload.Author);
                return await AcceptAsync(workload, text, origin, token);
            }

            var caller = await tokens.FindAsync(text, token) ?? throw EtcdErrors.InvalidAuthToken;
            if (tokens.CarryRevision && auth.CheckSignedToken(caller) != StoreError.None)
            {
                await DemandCurrentAsync(caller, token);
            }

            RefuseEnded(caller.Name, text);
            return await AcceptAsync(caller, text, origin, token);
        }

        if (!node.Options.ClientTls.LogsInByCertificate || origin.CommonName is not { } name)
        {
            return Caller.Nobody;
        }

        // A page can also imitate a gRPC call, but its browser then adds the header Origin.
        var isOwner = origin.IsGateway ? CertificateProof.IsIn(origin.Metadata) : origin.Metadata.Find("origin") is null;
        return isOwner ? Logged(Caller.User(name, auth.Revision), origin) : throw EtcdErrors.CommonNameInGateway;
    }

    /// <summary>Decides which memory a request may use, before its body has arrived.</summary>
    public async ValueTask<Sender> FindSenderAsync(CallOrigin origin, CancellationToken token)
    {
        try
        {
            var caller = await IdentifyAsync(origin, token);
            var isUnknown = caller.IsNobody || Auth.FindUser(caller.Name) is null;
            return IsAuthEnabled && isUnknown ? Sender.Guest : Sender.User;
        }
        catch (EtcdException)
        {
            // The complete request gets this error, and appears in the logs.
            return Sender.Guest;
        }
    }

    public AccessRule RuleOf(RpcInfo rpc) =>
        node.Options.OpenMemberList && rpc.Name == "etcdserverpb.Cluster/MemberList" ? AccessRule.Open : rpc.Access;

    /// <summary>Identifies the caller, enforces the rule and runs the handler. If the handler throws "old revision", it runs
    /// again, so it must not have changed anything.</summary>
    /// <exception cref="EtcdException">Access is denied, or the handler failed.</exception>
    public async ValueTask<T> ServeAsync<T>(
        CallOrigin origin, AccessRule rule, Func<Caller, ValueTask<T>> serve, CancellationToken token)
    {
        if (rule == AccessRule.Open)
        {
            return await serve(Caller.Nobody);
        }

        for (var attempt = 1; ; attempt++)
        {
            var caller = await IdentifyAsync(origin, token);
            await DemandAsync(origin, rule, caller, token);
            try
            {
                return await serve(caller);
            }
            catch (EtcdException e) when (IsOutdated(e, caller, origin) && attempt < AttemptsMax)
            {
                // The credentials are still valid. Only the identity derived from them is outdated, so derive it again.
            }
        }
    }

    /// <exception cref="EtcdException">Access is denied.</exception>
    public ValueTask DemandAsync(CallOrigin origin, AccessRule rule, Caller caller, CancellationToken token) => rule switch
    {
        AccessRule.User => store.DemandAsync(state => state.Auth.CheckUser(caller), token),
        // A newer state than that of the login may have given the user the root role.
        AccessRule.Root when IsLimitedLogin(origin, caller) => throw EtcdErrors.PermissionDenied,
        AccessRule.Audit when IsLimitedLogin(origin, caller) => store.DemandAsync(
            state => state.Auth.IsAuditor(caller) ? StoreError.None : StoreError.PermissionDenied, token),
        AccessRule.Audit => store.DemandAsync(state => state.Auth.CheckAudit(caller), token),
        AccessRule.Root => store.DemandAsync(state => state.Auth.CheckRoot(caller), token),
        _ => ValueTask.CompletedTask,
    };

    /// <summary>Shuts the node down if the error is a violated invariant.</summary>
    public void OnError(Exception error)
    {
        if (error is InvariantException)
        {
            node.OnFault(error);
        }
    }

    /// <summary>True for the login of a pipeline or a domain account that may not act as root.</summary>
    private bool IsLimitedLogin(CallOrigin origin, Caller caller) =>
        !caller.IsNobody && IdentityLogins.IsLogin(origin.Token)
        && identities?.Kerberos.AllowsRoot(origin.Token!) != true;

    private ValueTask<Caller> AcceptAsync(
        Caller caller, string text, CallOrigin origin, CancellationToken token) =>
        origin.Login is null || origin.Login.TryBegin(caller, text, Auth)
            ? new(Logged(caller, origin))
            : IdentifyAsync(origin, token);

    private static Caller Logged(Caller caller, CallOrigin origin)
    {
        origin.Caller?.Name = caller.Name;
        return caller;
    }

    /// <summary>Reads the state again, because verifying the token may have waited for newer
    /// entries.</summary>
    private void RefuseEnded(string user, string text)
    {
        if (SignOuts.HasEnded(store.State.Auth, user, text))
        {
            throw SignOuts.Refusal;
        }
    }

    /// <summary>Over TLS, browsers speak HTTP/2, so a page can imitate a gRPC call.</summary>
    private void RefuseForeignPage(CallOrigin origin)
    {
        if (origin.Metadata.Find("origin") is { } page
            && !node.Options.Cors.Any(allowed => allowed == "*" || allowed == page))
        {
            throw EtcdErrors.PermissionDenied;
        }
    }

    /// <summary>Another member may have signed the token after a change that this member has not applied
    /// yet. A separate method, because its closure would otherwise be allocated for every call.</summary>
    private ValueTask DemandCurrentAsync(Caller caller, CancellationToken token) =>
        store.DemandAsync(state => state.Auth.CheckSignedToken(caller), token);

    private bool IsOutdated(EtcdException error, Caller caller, CallOrigin origin) =>
        error.Message == EtcdErrors.AuthOldRevision.Message && (!tokens.CarryRevision || IdentityLogins.IsLogin(origin.Token)) && !caller.IsNobody;
}
