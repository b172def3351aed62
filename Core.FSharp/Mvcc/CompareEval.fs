// Evaluates the comparisons of a transaction against the newest rows.
namespace Kv.Core.Mvcc

open System
open Kv.Core

[<RequireQualifiedAccess>]
module private Comparison =
    let isMet (result: CompareResult) (order: int) : bool =
        match result with
        | CompareResult.Equal -> order = 0
        | CompareResult.Greater -> order > 0
        | CompareResult.Less -> order < 0
        | _ -> order <> 0

    let private number (target: CompareTarget) (row: Row) : int64 =
        match target with
        | CompareTarget.Version -> row.Version
        | CompareTarget.Create -> row.CreateRevision
        | CompareTarget.Mod -> row.ModRevision
        | _ -> row.Lease

    /// True if the result of a comparison of values is known without reading the row's.
    let isDecided (guard: Compare) (row: Row) : bool =
        (guard.Result = CompareResult.Equal || guard.Result = CompareResult.NotEqual)
        && row.IsSurelyNot guard.Value.Span

    let private valueHolds (guard: Compare) (row: Row) : bool =
        if isDecided guard row then
            guard.Result = CompareResult.NotEqual
        else
            isMet
                guard.Result
                (MemoryExtensions.SequenceCompareTo(row.Value.Span, guard.Value.Span))

    /// True if the row of one key meets the comparison. Null means that the key does not exist: it has no
    /// value, and all its numbers are 0.
    let holds (guard: Compare) (row: Row) : bool =
        if guard.Target = CompareTarget.Value then
            not (isNull row) && valueHolds guard row
        else
            let actual = if isNull row then 0L else number guard.Target row
            isMet guard.Result (actual.CompareTo guard.Number)

/// Tests every key of an interval until one fails.
[<Struct; NoEquality; NoComparison>]
type private GuardVisitor =
    val Guard: Compare
    val mutable Seen: bool
    new(guard) = { Guard = guard; Seen = false }

    interface ITreeVisitor<KeyEntry> with
        member this.Visit entry =
            let row = Versions.newest entry

            if row.IsTombstone then
                true
            else
                this.Seen <- true
                Comparison.holds this.Guard (row.Read())

[<RequireQualifiedAccess>]
module internal CompareEval =
    /// True if the comparison holds; for an interval, if it holds for every key in it.
    let holds (view: KeyspaceView) (guard: Compare) : bool =
        let range = KeyRange.Of(guard.Key, guard.RangeEnd)

        if range.IsSingle then
            Comparison.holds guard (view.Newest range.Lower)
        else
            let mutable visitor = GuardVisitor guard

            let all =
                if not range.IsBounded then
                    view.Keys.ScanFrom(range.Lower, true, &visitor)
                elif MemoryExtensions.SequenceCompareTo(range.Lower.Span, range.Upper.Span) < 0 then
                    view.Keys.ScanBetween(range.Lower, range.Upper, true, &visitor)
                else
                    true

            if visitor.Seen then all else Comparison.holds guard null

    /// Starts to read the value that a comparison of a single key needs.
    let prepare (view: KeyspaceView) (ahead: ReadAhead) (guard: Compare) : unit =
        if guard.Target = CompareTarget.Value && guard.RangeEnd.IsEmpty then
            let row = view.Newest(KeySlice.Of guard.Key)

            if not (isNull row || Comparison.isDecided guard row) then
                ahead.Add row

    let allHold (view: KeyspaceView) (guards: Compare[]) : bool =
        let mutable i = 0

        while i < guards.Length && holds view guards[i] do
            i <- i + 1

        i = guards.Length
