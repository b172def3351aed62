// What survives a crash. The log is a sequence of records, in the order in which a node writes them.
namespace Kv.Core.Exhaustive

open Kv.Core
open Kv.Core.Raft

/// The applied state. Its position stands for the keys, because all members apply the same entries.
type Store = {
    Mark: Keyed<SnapshotMark>
    /// The seconds in the checkpoint of the only lease, or 0; None if there is no lease.
    Lease: int64 option
} with

    member this.Index = this.Mark.Value.Index

[<RequireQualifiedAccess>]
type Record =
    | Hard of HardState
    | Snapshot of Store
    | Entry of Keyed<Entry>

type Disk = {
    Hard: HardState
    Snapshot: Store
    /// The index before the first of `Entries`.
    Base: LogIndex
    Entries: Keyed<Entry> list
} with

    member this.LastIndex = this.Base + LogIndex this.Entries.Length

    member this.Holds(index: LogIndex, term: Term) =
        index <= this.Base
        || (index <= this.LastIndex
            && this.Entries[int (index - this.Base) - 1].Value.Term = term)

[<RequireQualifiedAccess>]
module Disk =
    let write (disk: Disk) (record: Record) : Disk =
        match record with
        | Record.Hard hard ->
            let old = disk.Hard

            if
                hard.Term < old.Term
                || (hard.Term = old.Term && old.Vote <> 0UL<node> && hard.Vote <> old.Vote)
            then
                violated "vote-once" $"the vote for {old.Vote} in term {old.Term} is overwritten"

            { disk with Hard = hard }
        | Record.Snapshot store -> {
            disk with
                Snapshot = store
                Base = store.Index
                Entries = []
          }
        | Record.Entry entry ->
            let index = entry.Value.Index

            if index <= disk.Base || index > disk.LastIndex + 1UL<index> then
                violated "batch-discipline" $"entry {index} does not continue the log"

            {
                disk with
                    Entries = List.take (int (index - disk.Base) - 1) disk.Entries @ [ entry ]
            }
