// Moves rows to other pages: when their values have moved to a file, and when their page is mostly empty.
// Readers cannot tell the result from the key space before.
namespace Kv.Core.Mvcc

open System.Collections.Generic
open Kv.Core

[<Sealed>]
type internal Repack(start: Keyspace, token: EditToken) =
    /// Looking at this many rows costs about as much as moving one.
    [<Literal>]
    static let VisitsPerMove = 8

    let pages = PageWriter start.Pages
    let mutable keys = start.Keys
    let mutable history = start.History

    let put (entry: KeyEntry) (row: Row) : unit =
        let packed = pages.Add row
        history <- history.Put(token, RevisionKey packed, packed)
        keys <- keys.Put(token, packed.Key, Versions.replace token packed entry)

    /// Moves the reachable rows out of a page; the sweep removes the others. Returns the cost in moves.
    let empty (page: RowPage) : int =
        let mutable offset = if page.LiveBytes > 0 then 0 else page.Length
        let mutable visits = VisitsPerMove

        while offset < page.Length do
            let packed = RowRef.At(page, offset)
            let row = packed.Read()
            let mutable present = RowRef.None
            offset <- offset + RowRef.SizeOf row
            visits <- visits + 1

            if history.TryFind(RevisionKey packed, &present) && present.Is packed then
                let entry = KeyEntries.ofChange keys packed

                if Versions.isRetained entry packed start.CompactRevision then
                    pages.Release(page, row)
                    put entry row
                    visits <- visits + VisitsPerMove

        visits / VisitsPerMove

    /// Replaces rows by equal ones whose values are somewhere else. Skips those that have been removed.
    member _.Replace(rows: IReadOnlyList<Row>) : unit =
        for row in rows do
            let mutable present = RowRef.None

            if history.TryFind(RevisionKey(row.ModRevision, row.SubRevision), &present) then
                pages.Release(present.Page, present.Read())
                put (KeyEntries.ofChange keys present) row

    /// Empties sparse pages until about `rowsMax` rows have moved.
    member _.EmptySparsePages(rowsMax: int) : unit =
        let mutable left = rowsMax

        while left > 0 do
            left <-
                match pages.TakeSparse() with
                | null -> 0
                | page -> left - empty page

    member _.Seal() : Keyspace = {
        start with
            Keys = keys
            History = history
            Pages = pages.Seal()
    }
