// Sorts all rows of a key space by revision, which every startup needs. A comparison sort would take longer
// than reading the log.
namespace Kv.Core.Mvcc

open System
open System.Collections.Generic
open System.Numerics
open System.Runtime.CompilerServices
open Kv.Core

[<RequireQualifiedAccess>]
module private RadixSort =
    [<Literal>]
    let private DigitBits = 11

    [<Literal>]
    let private DigitMask = 0x7FFL

    /// Sorts `order` (positions in `keys`) by one digit of the keys; stable.
    [<MethodImpl(MethodImplOptions.AggressiveOptimization)>]
    let private byDigit (keys: int64[]) (shift: int) (order: int[]) : int[] =
        let places = Array.zeroCreate<int>(1 <<< DigitBits)

        for key in keys do
            let digit = int ((key >>> shift) &&& DigitMask)
            places[digit] <- places[digit] + 1

        let mutable next = 0

        for digit in 0 .. places.Length - 1 do
            let count = places[digit]
            places[digit] <- next
            next <- next + count

        let sorted = Array.zeroCreate<int> order.Length

        for position in order do
            let digit = int ((keys[position] >>> shift) &&& DigitMask)
            sorted[places[digit]] <- position
            places[digit] <- places[digit] + 1

        sorted

    /// Sorts `order` (positions in `keys`) by the keys, which must not be negative; stable.
    let by (keys: int64[]) (order: int[]) : int[] =
        let mutable sorted = order
        let mutable shift = 0
        let most = if keys.Length = 0 then 0L else Array.max keys

        while shift < 64 && most >>> shift > 0L do
            sorted <- byDigit keys shift sorted
            shift <- shift + DigitBits

        sorted

/// A row with its position. Sorting needs no access to its page, which would be a cache miss, and the garbage
/// collector finds no references in it.
[<Struct; NoEquality; NoComparison>]
type private SortItem = {
    Main: Revision
    Sub: int64
    PageNumber: int
    KeyOffset: int
    KeyLength: int
}

/// The rows in a range of revisions. Its first chunk starts small, and the others are never copied.
[<Sealed>]
type private SortRange() =
    /// Chunks of this size are as large as pages, which can later use their memory.
    [<Literal>]
    static let ChunkItemsMax = 1_024

    let chunks = List<SortItem[]>([ Array.Empty() ])
    let mutable count = 0

    member _.Count = count

    member _.Item
        with get (i: int): SortItem = chunks[i / ChunkItemsMax][i % ChunkItemsMax]

    member _.Add(item: SortItem) : unit =
        let number = count / ChunkItemsMax
        let at = count % ChunkItemsMax

        if number = chunks.Count then
            chunks.Add(GC.AllocateUninitializedArray<SortItem> ChunkItemsMax)
        elif at = chunks[number].Length then
            let larger = Array.zeroCreate<SortItem>(max 16 (2 * at))
            chunks[number].CopyTo(larger, 0)
            chunks[number] <- larger

        chunks[number][at] <- item
        count <- count + 1

type private HistoryBuilder = TreeBuilder<RevisionKey, RevisionKey, RowRef, HistoryOrder>

/// Collects rows up to the revision `last`, and builds their history. They are first distributed over ranges
/// of revisions, each of which can then be sorted within the processor's cache.
[<Sealed>]
type internal RevisionSort(last: Revision) =
    // At most 1,024 ranges of at least 256 revisions.
    let shift = max 8 (BitOperations.Log2(uint64 last) - 9)
    let ranges = Array.init (int (last >>> shift) + 1) (fun _ -> SortRange())
    let pages = List<RowPage>()

    /// Adds the items to the history. Returns false if two have the same position.
    [<MethodImpl(MethodImplOptions.AggressiveOptimization)>]
    member private _.Append(history: HistoryBuilder, items: SortRange, first: Revision) : bool =
        let count = items.Count
        let mains = Array.zeroCreate<int64> count
        let subs = Array.zeroCreate<int64> count
        let order = Array.zeroCreate<int> count

        for i in 0 .. count - 1 do
            let item = items[i]
            mains[i] <- item.Main - first
            subs[i] <- item.Sub
            order[i] <- i

        let mutable previous = -1
        let mutable isAscending = true

        for i in order |> RadixSort.by subs |> RadixSort.by mains do
            if previous >= 0 && mains[i] = mains[previous] && subs[i] = subs[previous] then
                isAscending <- false

            let item = items[i]
            history.Add(RowRef(pages[item.PageNumber], item.KeyOffset, item.KeyLength))
            previous <- i

        isAscending

    /// Adds a row, whose revision and sub revision must not be negative.
    member _.Add(row: RowRef) : unit =
        if
            pages.Count = 0
            || not (Object.ReferenceEquals(pages[pages.Count - 1], row.Page))
        then
            pages.Add row.Page

        let item = {
            Main = row.ModRevision
            Sub = row.SubRevision
            PageNumber = pages.Count - 1
            KeyOffset = row.KeyOffset
            KeyLength = row.KeyLength
        }

        ranges[int (item.Main >>> shift)].Add item

    /// The history of the ranges from `first` to before `stop`; no value if two rows have the same position.
    member private this.Sort(first: int, stop: int) : HistoryBuilder voption =
        let history = HistoryBuilder()
        let mutable isAscending = true

        for i in first .. stop - 1 do
            isAscending <- isAscending && this.Append(history, ranges[i], int64 i <<< shift)
            ranges[i] <- SortRange()

        if isAscending then ValueSome history else ValueNone

    /// Runs two actions on the calling thread.
    static member InTurn =
        Action<Action, Action>(fun first second ->
            first.Invoke()
            second.Invoke())

    /// The history; no value if two rows have the same position. `both` runs the sorting of its two halves.
    /// Call it only once.
    member this.Build(both: Action<Action, Action>) : HistoryTree voption =
        let sums = ranges |> Array.scan (fun sum range -> sum + range.Count) 0
        let middle = sums |> Array.findIndex (fun before -> before >= Array.last sums / 2)
        let halves = [| ValueNone; ValueNone |]

        both.Invoke(
            Action(fun () -> halves[0] <- this.Sort(0, middle)),
            Action(fun () -> halves[1] <- this.Sort(middle, ranges.Length))
        )

        match halves with
        | [| ValueSome older; ValueSome newer |] ->
            older.Append newer
            ValueSome(HistoryTree.Build older)
        | _ -> ValueNone
