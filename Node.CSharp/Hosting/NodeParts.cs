using Kv.Node.Api.Http;
using Kv.Node.Api.Inventories;
using Kv.Node.Api.Logging;
using Kv.Node.Console;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Engine.Startup;
using Kv.Node.Net;
using Kv.Node.Options;
using Kv.Node.Peers;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Storage;
using Kv.Node.Storage.Snapshots;
using Kv.Node.V2;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;

namespace Kv.Node.Hosting;

/// <summary>The parts of a running node: engine, peer port, client port and monitoring. Each port is a separate web application,
/// so that it serves only its own routes.</summary>
internal sealed class NodeParts : IAsyncDisposable
{
    private readonly PeerTransport _network;
    private readonly PeerClient _peerClient;
    private readonly NodeStats? _stats;
    private readonly WebApplication _peers;
    private readonly WebApplication _clients;
    private readonly WebApplication? _clientHttp;
    private readonly WebApplication? _monitoring;
    private readonly HealthChecks _monitoringChecks;
    private readonly List<ListeningPort> _clientPorts = [];
    private readonly List<ListeningPort> _monitoringPorts = [];

    public NodeParts(
        NodeOptions options, NodeTls tls, NodeStorage storage, NodeMetrics metrics, ILoggerFactory loggers)
    {
        var peerOptions = new PeerOptions
        {
            MemberId = storage.Identity.MemberId,
            ClusterId = storage.Identity.ClusterId,
            OwnUrls = options.InitialAdvertisePeerUrls,
            Roster = () => Engine!.Roster.Current,
            LocalAddress = options.PeerLocalAddress,
            Tls = tls.Peers,
            ClientTls = tls.Clients,
            WriteTimeout = options.PeerTimeout(options.RaftWriteTimeout),
            // Members send a heartbeat every second, so one that misses several has failed.
            ReadTimeout = options.PeerTimeout(options.RaftReadTimeout),
            Traffic = options.EnableV2 ? new AppendTraffic(TimeProvider.System) : null,
            SnapshotFile = DataDirectory.EtcdSnapshot(options),
        };
        _network = new PeerTransport(
            peerOptions, SnapshotEncoder.WriteAsync, metrics, loggers.CreateLogger<PeerTransport>());
        _peerClient = new PeerClient(peerOptions, _network.Probes);
        var host = HostServices.OfProcess with { Clock = new BeatClock(), ProcessId = peerOptions.ProcessId };
        Engine = new NodeEngine(
            options, storage, _network, _peerClient, metrics, host, loggers.CreateLogger<NodeEngine>());
        // The console's pages use the JSON API.
        _stats = options.Console != NodeOptions.ConsoleOff && options.EnableGrpcGateway
            ? new NodeStats(
                Engine.Context, Engine.Store, Engine.Raft, Engine.Leadership, Engine.Health, TimeProvider.System)
            : null;
        var barrier = new FaultBarrier("tasks", metrics, TimeProvider.System, LoggerOf(loggers));
        var tasks = new TaskMetrics(
            metrics.Tasks, () => Engine.Store.State, Engine.Store.Values, Engine.ClusterClock, barrier);
        metrics.BeforeScrape(tasks.RefreshAsync);
        _peers = BuildPeers(options, peerOptions, metrics, loggers);
        _clients = BuildClients(options, tls, peerOptions, loggers);
        _clientHttp = options.ListenClientHttpUrls.Count > 0 ? BuildClientHttp(options, tls, loggers) : null;
        _monitoringChecks = new HealthChecks(Engine.Store, Engine.Context, Engine.Leadership, Engine.Health, Engine.Backups);
        _monitoring = options.ListenMetricsUrls.Count > 0 ? BuildMonitoring(options, tls, loggers) : null;
    }

    public NodeEngine Engine { get; }

    public PeerClient Search => _peerClient;

    public string ClientAddresses => string.Join(", ", _clientPorts);

    public IEnumerable<string> MonitoringAddresses => _monitoringPorts.Select(port => port.ToString());

    /// <summary>Starts serving metrics and health checks, which also work without a quorum.</summary>
    public Task StartMonitoringAsync(CancellationToken token) => _monitoring?.StartAsync(token) ?? Task.CompletedTask;

    public Task StopMonitoringAsync(CancellationToken token) => _monitoring?.StopAsync(token) ?? Task.CompletedTask;

    public Task StartPeersAsync(CancellationToken token) => _peers.StartAsync(token);

    public async Task StartClientsAsync(CancellationToken token)
    {
        await _clients.StartAsync(token);
        await (_clientHttp?.StartAsync(token) ?? Task.CompletedTask);
        _monitoringChecks.IsClientPortOpen = true;
        Engine.Joins.IsServing = true;
        Engine.Releases.Confirm();
    }

    public Task StopClientsAsync(CancellationToken token) =>
        Task.WhenAll(_clients.StopAsync(token), _clientHttp?.StopAsync(token) ?? Task.CompletedTask);

    public Task StopPeersAsync(CancellationToken token) => _peers.StopAsync(token);

    public async ValueTask DisposeAsync()
    {
        foreach (var port in new[] { _monitoring, _clientHttp, _clients, _peers }.OfType<WebApplication>())
        {
            // Close the connections first: a call to a partly disposed application would fail with a misleading error.
            await port.Services.GetRequiredService<IServer>().StopAsync(new CancellationToken(canceled: true));
            await port.DisposeAsync();
        }

        await (_stats?.DisposeAsync() ?? ValueTask.CompletedTask);
        await Engine.DisposeAsync();
        await _network.DisposeAsync();
        _peerClient.Dispose();
    }

    private WebApplication BuildPeers(
        NodeOptions options, PeerOptions peerOptions, NodeMetrics metrics, ILoggerFactory loggers)
    {
        var builder = NewBuilder(options, loggers, isInternal: true);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            // Sufficient for regular requests. Streams and snapshots remove the limit.
            kestrel.Limits.MaxRequestBodySize = BodyLimit.Default;
            kestrel.Limits.MinRequestBodyDataRate = null;
            kestrel.ListenOn(options.ListenPeerUrls, peerOptions.Tls, LoggerOf(loggers));
        });
        var app = builder.Build();
        PeerEndpoints.Map(
            app,
            PeerServerContext.Of(Engine, _network, peerOptions, metrics) with { Stats = _stats is { } stats ? stats.Read : null });
        return app;
    }

    private WebApplication BuildClients(
        NodeOptions options, NodeTls tls, PeerOptions peerOptions, ILoggerFactory loggers)
    {
        if (options.ExtensiveMetrics)
        {
            Engine.Context.Metrics.TimeCalls();
        }

        var builder = NewBuilder(options, loggers, isInternal: false);
        builder.Services.AddClientApi(Engine);
        if (_stats is { } stats)
        {
            builder.Services
                .AddSingleton(new ClusterStats(
                    Engine.Store, Engine.Context, Engine.Leadership, Engine.Health, Engine.Quota,
                    stats, _peerClient, _network, Engine.Backups))
                .AddSingleton(new LeaderChange(Engine.Store, Engine.Leadership, Engine.Transfer, _peerClient))
                .AddSingleton<KeyQueries>()
                .AddSingleton<ConsoleHttp>();
        }

        if (options.EnableV2 || options.DiscoveryService)
        {
            builder.Services.AddV2Keys();
        }

        if (peerOptions.Traffic is { } traffic)
        {
            builder.Services.AddSingleton(traffic).AddV2Api();
        }

        if (options.DiscoveryService)
        {
            builder.Services.AddSingleton<DiscoveryService>();
        }

        builder.WebHost.ConfigureKestrel(kestrel => _clientPorts.AddRange(kestrel.ListenClients(options, tls.Clients, LoggerOf(loggers))));
        var app = builder.Build();
        Engine.Joins.Keeper.Changed += app.Services.GetRequiredService<CallLog>().WriteJoin;
        app.MapClientApi(isGrpcOnly: options.ListenClientHttpUrls.Count > 0);
        return app;
    }

    /// <summary>Builds the separate ports for plain HTTP requests (--listen-client-http-urls).</summary>
    private WebApplication BuildClientHttp(NodeOptions options, NodeTls tls, ILoggerFactory loggers)
    {
        RequestDelegate serve = _clients.Services.GetRequiredService<ClientHttp>().HandleAsync;
        var builder = NewBuilder(options, loggers, isInternal: false);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            ClientApi.SetLimits(kestrel.Limits, options);
            kestrel.AddServerHeader = false;
            _clientPorts.AddRange(kestrel.ListenOn(
                options.ListenClientHttpUrls, tls.Clients, LoggerOf(loggers), NewHttp2(options, loggers, serve)));
        });
        var app = builder.Build();
        app.UseWebSockets();
        app.Run(serve);
        return app;
    }

    private WebApplication BuildMonitoring(NodeOptions options, NodeTls tls, ILoggerFactory loggers)
    {
        RequestDelegate serve = new MonitoringHttp(Engine.Context, _monitoringChecks).HandleAsync;
        var builder = NewBuilder(options, loggers, isInternal: true);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            _monitoringPorts.AddRange(kestrel.ListenOn(
                options.ListenMetricsUrls, tls.Clients, LoggerOf(loggers), NewHttp2(options, loggers, serve)));
        });
        var app = builder.Build();
        app.Run(serve);
        return app;
    }

    /// <summary>Creates an HTTP/2 server without gRPC.</summary>
    private ConnectionDelegate NewHttp2(NodeOptions options, ILoggerFactory loggers, RequestDelegate serve) =>
        ClientApi.NewHttp2(options, Engine.Context.Metrics, serve, LoggerOf(loggers));

    public static ILogger LoggerOf(ILoggerFactory loggers) => loggers.CreateLogger("Kv.Node.Listeners");

    public static WebApplicationBuilder NewBuilder(NodeOptions options, ILoggerFactory loggers, bool isInternal)
    {
        // An empty builder ignores appsettings files and ASPNETCORE_ variables, so only the node's own options apply.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore();
        builder.Services.ConfigureListenSockets(options, isInternal);
        builder.Services.AddSingleton<IHostLifetime, NullHostLifetime>();
        builder.Services.AddSingleton(loggers);
        builder.Services.AddLogging();
        return builder;
    }
}

/// <summary>Leaves shutdown to the node. By default, each web application would handle SIGTERM itself, and close the peers'
/// streams before leadership is transferred.</summary>
internal sealed class NullHostLifetime : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
