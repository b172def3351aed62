using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Engine.Requests;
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

    /// <inheritdoc cref="PeerRequest.HandleAsync"/>
    public required Func<PeerRequest, object, CancellationToken, Task<object?>> Handle { get; init; }

    /// <summary>Returns the latest state of the cluster, confirmed by a quorum.</summary>
    public required Func<CancellationToken, ValueTask<StoreState>> ReadState { get; init; }

    /// <summary>Returns the data that the web console shows for this member; null if it has no console.</summary>
    public Func<long, MemberStats>? Stats { get; init; }

    /// <summary>Called with the peer's URLs when it opens a stream (<see cref="PeerTransport.PeerSeen"/>).</summary>
    public required Action<ulong, IReadOnlyList<Uri>> PeerSeen { get; init; }

    /// <inheritdoc cref="PeerTransport.PeerHeard"/>
    public required Action<ulong> PeerHeard { get; init; }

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
        Handle = (request, query, token) => request.HandleAsync(engine, query, token),
        ReadState = token => engine.Store.ReadAsync(token),
        PeerSeen = network.PeerSeen,
        PeerHeard = network.PeerHeard,
        ToEtcd = network.ToEtcd,
        Metrics = metrics,
    };

    /// <inheritdoc cref="PeerRequest.HandleAsync"/>
    public async Task<TAnswer?> HandleAsync<TQuery, TAnswer>(PeerRequest<TQuery, TAnswer> request, TQuery query, CancellationToken token)
        where TQuery : class
        where TAnswer : class =>
        (TAnswer?)await Handle(request, query, token);
}
