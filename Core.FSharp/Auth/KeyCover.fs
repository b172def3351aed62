// The keys covered by a set of intervals, merged into disjoint ascending intervals. A range may be read if it
// is covered completely, even by several permissions together.
namespace Kv.Core.Auth

open System
open System.Collections.Generic
open Kv.Core

/// From `Start` (inclusive) to `End` (exclusive). A null end means everything from `Start` on.
[<Struct; NoEquality; NoComparison>]
type internal KeyInterval =
    val Start: byte[]
    val End: byte[]
    new(start, stop) = { Start = start; End = stop }

/// Disjoint key intervals in ascending order.
[<Sealed>]
type internal KeyCover private (intervals: KeyInterval[]) =
    static let compare (a: ReadOnlySpan<byte>) (b: byte[]) : int =
        MemoryExtensions.SequenceCompareTo(a, ReadOnlySpan<byte> b)

    static let later (a: byte[]) (b: byte[]) : byte[] =
        if isNull a || isNull b then null
        elif compare (ReadOnlySpan<byte> a) b >= 0 then a
        else b

    /// Extends the last interval if the next one overlaps or touches it; otherwise appends the next one.
    static let add (merged: List<KeyInterval>) (next: KeyInterval) : unit =
        let last = merged.Count - 1

        if last < 0 then
            merged.Add next
        else
            let before = merged[last]

            if isNull before.End || compare (ReadOnlySpan<byte> next.Start) before.End <= 0 then
                merged[last] <- KeyInterval(before.Start, later before.End next.End)
            else
                merged.Add next

    /// The last interval that starts at or before the key; -1 if there is none.
    let find (key: ReadOnlySpan<byte>) : int =
        let mutable low = 0
        let mutable high = intervals.Length

        while low < high do
            let middle = (low + high) >>> 1

            if compare key intervals[middle].Start >= 0 then
                low <- middle + 1
            else
                high <- middle

        low - 1

    static member Of(intervals: IEnumerable<KeyInterval>) : KeyCover =
        let sorted = List<KeyInterval> intervals
        sorted.Sort(fun a b -> compare (ReadOnlySpan<byte> a.Start) b.Start)
        let merged = List<KeyInterval> sorted.Count

        for interval in sorted do
            add merged interval

        KeyCover(merged.ToArray())

    member private _.Intervals: KeyInterval[] = intervals

    static member Union(covers: KeyCover[]) : KeyCover =
        KeyCover.Of(covers |> Array.collect _.Intervals)

    /// The position of the interval that contains the key; -1 if there is none.
    member private _.Around(key: ReadOnlySpan<byte>) : int =
        let at = find key

        if at >= 0 && (isNull intervals[at].End || compare key intervals[at].End < 0) then
            at
        else
            -1

    /// True if the covers together contain all keys of an interval in etcd's notation. As in etcd, an empty
    /// interval counts as covered if its first key is.
    static member Covers
        (covers: KeyCover[], key: ReadOnlySpan<byte>, rangeEnd: ReadOnlySpan<byte>)
        : bool =
        let isOpen = rangeEnd.Length = 1 && rangeEnd[0] = 0uy
        // The first key that is not known to be covered, and the number of covers that lack this key.
        let mutable next = key
        let mutable misses = 0
        let mutable turn = 0
        let mutable isCovered = false

        while not isCovered && misses < covers.Length do
            let cover = covers[turn]
            let at = cover.Around next
            turn <- (turn + 1) % covers.Length

            if at < 0 then
                misses <- misses + 1
            else
                let stop = cover.Intervals[at].End
                isCovered <- isNull stop || (not isOpen && compare rangeEnd stop <= 0)
                next <- ReadOnlySpan<byte> stop
                misses <- 0

        isCovered

    /// The covered parts of an interval, in key order. The interval and its parts are in etcd's notation, with
    /// a range end.
    member _.PartsOf
        (key: ReadOnlyMemory<byte>, rangeEnd: ReadOnlyMemory<byte>)
        : struct (ReadOnlyMemory<byte> * ReadOnlyMemory<byte>)[] =
        let isOpen = rangeEnd.Length = 1 && rangeEnd.Span[0] = 0uy

        [|
            for interval in intervals do
                let start =
                    if compare key.Span interval.Start >= 0 then
                        key
                    else
                        ReadOnlyMemory<byte> interval.Start

                let isLast = isNull interval.End

                let stop =
                    if isLast || (not isOpen && compare rangeEnd.Span interval.End <= 0) then
                        rangeEnd
                    else
                        ReadOnlyMemory<byte> interval.End

                if
                    (isLast && isOpen)
                    || MemoryExtensions.SequenceCompareTo(start.Span, stop.Span) < 0
                then
                    struct (start, stop)
        |]
