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
        endpoints.MapPost(PeerPaths.Stream, gate.Upload(new StreamReceiver(context, isMain: true, logger, stopping).HandleAsync));
        endpoints.MapPost(PeerPaths.UrgentStream, gate.Upload(new StreamReceiver(context, isMain: false, logger, stopping).HandleAsync));
        var etcd = new EtcdEndpoints(context, gate, stopping);
        endpoints.MapGet(PeerPaths.EtcdStreamRoute, etcd.StreamAsync);
        endpoints.MapPost(PeerPaths.EtcdMessage, etcd.MessageAsync);
        endpoints.MapPost(PeerPaths.Snapshot, gate.Upload(new SnapshotReceiver(context, logger, stopping).HandleAsync));
        endpoints.MapPost(PeerPaths.EtcdPromotion + "{id}", etcd.PromoteAsync);
        endpoints.MapGet(PeerPaths.DowngradeEnabled, etcd.DowngradeEnabledAsync);
        endpoints.MapPost(PeerPaths.LeaseRenew, http => etcd.IsLeaseQuestion(http) ? etcd.RenewLeaseAsync(http) : questions.RenewLeasesAsync(http));
        endpoints.MapPost(
            PeerPaths.LeaseTimeToLive,
            http => etcd.IsLeaseQuestion(http) ? etcd.LeaseTimeToLiveAsync(http) : questions.LeaseTimeToLiveAsync(http));
        endpoints.MapPost(PeerPaths.MembershipChange, questions.ChangeMembershipAsync);
        endpoints.MapPost(PeerPaths.LeaderTransfer, questions.MoveLeaderAsync);
        endpoints.MapPost(PeerPaths.MembershipClaim, questions.ClaimChangeAsync);
        endpoints.MapGet(PeerPaths.Position, questions.PositionAsync);
        endpoints.MapGet(PeerPaths.Roster, gate.ExchangeRostersAsync);
        endpoints.MapGet(PeerPaths.Value, questions.ValueAsync);
        endpoints.MapGet(PeerPaths.Backup, questions.BackupAsync);
        endpoints.MapGet(PeerPaths.HashKv, http => etcd.IsOpenQuestion(http) ? etcd.HashAsync(http) : questions.HashAsync(http));
        if (context.Figures is { } figures)
        {
            endpoints.MapGet(PeerPaths.Figures, http => questions.FiguresAsync(http, figures));
        }

        endpoints.MapGet(PeerPaths.Members, info.MembersAsync);
        endpoints.MapGet(PeerPaths.Version, info.VersionAsync);
        endpoints.MapGet(PeerPaths.Room, info.RoomAsync);
        endpoints.MapGet(PeerPaths.Probing, InfoEndpoints.ProbeAsync);
    }
}
