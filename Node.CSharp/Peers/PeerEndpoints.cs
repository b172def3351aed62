using Kv.Node.Engine.Requests;
using Kv.Node.Net;
using Kv.Node.Peers.Etcd;

namespace Kv.Node.Peers;

internal static class PeerEndpoints
{
    /// <summary>Maps all endpoints of the peer port. Streams end when the application stops.</summary>
    public static void Map(IApplicationBuilder app, PeerServerContext context)
    {
        var routes = new PeerRoutes();
        var services = app.ApplicationServices;
        var logger = services.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(PeerEndpoints));
        var stopping = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        var gate = new PeerGate(context, logger);
        var info = new InfoEndpoints(context);
        var requests = new RequestEndpoints(context, gate);
        var streams = new CloneGuard(context, gate, new StreamReceiver(context, isMain: true, logger, stopping));
        routes.Add(HttpMethod.Post, PeerPaths.Stream, gate.Upload(streams.HandleAsync));
        var urgent = new StreamReceiver(context, isMain: false, logger, stopping);
        routes.Add(HttpMethod.Post, PeerPaths.UrgentStream, gate.Upload(urgent.HandleAsync));
        var etcd = new EtcdEndpoints(context, gate, stopping);
        routes.Add(HttpMethod.Get, PeerPaths.EtcdStreamRoute, etcd.StreamAsync);
        routes.Add(HttpMethod.Post, PeerPaths.EtcdMessage, etcd.MessageAsync);
        var snapshots = new SnapshotReceiver(context, logger, stopping);
        routes.Add(HttpMethod.Post, PeerPaths.Snapshot, gate.Upload(snapshots.HandleAsync));
        routes.Add(HttpMethod.Get, PeerPaths.Snapshot, gate.Upload(snapshots.ReportAsync));
        routes.Add(HttpMethod.Delete, PeerPaths.Snapshot, gate.Upload(snapshots.AbandonAsync));
        routes.Add(HttpMethod.Post, PeerPaths.EtcdPromotion + "*", etcd.PromoteAsync);
        routes.Add(HttpMethod.Get, PeerPaths.DowngradeEnabled, etcd.DowngradeEnabledAsync);
        foreach (var request in PeerCatalog.All)
        {
            routes.Add(
                request.Method, request.Path,
                http => etcd.TryServe(http, request) ?? requests.ServeAsync(http, request));
        }

        if (context.Stats is { } stats)
        {
            Task<object?> Read(object query) => Task.FromResult<object?>(stats(((StatsQuery)query).Since));
            routes.Add(
                HttpMethod.Get, StatsQuery.Request.Path,
                http => requests.ServeAsync(http, StatsQuery.Request, Read));
        }

        routes.Add(HttpMethod.Get, PeerPaths.Members, info.MembersAsync);
        routes.Add(HttpMethod.Get, PeerPaths.Version, info.VersionAsync);
        routes.Add(HttpMethod.Get, PeerPaths.Probing, gate.Public(info.ProbeAsync));
        app.Run(http => BrowserRequest.Is(http.Request) ? RefuseBrowserAsync(http) : routes.ServeAsync(http));
    }

    /// <summary>With DNS rebinding, a page could send all the headers of a member.</summary>
    private static Task RefuseBrowserAsync(HttpContext http)
    {
        http.Response.StatusCode = StatusCodes.Status403Forbidden;
        return http.Response.WriteAsync("The peer port does not serve browsers.\n", http.RequestAborted);
    }
}
