// The values that a snapshot need not contain, because its receiver has them. A revision means the same on
// all members, and compaction only moves forward: whatever old rows the sender has, the receiver has too.
namespace Kv.Core.Apply

open System
open System.Collections.Generic
open Kv.Core
open Kv.Core.Mvcc

/// What a member has kept of a snapshot whose transfer broke off: the values of `LengthMin` bytes or more,
/// for all keys up to `LastKey` and all revisions up to `Revision`.
[<Sealed; AllowNullLiteral>]
type ReceivedPart(revision: Revision, lastKey: byte[], lengthMin: int) =
    member _.Revision = revision
    member _.LastKey = lastKey
    member _.LengthMin = lengthMin

/// The values of a receiver whose state has this revision. `part` can be null.
[<Sealed; AllowNullLiteral>]
type KnownValues private (revision: Revision, part: ReceivedPart, lengthMin: int) =
    /// Values of less than 32 bytes are sent even if the receiver has them.
    new(revision, part) = KnownValues(revision, part, 32)

    /// Replaces every value by its checksum.
    static member internal All = KnownValues(Int64.MaxValue, null, 0)

    member internal _.Has(row: Row) : bool =
        row.ValueLength >= lengthMin
        && (row.ModRevision <= revision
            || (not (isNull part)
                && row.ModRevision <= part.Revision
                && row.ValueLength >= part.LengthMin
                && KeyOrder.compare row.KeyBytes (KeyBytes part.LastKey) <= 0))

/// Collects the rows whose values are in files.
[<Struct; NoEquality; NoComparison>]
type private FileRowCollector(rows: List<RowRef>, versions: List<RowRef>) =
    interface ITreeVisitor<KeyEntry> with
        member _.Visit entry =
            versions.Clear()
            Versions.copyTo versions Int32.MaxValue 0 entry

            for row in versions do
                if not (isNull row.Page.File) then
                    rows.Add row

            true

/// The beginning of a snapshot at this revision. Only the rows whose values are in files are worth their
/// memory until the next attempt.
[<Sealed; AllowNullLiteral>]
type PartialSnapshot private (revision: Revision, rows: List<RowRef>) =
    /// Returns null if no key has a value in a file.
    static member internal Of(revision: Revision, keys: KeyTree) : PartialSnapshot =
        let rows = List<RowRef>()
        let mutable collector = FileRowCollector(rows, List<RowRef>())
        keys.ScanAll(false, &collector) |> ignore

        if rows.Count = 0 then
            null
        else
            PartialSnapshot(revision, rows)

    member _.Revision = revision
    member _.LastKey: byte[] = rows[rows.Count - 1].Key.Span.ToArray()

    /// The numbers of the files that the rows refer to.
    member _.FileNumbers() : int64[] =
        rows |> Seq.map _.Page.File.Number |> Seq.distinct |> Seq.toArray

    /// The row of a key at exactly this position in the history; null if there is none.
    member internal _.Find(key: KeySlice, at: RevisionKey) : Row =
        let mutable low = 0
        let mutable high = rows.Count - 1
        let mutable found: Row = null

        while isNull found && low <= high do
            let middle = (low + high) >>> 1

            let order =
                match KeyOrder.compareSlices key rows[middle].Key with
                | 0 -> at.CompareTo(RevisionKey rows[middle])
                | order -> order

            if order = 0 then found <- rows[middle].Read()
            elif order > 0 then low <- middle + 1
            else high <- middle - 1

        found
