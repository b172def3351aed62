// What a leader sends to a follower whose next entries are no longer in memory. A snapshot of a large store
// takes minutes, after which the follower would be too far behind again. So the core requests the entries from
// the log on disk. To the follower they are ordinary appends. Raft sees its responses, and takes over once the
// next entry is in memory.
namespace Kv.Core.Rules

open Kv.Core
open Kv.Core.Apply
open Kv.Core.Raft

/// A request for the entries of one append, which follow `After` and end at `Last` or earlier.
[<Sealed; AllowNullLiteral>]
type EntryRequest
    internal
    (
        raft: RaftState,
        peer: NodeId,
        after: LogIndex,
        afterTerm: Term,
        bytesMax: int64,
        appendsLeft: int
    ) =

    member _.After = after
    member _.Last: LogIndex = raft.LastSettled
    member _.LastTerm: Term = raft.TermAt raft.LastSettled

    /// True if another entry fits after these. An entry takes about 128 bytes of memory without its data.
    member _.HasSpace(count: int, dataBytes: int64) =
        dataBytes + 128L * int64 count < bytesMax

    /// The append with the entries, which are all committed. Without any, it only causes a response.
    member this.Append(entries: Entry[]) : Message =
        let last = after + LogIndex entries.Length

        check
            "catch-up-entries"
            (entries.Length = 0 || ((Array.last entries).Index = last && last <= this.Last))
            "the log returned other entries than requested"

        Message(
            raft.Node.Options.Id,
            peer,
            raft.Node.Term,
            MessageBody.Append(after, afterTerm, entries, last)
        )

    /// The request that follows these entries; null at the end of the window.
    member this.Next(entries: Entry[]) : EntryRequest =
        match Array.tryLast entries with
        | Some last when appendsLeft > 1 && last.Index < this.Last ->
            EntryRequest(raft, peer, last.Index, last.Term, bytesMax, appendsLeft - 1)
        | Some _
        | None -> null

/// The progress of a follower, from Raft's request for a snapshot until it has caught up.
[<NoComparison>]
type CatchUp = internal {
    Follower: NodeId
    LeaderTerm: Term
    LastSent: LogIndex
    LastConfirmed: LogIndex
    ProgressAtMs: int64
} with

    /// True if the store is so large that the log is cheaper than a snapshot. etcd members cannot read every
    /// entry.
    static member Suits(store: StoreState, storeBytesMin: int64) : bool =
        isNull store.Etcd && store.SizeBytes >= storeBytesMin

    /// The arguments are those of the effect `SendSnapshot`.
    static member Begin(peer: NodeId, term: Term) = {
        Follower = peer
        LeaderTerm = term
        LastSent = 0UL<index>
        LastConfirmed = 0UL<index>
        ProgressAtMs = 0L
    }

    /// False once Raft serves the follower itself, or this member no longer leads in that term.
    member this.IsAwaited(raft: RaftState) : bool =
        raft.LeadsIn this.LeaderTerm
        && NodeState.progress this.Follower raft.Node
           |> ValueOption.exists (fun progress -> progress.Mode = ProgressMode.Snapshot)

    /// The first request of a window, for a follower that has reported its last committed entry. Null if the log
    /// must not be sent. A member without any entry lacks the first configuration, and needs a snapshot.
    member this.Request
        (raft: RaftState, index: LogIndex, term: Term, windowBytes: int64)
        : EntryRequest =
        let appends = 16

        if this.IsAwaited raft && index > 0UL<index> then
            EntryRequest(raft, this.Follower, index, term, windowBytes / int64 appends, appends)
        else
            null

    /// Entries or a snapshot were sent up to this index.
    member this.Sent(index: LogIndex) = { this with LastSent = index }

    /// Records the follower's progress. `isSending`: data is still leaving for it.
    member this.Observe(raft: RaftState, isSending: bool, nowMs: int64) =
        match NodeState.progress this.Follower raft.Node with
        | ValueSome progress when isSending || progress.Match > this.LastConfirmed -> {
            this with
                LastConfirmed = progress.Match
                ProgressAtMs = nowMs
          }
        | ValueSome _
        | ValueNone -> this

    /// True if the next window is due: the follower has confirmed the last one, or a message was lost.
    member this.MayContinue(nowMs: int64, electionTimeoutMs: int64) : bool =
        this.LastConfirmed >= this.LastSent
        || nowMs - this.ProgressAtMs >= 2L * electionTimeoutMs
