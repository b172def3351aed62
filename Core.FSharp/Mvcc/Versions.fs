// The retained versions of one key, oldest first. Most keys have one version, so the representation grows
// with their number: the row itself, then a small array, then a tree. Only this file depends on it.
namespace Kv.Core.Mvcc

open System
open System.Collections.Generic
open Kv.Core

/// The versions of a key that has many.
[<Sealed; AllowNullLiteral>]
type private VersionTree(tree: HistoryTree, newest: RowRef) =
    member _.Tree = tree
    member _.Newest = newest

/// A key with its versions. The default value has none.
[<Struct; NoEquality; NoComparison>]
type internal KeyEntry =
    /// The page of the only version, an array of `RowRef`, or a `VersionTree`.
    val Holder: obj
    val private keyLength: int
    /// Fits, because a page of more than 32 KiB has only one row.
    val private keyOffset: uint16
    /// A hash of the key.
    val Hash: uint16

    private new(holder: obj, keyOffset, keyLength, hash) =
        {
            Holder = holder
            keyLength = keyLength
            keyOffset = keyOffset
            Hash = hash
        }

    new(only: RowRef) =
        KeyEntry(only.Page, Checked.uint16 only.KeyOffset, only.KeyLength, KeyEntry.HashOf only.Key)

    static member HashOf(key: KeySlice) : uint16 = uint16 (Crc32C.Append(0u, key.Span))

    member this.IsEmpty = isNull this.Holder

    /// The same key with several versions.
    member this.With(several: obj) : KeyEntry = KeyEntry(several, 0us, 0, this.Hash)

    member this.OnlyIn(page: RowPage) : RowRef =
        RowRef(page, int this.keyOffset, this.keyLength)

[<RequireQualifiedAccess>]
module internal Versions =
    /// Maximum number of versions in an array, because appending copies it.
    [<Literal>]
    let private ArrayMax = 32

    /// A tree that shrinks to this size becomes an array again.
    [<Literal>]
    let private TreeMin = 16

    let private treeOf (entry: KeyEntry) : HistoryTree = (entry.Holder :?> VersionTree).Tree

    let private withTree (entry: KeyEntry) (tree: HistoryTree) : KeyEntry =
        let mutable newest = RowRef.None
        tree.TryLast(&newest) |> ignore
        entry.With(VersionTree(tree, newest))

    /// The newest version; a tombstone if the key is deleted.
    let newest (entry: KeyEntry) : RowRef =
        match entry.Holder with
        | :? RowPage as page -> entry.OnlyIn page
        | :? VersionTree as many -> many.Newest
        | holder ->
            let rows = holder :?> RowRef[]
            rows[rows.Length - 1]

    let count (entry: KeyEntry) : int =
        match entry.Holder with
        | :? RowPage -> 1
        | :? (RowRef[]) as rows -> rows.Length
        | _ -> (treeOf entry).Weight

    /// Number of rows in the array at or before `revision`.
    let private countAt (rows: RowRef[]) (revision: Revision) : int =
        let mutable low = 0
        let mutable high = rows.Length

        while low < high do
            let middle = (low + high) >>> 1

            if rows[middle].ModRevision <= revision then
                low <- middle + 1
            else
                high <- middle

        low

    /// The newest version at or before `revision`, which may be a tombstone; no row if there is none.
    let at (entry: KeyEntry) (revision: Revision) : RowRef =
        let mutable row = newest entry

        if row.ModRevision > revision then
            row <- RowRef.None

            match entry.Holder with
            | :? RowPage -> ()
            | :? (RowRef[]) as rows ->
                let known = countAt rows revision

                if known > 0 then
                    row <- rows[known - 1]
            | _ -> (treeOf entry).TryFloor(RevisionKey.EndOf revision, &row) |> ignore

        row

    /// Replaces the versions by rows in ascending order. Keeps the array.
    let withRows (entry: KeyEntry) (rows: RowRef[]) : KeyEntry =
        if rows.Length = 0 then Unchecked.defaultof<KeyEntry>
        elif rows.Length = 1 then KeyEntry rows[0]
        elif rows.Length <= ArrayMax then entry.With rows
        else withTree entry (HistoryTree.Build(rows, rows.Length))

    /// The same versions, in a new array if they are in one.
    let copy (entry: KeyEntry) : KeyEntry =
        match entry.Holder with
        | :? RowPage
        | :? VersionTree -> entry
        | holder -> entry.With(Array.copy (holder :?> RowRef[]))

    /// Appends a version, which must be newer than all others.
    let append (token: EditToken) (row: RowRef) (entry: KeyEntry) : KeyEntry =
        match entry.Holder with
        | :? RowPage as page -> entry.With [| entry.OnlyIn page; row |]
        | :? (RowRef[]) as rows ->
            let longer = Array.zeroCreate<RowRef>(rows.Length + 1)
            Array.Copy(rows, longer, rows.Length)
            longer[rows.Length] <- row
            withRows entry longer
        | _ -> entry.With(VersionTree((treeOf entry).Put(token, RevisionKey row, row), row))

    /// Replaces the version at the same position in the history.
    let replace (token: EditToken) (row: RowRef) (entry: KeyEntry) : KeyEntry =
        match entry.Holder with
        | :? RowPage -> KeyEntry row
        | :? (RowRef[]) as rows ->
            // A transaction can change a key more than once.
            let mutable i = countAt rows row.ModRevision - 1

            while rows[i].SubRevision <> row.SubRevision do
                i <- i - 1

            entry.With(Array.updateAt i row rows)
        | _ -> withTree entry ((treeOf entry).Put(token, RevisionKey row, row))

    /// The number of versions that compaction at `compacted` makes unreachable: all before the newest one at
    /// or before `compacted`, and also that one if it is an older tombstone.
    let deadCount (entry: KeyEntry) (compacted: Revision) : int =
        let last = at entry compacted

        if last.IsNone then
            0
        else
            let alive = not last.IsTombstone || last.ModRevision = compacted

            let before =
                match entry.Holder with
                | :? RowPage -> 0
                | :? (RowRef[]) as rows -> countAt rows compacted - 1
                | _ -> (treeOf entry).WeightBelow(RevisionKey last)

            if alive then before else before + 1

    /// True if compaction at `compacted` keeps this version.
    let isRetained (entry: KeyEntry) (row: RowRef) (compacted: Revision) : bool =
        row.ModRevision > compacted
        || (row.Is(at entry compacted)
            && (not row.IsTombstone || row.ModRevision = compacted))

    /// Adds the versions from index `first` (0: the oldest) on to `into`, until it holds `rowsMax`.
    let copyTo (into: List<RowRef>) (rowsMax: int) (first: int) (entry: KeyEntry) : unit =
        match entry.Holder with
        | :? RowPage as page ->
            if first = 0 && into.Count < rowsMax then
                into.Add(entry.OnlyIn page)
        | :? (RowRef[]) as rows ->
            let mutable i = first

            while i < rows.Length && into.Count < rowsMax do
                into.Add rows[i]
                i <- i + 1
        | _ ->
            let tree = treeOf entry
            let mutable row = RowRef.None

            if first < tree.Weight && into.Count < rowsMax then
                tree.TryAt(first, &row) |> ignore
                let mutable collector = RowCollector(into, rowsMax)
                tree.ScanFrom(RevisionKey row, false, &collector) |> ignore

    /// Removes the `count` oldest versions, at least one.
    let dropOldest (token: EditToken) (count: int) (entry: KeyEntry) : KeyEntry =
        match entry.Holder with
        | :? RowPage -> withRows entry [||]
        | :? (RowRef[]) as rows -> withRows entry rows[count..]
        | _ ->
            let mutable tree = treeOf entry
            let mutable row = RowRef.None

            for _ in 1..count do
                tree.TryAt(0, &row) |> ignore
                tree <- tree.Remove(token, RevisionKey row)

            if tree.Weight > TreeMin then
                withTree entry tree
            else
                withRows entry (tree.ToArray())
