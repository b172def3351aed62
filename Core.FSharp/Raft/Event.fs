// The events of a member, in the past tense. `Evolve.next` applies them to the initial state to produce every
// later state; nothing else changes the state.
namespace Kv.Core.Raft

open Kv.Core

/// One immutable change of this member's Raft state.
[<RequireQualifiedAccess; NoComparison; ReferenceEquality>]
type Event =
    /// A heartbeat interval passed.
    | Ticked
    /// The heartbeat timer was reset because heartbeats or read requests were just sent.
    | IntervalStarted
    /// The member entered a higher term, in which it has no vote and no leader yet.
    | TermAdvanced of Term: Term
    | VoteGranted of Candidate: NodeId
    /// This candidate or pre-candidate received a voter's response.
    | VoteCounted of Voter: NodeId * Granted: bool
    /// The member's role changed. A follower also records the leader it knows (0: none).
    | RoleChanged of Role: Role * Leader: NodeId
    /// A message from the leader arrived.
    | LeaderHeard of Leader: NodeId
    /// The connection to the leader failed: only the random part of the election timeout remains.
    | LeaderLost
    /// The connection to the leader failed, so being slow no longer explains its silence.
    | SlownessForgotten
    /// Entries were appended. They replaced any existing entries from the first one's index on.
    | EntriesAppended of Entries: Entry[]
    | CommitAdvanced of Index: LogIndex
    /// A committed entry put a configuration into force.
    | ConfigurationCommitted of Index: LogIndex * Configuration: Configuration
    /// Entries up to this index were passed to the store.
    | EntriesReleased of Last: LogIndex
    /// The store has applied all entries up to this index.
    | AppliedAdvanced of Index: LogIndex
    /// Entries up to and including this index were removed from memory.
    | LogTrimmed of Through: LogIndex
    | LogReset of Mark: SnapshotMark
    /// A batch was passed to the log writer. `First` is the first index it writes (0: none).
    | WriteIssued of Sequence: uint64 * First: LogIndex * HardState: HardState * MustSync: bool
    /// This batch and all earlier ones are durable.
    | WriteCompleted of Sequence: uint64
    /// Leader: an append was sent to the follower (`Bytes` 0: without entries).
    | AppendSent of Node: NodeId * Last: LogIndex * Bytes: int64
    /// Leader: the follower has all entries up to `Match`.
    | FollowerMatched of Node: NodeId * Match: LogIndex
    /// Leader: the follower sent a message without new information about its log.
    | FollowerHeard of Node: NodeId
    /// Leader: the follower responded to a heartbeat and confirmed the read round (0: none).
    | HeartbeatAnswered of Node: NodeId * Round: uint64
    /// Leader: started probing for the last index where the logs agree, from `Next` on. If `Paused`, the
    /// leader sends no further appends until the follower responds.
    | ProbeStarted of Node: NodeId * Next: LogIndex * Paused: bool
    /// Leader: requested a snapshot, because the entries the follower needs were removed from the log.
    | SnapshotStarted of Node: NodeId
    /// Leader: a quorum responded; the next check period begins.
    | QuorumChecked
    /// Leader: the follower reported that it is receiving or storing data.
    | ProgressReported of Node: NodeId
    /// Leader: its entries make no progress, so it steps down.
    | Resigned
    /// Leader: a leadership transfer started, or ended (`Target` 0).
    | TransferChanged of Target: NodeId
    /// A read is waiting (`Node` 0: a read of this member).
    | ReadQueued of Node: NodeId * Context: uint64
    | ReadRoundStarted of Token: uint64 * Index: LogIndex
    | ReadRoundFinished of Token: uint64
