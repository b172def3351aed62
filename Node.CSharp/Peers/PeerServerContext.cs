using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Engine.Backups;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Peers.Etcd;
using Kv.Node.Protocol;

namespace Kv.Node.Peers;

/// <summary>The components of the node that the peer port uses.</summary>
internal sealed record PeerServerContext
{
    public required PeerOptions Options { get; init; }

    public required IPeerHandler Handler { get; init; }

    /// <inheritdoc cref="SnapshotExchange.ReceiveAsync"/>
    public required Func<Message, Stream, CancellationToken, Task<bool>> ReceiveSnapshot { get; init; }

    /// <summary>Returns whether a member was removed. Removed members are rejected permanently.</summary>
    public required Func<ulong, bool> IsRemoved { get; init; }

    public required Func<IReadOnlyList<Member>> Members { get; init; }

    /// <summary>Returns the versions for other members. The release may be later than the one reported to clients
    /// (<see cref="EtcdCompatibility.ReportedRelease"/>).</summary>
    public required Func<VersionReport> Version { get; init; }

    /// <summary>Renews leases if this member is the leader. Returns the granted seconds of each lease, 0 if it does
    /// not exist, or null if another member is the leader. Must not forward the request.</summary>
    public required Func<long[], CancellationToken, Task<long[]?>> RenewLeases { get; init; }

    /// <summary>Returns the remaining time of a lease if this member is the leader; otherwise null. Must not forward
    /// the request.</summary>
    public required Func<long, CancellationToken, Task<LeaseTime?>> LeaseTimeToLive { get; init; }

    /// <summary>Changes the membership if this member is the leader; otherwise returns null. Must not forward the
    /// request.</summary>
    public required Func<MembershipRequest, CancellationToken, Task<MembershipResult?>> ChangeMembership { get; init; }

    /// <inheritdoc cref="LeadershipTransfer.MoveToAsync"/>
    public required Func<ulong, CancellationToken, Task> MoveLeader { get; init; }

    /// <inheritdoc cref="UnansweredChanges.ClaimAsync"/>
    public required Func<MembershipRequest, CancellationToken, Task<MembershipResult?>> ClaimChange { get; init; }

    /// <summary>Returns the latest state of the cluster, confirmed by a quorum.</summary>
    public required Func<CancellationToken, ValueTask<StoreState>> ReadState { get; init; }

    public required Func<StoreRoom> Room { get; init; }

    public required Func<LogPosition> Position { get; init; }

    /// <summary>Returns the hash of this member's key space at a revision.</summary>
    public required Func<long, CancellationToken, ValueTask<KeySpaceHash>> Hash { get; init; }

    /// <inheritdoc cref="ValueRepair.Read"/>
    public required Func<long, long, Task<byte[]?>> Value { get; init; }

    /// <inheritdoc cref="BackupKeeper.ReportTo"/>
    public required Func<ulong, BackupReport?> Backup { get; init; }

    /// <summary>Returns the data that the web console shows for this member; null if it has no console.</summary>
    public Func<long, MemberFigures>? Figures { get; init; }

    /// <summary>Called with the peer's URLs when it opens a stream (<see cref="PeerTransport.PeerSeen"/>).</summary>
    public required Action<ulong, IReadOnlyList<Uri>> PeerSeen { get; init; }

    /// <inheritdoc cref="PeerTransport.ToEtcd"/>
    public required Func<ulong, EtcdLink?> ToEtcd { get; init; }

    public required NodeMetrics Metrics { get; init; }

    public static PeerServerContext Of(NodeEngine engine, PeerTransport network, PeerOptions options, NodeMetrics metrics) => new()
    {
        Options = options,
        Handler = engine.PeerHandler,
        ReceiveSnapshot = engine.SnapshotExchange.ReceiveAsync,
        IsRemoved = id => engine.Store.State.RemovedMembers.Contains(id),
        Members = () => engine.Store.State.Members,
        Version = () => VersionReport.Of(engine.Store.State) with
        {
            Server = EtcdCompatibility.ReportedRelease(engine.Store.State, EtcdVersion.Reported),
        },
        RenewLeases = engine.Leases.RenewHereAsync,
        LeaseTimeToLive = engine.Leases.TimeToLiveHereAsync,
        ChangeMembership = (request, token) => engine.Membership.ChangeHereAsync(request, token),
        MoveLeader = engine.Transfer.MoveToAsync,
        ClaimChange = engine.UnansweredChanges.ClaimAsync,
        ReadState = engine.Store.ReadAsync,
        Room = () => engine.Quota.RoomOf(engine.Store.State),
        Position = engine.ReadPosition,
        Hash = engine.Hashes.AtAsync,
        Value = (revision, subRevision) => engine.Context.Host.Threads.ReadAsync(() => engine.Values.Read(revision, subRevision)),
        Backup = after => engine.Backups?.ReportTo(after),
        PeerSeen = network.PeerSeen,
        ToEtcd = network.ToEtcd,
        Metrics = metrics,
    };
}
