// Reads changes in revision order, for watches and exports.
namespace Kv.Core.Mvcc

open System.Collections.Generic
open Kv.Core

[<RequireQualifiedAccess>]
module internal Retained =
    /// True if compaction keeps the row. Other rows may still be in memory until they are removed.
    let isKept (space: Keyspace) (row: RowRef) : bool =
        row.ModRevision > space.CompactRevision
        || space.IsSwept
        || (let mutable entry = Unchecked.defaultof<KeyEntry>

            space.Keys.TryFind(row.Key, &entry)
            && Versions.isRetained entry row space.CompactRevision)

/// Collects whole revisions until there are enough rows.
[<Struct; NoEquality; NoComparison>]
type private HistoryVisitor =
    val Space: Keyspace
    val RowsMax: int
    val Into: List<Row>
    val mutable Taken: int
    val mutable Last: Revision
    /// The first revision not collected; 0 if all were.
    val mutable Next: Revision

    new(space, rowsMax, into) =
        {
            Space = space
            RowsMax = rowsMax
            Into = into
            Taken = 0
            Last = 0L
            Next = 0L
        }

    interface ITreeVisitor<RowRef> with
        member this.Visit row =
            if row.ModRevision <> this.Last && this.Taken >= this.RowsMax then
                this.Next <- row.ModRevision
                false
            else
                // At the compact revision itself, a row may already be unreachable because its key changed
                // twice in that transaction. Skip it whether or not it has been removed yet.
                if Retained.isKept this.Space row then
                    this.Into.Add(row.Read())
                    this.Taken <- this.Taken + 1
                    this.Last <- row.ModRevision

                true

/// Collects the rows that compaction keeps.
[<Struct; NoEquality; NoComparison>]
type private RetainedVisitor =
    val Space: Keyspace
    val RowsMax: int
    val Into: List<Row>

    new(space, rowsMax, into) =
        {
            Space = space
            RowsMax = rowsMax
            Into = into
        }

    interface ITreeVisitor<RowRef> with
        member this.Visit row =
            if Retained.isKept this.Space row then
                this.Into.Add(row.Read())

            this.Into.Count < this.RowsMax

[<RequireQualifiedAccess>]
module internal HistoryRead =
    /// Adds the retained rows after `after` (null: from the first on) to `into`, in revision order, until it
    /// holds `rowsMax`. Skips unreachable rows that are still in memory.
    let retained (space: Keyspace) (after: Row) (rowsMax: int) (into: List<Row>) : unit =
        let first =
            if isNull after then
                RevisionKey(0L, 0L)
            else
                RevisionKey(after.ModRevision, after.SubRevision + 1L)

        let mutable visitor = RetainedVisitor(space, rowsMax, into)
        space.History.ScanFrom(first, false, &visitor) |> ignore

    /// Adds the changes from `first` on to `into`, whole revisions only, until at least `rowsMax` rows were
    /// added. Returns the revision to continue from.
    let read (space: Keyspace) (first: Revision) (rowsMax: int) (into: List<Row>) : Revision =
        check "history.compacted" (first >= space.CompactRevision) "a read of compacted history"
        let mutable visitor = HistoryVisitor(space, max 1 rowsMax, into)
        let isComplete = space.History.ScanFrom(RevisionKey(first, 0L), false, &visitor)

        // Keep a start in the future: earlier changes must not be delivered.
        if isComplete then
            max first (space.Revision + 1L)
        else
            visitor.Next
