using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine;

/// <summary>Sends messages to the other members; the simulator replaces it. Messages may be lost. Order is guaranteed
/// only among the bulk messages (<see cref="Message.IsBulk"/>) of one connection; the others overtake them. No message may
/// arrive twice, because a forwarded proposal would be made twice.</summary>
internal interface IPeerNetwork
{
    /// <summary>Sets the handler for incoming messages. Called once, before any other method.</summary>
    void Start(IPeerHandler handler);

    /// <summary>Sends a message to <see cref="Message.To"/>, or drops it and reports the peer as unreachable. Never
    /// blocks. Drops messages to unknown members and to this member.</summary>
    void Send(Message message);

    /// <summary>Sets the other members; this member is ignored if included. Called again whenever the membership
    /// changes.</summary>
    void SetPeers(IReadOnlyList<PeerAddress> peers);

    /// <summary>How long a peer has been alive, which means connected and responding; null if it is not alive
    /// or unknown. All guards and views of health use this rule.</summary>
    TimeSpan? ConnectedFor(ulong peerId);

    /// <summary>The round trip to a Kv member while the link is idle; null if it has not been
    /// measured.</summary>
    TimeSpan? RoundTripTo(ulong peerId) => null;

    /// <summary>True while bulk messages to a Kv member are being transferred.</summary>
    bool IsSendingTo(ulong peerId) => false;

    /// <summary>Lower bound for the current value of a peer's monotonic clock, in milliseconds. Null if not known
    /// yet, 0 if the peer does not report its clock, like etcd.</summary>
    ulong? ClockOf(ulong peerId);

    /// <summary>Bounds for the time of day on a peer, in milliseconds since 1970; null if unknown.</summary>
    (long Earliest, long Latest)? TimeOfDayOf(ulong peerId);

    /// <summary>Whether a peer is an etcd member; null if unknown.</summary>
    bool? IsOfEtcd(ulong peerId);

    /// <summary>The release of a connected etcd member; null for all other peers.</summary>
    string? EtcdReleaseOf(ulong peerId);

    /// <summary>Whether a peer can read these entries. If not, or if its release is not known yet, they must not be sent.</summary>
    bool CanRead(ulong peerId, Entry[] entries) =>
        IsOfEtcd(peerId) is false || EtcdCompatibility.CanRead(EtcdReleaseOf(peerId), entries);

    ISnapshotSender Snapshots { get; }
}

/// <summary>Sends snapshots to other members, on separate connections.</summary>
internal interface ISnapshotSender
{
    /// <param name="state">The state, read while sending.</param>
    /// <returns>True when the peer has installed the snapshot; false on any failure.</returns>
    Task<bool> SendAsync(Message installSnapshot, StoreState state, ValueReader values, CancellationToken token);
}

/// <summary>The addresses of another member.</summary>
/// <param name="Urls">Peer URLs, tried in turn.</param>
/// <param name="IsStarted">Whether the member is known to have run before. If it has no data now, it has lost it.</param>
internal sealed record PeerAddress(ulong Id, IReadOnlyList<Uri> Urls, bool IsStarted = false)
{
    public IReadOnlyList<string> ClientUrls { get; init; } = [];

    public static PeerAddress Of(Member member) =>
        new(member.Id, [.. member.PeerUrls.Select(url => new Uri(url))], member.ClientUrls.Length > 0) { ClientUrls = member.ClientUrls };
}
