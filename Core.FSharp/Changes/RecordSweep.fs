// A record lasts as long as a row of its revision. So the records follow the removal of compacted rows,
// slice by slice, and the cost depends on the removed history and not on the number of keys.
namespace Kv.Core.Changes

open System
open System.Collections.Generic
open Kv.Core
open Kv.Core.Mvcc

/// Finds the revision of the first selected row of a scan.
[<Struct; NoEquality; NoComparison>]
type private FirstRow =
    val IsSelected: RowRef -> bool
    val mutable Revision: Revision

    new(isSelected) =
        {
            IsSelected = isSelected
            Revision = Int64.MaxValue
        }

    interface ITreeVisitor<RowRef> with
        member this.Visit row =
            if this.IsSelected row then
                this.Revision <- row.ModRevision

            this.Revision = Int64.MaxValue

[<RequireQualifiedAccess>]
module internal RecordSweep =
    /// The first revision in [`first`, `stop`) with a selected row; the largest number if there is none.
    let firstRow (space: Keyspace) (isSelected: RowRef -> bool) (stop: Revision) (first: Revision) =
        let mutable visitor = FirstRow isSelected

        if first < stop then
            space.History.ScanBetween(
                RevisionKey(first, 0L),
                RevisionKey(stop, 0L),
                false,
                &visitor
            )
            |> ignore

        visitor.Revision

    /// Raises the floor to `stop`, and appends the runs from `first` on that have a row to `start`.
    let private keep
        (nextRow: Revision -> Revision)
        (first: Revision)
        (stop: Revision)
        (start: KeptRuns)
        (records: RevisionRecords)
        : RevisionRecords =
        let token = EditToken()
        let finder = RecordFinder records
        let mutable kept = start
        let mutable revision = nextRow first

        while revision < stop do
            let struct (run, next) = finder.FindRun revision
            kept <- KeptRuns.append token { run with First = revision } kept
            revision <- nextRow next

        {
            RevisionRecords.compact stop records with
                Kept = kept
        }

    /// The records after a slice of the sweep, which has removed rows of these revisions.
    let follow (space: Keyspace) (removed: List<Revision>) (records: RevisionRecords) =
        let token = EditToken()
        let anyRowBefore = firstRow space (fun _ -> true)
        let nextKeptRow = anyRowBefore records.Floor
        let mutable kept = records.Kept

        for revision in removed do
            if revision < records.Floor then
                kept <- KeptRuns.release token nextKeptRow revision kept

        let swept = min space.SweepFrom.Main space.CompactRevision
        keep (anyRowBefore swept) records.Floor swept kept records

    /// The records as they are when the sweep has ended, so the result does not depend on its progress.
    let finish (space: Keyspace) (records: RevisionRecords) : RevisionRecords =
        let stop = space.CompactRevision

        if space.IsSwept && records.Floor >= stop then
            records
        else
            keep (firstRow space (Retained.isKept space) stop) 0L stop KeptRuns.empty records
