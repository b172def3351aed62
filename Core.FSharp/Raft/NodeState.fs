// The immutable state of a member and the queries that several parts of the reducer share. Only `Evolve`
// creates new states.
namespace Kv.Core.Raft

open System
open Kv.Core

/// Ticks since the last relevant events.
[<Struct; NoComparison>]
type internal Timers = {
    /// Since the leader was last heard, a vote was granted or the role changed. On the leader: since the last
    /// quorum check.
    Election: int
    Heartbeat: int
    /// The election timeout, drawn at random for the current role.
    Timeout: int
    /// State of the pseudo-random generator.
    Seed: uint64
}

/// For how many ticks some work has been pending without getting beyond `Reached`.
[<Struct; NoComparison>]
type internal Wait = { Reached: uint64; Ticks: int }

/// The waits at the last tick.
[<NoComparison; ReferenceEquality>]
type internal Waits = {
    Writing: Wait
    Applying: Wait
    /// Only a leader waits for commits.
    Committing: Wait
    /// Additional ticks before a handover or another election, after recent slowness. Counts down.
    Grace: int
    /// Ticks since a follower last heard its leader.
    SilentTicks: int
    /// For how many more ticks the leader counts as slow.
    SlowTicksLeft: int
    /// Like `Committing`, but in every role and across elections.
    Uncommitted: Wait
    /// The followers that have made progress since the last quorum check, while nothing was committed.
    Working: NodeId[]
    /// Consecutive quorum checks at which the leader was blocked (see `BlockedLeader`).
    BlockedChecks: int
    /// How often this member has stepped down for that reason since the last commit.
    Resignations: int
} with

    static member None = {
        Writing = { Reached = 0UL; Ticks = 0 }
        Applying = { Reached = 0UL; Ticks = 0 }
        Committing = { Reached = 0UL; Ticks = 0 }
        Grace = 0
        SilentTicks = 0
        SlowTicksLeft = 0
        Uncommitted = { Reached = 0UL; Ticks = 0 }
        Working = [||]
        BlockedChecks = 0
        Resignations = 0
    }

/// A batch that is being written. `First` is the lowest index that it or any later batch writes.
[<Struct; NoComparison>]
type internal PendingWrite = { Sequence: uint64; First: LogIndex }

/// Tracks which entries and hard state are durable. An index is durable once the last batch that wrote it is.
/// An earlier batch that wrote the same index does not count: a batch still in progress may overwrite that
/// entry, even with an equal one.
[<NoComparison; ReferenceEquality>]
type internal Durability = {
    Issued: uint64
    Completed: uint64
    /// The last batch that required a sync.
    SyncIssued: uint64
    /// The last batch with a new term or vote.
    HardIssued: uint64
    /// The hard state in the last issued batch.
    Saved: HardState
    /// All entries up to this index are durable.
    Durable: LogIndex
    /// Batches with entries that are not yet durable, oldest first, in ascending order of `First`.
    Writes: Fifo<PendingWrite>
    /// The first configuration entry in force whose commit may not be durable yet; 0: none. It is neither
    /// applied nor announced: a removed member leaves as soon as it learns of its removal, and a member that
    /// forgot the change in a crash would then wait forever for its vote.
    CommitNotDurable: LogIndex
    /// The batch that makes this commit durable; 0: not issued.
    CommitNotDurableIssued: uint64
}

/// The configuration in force, and later ones in the log.
[<NoComparison; ReferenceEquality>]
type internal MembershipState = {
    Configuration: Configuration
    /// Index of the last configuration entry in the log. Above the commit index: a change is pending.
    LastEntry: LogIndex
    /// Configurations that are committed but not yet passed to the store, in order. The host learns of each
    /// one exactly at its entry's position in the sequence of applied entries.
    Unannounced: SnapshotMark[]
}

[<NoComparison; ReferenceEquality>]
type internal Ballot = {
    Granted: NodeId[]
    Rejected: NodeId[]
}

/// State that only a leader has.
[<NoComparison; ReferenceEquality>]
type internal Leadership = {
    /// All other members, in ascending order of id.
    Peers: Progress[]
    /// Bytes of entry data appended but not committed.
    UncommittedBytes: int64
    /// The member to transfer leadership to; 0: none.
    TransferTarget: NodeId
}

/// The complete state of a member.
[<NoComparison; ReferenceEquality>]
type internal NodeState = {
    Options: RaftOptions
    Term: Term
    /// The candidate that received this member's vote in the current term; 0: none.
    Vote: NodeId
    Role: Role
    /// The known leader of the current term; 0: none.
    Leader: NodeId
    Log: LogWindow
    Commit: LogIndex
    /// The last index passed to the store.
    Released: LogIndex
    /// The last index applied by the store.
    Applied: LogIndex
    Membership: MembershipState
    Durability: Durability
    Timers: Timers
    Reads: ReadQueue
    /// Set only on a candidate or pre-candidate.
    Ballot: Ballot voption
    /// Set only on a leader.
    Leadership: Leadership voption
    Waits: Waits
}

[<RequireQualifiedAccess>]
module internal NodeState =
    let configuration (state: NodeState) = state.Membership.Configuration

    let isLeader (state: NodeState) = state.Leadership.IsSome

    /// True if this member may campaign: it is a voter in the configuration in force.
    let isPromotable (state: NodeState) =
        Membership.isVoter state.Options.Id (configuration state)

    /// True if a configuration entry is not yet committed.
    let hasPendingConfiguration (state: NodeState) =
        state.Membership.LastEntry > state.Commit

    /// The commit index that may be disclosed to the store and to other members.
    let publicCommit (state: NodeState) : LogIndex =
        let notDurable = state.Durability.CommitNotDurable

        if notDurable = 0UL<index> then
            state.Commit
        else
            min state.Commit (notDurable - 1UL<index>)

    /// True if the leader has committed an entry of its own term, which makes its commit index current.
    let hasCommittedInTerm (state: NodeState) =
        state.Log.Holds(state.Commit, state.Term)

    /// The leader's progress record for a member; no value for unknown members and on other roles.
    let progress (node: NodeId) (state: NodeState) : Progress voption =
        match state.Leadership with
        | ValueNone -> ValueNone
        | ValueSome leadership ->
            let mutable found = ValueNone

            for peer in leadership.Peers do
                if peer.Node = node then
                    found <- ValueSome peer

            found
