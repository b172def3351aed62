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

/// Collects rows up to the revision `last`, and builds their history. They are first distributed over ranges
/// of revisions, each of which can then be sorted within the processor's cache.
[<Sealed>]
type internal RevisionSort(last: Revision) =
    // At most 1,024 ranges of at least 256 revisions.
    let shift = max 8 (BitOperations.Log2(uint64 last) - 9)
    let ranges = Array.init (int (last >>> shift) + 1) (fun _ -> List<RowRef>())
    let history = TreeBuilder<RevisionKey, RevisionKey, RowRef, HistoryOrder>()

    /// Adds the rows of a range to the history. Returns false if two have the same position.
    [<MethodImpl(MethodImplOptions.AggressiveOptimization)>]
    let append (rows: List<RowRef>) (first: Revision) : bool =
        let mains = Array.zeroCreate<int64> rows.Count
        let subs = Array.zeroCreate<int64> rows.Count

        for i in 0 .. rows.Count - 1 do
            let row = rows[i]
            mains[i] <- row.ModRevision - first
            subs[i] <- row.SubRevision

        let mutable previous = -1
        let mutable isAscending = true

        for i in Array.init rows.Count id |> RadixSort.by subs |> RadixSort.by mains do
            if previous >= 0 && mains[i] = mains[previous] && subs[i] = subs[previous] then
                isAscending <- false

            history.Add rows[i]
            previous <- i

        isAscending

    /// Adds a row, whose revision and sub revision must not be negative.
    member _.Add(row: RowRef) : unit =
        ranges[int (row.ModRevision >>> shift)].Add row

    /// The history; no value if two rows have the same position. Call it only once.
    member _.Build() : HistoryTree voption =
        let mutable isAscending = true

        for range in 0 .. ranges.Length - 1 do
            isAscending <- isAscending && append ranges[range] (int64 range <<< shift)
            ranges[range] <- null

        if isAscending then
            ValueSome(HistoryTree.Build history)
        else
            ValueNone
