// One member as a value: the states of the core, and the queues that a node keeps around them.
namespace Kv.Core.Exhaustive

open Kv.Core
open Kv.Core.Raft
open Kv.Core.Rules

/// Scenarios and packets name machines. Machine 3 runs member 3 and, after each start without data, 13, 23 and so on.
[<RequireQualifiedAccess>]
module Machine =
    let ofId (id: NodeId) = int id % 10
    let nextId (id: NodeId) = int id + 10

/// `Id` is the joining node's, and also its nonce.
[<RequireQualifiedAccess>]
type JoinMessage =
    | Verify of Id: NodeId * Called: NodeId
    | Status of Id: NodeId * Called: NodeId * Nonce: uint64 option
    | Admit of Id: NodeId
    | Promote of Id: NodeId * Applied: LogIndex

[<RequireQualifiedAccess>]
type Content =
    | Message of Keyed<Message>
    | Snapshot of Keyed<Message> * Store
    /// The last committed entry of a follower that catches up from the log on disk.
    | Position of LogIndex * Term
    | Join of JoinMessage

type Packet = { From: int; To: int; Content: Content }

type Batch = {
    Records: Record list
    MustSync: bool
    Messages: Keyed<Message> list
}

/// What waits for a round of ReadIndex.
[<RequireQualifiedAccess>]
type Reader =
    /// The client must see all entries up to this index.
    | Client of Visible: LogIndex
    | Renewal of ArrivedMs: int64
    | Expiry of StartedMs: int64

/// A renewal that waits for the entry that clears a checkpoint.
type Clearing = {
    Entry: LogIndex * Term
    ArrivedMs: int64
    Renewed: LeaseCountdown
}

type Member = {
    /// It has no data, and no leader has admitted it.
    IsWaiting: bool
    Raft: Keyed<RaftState>
    Disk: Disk
    /// Written and reported, but not synced.
    Unsynced: Record list
    ToWrite: Batch list
    Store: Store
    ToApply: Choice<Keyed<Entry>, Store> list
    Round: ReadRound
    NextReaders: Reader list
    RoundReaders: Reader list
    Confirmed: (ReadRound * Reader) list
    Authority: LeaseAuthority
    Countdown: LeaseCountdown option
    LastLeaseChange: LogIndex
    Expiry: LeaseExpiry
    Clearings: Clearing list
    /// Snapshots whose result has not been reported to Raft.
    Sending: (NodeId * LogIndex) list
    CatchUps: CatchUp list
}

/// What can happen at a member.
type Action =
    | Receive of Packet
    /// This many batches become durable together.
    | Persist of Batches: int
    | Apply
    | EndSnapshot of Succeeded: bool
    | RevokeLease
    /// A tick at which no timeout ends.
    | Heartbeat
    /// A tick at which the election timeout ends. A leader checks its quorum.
    | Timeout
    /// A tick after a long wait for the log or the store. `Attempt` selects the successor.
    | Stalled of Part: Stall * Attempt: int
    /// A quorum check of a leader that has committed nothing for a long time.
    | Blocked
    /// The member restarts. This many of its pending records survive.
    | Crash of Surviving: int
    /// The machine restarts with an empty disk.
    | Wipe
    /// A request to join with this id arrives. Its sender may have ended, or have a copied configuration.
    | Join of Id: int
    | RequestPromotion
    | Disconnect of Peer: int
    | Write of Key: int
    | Read
    /// All waiting reads and renewals time out.
    | GiveUp
    | Change of ConfigurationOperation * Node: int
    | Transfer of Target: int
    /// The member compares the priorities, after all voters have been stable for long enough.
    | ComparePriorities
    | TakeSnapshot
    | ReportPosition
    | GrantLease
    | RenewLease
    | StoreLease
    | CheckLease
