using Kv.Node.Peers.Etcd;

namespace Kv.Node.Peers;

/// <summary>Paths of the peer port. Paths used by other tools are those of etcd. Messages and snapshots between Kv
/// members use their own formats.</summary>
internal static class PeerPaths
{
    /// <summary>POST: a stream of message frames that lasts as long as the connection.</summary>
    public const string Stream = "/raft/stream";

    /// <summary>POST: a second such stream, for all but bulk messages. Not supported by older releases.</summary>
    public const string UrgentStream = "/raft/urgent";

    /// <summary>GET: a stream of messages for an etcd member. The path contains the kind of stream and the reader's id.</summary>
    public const string EtcdStreamRoute = Stream + "/{kind}/{reader}";

    /// <summary>POST: one message from an etcd member.</summary>
    public const string EtcdMessage = "/raft";

    /// <summary>POST: one frame with the message, followed by the frames of the state.</summary>
    public const string Snapshot = "/raft/snapshot";

    /// <summary>GET: measures the round-trip time.</summary>
    public const string Probing = "/raft/probing";

    /// <summary>GET: the members as JSON.</summary>
    public const string Members = "/members";

    /// <summary>GET: the hash of the key space at a revision.</summary>
    public const string HashKv = "/members/hashkv";

    /// <summary>GET: the data that the web console shows for a member. Not supported by releases before 0.3 or
    /// members without a console.</summary>
    public const string Figures = "/members/figures";

    /// <summary>POST: makes a member the leader. Not supported by older releases.</summary>
    public const string LeaderTransfer = "/members/leader";

    /// <summary>POST: a membership change for the leader.</summary>
    public const string MembershipChange = "/members/change";

    /// <summary>POST: the result of a membership change whose response was lost. Not supported by releases before 0.3.</summary>
    public const string MembershipClaim = "/members/change/claim";

    /// <summary>GET: size and quota of the store. Not supported by releases before 0.3.</summary>
    public const string Room = "/members/room";

    /// <summary>GET: the ids of the members' data directories. Not supported by older releases.</summary>
    public const string Roster = "/members/roster";

    /// <summary>GET: how far the log is committed. Not supported by older releases.</summary>
    public const string Position = "/members/position";

    /// <summary>GET: the value of a row. Not supported by older releases.</summary>
    public const string Value = "/members/value";

    /// <summary>GET: progress of the backup, and when this member wrote entries as the leader. Not supported by older
    /// releases.</summary>
    public const string Backup = "/members/backup";

    /// <summary>POST: a request from an etcd member to promote the learner with this decimal id.</summary>
    public const string EtcdPromotion = "/members/promote/";

    /// <summary>GET: versions as JSON.</summary>
    public const string Version = "/version";

    /// <summary>GET: whether a downgrade is in progress, as text. A new etcd member checks this before it joins.</summary>
    public const string DowngradeEnabled = "/downgrade/enabled";

    /// <summary>POST: renews leases at the leader.</summary>
    public const string LeaseRenew = "/leases";

    /// <summary>POST: returns the remaining time of a lease from the leader.</summary>
    public const string LeaseTimeToLive = "/leases/internal";

    /// <summary>The path of <see cref="EtcdStreamRoute"/> for a reader.</summary>
    public static string EtcdStream(EtcdStreamKind kind, ulong reader) => $"{Stream}/{NameOf(kind)}/{PeerHeaders.Hex(reader)}";

    /// <summary>The name of a stream kind in the path.</summary>
    public static string NameOf(EtcdStreamKind kind) => kind == EtcdStreamKind.Appends ? "msgapp" : "message";
}
