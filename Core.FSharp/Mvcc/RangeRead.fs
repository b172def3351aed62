// Reads an interval at a revision, with filters, order and limit. Reads at the newest revision are fast: they
// visit only live keys, and count them as the difference of two ranks.
namespace Kv.Core.Mvcc

open System
open Kv.Core

/// The revision filters of a request. 0 means unset; bounds are inclusive.
[<Struct; NoEquality; NoComparison>]
type private RevisionFilter =
    val MinMod: Revision
    val MaxMod: Revision
    val MinCreate: Revision
    val MaxCreate: Revision

    new(request: RangeRequest) =
        {
            MinMod = request.MinModRevision
            MaxMod = request.MaxModRevision
            MinCreate = request.MinCreateRevision
            MaxCreate = request.MaxCreateRevision
        }

    member this.IsSet =
        this.MinMod <> 0L
        || this.MaxMod <> 0L
        || this.MinCreate <> 0L
        || this.MaxCreate <> 0L

    member this.Passes(row: Row) =
        (this.MinMod = 0L || row.ModRevision >= this.MinMod)
        && (this.MaxMod = 0L || row.ModRevision <= this.MaxMod)
        && (this.MinCreate = 0L || row.CreateRevision >= this.MinCreate)
        && (this.MaxCreate = 0L || row.CreateRevision <= this.MaxCreate)

/// Collects the rows of live keys that pass the filter, and counts the live keys.
[<Struct; NoEquality; NoComparison>]
type private RangeVisitor =
    val Filter: RevisionFilter
    val IsFiltered: bool
    /// The revision to read; `Int64.MaxValue` is the newest.
    val At: Revision
    val RowsMax: int
    /// Continue counting after enough rows have been collected.
    val CountsAll: bool
    val mutable Rows: Row[]
    val mutable Length: int
    val mutable Count: int64

    new(filter: RevisionFilter, at, rowsMax, countsAll, capacity: int) =
        {
            Filter = filter
            IsFiltered = filter.IsSet
            At = at
            RowsMax = rowsMax
            CountsAll = countsAll
            Rows =
                (if capacity = 0 then
                     Array.Empty<Row>()
                 else
                     Array.zeroCreate<Row> capacity)
            Length = 0
            Count = 0L
        }

    member this.Take(row: Row) : unit =
        if this.Length = this.Rows.Length then
            let mutable rows = this.Rows
            Array.Resize(&rows, max 8 (this.Length * 2))
            this.Rows <- rows

        this.Rows[this.Length] <- row
        this.Length <- this.Length + 1

    interface ITreeVisitor<KeyEntry> with
        member this.Visit entry =
            let packed = Versions.at entry this.At

            if packed.IsLive then
                this.Count <- this.Count + 1L

                if this.Length < this.RowsMax then
                    let row = packed.Read()

                    if not this.IsFiltered || this.Filter.Passes row then
                        this.Take row

            this.CountsAll || this.Length < this.RowsMax

/// Measures the rows that a `RangeVisitor` would collect.
[<Struct; NoEquality; NoComparison>]
type private CostVisitor =
    val Filter: RevisionFilter
    val At: Revision
    val RowsMax: int
    val mutable Length: int
    val mutable ValueBytes: int64
    val mutable DiskBytes: int64
    val mutable Largest: int

    new(filter, at, rowsMax) =
        {
            Filter = filter
            At = at
            RowsMax = rowsMax
            Length = 0
            ValueBytes = 0L
            DiskBytes = 0L
            Largest = 0
        }

    interface ITreeVisitor<KeyEntry> with
        member this.Visit entry =
            let row = (Versions.at entry this.At).ReadLive()

            if not (isNull row) && this.Filter.Passes row then
                this.Length <- this.Length + 1
                this.ValueBytes <- this.ValueBytes + int64 row.ValueLength
                this.Largest <- max this.Largest row.ValueLength

                if not (isNull row.Place) then
                    this.DiskBytes <- this.DiskBytes + int64 row.ValueLength

            this.Length < this.RowsMax

/// Visits the changes after a revision, and counts how many more keys an interval had then.
[<Struct; NoEquality; NoComparison>]
type private UndoVisitor =
    val Keys: KeyTree
    val Range: KeyRange
    val At: Revision
    val mutable Surplus: int

    new(keys, range, at) =
        {
            Keys = keys
            Range = range
            At = at
            Surplus = 0
        }

    interface ITreeVisitor<RowRef> with
        member this.Visit row =
            if
                KeyOrder.compareSlices row.Key this.Range.Lower >= 0
                && (not this.Range.IsBounded || KeyOrder.compareSlices row.Key this.Range.Upper < 0)
            then
                let entry = KeyEntries.ofChange this.Keys row
                let isLast = (RevisionKey row).CompareTo(RevisionKey(Versions.newest entry)) = 0

                if isLast && row.IsLive <> (Versions.at entry this.At).IsLive then
                    this.Surplus <- this.Surplus + (if row.IsLive then -1 else 1)

            true

[<RequireQualifiedAccess>]
module internal RangeRead =
    /// Undoing a change costs about as much as visiting this many keys.
    [<Literal>]
    let private KeysPerChange = 4

    /// A read of up to this many rows is not worth measuring first.
    [<Literal>]
    let private ImmediateRowsMax = 16_384

    let private scan
        (view: KeyspaceView)
        (range: KeyRange)
        (isBackward: bool)
        (isNewest: bool)
        (visitor: byref<'Visitor>)
        : unit =
        if range.IsBounded then
            // An end that is not above the start makes the interval empty; it is not an error.
            if MemoryExtensions.SequenceCompareTo(range.Lower.Span, range.Upper.Span) < 0 then
                if isBackward then
                    view.Keys.ScanBackBetween(range.Lower, range.Upper, isNewest, &visitor)
                    |> ignore
                else
                    view.Keys.ScanBetween(range.Lower, range.Upper, isNewest, &visitor) |> ignore
        elif isBackward then
            view.Keys.ScanBackFrom(range.Lower, isNewest, &visitor) |> ignore
        else
            view.Keys.ScanFrom(range.Lower, isNewest, &visitor) |> ignore

    /// Counts the keys at a revision from the present number and the changes since, so that each page of a list
    /// need not visit all remaining keys. Returns nothing if that visit is cheaper.
    let private tryCount (view: KeyspaceView) (range: KeyRange) (at: Revision) : int voption =
        let present = view.Count range
        let since = RevisionKey.EndOf at

        if at = view.Revision then
            ValueSome present
        elif view.History.Weight - view.History.WeightBelow since > present / KeysPerChange then
            ValueNone
        else
            let mutable visitor = UndoVisitor(view.Keys, range, at)
            view.History.ScanFrom(since, false, &visitor) |> ignore
            ValueSome(present + visitor.Surplus)

    /// Sorts rows that are in key order. Those with equal sort values stay so, which makes the result the same
    /// on all members.
    let private sorted (rows: Row[]) (target: SortTarget) (isDescending: bool) : Row[] =
        let by (number: Row -> int64) =
            Comparison<int>(fun a b -> (number rows[a]).CompareTo(number rows[b]))

        let comparison =
            match target with
            | SortTarget.Version -> by _.Version
            | SortTarget.Create -> by _.CreateRevision
            | SortTarget.Mod -> by _.ModRevision
            | SortTarget.Value ->
                Comparison<int>(fun a b ->
                    MemoryExtensions.SequenceCompareTo(
                        rows[a].ValueInMemory.Span,
                        rows[b].ValueInMemory.Span
                    ))
            | _ -> Comparison<int>(fun a b -> a - b)

        let order = Array.init rows.Length id

        Array.Sort(
            order,
            Comparison<int>(fun a b ->
                match comparison.Invoke(a, b) with
                | 0 -> a - b
                | result -> if isDescending then -result else result)
        )

        order |> Array.map (fun i -> rows[i])

    let private rowsMaxOf (request: RangeRequest) : int =
        // The scan is in key order. Any other order needs all rows before the limit applies, and so does a
        // filter with another sort target, even if no order is set.
        let isSorted =
            request.SortTarget <> SortTarget.Key
            && (request.SortOrder <> SortOrder.None || (RevisionFilter request).IsSet)

        // One extra row shows whether there are more.
        if isSorted || request.Limit <= 0L || request.Limit >= int64 Int32.MaxValue then
            Int32.MaxValue
        else
            int request.Limit + 1

    let private isBackward (request: RangeRequest) : bool =
        request.SortTarget = SortTarget.Key && request.SortOrder = SortOrder.Descend

    let private trimmed (visitor: RangeVisitor) : Row[] =
        if visitor.Length = visitor.Rows.Length then
            visitor.Rows
        else
            Array.sub visitor.Rows 0 visitor.Length

    let private readRows
        (view: KeyspaceView)
        (request: RangeRequest)
        (range: KeyRange)
        (at: Revision)
        =
        let filter = RevisionFilter request
        let isNewest = at = view.Revision
        let rowsMax = rowsMaxOf request

        let counted =
            if isNewest || rowsMax < Int32.MaxValue then
                tryCount view range at
            else
                ValueNone

        let known = defaultValueArg counted 0
        let capacity = if filter.IsSet then 0 else min known rowsMax
        let revision = if isNewest then Int64.MaxValue else at

        let mutable visitor =
            RangeVisitor(filter, revision, rowsMax, counted.IsNone, capacity)

        scan view range (isBackward request) isNewest &visitor

        let count = if counted.IsSome then int64 known else visitor.Count
        let found = trimmed visitor
        let more = request.Limit > 0L && found.LongLength > request.Limit
        let length = if more then int request.Limit else found.Length
        let isDescending = request.SortOrder = SortOrder.Descend

        // If the request has a sort target but no order, sort the rows left by the limit.
        if
            request.SortTarget = SortTarget.Value
            && found |> Array.exists (fun row -> not (isNull row.Place))
        then
            RangeReply(view.Revision, null, count, more, ValueSort(found, isDescending, length))
        else
            let rows =
                if request.SortTarget = SortTarget.Key then
                    found
                else
                    sorted found request.SortTarget isDescending

            RangeReply(view.Revision, (if more then Array.sub rows 0 length else rows), count, more)

    let private measure
        (view: KeyspaceView)
        (request: RangeRequest)
        (range: KeyRange)
        (at: Revision)
        : RangeCost =
        let mutable visitor = CostVisitor(RevisionFilter request, at, rowsMaxOf request)
        scan view range (isBackward request) (at = view.Revision) &visitor
        let found, largest = int64 visitor.Length, int64 visitor.Largest

        let returned =
            if request.KeysOnly then 0L
            elif request.Limit > 0L then min found request.Limit
            else found

        {
            RowCount = visitor.Length
            ValueBytes = min visitor.ValueBytes (returned * largest)
            DiskBytes = max 0L (visitor.DiskBytes - (found - returned) * largest)
            SortsValues = request.SortTarget = SortTarget.Value
        }

    let private defer
        (view: KeyspaceView)
        (request: RangeRequest)
        (range: KeyRange)
        (at: Revision)
        =
        let reply = RangeReply(view.Revision, null, 0L, false)
        reply.Defer(lazy (measure view request range at), fun () -> readRows view request range at)
        reply

    let private readCount
        (view: KeyspaceView)
        (request: RangeRequest)
        (range: KeyRange)
        (at: Revision)
        =
        match tryCount view range at with
        | ValueSome count -> RangeReply(view.Revision, Array.Empty<Row>(), int64 count, false)
        | ValueNone ->
            let mutable visitor = RangeVisitor(RevisionFilter request, at, 0, true, 0)
            scan view range false false &visitor
            RangeReply(view.Revision, Array.Empty<Row>(), visitor.Count, false)

    /// The most common read: one key, with one lookup.
    let private readSingle
        (view: KeyspaceView)
        (request: RangeRequest)
        (key: KeySlice)
        (at: Revision)
        =
        let row =
            if at = view.Revision then
                view.Newest key
            else
                view.At(key, at)

        let count = if isNull row then 0L else 1L

        if isNull row || request.CountOnly || not ((RevisionFilter request).Passes row) then
            RangeReply(view.Revision, Array.Empty<Row>(), count, false)
        else
            RangeReply(view.Revision, [| row |], count, false)

    let private readUpTo
        (immediateMax: int)
        (view: KeyspaceView)
        (request: RangeRequest)
        : struct (StoreError * RangeReply) =
        let at =
            if request.Revision <= 0L then
                view.Revision
            else
                request.Revision

        if at > view.Revision then
            struct (StoreError.FutureRevision, null)
        elif at < view.CompactRevision then
            struct (StoreError.Compacted, null)
        else
            let range = KeyRange.Of(request.Key, request.RangeEnd)

            let reply =
                if range.IsSingle then
                    readSingle view request range.Lower at
                elif request.CountOnly then
                    readCount view request range at
                elif
                    rowsMaxOf request <= immediateMax
                    || (at = view.Revision && view.Count range <= immediateMax)
                then
                    readRows view request range at
                else
                    defer view request range at

            reply.KeysOnly <- request.KeysOnly
            struct (StoreError.None, reply)

    /// Reads an interval. On an error, the reply is null.
    let read (view: KeyspaceView) (request: RangeRequest) : struct (StoreError * RangeReply) =
        readUpTo ImmediateRowsMax view request

    /// Reads a checked interval of a transaction, which can have thousands of them. The view must not change
    /// until the reply has been read.
    let readInTxn (view: KeyspaceView) (request: RangeRequest) : RangeReply =
        let struct (error, reply) = readUpTo 2 view request
        check "txn.range" (error = StoreError.None) "a checked range failed"
        reply

    /// The newest rows of the live keys in an interval, in key order.
    let living (view: KeyspaceView) (range: KeyRange) : Row[] =
        if range.IsSingle then
            match view.Newest range.Lower with
            | null -> Array.Empty<Row>()
            | row -> [| row |]
        else
            let mutable visitor =
                RangeVisitor(
                    Unchecked.defaultof<RevisionFilter>,
                    Int64.MaxValue,
                    Int32.MaxValue,
                    false,
                    view.Count range
                )

            scan view range false true &visitor
            trimmed visitor
