// Reads that wait for an index (ReadIndex). At most one round is in progress; new reads wait for the next
// round, so any number of reads shares one exchange of messages.
namespace Kv.Core.Raft

open Kv.Core

/// A waiting read. `Node` is the member that requested it from the leader; 0: this member.
[<Struct; NoComparison>]
type internal PendingRead = { Node: NodeId; Context: uint64 }

[<NoComparison; ReferenceEquality>]
type internal ReadQueue = {
    Waiting: Fifo<PendingRead>
    /// The reads of the current round; empty if there is none.
    Round: PendingRead[]
    /// Identifies the current round. The leader counts rounds throughout its term, so a response to an
    /// earlier round cannot confirm a later one. Other members use the context of the round's first read,
    /// which the host keeps unique.
    Token: uint64
    /// On the leader: the commit index when the round began.
    Index: LogIndex
}

[<RequireQualifiedAccess>]
module internal ReadQueue =
    let empty = {
        Waiting = Fifo.Empty
        Round = [||]
        Token = 0UL
        Index = 0UL<index>
    }

    let isIdle (queue: ReadQueue) = queue.Round.Length = 0

    let add (read: PendingRead) (queue: ReadQueue) = {
        queue with
            Waiting = queue.Waiting.Enqueue read
    }

    /// Moves all waiting reads into a new round.
    let start (token: uint64) (index: LogIndex) (queue: ReadQueue) = {
        Waiting = Fifo.Empty
        Round = queue.Waiting.ToArray()
        Token = token
        Index = index
    }

    let finish (queue: ReadQueue) = { queue with Round = [||] }
