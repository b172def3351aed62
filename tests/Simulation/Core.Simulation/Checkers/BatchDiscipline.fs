// The host's requirements for persist batches: ascending sequence numbers, no gaps in entries or terms, and
// no sync only if just the commit index changed. Also, a leader never changes its own log (Raft figure 3,
// leader append-only), and no member changes committed entries.
namespace Kv.Core.Simulation.Checkers

open Kv.Core
open Kv.Core.Raft
open Kv.Core.Simulation

[<Sealed>]
type BatchDiscipline() =
    let rule = "batch-discipline"

    let checkEntries (node: IObserved) (batch: PersistBatch) =
        for i in 1 .. batch.Entries.Length - 1 do
            let before, entry = batch.Entries[i - 1], batch.Entries[i]

            if entry.Index <> before.Index + 1UL<index> || entry.Term < before.Term then
                violated rule $"member {node.Id} persists {entry.Index} after {before.Index}"

        let first =
            if batch.Entries.Length > 0 then
                batch.Entries[0].Index
            else
                0UL<index>

        let start =
            if isNull batch.Snapshot then
                node.Log.BaseIndex
            else
                batch.Snapshot.Index

        let last = if isNull batch.Snapshot then node.Log.LastIndex else start

        if first <> 0UL<index> && (first <= start || first > last + 1UL<index>) then
            violated rule $"member {node.Id} persists {first} on a log of ({start}, {last}]"

    let checkUnsynced (node: IObserved) (batch: PersistBatch) (written: HardState) =
        let isCommitOnly =
            match batch.HardState with
            | ValueSome state -> state.Term = written.Term && state.Vote = written.Vote
            | ValueNone -> true

        let isEmpty = batch.Entries.Length = 0 && isNull batch.Snapshot

        if not (isCommitOnly && isEmpty) then
            violated rule $"member {node.Id}'s batch {batch.Sequence} must be synced"

    /// `written` is the hard state of the member's previous batch.
    member _.OnPersist(node: IObserved, batch: PersistBatch, sequence: uint64, written: HardState) =
        if batch.Sequence <= sequence then
            violated rule $"member {node.Id}'s batch {batch.Sequence} comes after {sequence}"

        checkEntries node batch

        if not batch.MustSync then
            checkUnsynced node batch written

        match batch.HardState with
        | ValueSome state when state.Term < written.Term || state.Commit < written.Commit ->
            violated rule $"member {node.Id}'s hard state went back"
        | _ -> ()

    /// Called if the member was leader of one term during the whole batch.
    member _.OnLeaderPersist(node: IObserved, batch: PersistBatch) =
        let isAppend =
            batch.Entries.Length = 0 || batch.Entries[0].Index > node.Log.LastIndex

        if not isAppend || not (isNull batch.Snapshot) then
            violated "leader-append-only" $"leader {node.Id} changes its log"

    /// `committed` is the last commit index that the member reported.
    member _.OnReplace(node: IObserved, batch: PersistBatch, committed: LogIndex) =
        for entry in batch.Entries do
            if entry.Index <= committed && node.Log.TermAt entry.Index <> ValueSome entry.Term then
                violated "commit-final" $"member {node.Id} replaces committed entry {entry.Index}"
