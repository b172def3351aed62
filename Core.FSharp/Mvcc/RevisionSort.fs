// Sorts all rows of a key space by revision, which every startup needs. A comparison sort would take longer
// than reading the log.
namespace Kv.Core.Mvcc

open System
open System.Collections.Generic
open System.Numerics
open Kv.Core

/// A row with its position. Sorting needs no access to its page, which would be a cache miss, and the garbage
/// collector finds no references in it.
[<Struct; NoEquality; NoComparison>]
type private SortItem = {
    /// The revision within its range in the upper bits, and the sub revision in the lower ones, as far as it fits.
    Position: uint64
    PageNumber: int
    KeyOffset: uint16
    /// The maximum stands for a longer key, which has a page of its own.
    KeyLength: uint16
}

/// The rows in a range of revisions. Its first chunk starts small, and the others are never copied.
[<Sealed>]
type private SortRange() =
    /// Chunks of this size are as large as pages, which can later use their memory.
    [<Literal>]
    static let ChunkItemsMax = 2_048

    let full = List<SortItem[]>()
    let mutable last = Array.Empty<SortItem>()
    let mutable used = 0

    member _.Count = full.Count * ChunkItemsMax + used

    member _.CopyTo(target: SortItem[]) : unit =
        for i in 0 .. full.Count - 1 do
            full[i].CopyTo(target, i * ChunkItemsMax)

        Array.Copy(last, 0, target, full.Count * ChunkItemsMax, used)

    member _.Add(item: SortItem) : unit =
        if used = ChunkItemsMax then
            full.Add last
            last <- GC.AllocateUninitializedArray ChunkItemsMax
            used <- 0
        elif used = last.Length then
            Array.Resize(&last, max 16 (2 * used))

        last[used] <- item
        used <- used + 1

/// Sorts one range after the other in the same arrays, which stay in the processor's cache.
[<Sealed>]
type private RadixSort() =
    [<Literal>]
    static let DigitMask = 0x7FFUL

    let places = Array.zeroCreate<int>(int DigitMask + 1)
    let mutable items = Array.Empty<SortItem>()
    let mutable spare = Array.Empty<SortItem>()

    /// Sorts the items by one digit of their positions; stable.
    member private _.ByDigit(count: int, shift: int) : unit =
        let source, target = items, spare
        Array.Clear places

        for i in 0 .. count - 1 do
            let digit = int ((source[i].Position >>> shift) &&& DigitMask)
            places[digit] <- places[digit] + 1

        let mutable next = 0

        for digit in 0 .. places.Length - 1 do
            next <- next + places[digit]
            places[digit] <- next - places[digit]

        for i in 0 .. count - 1 do
            let digit = int ((source[i].Position >>> shift) &&& DigitMask)
            target[places[digit]] <- source[i]
            places[digit] <- places[digit] + 1

        items <- target
        spare <- source

    /// Returns an array that starts with the sorted items. It is valid until the next call.
    member this.Sort(range: SortRange) : SortItem[] =
        if items.Length < range.Count then
            items <- GC.AllocateUninitializedArray(range.Count + range.Count / 8)
            spare <- GC.AllocateUninitializedArray items.Length

        range.CopyTo items
        let mutable differing = 0UL

        for i in 1 .. range.Count - 1 do
            differing <- differing ||| (items[i].Position ^^^ items[0].Position)

        while differing <> 0UL do
            let shift = BitOperations.TrailingZeroCount differing
            this.ByDigit(range.Count, shift)
            differing <- differing &&& ~~~(DigitMask <<< shift)

        items

type private HistoryBuilder = TreeBuilder<RevisionKey, RevisionKey, RowRef, HistoryOrder>

/// Collects rows up to the revision `last`, and builds their history. They are first distributed over ranges
/// of revisions, each of which can then be sorted within the processor's cache.
[<Sealed>]
type internal RevisionSort(last: Revision) =
    // At most 1,024 ranges of at least 256 revisions.
    let shift = max 8 (BitOperations.Log2(uint64 last) - 9)
    let ranges = Array.init (int (last >>> shift) + 1) (fun _ -> SortRange())
    let pages = List<RowPage>()

    let rowOf (item: SortItem) : RowRef =
        if item.KeyLength = UInt16.MaxValue then
            RowRef.At(pages[item.PageNumber], 0)
        else
            RowRef(pages[item.PageNumber], int item.KeyOffset, int item.KeyLength)

    /// Adds rows of one revision whose sub revisions did not fit into their items. Returns false if two are equal.
    let appendTied (history: HistoryBuilder) (items: SortItem[]) : bool =
        let rows = items |> Array.map rowOf |> Array.sortBy _.SubRevision
        Array.iter history.Add rows
        (Array.distinctBy (fun (row: RowRef) -> row.SubRevision) rows).Length = rows.Length

    /// Adds sorted items to the history. Returns false if two have the same position.
    member private _.Append(history: HistoryBuilder, items: SortItem[], count: int) : bool =
        let mutable start = 0
        let mutable isAscending = true

        for i in 1..count do
            if i = count || items[i].Position <> items[start].Position then
                if i - start = 1 then
                    history.Add(rowOf items[start])
                else
                    isAscending <- isAscending && appendTied history items[start .. i - 1]

                start <- i

        isAscending

    /// Adds a row, whose revision and sub revision must not be negative.
    member _.Add(row: RowRef) : unit =
        if
            pages.Count = 0
            || not (Object.ReferenceEquals(pages[pages.Count - 1], row.Page))
        then
            pages.Add row.Page

        let main = row.ModRevision
        let sub = min (uint64 row.SubRevision) (UInt64.MaxValue >>> shift)

        ranges[int (main >>> shift)].Add {
            Position = (uint64 main <<< (64 - shift)) ||| sub
            PageNumber = pages.Count - 1
            KeyOffset = Checked.uint16 row.KeyOffset
            KeyLength = uint16 (min row.KeyLength (int UInt16.MaxValue))
        }

    /// The history of the ranges from `first` to before `stop`; no value if two rows have the same position.
    member private this.Sort(first: int, stop: int) : HistoryBuilder voption =
        let history = HistoryBuilder()
        let radix = RadixSort()
        let mutable isAscending = true

        for i in first .. stop - 1 do
            isAscending <-
                isAscending && this.Append(history, radix.Sort ranges[i], ranges[i].Count)

            ranges[i] <- SortRange()

        if isAscending then ValueSome history else ValueNone

    /// The history; no value if two rows have the same position. Call it only once.
    member this.Build(fork: Fork) : HistoryTree voption =
        let sums = ranges |> Array.scan (fun sum range -> sum + range.Count) 0
        let middle = sums |> Array.findIndex (fun before -> before >= Array.last sums / 2)
        let halves = [| ValueNone; ValueNone |]
        let join = fork.Invoke(Action(fun () -> halves[0] <- this.Sort(0, middle)))
        halves[1] <- this.Sort(middle, ranges.Length)
        join.Invoke()

        match halves with
        | [| ValueSome older; ValueSome newer |] ->
            older.Append newer
            ValueSome(HistoryTree.Build older)
        | _ -> ValueNone
