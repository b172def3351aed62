// Sorts rows by values that are in files, and that together may not fit in memory. The order affects only a
// reply and never the state, so only the member that responds has to read them.
namespace Kv.Core.Mvcc

open System
open System.Collections.Generic
open Kv.Core

/// What a round of the sort keeps of a value.
[<Struct; NoEquality; NoComparison>]
type private ValueRank = {
    /// The row's position in key order.
    Index: int
    /// 0 if the value equals the pivot, negative if it is smaller. The earlier they differ, the further from 0.
    Distance: int
    /// Some bytes from the first difference on.
    Head: byte[]
}

/// Each round compares a group of rows with one of them, the pivot. Rows that this does not tell apart form the
/// groups of later rounds. `rows` are in key order, which those with equal values keep. The result has `count` rows.
[<Sealed; AllowNullLiteral>]
type ValueSort internal (rows: Row[], isDescending: bool, count: int) =
    [<Literal>]
    static let HeadBytes = 64

    let order = Array.init rows.Length id
    // The start and length of the unsorted parts of `order`.
    let groups = Stack<struct (int * int)>([ struct (0, rows.Length) ])
    let ranks = List<ValueRank>()
    let mutable pivot: byte[] = null

    let sorted = lazy (Array.init count (fun i -> rows[order[i]]))

    let compareRanks (a: ValueRank) (b: ValueRank) : int =
        match a.Distance.CompareTo b.Distance with
        | 0 -> MemoryExtensions.SequenceCompareTo(ReadOnlySpan a.Head, ReadOnlySpan b.Head)
        | result -> result

    /// The row that a round takes at this step. It starts in the middle, which suits values that are sorted already.
    let indexAt (step: int) : int =
        let struct (start, length) = groups.Peek()
        order[start + (step + length / 2) % length]

    let endRound () : unit =
        let struct (start, length) = groups.Pop()

        ranks.Sort(
            Comparison<ValueRank>(fun a b ->
                match compareRanks a b with
                | 0 -> a.Index - b.Index
                | result -> if isDescending then -result else result)
        )

        let mutable first = 0

        for i in 0 .. length - 1 do
            order[start + i] <- ranks[i].Index

            if i = length - 1 || compareRanks ranks[i] ranks[i + 1] <> 0 then
                if i > first && ranks[i].Head.Length = HeadBytes && start + first < count then
                    groups.Push(struct (start + first, i + 1 - first))

                first <- i + 1

        ranks.Clear()

    /// All rows, in key order.
    member _.Candidates = rows

    member _.Count = count
    member _.IsDone = groups.Count = 0

    /// The rows whose values the host has to pass to `Provide` next, in this order.
    member _.NextRound() : Row[] =
        let struct (_, length) = groups.Peek()
        Array.init length (fun step -> rows[indexAt step])

    member _.Provide(value: ReadOnlySpan<byte>) : unit =
        if ranks.Count = 0 then
            pivot <- value.ToArray()

        let shared = MemoryExtensions.CommonPrefixLength(value, ReadOnlySpan pivot)
        let rest = value.Slice shared

        let side =
            MemoryExtensions.SequenceCompareTo(rest, ReadOnlySpan(pivot).Slice shared)

        ranks.Add {
            Index = indexAt ranks.Count
            Distance = sign side * (Int32.MaxValue - shared)
            Head = rest.Slice(0, min HeadBytes rest.Length).ToArray()
        }

        let struct (_, length) = groups.Peek()

        if ranks.Count = length then
            endRound ()

    member internal this.Result: Row[] =
        check "sort.done" this.IsDone "the rows have not been sorted"
        sorted.Value
