// etcd's hashes of the key space: CRC-32C over the rows in etcd's storage format, so that a restored cluster
// can be compared with etcd.
namespace Kv.Core.Mvcc

open System
open Kv.Core

/// Stops a scan at the first key that exists at a revision.
[<Struct; NoEquality; NoComparison>]
type private AliveVisitor =
    val At: Revision
    new(at) = { At = at }

    interface ITreeVisitor<KeyEntry> with
        member this.Visit entry = not (Versions.at entry this.At).IsLive

/// Stops a scan at the first key of which a compaction at a revision keeps a row.
[<Struct; NoEquality; NoComparison>]
type private KeptVisitor =
    val At: Revision
    new(at) = { At = at }

    interface ITreeVisitor<KeyEntry> with
        member this.Visit entry =
            let row = Versions.at entry this.At
            row.IsNone || (row.IsTombstone && row.ModRevision < this.At)

/// Hashes the selected rows up to a revision: those of a HashKV request at that revision, or those that a
/// compaction at that revision scans (in the key space before it).
[<Struct; NoEquality; NoComparison>]
type private HashVisitor =
    val Space: Keyspace
    val At: Revision
    val IsCompaction: bool
    /// No key exists at that revision. For a compaction: it keeps no row up to that revision.
    val IsEmpty: bool
    val Scratch: byte[]
    val mutable Crc: uint32

    new(space, at, isCompaction, isEmpty, crc) =
        {
            Space = space
            At = at
            IsCompaction = isCompaction
            IsEmpty = isEmpty
            Scratch = Array.zeroCreate StoredRow.ScratchBytes
            Crc = crc
        }

    /// For a HashKV request, selects these rows up to the compact revision: those that exist at the hashed
    /// revision or, if there are none, all that compaction keeps except tombstones at the compact revision.
    member private this.IsHashed(row: RowRef, versions) : bool =
        let compacted = this.Space.CompactRevision

        if row.IsTombstone && (row.ModRevision = compacted || not this.IsEmpty) then
            false
        elif this.IsEmpty then
            Versions.isRetained versions row compacted
        else
            row.Is(Versions.at versions this.At)

    /// For a compaction, selects these rows up to the previous compact revision: those that this compaction
    /// keeps or, if there are none, those that the previous one kept. Never selects tombstones at the compact
    /// revision.
    member private this.IsKept(row: RowRef, versions) : bool =
        let at = if this.IsEmpty then this.Space.CompactRevision else this.At
        not row.IsTombstone && Versions.isRetained versions row at

    member private this.IsSelected(row: RowRef) : bool =
        if row.ModRevision > this.Space.CompactRevision then
            true
        else
            let mutable entry = Unchecked.defaultof<KeyEntry>

            this.Space.Keys.TryFind(row.Key, &entry)
            && (if this.IsCompaction then
                    this.IsKept(row, entry)
                else
                    this.IsHashed(row, entry))

    interface ITreeVisitor<RowRef> with
        member this.Visit row =
            if row.ModRevision > this.At then
                false
            else
                if this.IsSelected row then
                    this.Crc <- StoredRow.Append(this.Crc, this.Scratch, row.Read())

                true

[<RequireQualifiedAccess>]
module internal HashKv =
    let private isEmptyAt (space: Keyspace) (at: Revision) : bool =
        if at = space.Revision then
            space.Keys.Weight = 0
        else
            let mutable visitor = AliveVisitor at
            space.Keys.ScanAll(false, &visitor)

    let private hash
        (space: Keyspace)
        (at: Revision)
        (isCompaction: bool)
        (isEmpty: bool)
        : uint32 =
        let start = Crc32C.Append(0u, ReadOnlySpan<byte>("key"B))
        let mutable visitor = HashVisitor(space, at, isCompaction, isEmpty, start)
        space.History.ScanAll(false, &visitor) |> ignore
        visitor.Crc

    /// The hash that etcd computes when it compacts at `at`, and the previous compact revision. `at` must be
    /// above the compact revision of the space and not above its revision.
    let ofCompaction (space: Keyspace) (at: Revision) : struct (uint32 * Revision) =
        let mutable kept = KeptVisitor at
        let isEmpty = space.Keys.ScanAll(false, &kept)
        struct (hash space at true isEmpty, space.CompactRevision)

    /// Returns the error, the hash, the compact revision (-1 if never compacted) and the hashed revision.
    let compute
        (space: Keyspace)
        (revision: Revision)
        : struct (StoreError * uint32 * Revision * Revision) =
        let compacted = space.CompactRevision
        let at = if revision = 0L then space.Revision else revision

        // A negative revision precedes all others: as in etcd, nothing is hashed.
        if at > 0L && at < space.CompactRevision then
            struct (StoreError.Compacted, 0u, compacted, at)
        elif at > space.Revision then
            struct (StoreError.FutureRevision, 0u, compacted, at)
        else
            struct (StoreError.None, hash space at false (isEmptyAt space at), compacted, at)
