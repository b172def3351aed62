using Kv.Node.Engine.Requests;
using Kv.Node.Peers.Etcd;

namespace Kv.Node.Peers;

internal static class PeerEndpoints
{
    /// <summary>Maps all endpoints of the peer port. Streams end when the application stops.</summary>
    public static void Map(IEndpointRouteBuilder endpoints, PeerServerContext context)
    {
        var services = endpoints.ServiceProvider;
        var logger = services.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(PeerEndpoints));
        var stopping = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        var gate = new PeerGate(context, logger);
        var info = new InfoEndpoints(context);
        var questions = new QuestionEndpoints(context, gate);
        var streams = new CloneGuard(context, gate, new StreamReceiver(context, isMain: true, logger, stopping));
        endpoints.MapPost(PeerPaths.Stream, gate.Upload(streams.HandleAsync));
        endpoints.MapPost(PeerPaths.UrgentStream, gate.Upload(new StreamReceiver(context, isMain: false, logger, stopping).HandleAsync));
        var etcd = new EtcdEndpoints(context, gate, stopping);
        endpoints.MapGet(PeerPaths.EtcdStreamRoute, etcd.StreamAsync);
        endpoints.MapPost(PeerPaths.EtcdMessage, etcd.MessageAsync);
        var snapshots = new SnapshotReceiver(context, logger, stopping);
        endpoints.MapPost(PeerPaths.Snapshot, gate.Upload(snapshots.HandleAsync));
        endpoints.MapGet(PeerPaths.Snapshot, gate.Upload(snapshots.ReportAsync));
        endpoints.MapDelete(PeerPaths.Snapshot, gate.Upload(snapshots.AbandonAsync));
        endpoints.MapPost(PeerPaths.EtcdPromotion + "{id}", etcd.PromoteAsync);
        endpoints.MapGet(PeerPaths.DowngradeEnabled, etcd.DowngradeEnabledAsync);
        foreach (var request in PeerCatalog.All)
        {
            endpoints.MapMethods(request.Path, [request.Method.Method], http => etcd.TryServe(http, request) ?? questions.ServeAsync(http, request));
        }

        if (context.Figures is { } figures)
        {
            Task<object?> Read(object query) => Task.FromResult<object?>(figures(((FiguresQuery)query).Since));
            endpoints.MapGet(FiguresQuery.Request.Path, http => questions.ServeAsync(http, FiguresQuery.Request, Read));
        }

        endpoints.MapGet(PeerPaths.Members, info.MembersAsync);
        endpoints.MapGet(PeerPaths.Version, info.VersionAsync);
        endpoints.MapGet(PeerPaths.Probing, gate.Public(info.ProbeAsync));
    }
}
