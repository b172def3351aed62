// Builds a key space from rows grouped by key. Both trees are built in bulk from sorted input; the only key
// comparisons are those that check the order.
namespace Kv.Core.Apply

open System
open System.Collections.Generic
open System.Runtime.InteropServices
open Kv.Core
open Kv.Core.Mvcc

type private KeyTreeBuilder = TreeBuilder<KeySlice, KeyBytes, KeyEntry, KeyEntryOrder>

/// The part of the work that may run on another thread.
[<RequireQualifiedAccess>]
module private Indexing =
    let into (keys: KeyTreeBuilder) (history: RevisionSort) =
        Action<List<KeyEntry>>(fun entries ->
            let rows = List<RowRef>()

            for entry in CollectionsMarshal.AsSpan entries do
                keys.Add entry
                rows.Clear()
                Versions.copyTo rows Int32.MaxValue 0 entry

                for i in 0 .. rows.Count - 1 do
                    history.Add rows[i])

/// Collects the rows of a snapshot and builds the key space from them.
[<Sealed>]
type internal SpaceBuilder
    (revision: Revision, compacted: Revision, hasLease: LeaseId -> bool, fork: Fork) =
    let pages = PageWriter Pages.Empty
    // In key order, each row may refer to another file than the previous one.
    let pagesByFile = Dictionary<IValueFile, PageWriter>(HashIdentity.Reference)
    let keys = KeyTreeBuilder()
    let history = RevisionSort revision
    let closed = Pipeline<KeyEntry>(fork, Indexing.into keys history)
    let attached = Dictionary<LeaseId, List<KeyBytes>>()
    // The versions of the current key. Of the newest one: its lease, and its size unless it is a deletion.
    let versions = List<RowRef>()
    let mutable lease: LeaseId = 0L
    let mutable newestBytes = 0L
    let mutable count = 0
    let mutable sizeBytes = 0L
    let mutable memoryBytes = 0L
    let mutable liveBytes = 0L

    let attach (key: KeySlice) =
        let mutable keys: List<KeyBytes> = null

        if not (attached.TryGetValue(lease, &keys)) then
            keys <- List<KeyBytes>()
            attached.Add(lease, keys)

        keys.Add(KeyBytes(key.Span.ToArray()))

    /// Finishes the current key; returns false if no state could contain its versions.
    let close () : bool =
        if versions.Count = 0 then
            true
        else
            let first = KeyEntry versions[0]

            let entry =
                if versions.Count = 1 then
                    first
                else
                    Versions.withRows first (versions.ToArray())

            closed.Add entry
            liveBytes <- liveBytes + newestBytes
            let isAttached = lease <> 0L && hasLease lease

            if isAttached then
                attach versions[0].Key

            // A key's only row is retained unless it is a deletion.
            let isRetained =
                (versions.Count = 1 && newestBytes > 0L)
                || Versions.deadCount entry compacted = 0

            versions.Clear()
            isRetained && (lease = 0L || isAttached)

    let isValid (row: Row) =
        row.ModRevision <= revision
        && row.ModRevision > 1L
        && row.SubRevision >= 0L
        && (row.IsTombstone
            || (row.Version > 0L
                && row.CreateRevision > 1L
                && row.CreateRevision <= row.ModRevision))

    let pagesFor (place: DiskValue) : PageWriter =
        let mutable writer = pages

        if not (isNull place || pagesByFile.TryGetValue(place.File, &writer)) then
            writer <- PageWriter Pages.Empty
            pagesByFile.Add(place.File, writer)

        writer

    let push (row: Row) =
        versions.Add((pagesFor row.Place).Add row)
        lease <- row.Lease
        newestBytes <- if row.IsTombstone then 0L else RowBytes.size row
        count <- count + 1
        sizeBytes <- sizeBytes + RowBytes.size row
        memoryBytes <- memoryBytes + RowBytes.memory row

    member _.Count = count

    /// Adds the next row, which must have the same key or a later one. Returns false if it is out of order.
    /// Keeps no reference to the row, and to its bytes only if they are a large value.
    member _.Add(row: Row) : bool =
        let order =
            if versions.Count = 0 then
                1
            else
                KeyOrder.compareSlices row.KeyBytes versions[0].Key

        let isFitting =
            isValid row
            && (if order > 0 then
                    close ()
                else
                    order = 0
                    && (RevisionKey row).CompareTo(RevisionKey versions[versions.Count - 1]) > 0)

        if isFitting then
            push row

        isFitting

    /// The keys that are complete so far. Do not use the builder afterwards.
    member _.BreakOff() : PartialSnapshot =
        closed.Drain()
        PartialSnapshot.Of(revision, KeyTree.Build keys)

    /// The keys of a lease, in order.
    member _.LeaseKeys(id: LeaseId) : LeaseKeyTree =
        let mutable keys: List<KeyBytes> = null

        if attached.TryGetValue(id, &keys) then
            LeaseKeyTree.Build(keys.ToArray(), keys.Count)
        else
            LeaseKeyTree.Empty

    /// The key space with all rows; no value if the rows are inconsistent.
    member _.Build() : Keyspace voption =
        if not (close ()) then
            ValueNone
        else
            closed.Drain()
            let inMemory = pages.Seal()
            let onDisk = [ for writer in pagesByFile.Values -> writer.Seal() ]

            history.Build fork
            |> ValueOption.map (fun history -> {
                Keys = KeyTree.Build keys
                History = history
                Pages = {
                    inMemory with
                        RowBytes = inMemory.RowBytes + List.sumBy _.RowBytes onDisk
                        DiskBytes = List.sumBy _.DiskBytes onDisk
                        FileBytes =
                            onDisk |> List.collect (_.FileBytes >> Map.toList) |> Map.ofList
                        Changes = 0L
                }
                Revision = revision
                CompactRevision = compacted
                SweepFrom = RevisionKey(compacted + 1L, 0L)
                SizeBytes = sizeBytes
                MemoryBytes = memoryBytes
                LiveBytes = liveBytes
                PutBytes = 0L
            })
