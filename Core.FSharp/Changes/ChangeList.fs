// Lists the changes of an interval of keys: newest revision first, and in key order within a revision.
// Walking the history is cheap if the interval has changed recently, and merging the versions of its
// keys is cheap if it has few. Both are tried with a growing budget, so the cheaper one sets the cost.
namespace Kv.Core.Changes

open System
open System.Collections.Generic
open Kv.Core
open Kv.Core.Mvcc

/// Requests one page of changes.
[<Sealed; AllowNullLiteral>]
type ListRequest(key: ReadOnlyMemory<byte>, rangeEnd: ReadOnlyMemory<byte>) =
    member _.Key = key
    member _.RangeEnd = rangeEnd
    /// Both revisions are inclusive.
    member val MaxRevision: Revision = Int64.MaxValue with get, set
    member val MinRevision: Revision = 0L with get, set
    /// Lists only the revisions of the command that has made this revision; 0 for all commands.
    member val WholeChange: Revision = 0L with get, set
    /// Skips the changes of smaller keys in `MaxRevision`, which an earlier page has.
    member val FromKey = ReadOnlyMemory<byte>.Empty with get, set
    member val RevisionsMax = Int64.MaxValue with get, set
    /// Values do not count toward the size of the page.
    member val KeysOnly = false with get, set
    /// The approximate size of a page. Only a page with a single change can be larger.
    member val BytesMax = Int64.MaxValue with get, set

/// The change of one key. `Previous` is null if the key did not exist, or that version is compacted.
[<Struct; NoEquality; NoComparison>]
type KeyChange(row: Row, previous: Row) =
    member _.Row = row
    member _.Previous = previous

[<Sealed; AllowNullLiteral>]
type ChangePage internal (space: Keyspace, records: RevisionRecords, request: ListRequest) =
    /// The numbers and framing of a row, or of a revision, in a response.
    [<Literal>]
    static let OverheadBytes = 64L

    let changes = List<KeyChange>()
    let runs = List<RecordRun>()
    let finder = RecordFinder records
    let mutable bytes = 0L
    let mutable next: Row = null

    let sizeOf (row: Row) : int64 =
        if isNull row then
            0L
        elif request.KeysOnly then
            OverheadBytes + int64 row.Key.Length
        else
            OverheadBytes + int64 row.Key.Length + int64 row.ValueLength

    /// A character takes up to three bytes in UTF-8.
    let sizeOfRecord (author: Author) : int64 =
        OverheadBytes
        + 3L
          * int64 (author.User.Length + author.Principal.Length + author.Comment.Length)

    let previousOf (entry: KeyEntry) (row: RowRef) : Row =
        let before = Versions.at entry (row.ModRevision - 1L)

        if before.IsLive && Versions.isRetained entry before space.CompactRevision then
            before.Read()
        else
            null

    member _.Revision = space.Revision
    member _.CompactRevision = space.CompactRevision
    member _.Changes: IReadOnlyList<KeyChange> = changes
    /// The record of each revision in `Changes`, which is its `First`.
    member _.Records: IReadOnlyList<RecordRun> = runs
    /// The first change of the next page; null if this is the last page.
    member _.Next = next

    /// Adds the next change. Returns false if the page has ended before it.
    member internal _.TryAdd(entry: KeyEntry, row: RowRef) : bool =
        let isNew = runs.Count = 0 || runs[runs.Count - 1].First <> row.ModRevision

        if isNew && int64 runs.Count >= request.RevisionsMax then
            false
        else
            let change = KeyChange(row.Read(), previousOf entry row)
            bytes <- bytes + sizeOf change.Row + sizeOf change.Previous

            let record =
                if isNew then
                    finder.Find row.ModRevision
                else
                    runs[runs.Count - 1]

            if isNew then
                bytes <- bytes + sizeOfRecord record.Author

            if bytes > request.BytesMax && changes.Count > 0 then
                next <- change.Row
            else
                changes.Add change

                if isNew then
                    runs.Add { record with First = row.ModRevision }

            isNull next

/// Collects the keys of a scan, up to a maximum number.
[<Struct; NoEquality; NoComparison>]
type private EntryCollector(entries: List<KeyEntry>, countMax: int) =
    interface ITreeVisitor<KeyEntry> with
        member _.Visit entry =
            entries.Add entry
            entries.Count <= countMax

/// Collects the rows of a scan that are in an interval.
[<Struct; NoEquality; NoComparison>]
type private IntervalCollector(rows: List<RowRef>, range: KeyRange) =
    interface ITreeVisitor<RowRef> with
        member _.Visit row =
            if
                KeyOrder.compareSlices row.Key range.Lower >= 0
                && (not range.IsBounded || KeyOrder.compareSlices row.Key range.Upper < 0)
            then
                rows.Add row

            true

[<Sealed>]
type private ChangeSearch(space: Keyspace, records: RevisionRecords, request: ListRequest) =
    let range = KeyRange.Of(request.Key, request.RangeEnd)
    let fromKey = KeySlice.Of request.FromKey

    let whole =
        if request.WholeChange > 0L then
            WholeChange(records, space.CompactRevision, request.WholeChange)
        else
            null

    let newest =
        if isNull whole then
            min request.MaxRevision space.Revision
        else
            min (min request.MaxRevision space.Revision) (whole.FindLast())

    let first = if isNull whole then request.MinRevision else whole.First

    // Older revisions of an interval are incomplete. The oldest version of a single key is not.
    let oldest =
        if range.IsSingle then
            first
        else
            max first space.CompactRevision

    let isRequested (revision: Revision) : bool = isNull whole || whole.Contains revision

    let isListed (entry: KeyEntry) (row: RowRef) : bool =
        not row.IsNone
        && row.ModRevision >= oldest
        && Versions.isRetained entry row space.CompactRevision

    let isSkipped (row: RowRef) : bool =
        row.ModRevision = request.MaxRevision
        && KeyOrder.compareSlices row.Key fromKey < 0

    /// Returns false if the interval has more keys than the budget, including deleted ones.
    let tryCollect (entries: List<KeyEntry>) (budget: int) : bool =
        let mutable collector = EntryCollector(entries, budget)
        let mutable entry = Unchecked.defaultof<KeyEntry>

        if range.IsSingle then
            if space.Keys.TryFind(range.Lower, &entry) then
                entries.Add entry

            true
        elif not range.IsBounded then
            space.Keys.ScanFrom(range.Lower, false, &collector)
        else
            KeyOrder.compareSlices range.Lower range.Upper >= 0
            || space.Keys.ScanBetween(range.Lower, range.Upper, false, &collector)

    let merge (entries: List<KeyEntry>) : ChangePage =
        let page = ChangePage(space, records, request)
        // The position of each key that has more changes, by its next revision and then by key.
        let waiting = PriorityQueue<int, struct (Revision * int)>()

        let offer (position: int) (row: RowRef) =
            if isListed entries[position] row then
                waiting.Enqueue(position, struct (-row.ModRevision, position))

        for position in 0 .. entries.Count - 1 do
            match Versions.at entries[position] newest with
            | row when not row.IsNone && isSkipped row ->
                offer position (Versions.at entries[position] (newest - 1L))
            | row -> offer position row

        let mutable position = 0
        let mutable priority = struct (0L, 0)
        let mutable isOpen = true

        while isOpen && waiting.TryDequeue(&position, &priority) do
            let struct (negated, _) = priority
            let entry = entries[position]
            isOpen <- not (isRequested -negated) || page.TryAdd(entry, Versions.at entry -negated)
            offer position (Versions.at entry (-negated - 1L))

        page

    /// Adds the rows of one revision. Of a key that changed twice in it, only the last row counts.
    let addRevision (page: ChangePage) (rows: List<RowRef>) : bool =
        rows.RemoveAll(fun row -> isSkipped row) |> ignore
        rows.Sort(fun (left: RowRef) (right: RowRef) -> KeyOrder.compareSlices left.Key right.Key)

        rows.TrueForAll(fun row ->
            let entry = KeyEntries.ofChange space.Keys row

            not (row.Is(Versions.at entry row.ModRevision) && isListed entry row)
            || page.TryAdd(entry, row))

    /// Merges the versions of the keys; null if there are more keys than the budget.
    member _.ByKeys(budget: int) : ChangePage =
        let entries = List<KeyEntry>()
        if tryCollect entries budget then merge entries else null

    /// Walks the history backward; null if the page needs more rows than the budget.
    member _.ByHistory(budget: int) : ChangePage =
        let mutable page = ChangePage(space, records, request)
        let rows = List<RowRef>()
        let last = space.History.WeightBelow(RevisionKey.EndOf newest)
        let mutable stop = last
        let mutable row = RowRef.None
        let mutable isOpen = true

        while isOpen
              && stop > 0
              && space.History.TryAt(stop - 1, &row)
              && row.ModRevision >= oldest do
            let first = RevisionKey(row.ModRevision, 0L)
            stop <- space.History.WeightBelow first

            if last - stop > budget then
                page <- null
                isOpen <- false
            else
                let mutable collector = IntervalCollector(rows, range)
                rows.Clear()

                space.History.ScanBetween(
                    first,
                    RevisionKey.EndOf row.ModRevision,
                    false,
                    &collector
                )
                |> ignore

                isOpen <-
                    rows.Count = 0 || not (isRequested row.ModRevision) || addRevision page rows

        page

[<RequireQualifiedAccess>]
module internal ChangeList =
    [<Literal>]
    let private FirstBudget = 1_024

    let read (space: Keyspace) (records: RevisionRecords) (request: ListRequest) : ChangePage =
        let search = ChangeSearch(space, records, request)
        let mutable budget = FirstBudget
        let mutable page = search.ByKeys budget

        while isNull page do
            page <- search.ByHistory budget
            budget <- int (min (4L * int64 budget) (int64 Int32.MaxValue))

            if isNull page then
                page <- search.ByKeys budget

        page
