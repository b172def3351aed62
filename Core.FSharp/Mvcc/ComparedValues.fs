// Comparisons with values in files. The host provides these values one by one before a transaction runs. Only the
// results are kept, because an interval may have more values than fit in memory.
namespace Kv.Core.Mvcc

open System
open System.Collections.Generic
open Kv.Core

/// A transaction depends on a value that the host has not provided. Nothing has changed.
[<Sealed>]
type MissingValueException(row: Row) =
    inherit Exception("the value written at revision " + string row.ModRevision + " was not loaded")
    member _.Row = row

[<RequireQualifiedAccess>]
module internal ValueComparison =
    let isMet (result: CompareResult) (order: int) : bool =
        match result with
        | CompareResult.Equal -> order = 0
        | CompareResult.Greater -> order > 0
        | CompareResult.Less -> order < 0
        | _ -> order <> 0

    let holds (guard: Compare) (value: ReadOnlySpan<byte>) : bool =
        isMet guard.Result (MemoryExtensions.SequenceCompareTo(value, guard.Value.Span))

    /// True if the length or the checksum of the row's value decides the comparison.
    let isDecided (guard: Compare) (row: Row) : bool =
        (guard.Result = CompareResult.Equal || guard.Result = CompareResult.NotEqual)
        && row.IsSurelyNot guard.Value.Span

/// The result of one comparison for all of its values in files.
[<Sealed>]
type internal Verdict() =
    /// The rows whose values have been requested, but not provided.
    member val Missing = List<Row>()
    member val IsFailed = false with get, set

/// A value that a comparison needs.
[<Sealed>]
type ValueNeed internal (row: Row, guard: Compare, verdict: Verdict) =
    member _.Row = row
    /// What the value is compared with.
    member _.Operand = guard.Value

    member _.Provide(value: ReadOnlySpan<byte>) : unit =
        verdict.Missing.Remove row |> ignore
        verdict.IsFailed <- verdict.IsFailed || not (ValueComparison.holds guard value)

/// The comparisons of transactions with the values that one state has in files. A result for a single key remains
/// valid after writes: they either bring a new value, which is in memory, or keep the old one. A result for an
/// interval does not.
[<Sealed; AllowNullLiteral>]
type ComparedValues internal (space: Keyspace) =
    let guards = List<Compare>()
    let verdicts = Dictionary<Compare, Verdict>(HashIdentity.Reference)

    let needsOf (guard: Compare) : ValueNeed seq =
        seq {
            let verdict = Verdict()
            let range = KeyRange.Of(guard.Key, guard.RangeEnd)

            for row in RangeRead.living (KeyspaceView space) range do
                if
                    not (
                        verdict.IsFailed || isNull row.Place || ValueComparison.isDecided guard row
                    )
                then
                    verdict.Missing.Add row
                    yield ValueNeed(row, guard, verdict)

            verdicts[guard] <- verdict
        }

    /// Adds the comparisons of all branches, because it is not known yet which ones run.
    member internal this.Add(request: TxnRequest) : unit =
        for guard in request.Compares do
            if guard.Target = CompareTarget.Value then
                guards.Add guard

        for operation in Array.append request.Success request.Failure do
            match operation with
            | Operation.Txn nested -> this.Add nested
            | Operation.Range _
            | Operation.Put _
            | Operation.Delete _ -> ()

    /// The values to provide, computed during the enumeration. The host may skip those that are lost.
    member _.Needs: ValueNeed seq = Seq.collect needsOf guards

    /// True if the row and all other needed ones meet the comparison.
    member internal _.Holds(guard: Compare, row: Row) : bool =
        match verdicts.TryGetValue guard with
        | false, _ -> raise (MissingValueException row)
        | _, verdict when verdict.IsFailed -> false
        | _, verdict when verdict.Missing.Count = 0 -> true
        | _, verdict -> raise (MissingValueException verdict.Missing[0])
