using System.Runtime.CompilerServices;
using System.Text;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Budgets;
using Kv.Node.Api.Changes;
using Kv.Node.Api.Cluster;
using Kv.Node.Api.Grpc;
using Kv.Node.Api.Http;
using Kv.Node.Api.Http2;
using Kv.Node.Api.Identity;
using Kv.Node.Api.Identity.Kerberos;
using Kv.Node.Api.Inventories;
using Kv.Node.Api.Json;
using Kv.Node.Api.Kv;
using Kv.Node.Api.Lease;
using Kv.Node.Api.Locks;
using Kv.Node.Api.Logging;
using Kv.Node.Api.Maintenance;
using Kv.Node.Api.Responses;
using Kv.Node.Api.Secrets;
using Kv.Node.Api.Security;
using Kv.Node.Api.Watch;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Replication;
using Kv.Node.Net;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Storage;
using Kv.Node.Storage.Backups;
using Kv.Node.V2;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Kv.Node.Hosting;

/// <summary>Configures the client port: its services, its listeners and limits in Kestrel, and its routes.</summary>
internal static class ClientApi
{
    /// <summary>Maximum number of large JSON responses waiting to be written.</summary>
    private const int LargeAnswersMax = 1_000;

    /// <summary>Upper limit for the number of open streams per connection, regardless of the options.</summary>
    private const int StreamsMax = 1 << 20;

    /// <summary>Shared by all ports.</summary>
    private static readonly EarlyBytes EarlyUploads = EarlyBytes.For(ProcessMemory.AvailableBytes);

    public static IServiceCollection AddClientApi(this IServiceCollection services, NodeEngine engine)
    {
        var options = engine.Context.Options;
        if (options.IdentityFile.Length > 0)
        {
            services.AddSingleton(services =>
                NewIdentities(engine, services.GetRequiredService<ILogger<IdentityLogins>>()));
        }

        return services
            .AddSingleton(options)
            .AddSingleton(engine.Context)
            .AddSingleton(engine.Store)
            .AddSingleton(engine.Raft)
            .AddSingleton(engine.Applier)
            .AddSingleton(engine.Leadership)
            .AddSingleton(engine.Transfer)
            .AddSingleton(engine.Leases)
            .AddSingleton(engine.Membership)
            .AddSingleton(engine.Releases)
            .AddSingleton(engine.Secrets)
            .AddSingleton(engine.Quota)
            .AddSingleton(engine.V2History)
            .AddSingleton(engine.Purge)
            .AddSingleton(engine.Health)
            .AddSingleton(engine.Hashes)
            .AddSingleton(engine.EtcdComparison)
            .AddSingleton(engine.RevisionTimes)
            .AddSingleton(engine.ClusterClock)
            .AddSingleton(WatchSettings.Of(options))
            .AddSingleton(ResponseLoader.Of(engine.Context, engine.Store, TimeProvider.System))
            .AddSingleton<WatchHub>(NewHub)
            .AddSingleton<ResponseHeaders>()
            .AddSingleton(_ => new Passwords(options.BcryptCost))
            .AddSingleton(services => new PasswordLogins(
                services.GetRequiredService<Passwords>(), engine.Context.Metrics,
                services.GetRequiredService<ILogger<PasswordLogins>>(), TimeProvider.System))
            .AddSingleton(_ => NewTokens(engine.Store, engine.Applier, engine.Context))
            .AddSingleton<AuthCalls>()
            .AddSingleton(services => NewCallLog(engine, services.GetRequiredService<ILogger<CallLog>>()))
            .AddSingleton<RpcGate>()
            .AddSingleton<SignOuts>()
            .AddSingleton<LeaderMonitor>()
            .AddSingleton<KvCalls>()
            .AddSingleton<ChangeCalls>()
            .AddSingleton<SecretCalls>()
            .AddSingleton<SecurityCalls>()
            .AddSingleton<AuditCalls>()
            .AddSingleton(LargeRequests.OfProcess())
            .AddSingleton(new RequestBudget(
                ProcessMemory.AvailableBytes, JsonGateway.BodyBytesMax(options), TimeProvider.System,
                engine.Context.Metrics)
            {
                IsDiskLagging = () => engine.AreValuesLagging,
            })
            .AddSingleton(services => new RequestIntake(
                GrpcMessage.ReceiveBytesMax(options), services.GetRequiredService<RequestBudget>(),
                services.GetRequiredService<RpcGate>().FindSenderAsync))
            .AddSingleton<LeaseCalls>()
            .AddSingleton<ClusterCalls>()
            .AddSingleton<MaintenanceCalls>()
            .AddSingleton<DowngradeCalls>()
            .AddSingleton<SnapshotCalls>()
            .AddSingleton<WatchCalls>()
            .AddSingleton<ServerLockQueue>()
            .AddSingleton<LockCalls>()
            .AddSingleton<ElectionCalls>()
            .AddSingleton<RpcCatalog>()
            .AddSingleton<StreamCatalog>()
            .AddSingleton<HealthCalls>()
            .AddSingleton<AccessControl>()
            .AddSingleton(
                static _ => new BackgroundThreads("large answers", LargeAnswersMax) { FollowsWrites = true })
            .AddSingleton<JsonGateway>()
            .AddSingleton(new MonitoringHttp(
                engine.Context,
                new HealthChecks(engine.Store, engine.Context, engine.Leadership, engine.Health, engine.Backups) { IsClientPortOpen = true }))
            .AddSingleton<DebugVarsEndpoint>()
            .AddSingleton<VersionEndpoint>()
            .AddSingleton<RevisionEndpoint>()
            .AddSingleton<KerberosEndpoint>()
            .AddSingleton(services =>
                new InventoryEndpoint(engine.Store, services.GetRequiredService<RpcGate>()))
            .AddSingleton(_ => new BackupInventory(
                options.Backup, destination => BackupStores.Open(destination, options.Backup.KeyFile)))
            .AddSingleton(services => new BackupEndpoint(
                engine.Store,
                services.GetRequiredService<RpcGate>(),
                engine.Backups,
                services.GetRequiredService<BackupInventory>()))
            .AddSingleton(new JoinsEndpoint(engine.Joins))
            .AddSingleton<ClientHttp>();
    }

    /// <returns>The ports. Their addresses are known once the server has started.</returns>
    public static IReadOnlyList<ListeningPort> ListenClients(
        this KestrelServerOptions kestrel, NodeOptions options, TlsSource? tls, ILogger logger)
    {
        SetLimits(kestrel.Limits, options);
        kestrel.AddServerHeader = false;
        // Read metadata as Latin-1, because Kestrel closes a connection whose headers are not valid UTF-8.
        kestrel.RequestHeaderEncodingSelector = static _ => Encoding.Latin1;
        var services = kestrel.ApplicationServices;
        RequestDelegate http = options.ListenClientHttpUrls.Count > 0
            ? static context => TextResponses.NotFoundAsync(context.Response)
            : services.GetRequiredService<ClientHttp>().HandleAsync;
        var store = services.GetRequiredService<ReplicatedStore>();
        var routes = new GrpcRoutes(
            services.GetRequiredService<RpcCatalog>().All, services.GetRequiredService<StreamCatalog>().All,
            services.GetRequiredService<RequestIntake>());
        var metrics = services.GetRequiredService<NodeContext>().Metrics;
        var http2 = NewHttp2(options, metrics, http, logger, routes, () => store.IsResuming);
        return kestrel.ListenOn(options.ListenClientUrls, tls, logger, http2);
    }

    /// <summary>Creates a server for the HTTP/2 connections of a port.</summary>
    /// <param name="routes">Null for a port without gRPC.</param>
    public static ConnectionDelegate NewHttp2(
        NodeOptions options, NodeMetrics metrics, RequestDelegate http, ILogger logger,
        GrpcRoutes? routes = null, Func<bool>? isResuming = null)
    {
        var settings = new Http2Settings
        {
            Serve = ServeAsync,
            BodyBytesMax = BodyBytesMax(options),
            TryAccept = (routes ?? GrpcRoutes.None).TryAccept,
            StreamWindow = EarlyBytes.WindowFor(ProcessMemory.AvailableBytes),
            EarlyBytes = EarlyUploads,
            StreamsMax = (int)Math.Min(StreamsMax, options.MaxConcurrentStreams),
            PingMinTime = options.GrpcKeepAliveMinTime,
            KeepAliveInterval = options.GrpcKeepAliveInterval,
            KeepAliveTimeout = options.GrpcKeepAliveTimeout,
            IsResuming = isResuming ?? (static () => false),
            Logger = logger,
            CountReceived = bytes => metrics.ClientBytesReceived.Inc(bytes),
            CountSent = bytes => metrics.ClientBytesSent.Inc(bytes),
        };
        return connection => new Http2Connection(connection, settings).RunAsync();

        async Task ServeAsync(HttpContext context)
        {
            // Return to the connection's reader first, because a response such as the metrics takes some time.
            await Task.Yield();
            await http(context);
        }
    }

    /// <summary>Sets limits that suit long streams and many small calls.</summary>
    public static void SetLimits(KestrelServerLimits limits, NodeOptions options)
    {
        // A watch may be silent for hours in both directions, so there is no minimum rate. Idle connections are kept for years,
        // because Kestrel would close them immediately with an infinite timeout.
        limits.MinRequestBodyDataRate = null;
        limits.MinResponseDataRate = null;
        limits.KeepAliveTimeout = TimeSpan.FromDays(10 * 365);
        // Use the same limits as for gRPC.
        limits.MaxRequestHeadersTotalSize = HeaderDecoder.SizeMax;
        limits.MaxRequestHeaderCount = HeaderDecoder.SizeMax / 32;
        // gRPC and the JSON gateway check message sizes themselves, with their own errors.
        limits.MaxRequestBodySize = BodyBytesMax(options);
    }

    /// <param name="isGrpcOnly">True if another application serves all requests that are not gRPC.</param>
    public static void MapClientApi(this WebApplication app, bool isGrpcOnly)
    {
        // Creates the hub now, so that it receives all changes from the start.
        _ = app.Services.GetRequiredService<WatchHub>();
        RegisterMetrics();
        app.UseWebSockets();
        if (!isGrpcOnly)
        {
            app.Run(app.Services.GetRequiredService<ClientHttp>().HandleAsync);
        }
    }

    /// <summary>Registers all metrics, so that they are reported as zero before anything is counted.</summary>
    private static void RegisterMetrics()
    {
        RuntimeHelpers.RunClassConstructor(typeof(MaintenanceMetrics).TypeHandle);
        RuntimeHelpers.RunClassConstructor(typeof(HealthMetrics).TypeHandle);
        RuntimeHelpers.RunClassConstructor(typeof(MetricsEndpoint).TypeHandle);
        RuntimeHelpers.RunClassConstructor(typeof(V2Metrics).TypeHandle);
        RuntimeHelpers.RunClassConstructor(typeof(AuditLog).TypeHandle);
        RuntimeHelpers.RunClassConstructor(typeof(LogOutput).TypeHandle);
    }

    private static long BodyBytesMax(NodeOptions options) => GrpcMessage.ReceiveBytesMax(options) + BodyLimit.Default;

    private static CallLog NewCallLog(NodeEngine engine, ILogger<CallLog> logger)
    {
        var calls = new CallLog(engine.Context.Options, engine.Store, logger, TimeProvider.System);
        engine.Health.AddSource(calls.FindProblem);
        return calls;
    }

    private static ITokens NewTokens(ReplicatedStore store, Applier applier, NodeContext node)
    {
        if (JwtOptions.Parse(node.Options.AuthToken) is { } jwt)
        {
            return new JwtTokens(jwt, JwtKey.Load(jwt), TimeProvider.System);
        }

        var tokens = new SimpleTokens(node, store);
        // Runs before the state is published, so that a member that has applied the entry knows the token.
        applier.Applying += tokens.OnApplying;
        applier.Published += tokens.OnPublished;
        return tokens;
    }

    private static IdentityLogins NewIdentities(NodeEngine engine, ILogger logger)
    {
        var node = engine.Context;
        var file = new IdentityFile(node.Options.IdentityFile, node.Metrics, TimeProvider.System, logger);
        _ = file.FollowAsync();
        var replayFile = DataDirectory.ReplayCache(node.Options);
        var kerberos = new KerberosLogins(file, engine.Store, replayFile, TimeProvider.System, logger);
        // Runs before the state is published, so that a member that has applied the entry knows the token.
        engine.Applier.Applying += kerberos.OnApplying;
        return new IdentityLogins(file, kerberos, TimeProvider.System, logger);
    }

    private static WatchHub NewHub(IServiceProvider services)
    {
        var (applier, node) = (services.GetRequiredService<Applier>(), services.GetRequiredService<NodeContext>());
        var hub = new WatchHub(
            () => applier.State, services.GetRequiredService<WatchSettings>(), services.GetRequiredService<ResponseLoader>(),
            HostServices.OfProcess, node.Metrics, node.OnFault);
        hub.Memory.WarnIn(node);
        hub.Start();
        applier.Published += batch => hub.Publish(batch.After);
        return hub;
    }
}
