// The counterparts of `LogWriter`, `Applier` and `SnapshotKeeper`.
[<RequireQualifiedAccess>]
module Kv.Core.Exhaustive.Storage

open Kv.Core
open Kv.Core.Raft
open Kv.Core.Rules
open Kv.Core.Exhaustive

/// The records that a crash may lose, oldest first.
let pending (self: Member) =
    self.Unsynced @ List.collect _.Records self.ToWrite

let persist (turn: Turn) (batches: int) =
    for batch in List.take batches turn.Self.ToWrite do
        let self = {
            turn.Self with
                ToWrite = turn.Self.ToWrite.Tail
        }

        let records = self.Unsynced @ batch.Records

        for record in batch.Records do
            match record with
            | Record.Entry entry when entry.Value.Index <= self.Disk.LastIndex ->
                turn.Goals.Add ReplacedEntry
            | _ -> ()

        if batch.MustSync then
            turn.Set {
                self with
                    Disk = List.fold Disk.write self.Disk records
                    Unsynced = []
            }
        else
            turn.Set { self with Unsynced = records }

        for message in batch.Messages do
            turn.Send message.Value

    turn.Step(Input.Persisted(turn.Raft.Node.Durability.Completed + uint64 batches))

let private applyEntry (turn: Turn) (entry: Entry) =
    let store = turn.Self.Store
    let mutable configuration = store.Mark.Value.Configuration

    if entry.Index <> store.Index + 1UL<index> then
        violated "state-machine-safety" $"entry {entry.Index} is applied after entry {store.Index}"

    if entry.Kind = EntryKind.Configuration then
        configuration <- Configuring.after configuration entry
        turn.Goals.Add NewMembers

    let mark = SnapshotMark(entry.Index, entry.Term, configuration)

    turn.Set {
        turn.Self with
            Store = { store with Mark = Keyed.mark mark }
    }

    Leases.applied turn entry

let apply (turn: Turn) =
    let next = turn.Self.ToApply.Head

    turn.Set {
        turn.Self with
            ToApply = turn.Self.ToApply.Tail
    }

    match next with
    | Choice1Of2 entry -> applyEntry turn entry.Value
    | Choice2Of2 store ->
        if store.Index <= turn.Self.Store.Index then
            violated "state-machine-safety" $"snapshot {store.Index} undoes applied entries"

        turn.Set { turn.Self with Store = store }
        turn.Goals.Add RestoredSnapshot

    let mark = turn.Self.Store.Mark.Value
    turn.Facts.Add(Fact.Trusted(mark.Index, mark.Term))
    turn.Facts.Add(Fact.Applied mark.Index)
    turn.Step(Input.Applied mark.Index)

let takeSnapshot (turn: Turn) =
    let disk, store = turn.Self.Disk, turn.Self.Store

    // A received state gets no snapshot of its own.
    if
        store.Index > disk.Snapshot.Index
        && disk.Holds(store.Index, store.Mark.Value.Term)
    then
        turn.Note "A snapshot is saved"
        let released = LogRetention.ReleaseIndex(disk.Snapshot.Index, [||], false)
        let kept = disk.Entries |> List.filter (fun entry -> entry.Value.Index > released)

        turn.Set {
            turn.Self with
                Disk = {
                    disk with
                        Snapshot = store
                        Base = released
                        Entries = kept
                }
        }
