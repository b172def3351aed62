// Evaluates the comparisons of a transaction against the newest rows.
namespace Kv.Core.Mvcc

open System
open Kv.Core

[<RequireQualifiedAccess>]
module private Comparison =
    let private number (target: CompareTarget) (row: Row) : int64 =
        match target with
        | CompareTarget.Version -> row.Version
        | CompareTarget.Create -> row.CreateRevision
        | CompareTarget.Mod -> row.ModRevision
        | _ -> row.Lease

    let private valueHolds (values: ComparedValues) (guard: Compare) (row: Row) : bool =
        if ValueComparison.isDecided guard row then
            guard.Result = CompareResult.NotEqual
        elif isNull row.Place then
            ValueComparison.holds guard row.ValueInMemory.Span
        elif isNull values then
            raise (MissingValueException row)
        else
            values.Holds(guard, row)

    /// True if the row of one key meets the comparison. Null means that the key does not exist: it has no
    /// value, and all its numbers are 0.
    let holds (values: ComparedValues) (guard: Compare) (row: Row) : bool =
        if guard.Target = CompareTarget.Value then
            not (isNull row) && valueHolds values guard row
        else
            let actual = if isNull row then 0L else number guard.Target row
            ValueComparison.isMet guard.Result (actual.CompareTo guard.Number)

/// Tests every key of an interval until one fails.
[<Struct; NoEquality; NoComparison>]
type private GuardVisitor =
    val Values: ComparedValues
    val Guard: Compare
    val mutable Seen: bool

    new(values, guard) =
        {
            Values = values
            Guard = guard
            Seen = false
        }

    interface ITreeVisitor<KeyEntry> with
        member this.Visit entry =
            let row = Versions.newest entry

            if row.IsTombstone then
                true
            else
                this.Seen <- true
                Comparison.holds this.Values this.Guard (row.Read())

[<RequireQualifiedAccess>]
module internal CompareEval =
    /// True if the comparison holds; for an interval, if it holds for every key in it.
    let holds (view: KeyspaceView) (values: ComparedValues) (guard: Compare) : bool =
        let range = KeyRange.Of(guard.Key, guard.RangeEnd)

        if range.IsSingle then
            Comparison.holds values guard (view.Newest range.Lower)
        else
            let mutable visitor = GuardVisitor(values, guard)

            let all =
                if not range.IsBounded then
                    view.Keys.ScanFrom(range.Lower, true, &visitor)
                elif MemoryExtensions.SequenceCompareTo(range.Lower.Span, range.Upper.Span) < 0 then
                    view.Keys.ScanBetween(range.Lower, range.Upper, true, &visitor)
                else
                    true

            if visitor.Seen then
                all
            else
                Comparison.holds values guard null

    let allHold (view: KeyspaceView) (values: ComparedValues) (guards: Compare[]) : bool =
        let mutable i = 0

        while i < guards.Length && holds view values guards[i] do
            i <- i + 1

        i = guards.Length
