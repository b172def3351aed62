// A log as the host sees it, filled by persist batches. One instance represents the member's log in memory,
// another the log that its disk would return after a crash.
namespace Kv.Core.Simulation

open System.Collections.Generic
open Kv.Core
open Kv.Core.Raft

/// Consecutive entries after a base, which is the snapshot that the log starts from.
[<Sealed>]
type MemberLog() =
    let entries = List<Entry>()
    let mutable baseIndex = 0UL<index>
    let mutable baseTerm = 0UL<term>

    /// The last index covered by that snapshot.
    member _.BaseIndex = baseIndex
    member _.LastIndex = baseIndex + LogIndex entries.Count

    /// Clears the log and starts it after this position.
    member _.Reset(index: LogIndex, term: Term) =
        entries.Clear()
        baseIndex <- index
        baseTerm <- term

    /// The entry at an index in (BaseIndex, LastIndex].
    member _.Item
        with get (index: LogIndex): Entry = entries[int (index - baseIndex - 1UL<index>)]

    /// The term at the base or after it; no value outside.
    member this.TermAt(index: LogIndex) : Term voption =
        if index = baseIndex then
            ValueSome baseTerm
        elif index < baseIndex || index > this.LastIndex then
            ValueNone
        else
            ValueSome this[index].Term

    /// True if the log contains the entry, or a snapshot covers it.
    member this.Holds(index: LogIndex, term: Term) : bool =
        index <= baseIndex || this.TermAt index = ValueSome term

    /// Appends entries and replaces everything from the first entry's index on. The first entry must directly
    /// follow the base or an existing entry.
    member _.Append(batch: Entry[], count: int) =
        if count > 0 then
            let keep = int (batch[0].Index - baseIndex - 1UL<index>)
            entries.RemoveRange(keep, entries.Count - keep)

            for i in 0 .. count - 1 do
                entries.Add batch[i]

    /// Moves the base forward and keeps the entries after it.
    member this.DropThrough(index: LogIndex) =
        match this.TermAt index with
        | ValueSome term ->
            entries.RemoveRange(0, int (index - baseIndex))
            baseIndex <- index
            baseTerm <- term
        | ValueNone -> ()

    /// The entries after this index, which must be in [BaseIndex, LastIndex].
    member _.After(index: LogIndex) : Entry[] =
        let skip = int (index - baseIndex)
        entries.GetRange(skip, entries.Count - skip).ToArray()
