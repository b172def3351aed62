// The space that the automatic retention allows for history: replaced values, deletions and their comments.
namespace Kv.Core.Rules

open System
open System.Collections.Generic
open Kv.Core
open Kv.Core.Mvcc
open Kv.Core.Changes
open Kv.Core.Secrets
open Kv.Core.Apply

/// Counts each comment that a compaction can free, once. That excludes the comments of current values.
[<Sealed>]
type private CommentCounter(space: Keyspace, records: RevisionRecords) =
    let finder = RecordFinder records
    let seen = HashSet<Revision>()

    let isCurrent (row: RowRef) : bool =
        not row.IsTombstone
        && row.Is(Versions.newest (KeyEntries.ofChange space.Keys row))

    /// The bytes of the comment of a revision; 0 if they are already counted, or cannot be freed.
    member _.Take(revision: Revision) : int64 =
        if records.CommentBytes = 0L then
            0L
        else
            let struct (run, next) = finder.FindRun revision
            let bytes = RecordRuns.commentBytes run

            if
                bytes > 0L
                && seen.Add next
                && RecordSweep.firstRow space isCurrent next run.First = Int64.MaxValue
            then
                bytes
            else
                0L

[<AbstractClass; Sealed>]
type HistoryBudget private () =
    [<Literal>]
    static let BytesMax = 67_108_864L

    /// The history may take this fraction of the store's limit.
    [<Literal>]
    static let LimitShare = 10L

    /// The size of the value that a change has replaced or deleted, with its comment and its secret; 0 if
    /// that value is already compacted.
    static let replacedBytes (data: StoreData) (comments: CommentCounter) (change: RowRef) : int64 =
        let space = data.Space

        if change.ModRevision <= space.CompactRevision || change.Read().Version = 1L then
            0L
        else
            let entry = KeyEntries.ofChange space.Keys change

            match (Versions.at entry (change.ModRevision - 1L)).ReadLive() with
            | null -> 0L
            | replaced ->
                let bytes = RowBytes.size replaced + comments.Take replaced.ModRevision

                match SecretTable.find (SecretReference.IdIn replaced) data.Secrets with
                | null -> bytes
                | version -> bytes + SecretTable.sizeOf version

    /// Adds up the history from the newest revision backwards, so the work depends on the budget and not
    /// on the excess, and compacted rows that are still in memory do not count. A comment counts with
    /// the last of its rows that a compaction removes, which is the first that the search finds.
    static let search (data: StoreData) (budget: int64) : Revision =
        let space = data.Space
        let comments = CommentCounter(space, data.Records)
        let mutable position = space.History.Weight - 1
        let mutable change = RowRef.None
        let mutable hasChange = position >= 0 && space.History.TryAt(position, &change)
        let mutable kept = 0L
        let mutable target: Revision = 0L

        while target = 0L && hasChange && change.ModRevision >= space.CompactRevision do
            let revision = change.ModRevision
            let mutable replaced = 0L

            while hasChange && change.ModRevision = revision do
                if change.IsTombstone then
                    kept <- kept + RowBytes.size (change.Read()) + comments.Take revision

                replaced <- replaced + replacedBytes data comments change
                position <- position - 1
                hasChange <- position >= 0 && space.History.TryAt(position, &change)

            // A compaction at this revision frees the replaced values, but keeps its deletions.
            if kept > budget then
                target <- min (revision + 1L) space.Revision
            elif kept + replaced > budget then
                target <- revision

            kept <- kept + replaced

        target

    /// The budget in a store with this limit; `limitBytes` is 0 if the store has none.
    static member For(limitBytes: int64) : int64 =
        if limitBytes > 0L then
            min BytesMax (limitBytes / LimitShare)
        else
            BytesMax

    /// The lowest compact revision at which the history fits into the budget; 0 if it already fits.
    static member RevisionToFit(state: StoreState, budget: int64) : Revision =
        let others = state.Data.Records.CommentBytes + state.Secrets.Bytes

        if state.RowBytes - state.LiveBytes + others <= budget then
            0L
        else
            search state.Data budget
