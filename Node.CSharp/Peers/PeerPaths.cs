using Kv.Node.Peers.Etcd;

namespace Kv.Node.Peers;

/// <summary>Paths of the peer port, besides those of the request catalog. Paths used by other tools are those of etcd.
/// Messages and snapshots between Kv members use their own formats.</summary>
internal static class PeerPaths
{
    /// <summary>POST: a stream of message frames that lasts as long as the connection.</summary>
    public const string Stream = "/raft/stream";

    /// <summary>POST: a second such stream, for all but bulk messages.</summary>
    public const string UrgentStream = "/raft/urgent";

    /// <summary>GET: a stream of messages for an etcd member. The path contains the kind of stream and the reader's id.</summary>
    public const string EtcdStreamRoute = Stream + "/*/*";

    /// <summary>POST: one message from an etcd member.</summary>
    public const string EtcdMessage = "/raft";

    /// <summary>POST: one frame with the message, followed by the frames of the state. GET: the offset at
    /// which an interrupted transfer continues. DELETE: ends a transfer.</summary>
    public const string Snapshot = "/raft/snapshot";

    /// <summary>GET: measures the round-trip time.</summary>
    public const string Probing = "/raft/probing";

    /// <summary>GET: the members as JSON.</summary>
    public const string Members = "/members";

    /// <summary>POST: a request from an etcd member to promote the learner with this decimal id.</summary>
    public const string EtcdPromotion = "/members/promote/";

    /// <summary>GET: versions as JSON.</summary>
    public const string Version = "/version";

    /// <summary>GET: whether a downgrade is in progress, as text. A new etcd member checks this before it joins.</summary>
    public const string DowngradeEnabled = "/downgrade/enabled";

    /// <summary>The path of <see cref="EtcdStreamRoute"/> for a reader.</summary>
    public static string EtcdStream(EtcdStreamKind kind, ulong reader) => $"{Stream}/{NameOf(kind)}/{PeerHeaders.Hex(reader)}";

    /// <summary>The name of a stream kind in the path.</summary>
    public static string NameOf(EtcdStreamKind kind) => kind == EtcdStreamKind.Appends ? "msgapp" : "message";
}
