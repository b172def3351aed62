// The canonical bytes of a state: a sequence of blocks that depends only on the replicated data, not on the
// shape of the trees or on the progress of compaction.
//
// Block: kind, sequence number, content. Order: one Position (format, applied index and term), one Cluster,
// any Leases, any Rows (keys ascending, the versions of each oldest first), the blocks of the v2 tree and of
// users and roles if these were ever used, one Etcd if the cluster has etcd members or else the
// records if changes are enabled, one End (number of leases and rows).
// Rows are grouped by key, so that the key tree is built without comparing keys again, and
// a key with many versions is written once per block.
namespace Kv.Core.Apply

open System
open System.Collections.Generic
open System.Runtime.CompilerServices
open Kv.Core
open Kv.Core.Mvcc
open Kv.Core.V2
open Kv.Core.Auth
open Kv.Core.Changes

[<RequireQualifiedAccess>]
module internal SnapshotFormat =
    /// The format version, which is the first content byte of the first block.
    [<Literal>]
    let Version = 1uy

    /// A block is closed when it reaches this size.
    [<Literal>]
    let BlockBytes = 65_536

    [<Literal>]
    let Position = 1uy

    [<Literal>]
    let Cluster = 2uy

    [<Literal>]
    let Leases = 3uy

    [<Literal>]
    let Rows = 4uy

    [<Literal>]
    let End = 5uy

    [<Literal>]
    let Etcd = 60uy

    /// Row flag: same key as the previous row in the block.
    [<Literal>]
    let SameKey = 1uy

    /// Row flag: a deletion, which has only a revision.
    [<Literal>]
    let Tombstone = 2uy

    /// Row flag: a lease follows.
    [<Literal>]
    let Leased = 4uy

    /// Row flag: instead of the value, its length and place follow: the number of the file, the offset, and the CRC. The
    /// number is 0 if the receiver of the snapshot has the same row.
    [<Literal>]
    let Elsewhere = 8uy

/// Writes leases until the block is full.
[<Struct; NoEquality; NoComparison>]
type private LeaseBlockVisitor =
    val Writer: FieldWriter
    val mutable Written: int64
    /// The next lease id to write; 0 when all are written.
    val mutable Next: LeaseId

    new(writer) =
        {
            Writer = writer
            Written = 0L
            Next = 0L
        }

    interface ITreeVisitor<LeaseEntry> with
        member this.Visit entry =
            if this.Writer.Length >= SnapshotFormat.BlockBytes then
                this.Next <- entry.Lease.Id
                false
            else
                this.Writer.Signed entry.Lease.Id
                this.Writer.Signed entry.Lease.Ttl
                this.Writer.Signed entry.Lease.RemainingTtl
                this.Written <- this.Written + 1L
                true

/// Writes rows until the block is full. Skips rows that compaction made unreachable, whether or not they have
/// been removed yet.
[<Struct; NoEquality; NoComparison>]
type private RowBlockVisitor =
    val Writer: FieldWriter
    val Files: Dictionary<IValueFile, int64>
    val Known: KnownValues
    val Gaps: List<struct (Row * int)>
    val Compacted: Revision
    /// Holds some versions of the current key.
    val Buffer: List<RowRef>
    /// Index of the version to start with, for the first key visited.
    val mutable First: int
    val mutable Written: int64
    /// The next key to write; null when all are written.
    val mutable NextKey: byte[]
    /// Index of the next version of that key.
    val mutable NextVersion: int

    new(writer, files, known, gaps, compacted, buffer, first) =
        {
            Writer = writer
            Files = files
            Known = known
            Gaps = gaps
            Compacted = compacted
            Buffer = buffer
            First = first
            Written = 0L
            NextKey = null
            NextVersion = 0
        }

    member this.IsFull = this.Writer.Length >= SnapshotFormat.BlockBytes

    member private this.Refer(file: int64, offset: int64, crc: uint32) : unit =
        this.Writer.Signed file
        this.Writer.Signed offset
        this.Writer.Fixed32 crc

    member private this.Count(place: DiskValue, length: int) : unit =
        let mutable bytes = 0L
        this.Files.TryGetValue(place.File, &bytes) |> ignore
        this.Files[place.File] <- bytes + int64 length

    member this.Write(row: Row, isSameKey: bool) : unit =
        let writer = this.Writer
        let place = if isNull this.Files then null else row.Place

        let isKnown = not (isNull this.Known) && this.Known.Has row

        writer.Byte(
            (if isSameKey then SnapshotFormat.SameKey else 0uy)
            ||| (if row.IsTombstone then SnapshotFormat.Tombstone else 0uy)
            ||| (if row.Lease <> 0L then SnapshotFormat.Leased else 0uy)
            ||| (if isKnown || not (isNull place) then
                     SnapshotFormat.Elsewhere
                 else
                     0uy)
        )

        if not isSameKey then
            writer.Bytes row.KeyBytes.Span

        writer.Signed row.ModRevision
        writer.Signed row.SubRevision

        if not row.IsTombstone then
            writer.Signed(row.ModRevision - row.CreateRevision)
            writer.Signed row.Version

            if row.Lease <> 0L then
                writer.Signed row.Lease

            writer.Varint(uint64 row.ValueLength)

            if isKnown then
                this.Refer(0L, 0L, row.AppendValue 0u)
            elif isNull row.Place then
                writer.Raw row.ValueInMemory.Span
            elif isNull place then
                this.Gaps.Add(struct (row, writer.Length))
                writer.Extend(row.ValueLength).Clear()
            else
                this.Refer(place.File.Number, place.Offset, place.Crc)
                this.Count(place, row.ValueLength)

        this.Written <- this.Written + 1L

    interface ITreeVisitor<KeyEntry> with
        member this.Visit entry =
            let count = Versions.count entry
            let mutable next = max this.First (Versions.deadCount entry this.Compacted)
            let mutable isSameKey = false
            this.First <- 0

            while next < count && not this.IsFull do
                this.Buffer.Clear()
                Versions.copyTo this.Buffer 64 next entry
                let mutable i = 0

                while i < this.Buffer.Count && not this.IsFull do
                    this.Write(this.Buffer[i].Read(), isSameKey)
                    isSameKey <- true
                    i <- i + 1

                next <- next + i

            if this.IsFull then
                this.NextKey <- (Versions.newest entry).Key.Span.ToArray()
                this.NextVersion <- next

            isNull this.NextKey

/// Brings the rows of the next block into the processor's cache. In key order, nearly every row is a cache miss.
/// These reads do not depend on each other, so the processor waits for many of them at once.
[<Struct; NoEquality; NoComparison>]
type private RowPrefetcher =
    val Rows: List<RowRef>
    val RowsMax: int
    /// Index of the version to start with, for the first key visited.
    val mutable First: int

    new(rows, rowsMax, first) =
        {
            Rows = rows
            RowsMax = rowsMax
            First = first
        }

    /// The result only keeps the compiler from removing the reads.
    [<MethodImpl(MethodImplOptions.NoInlining)>]
    member this.Touch() : byte =
        let mutable sum = 0uy

        for row in this.Rows do
            let bytes = row.Page.Bytes
            let value = min (bytes.Length - 1) (row.KeyOffset + row.KeyLength + 32)
            sum <- sum + bytes[row.KeyOffset] + bytes[value]

        sum

    interface ITreeVisitor<KeyEntry> with
        member this.Visit entry =
            Versions.copyTo this.Rows this.RowsMax this.First entry
            this.First <- 0
            this.Rows.Count < this.RowsMax

/// The next kind of block to write.
type private SnapshotStage =
    | Position = 0
    | Cluster = 1
    | Leases = 2
    | Rows = 3
    | V2Head = 4
    | V2Nodes = 5
    | V2Events = 6
    | Auth = 7
    | Etcd = 8
    | Changes = 9
    | End = 10
    | Done = 11

/// Writes the blocks of a state. If `files` is not null, rows refer to the values that are in files, and `files` receives
/// the total length of these values in each file. Omits the `known` values; that can be null.
[<Sealed>]
type internal SnapshotBlocks
    (data: StoreData, files: Dictionary<IValueFile, int64>, known: KnownValues) =
    let buffer = List<RowRef>(64)
    let mutable stage = SnapshotStage.Position
    let mutable number = 0UL
    // Clients may also use negative lease ids.
    let mutable nextLease: LeaseId = Int64.MinValue
    let mutable nextKey: byte[] = null
    let mutable nextVersion = 0
    let mutable leases = 0L
    let mutable rows = 0L
    let mutable lastRows = 0L
    let gaps = List<struct (Row * int)>()
    let mutable v2 = Unchecked.defaultof<V2BlockWriter>
    let mutable auth: IEnumerator<FieldWriter -> unit> = null
    let mutable changes: ChangeBlockWriter = null

    let afterAuth =
        if not (isNull data.Cluster.Etcd) then SnapshotStage.Etcd
        elif data.HasChanges then SnapshotStage.Changes
        else SnapshotStage.End

    let afterV2 =
        if data.Auth.IsUntouched then
            afterAuth
        else
            SnapshotStage.Auth

    let afterRows =
        if data.V2.IsUntouched then
            afterV2
        else
            SnapshotStage.V2Head

    let start (writer: FieldWriter) (kind: byte) =
        writer.Clear()
        writer.Byte kind
        writer.Varint number
        number <- number + 1UL

    let writeIds (writer: FieldWriter) (ids: NodeId[]) =
        writer.Varint(uint64 ids.Length)

        for id in ids do
            writer.Fixed64 id

    let writePosition (writer: FieldWriter) =
        start writer SnapshotFormat.Position
        writer.Byte SnapshotFormat.Version
        writer.Varint data.AppliedIndex
        writer.Varint data.AppliedTerm
        stage <- SnapshotStage.Cluster

    /// Includes the same reserved fields as `ConfigurationForm`.
    let writeConfiguration (writer: FieldWriter) =
        writeIds writer data.Configuration.Voters
        writeIds writer [||]
        writeIds writer data.Configuration.Learners
        writeIds writer [||]
        writer.Flag false

    let writeCluster (writer: FieldWriter) =
        start writer SnapshotFormat.Cluster
        writer.Fixed64 data.ClusterId
        writeConfiguration writer
        writer.Signed data.Space.Revision
        writer.Signed data.Space.CompactRevision
        writer.Varint(uint64 data.Cluster.Members.Length)

        for one in data.Cluster.Members do
            MemberCodec.write writer one

        writeIds writer data.Cluster.Removed
        writer.Varint(uint64 data.Cluster.Alarms.Length)

        for struct (node, kind) in data.Cluster.Alarms do
            writer.Fixed64 node
            writer.Byte(byte kind)

        writer.Text data.Cluster.Version

        if data.Cluster.DowngradeTarget.Length > 0 || data.Cluster.Releases.IsSome then
            writer.Text data.Cluster.DowngradeTarget

        Option.iter (MemberCodec.writeReleases writer) data.Cluster.Releases

        stage <-
            if data.Leases.IsEmpty then
                SnapshotStage.Rows
            else
                SnapshotStage.Leases

    let writeLeases (writer: FieldWriter) =
        start writer SnapshotFormat.Leases
        let mutable visitor = LeaseBlockVisitor writer
        data.Leases.ScanFrom(nextLease, false, &visitor) |> ignore
        leases <- leases + visitor.Written
        nextLease <- visitor.Next

        if nextLease = 0L then
            stage <- SnapshotStage.Rows

    let writeEnd (writer: FieldWriter) =
        start writer SnapshotFormat.End
        writer.Signed leases
        writer.Signed rows
        stage <- SnapshotStage.Done

    let writeV2Head (writer: FieldWriter) =
        start writer V2Blocks.Head
        v2 <- V2BlockWriter(data.V2, SnapshotFormat.BlockBytes)
        v2.WriteHead writer

        stage <-
            if v2.IsPastNodes then
                SnapshotStage.V2Events
            else
                SnapshotStage.V2Nodes

    let writeV2Nodes (writer: FieldWriter) =
        start writer V2Blocks.Nodes
        v2.WriteNodes writer

        if v2.IsPastNodes then
            stage <- SnapshotStage.V2Events

    let writeV2Events (writer: FieldWriter) =
        start writer V2Blocks.Events
        v2.WriteEvents writer

        if v2.IsPastEvents then
            stage <- afterV2

    let writeAuth (writer: FieldWriter) =
        start writer AuthBlocks.Kind

        if isNull auth then
            auth <- (AuthBlocks.records data.Auth).GetEnumerator()
            auth.MoveNext() |> ignore

        let mutable isMore = true

        while isMore && writer.Length < SnapshotFormat.BlockBytes do
            auth.Current writer
            isMore <- auth.MoveNext()

        if not isMore then
            stage <- afterAuth

    let writeEtcd (writer: FieldWriter) =
        start writer SnapshotFormat.Etcd
        writer.Text data.Cluster.Etcd.Text
        writer.Signed data.Cluster.Etcd.LeaseTtlMin
        writer.Byte(byte data.Cluster.AlarmEffect)
        stage <- SnapshotStage.End

    let writeChanges (writer: FieldWriter) =
        start writer ChangeBlocks.Kind

        if isNull changes then
            changes <- data.WriteChanges SnapshotFormat.BlockBytes

        changes.Write writer

        stage <-
            if changes.IsDone then
                SnapshotStage.End
            else
                SnapshotStage.Changes

    let writeAfterRows (writer: FieldWriter) =
        match afterRows with
        | SnapshotStage.V2Head -> writeV2Head writer
        | SnapshotStage.Auth -> writeAuth writer
        | SnapshotStage.Etcd -> writeEtcd writer
        | SnapshotStage.Changes -> writeChanges writer
        | _ -> writeEnd writer

    /// Prepares about as many rows as the last block had.
    let prefetch () =
        buffer.Clear()
        let mutable prefetcher = RowPrefetcher(buffer, int lastRows, nextVersion)
        data.Space.Keys.ScanFrom(KeySlice nextKey, false, &prefetcher) |> ignore
        prefetcher.Touch() |> ignore

    let writeRows (writer: FieldWriter) =
        start writer SnapshotFormat.Rows

        let mutable visitor =
            RowBlockVisitor(
                writer,
                files,
                known,
                gaps,
                data.Space.CompactRevision,
                buffer,
                nextVersion
            )

        if isNull nextKey then
            data.Space.Keys.ScanAll(false, &visitor) |> ignore
        else
            prefetch ()
            data.Space.Keys.ScanFrom(KeySlice nextKey, false, &visitor) |> ignore

        rows <- rows + visitor.Written
        lastRows <- visitor.Written
        nextKey <- visitor.NextKey
        nextVersion <- visitor.NextVersion

        if isNull nextKey then
            stage <- afterRows

        // Unreachable rows after the last retained one must not affect the blocks.
        if visitor.Written = 0L then
            number <- number - 1UL
            writeAfterRows writer

    /// The rows of the last block whose values are in files, with the offsets that are left free for them.
    member _.Gaps = gaps

    /// Writes the next block into the emptied writer; returns false when all have been written.
    member _.Next(writer: FieldWriter) : bool =
        gaps.Clear()

        match stage with
        | SnapshotStage.Position -> writePosition writer
        | SnapshotStage.Cluster -> writeCluster writer
        | SnapshotStage.Leases -> writeLeases writer
        | SnapshotStage.Rows -> writeRows writer
        | SnapshotStage.V2Head -> writeV2Head writer
        | SnapshotStage.V2Nodes -> writeV2Nodes writer
        | SnapshotStage.V2Events -> writeV2Events writer
        | SnapshotStage.Auth -> writeAuth writer
        | SnapshotStage.Etcd -> writeEtcd writer
        | SnapshotStage.Changes -> writeChanges writer
        | SnapshotStage.End -> writeEnd writer
        | _ -> writer.Clear()

        writer.Length > 0
