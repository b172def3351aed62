// The messages between members. `MessageCodec` encodes and decodes them.
namespace Kv.Core.Raft

open System
open Kv.Core

[<RequireQualifiedAccess; NoComparison; ReferenceEquality>]
type MessageBody =
    /// Requests a non-binding vote for the sender. Changes no member's term.
    | PreVoteRequest of LastIndex: LogIndex * LastTerm: Term
    | PreVoteResponse of Granted: bool
    /// `Transfer`: the leader requested this election, so the lease check does not apply.
    | VoteRequest of LastIndex: LogIndex * LastTerm: Term * Transfer: bool
    | VoteResponse of Granted: bool
    | Append of PreviousIndex: LogIndex * PreviousTerm: Term * Entries: Entry[] * Commit: LogIndex
    /// All entries up to `Match` are durable on the sender and equal to the leader's log.
    | AppendAccepted of Match: LogIndex
    /// `Rejected` is the previous index that did not match; the hint is where the logs may still agree.
    | AppendRejected of Rejected: LogIndex * HintIndex: LogIndex * HintTerm: Term
    /// `Context` identifies a ReadIndex round; 0 if none is in progress.
    | Heartbeat of Commit: LogIndex * Context: uint64
    | HeartbeatResponse of Context: uint64
    /// Identifies the snapshot; the host sends its content on a separate stream.
    | InstallSnapshot of Mark: SnapshotMark
    /// The entry at this index and term is committed, which holds in every term. Candidates and voters
    /// exchange this information: a member that still uses a replaced configuration could otherwise wait
    /// forever for the vote of a removed member.
    | CommitKnown of Index: LogIndex * Term: Term
    /// Start an election immediately: the leader is transferring leadership to the recipient.
    | TimeoutNow
    /// Proposals that a follower forwards to the leader of its term. `Deadlines` belong to the host: the time
    /// at which each caller gives up, in milliseconds of the leader's clock; may be empty.
    | Propose of Kind: EntryKind * Payloads: ReadOnlyMemory<byte>[] * Deadlines: uint64[]
    | ReadIndexRequest of Context: uint64
    /// `Index` 0: refused, try again.
    | ReadIndexResponse of Context: uint64 * Index: LogIndex
    /// Requests that the leader transfer leadership to `Target`.
    | TransferRequest of Target: NodeId

[<Sealed; AllowNullLiteral>]
type Message(from: NodeId, target: NodeId, term: Term, body: MessageBody) =
    member _.From = from
    member _.To = target
    /// The sender's term; for a pre-vote, the term it would campaign in. 0 for forwarded requests.
    member _.Term = term
    member _.Body = body

    /// True if the message belongs on a snapshot stream, not on the message stream.
    member _.IsSnapshot =
        match body with
        | MessageBody.InstallSnapshot _ -> true
        | _ -> false

    /// True if the message can be large. No other message may have to wait behind such a one.
    member _.IsBulk = body.IsAppend || body.IsPropose
