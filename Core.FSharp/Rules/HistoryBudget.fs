// The space that the automatic retention allows for history: replaced values, deletions and comments.
namespace Kv.Core.Rules

open Kv.Core
open Kv.Core.Mvcc
open Kv.Core.Changes
open Kv.Core.Apply

[<AbstractClass; Sealed>]
type HistoryBudget private () =
    [<Literal>]
    static let BytesMax = 67_108_864L

    /// The history may take this fraction of the store's limit.
    [<Literal>]
    static let LimitShare = 10L

    /// The size of the value that a change has replaced or deleted; 0 if that is already compacted.
    static let replacedBytes (space: Keyspace) (change: RowRef) : int64 =
        if change.ModRevision <= space.CompactRevision || change.Read().Version = 1L then
            0L
        else
            let entry = KeyEntries.ofChange space.Keys change

            match (Versions.at entry (change.ModRevision - 1L)).ReadLive() with
            | null -> 0L
            | replaced -> RowBytes.size replaced

    /// Adds up the history from the newest revision backwards, so the work depends on the budget and not
    /// on the excess, and compacted rows that are still in memory do not count.
    static let search (data: StoreData) (budget: int64) : Revision =
        let space = data.Space
        use comments = (RevisionRecords.comments data.Records).GetEnumerator()
        let mutable hasComment = comments.MoveNext()
        let mutable position = space.History.Weight - 1
        let mutable change = RowRef.None
        let mutable hasChange = position >= 0 && space.History.TryAt(position, &change)
        let mutable kept = 0L
        let mutable target: Revision = 0L

        while target = 0L && hasChange && change.ModRevision >= space.CompactRevision do
            let revision = change.ModRevision
            let mutable replaced = 0L

            while hasComment && (let struct (freedAt, _) = comments.Current in freedAt > revision) do
                let struct (_, bytes) = comments.Current
                kept <- kept + bytes
                hasComment <- comments.MoveNext()

            while hasChange && change.ModRevision = revision do
                if change.IsTombstone then
                    kept <- kept + RowBytes.size (change.Read())

                replaced <- replaced + replacedBytes space change
                position <- position - 1
                hasChange <- position >= 0 && space.History.TryAt(position, &change)

            // A compaction at this revision frees the replaced values, but keeps its deletions and comment.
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
        if state.RowBytes - state.LiveBytes + state.Data.Records.CommentBytes <= budget then
            0L
        else
            search state.Data budget
