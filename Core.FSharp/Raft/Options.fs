// The settings of a member, and its status for the host.
namespace Kv.Core.Raft

open Kv.Core

/// Fixed settings of a member. Sizes are in bytes, times in ticks (one tick = one heartbeat interval).
[<Sealed; AllowNullLiteral>]
type RaftOptions(id: NodeId, electionTicks: int, heartbeatTicks: int, seed: uint64) =
    member _.Id = id
    /// Ticks without a leader before campaigning. The actual timeout is random in [n, 2n).
    member _.ElectionTicks = electionTicks
    member _.HeartbeatTicks = heartbeatTicks
    /// Seed for the random election timeouts; must differ between members.
    member _.Seed = seed
    member val PreVote = true with get, set
    /// True if the log names the members from its first entry on, as etcd's does. A member without a
    /// configuration can then start from the log and needs no snapshot.
    member val LogNamesMembers = false with get, set
    member val CheckQuorum = true with get, set
    /// Ticks without progress of the log after which the member is stalled (see `Stalls`); 0: never.
    member val StallTicks = 0 with get, set
    /// Ticks of silence after which the leader's next message is late (see `SlowLeader`); 0: never.
    member val LateTicks = 0 with get, set
    /// Maximum entry bytes per append message.
    member val AppendBytesMax = 1 <<< 20 with get, set
    /// Maximum append messages in flight to one follower.
    member val InflightCountMax = 512 with get, set
    /// Maximum append bytes in flight to one follower.
    member val InflightBytesMax = 16 <<< 20 with get, set
    /// Maximum uncommitted bytes in the log. Above this limit, proposals are refused as overloaded.
    member val UncommittedBytesMax = 256 <<< 20 with get, set
    /// Maximum number of applied entries kept in memory for slow followers.
    member val TailEntriesMax = 5_000 with get, set
    /// Maximum bytes of applied entries kept in memory. A follower that needs older entries gets a snapshot.
    member val TailBytesMax = 64 <<< 20 with get, set

/// The leader's view of one follower.
[<Struct; NoComparison>]
type FollowerStatus = {
    Node: NodeId
    Match: LogIndex
    Next: LogIndex
    IsLearner: bool
    IsRecentlyActive: bool
    IsInSnapshot: bool
}

/// A member's Raft state, for status, health and metrics.
[<Sealed; AllowNullLiteral>]
type RaftStatus
    (
        role: Role,
        term: Term,
        leader: NodeId,
        commit: LogIndex,
        applied: LogIndex,
        firstIndex: LogIndex,
        lastIndex: LogIndex,
        configuration: Configuration,
        followers: FollowerStatus[]
    ) =
    member _.Role = role
    member _.Term = term
    member _.Leader = leader
    member _.Commit = commit
    member _.Applied = applied
    member _.FirstIndex = firstIndex
    member _.LastIndex = lastIndex
    member _.Configuration = configuration
    /// Empty unless this member is the leader.
    member _.Followers = followers
