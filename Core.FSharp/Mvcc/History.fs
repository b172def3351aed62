// The changes in revision order: the position of a change, and the tree of rows sorted by it.
namespace Kv.Core.Mvcc

open System
open Kv.Core

/// The position of a change: the revision of its transaction, then its position within the transaction.
[<Struct; NoEquality; NoComparison>]
type internal RevisionKey =
    val Main: Revision
    val Sub: int64
    new(main, sub) = { Main = main; Sub = sub }

    new(row: Row) =
        {
            Main = row.ModRevision
            Sub = row.SubRevision
        }

    new(row: RowRef) =
        {
            Main = row.ModRevision
            Sub = row.SubRevision
        }

    /// The position after every change of revision `main`.
    static member EndOf(main: Revision) = RevisionKey(main, Int64.MaxValue)

    member this.CompareTo(other: RevisionKey) : int =
        if this.Main <> other.Main then
            this.Main.CompareTo other.Main
        else
            this.Sub.CompareTo other.Sub

[<Struct; NoEquality; NoComparison>]
type internal HistoryOrder =
    interface ITreeOrder<RevisionKey, RevisionKey, RowRef> with
        member _.KeyOf row = RevisionKey row
        member _.Compare(probe, key) = probe.CompareTo key

        member _.CompareItem(probe, row) =
            match probe.Main.CompareTo row.ModRevision with
            | 0 -> probe.Sub.CompareTo row.SubRevision
            | order -> order

        member _.Guess(_, _, _) = -1
        member _.Weight _ = 1

/// Rows sorted by (main, sub) revision. The weight is the number of rows.
type internal HistoryTree = SortedTree<RevisionKey, RevisionKey, RowRef, HistoryOrder>

/// Collects the rows of a scan in a list, up to a maximum number.
[<Struct; NoEquality; NoComparison>]
type internal RowCollector =
    val Rows: Collections.Generic.List<RowRef>
    val RowsMax: int
    new(rows, rowsMax) = { Rows = rows; RowsMax = rowsMax }

    interface ITreeVisitor<RowRef> with
        member this.Visit row =
            this.Rows.Add row
            this.Rows.Count < this.RowsMax
