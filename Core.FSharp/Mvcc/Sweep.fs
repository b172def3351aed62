// Removes rows that compaction made unreachable from memory, one slice at a time. It scans only the changes
// since the previous compaction: every row that became unreachable is either a tombstone among them or has a
// later change of its key among them. The cost therefore depends on the removed history, not on the size of
// the key space.
namespace Kv.Core.Mvcc

open System.Collections.Generic
open Kv.Core

[<Sealed>]
type private SweepRun(start: Keyspace, token: EditToken, removed: List<Revision>) =
    let compacted = start.CompactRevision
    let mutable keys = start.Keys
    let mutable history = start.History
    let mutable at = start.SweepFrom
    let mutable sizeBytes = start.SizeBytes
    let mutable memoryBytes = start.MemoryBytes
    let pages = PageWriter start.Pages
    let dropped = List<RowRef>()

    /// Removes up to `most` of the key's unreachable rows, oldest first; returns their number.
    let clean (key: KeySlice) (entry: KeyEntry) (dead: int) (most: int) : int =
        let count = min dead most

        if count > 0 then
            dropped.Clear()
            Versions.copyTo dropped count 0 entry

            for packed in dropped do
                let row = packed.Read()
                history <- history.Remove(token, RevisionKey row)
                removed.Add row.ModRevision
                pages.Release(packed.Page, row)
                sizeBytes <- sizeBytes - RowBytes.size row
                memoryBytes <- memoryBytes - RowBytes.memory row

            let left = Versions.dropOldest token count entry

            if left.IsEmpty then
                keys <- keys.Remove(token, key)
            else
                keys <- keys.Put(token, key, left)

        count

    /// Processes the key of the next change. Returns the number of rows visited or removed; 0 at the end.
    let step (most: int) : int =
        let mutable row = RowRef.None

        if not (history.TryCeiling(at, &row)) || row.ModRevision > compacted then
            at <- RevisionKey(compacted + 1L, 0L)
            0
        else
            let entry = KeyEntries.ofChange keys row
            let dead = Versions.deadCount entry compacted
            let count = clean row.Key entry dead most

            if count = dead then
                at <- RevisionKey(row.ModRevision, row.SubRevision + 1L)

            max 1 count

    member _.Run(rowsMax: int) : Keyspace =
        let mutable left = max 1 rowsMax

        while left > 0 && at.Main <= compacted do
            left <- left - step left

        {
            start with
                Keys = keys
                History = history
                Pages = pages.Seal()
                SweepFrom = at
                SizeBytes = sizeBytes
                MemoryBytes = memoryBytes
        }

[<RequireQualifiedAccess>]
module internal Sweep =
    /// Visits or removes up to `rowsMax` rows, and repacks about half as many. Returns the same object if
    /// nothing is left to do. Adds the revision of each removed row to `removed`.
    let slice (rowsMax: int) (removed: List<Revision>) (keyspace: Keyspace) : Keyspace =
        if keyspace.IsSwept && keyspace.Pages.Sparse.IsEmpty then
            keyspace
        else
            let token = EditToken()
            let repack = Repack(SweepRun(keyspace, token, removed).Run rowsMax, token)
            repack.EmptySparsePages(max 1 (rowsMax / 2))
            repack.Seal()
