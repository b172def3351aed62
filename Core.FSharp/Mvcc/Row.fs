// One change of one key, which etcd calls a KeyValue.
namespace Kv.Core.Mvcc

open System
open System.Runtime.CompilerServices
open System.Runtime.InteropServices
open Kv.Core

[<RequireQualifiedAccess>]
module private ValueBytes =
    /// The part of the array behind `memory`. Copies only if there is no array.
    let segment (memory: ReadOnlyMemory<byte>) : ArraySegment<byte> =
        let mutable segment = Unchecked.defaultof<ArraySegment<byte>>

        if MemoryMarshal.TryGetArray(memory, &segment) then
            segment
        else
            ArraySegment<byte>(memory.ToArray())

/// A key at one revision. Immutable. Each read creates a new object, because a state keeps its rows in pages.
[<Sealed; AllowNullLiteral>]
type Row =
    val mutable private key: KeySlice
    /// The array that contains the value, or a `DiskValue`.
    val mutable private value: obj
    val mutable private valueOffset: int
    val mutable private valueLength: int
    val mutable private createRevision: Revision
    val mutable private modRevision: Revision
    val mutable private subRevision: int64
    val mutable private version: int64
    val mutable private lease: LeaseId

    internal new
        (
            key: KeySlice,
            value: obj,
            valueOffset: int,
            valueLength: int,
            createRevision,
            modRevision,
            subRevision,
            version,
            lease
        ) =
        {
            key = key
            value = value
            valueOffset = valueOffset
            valueLength = valueLength
            createRevision = createRevision
            modRevision = modRevision
            subRevision = subRevision
            version = version
            lease = lease
        }

    /// Stores `key` and `value` without copying.
    internal new
        (
            key: KeySlice,
            value: ReadOnlyMemory<byte>,
            createRevision,
            modRevision,
            subRevision,
            version,
            lease
        ) =
        let bytes = ValueBytes.segment value

        Row(
            key,
            bytes.Array,
            bytes.Offset,
            bytes.Count,
            createRevision,
            modRevision,
            subRevision,
            version,
            lease
        )

    new
        (
            key: ReadOnlyMemory<byte>,
            value: ReadOnlyMemory<byte>,
            createRevision: Revision,
            modRevision: Revision,
            subRevision: int64,
            version: int64,
            lease: LeaseId,
            isTombstone: bool
        ) =
        Row(
            KeySlice.Of key,
            value,
            (if isTombstone then 0L else createRevision),
            modRevision,
            subRevision,
            (if isTombstone then 0L else version),
            lease
        )

    static member internal Tombstone(key: KeySlice, modRevision: Revision, subRevision: int64) =
        Row(key, ReadOnlyMemory<byte>.Empty, 0L, modRevision, subRevision, 0L, 0L)

    /// Turns this object into another row, so nothing else may refer to it. Bulk writes use one object
    /// for most rows: with garbage between them, the collector would move all pages and nodes twice.
    member internal this.Reuse
        (
            key: KeySlice,
            value: ReadOnlyMemory<byte>,
            createRevision: Revision,
            modRevision: Revision,
            subRevision: int64,
            version: int64,
            lease: LeaseId
        ) : Row =
        let bytes = ValueBytes.segment value
        this.key <- key
        this.value <- bytes.Array
        this.valueOffset <- bytes.Offset
        this.valueLength <- bytes.Count
        this.createRevision <- createRevision
        this.modRevision <- modRevision
        this.subRevision <- subRevision
        this.version <- version
        this.lease <- lease
        this

    /// The next version of the key with the same value, which both rows share.
    member internal this.Next(modRevision: Revision, subRevision: int64, lease: LeaseId) : Row =
        Row(
            this.key,
            this.value,
            this.valueOffset,
            this.valueLength,
            this.createRevision,
            modRevision,
            subRevision,
            this.version + 1L,
            lease
        )

    member internal this.KeyBytes = this.key

    member this.Key: ReadOnlyMemory<byte> =
        ReadOnlyMemory<byte>(this.key.Array, this.key.Offset, this.key.Length)

    /// Returns false if the value is in a file, from which the host has to load it.
    member this.TryGetValue([<Out>] value: byref<ReadOnlyMemory<byte>>) : bool =
        match this.value with
        | :? DiskValue ->
            value <- ReadOnlyMemory<byte>.Empty
            false
        | bytes ->
            value <- ReadOnlyMemory(Unsafe.As<byte[]> bytes, this.valueOffset, this.valueLength)
            true

    /// The value of a row that has no `Place`.
    member internal this.ValueInMemory: ReadOnlyMemory<byte> =
        let mutable value = ReadOnlyMemory<byte>.Empty
        let isInMemory = this.TryGetValue(&value)
        check "row.value" isInMemory "the value is in a file"
        value

    /// Length of the value in bytes.
    member this.ValueLength = this.valueLength
    /// Revision of the put that created the key; 0 on a tombstone.
    member this.CreateRevision = this.createRevision
    member this.ModRevision = this.modRevision
    /// Position of the change within its transaction, starting at 0.
    member this.SubRevision = this.subRevision
    /// 1 for the put that created the key, and one more with each later put; 0 on a tombstone.
    member this.Version = this.version
    /// The lease the key is attached to; 0 for none.
    member this.Lease = this.lease
    /// True if this change deleted the key.
    member this.IsTombstone = this.version = 0L

    /// The value's place if it is in a file; otherwise null.
    member this.Place: DiskValue =
        match this.value with
        | :? DiskValue as place -> place
        | _ -> null

    /// This row with another copy of its value.
    member this.MovedTo(place: DiskValue) : Row =
        Row(
            this.key,
            place,
            0,
            this.valueLength,
            this.createRevision,
            this.modRevision,
            this.subRevision,
            this.version,
            this.lease
        )

    /// Extends the CRC-32C by the value.
    member internal this.AppendValue(crc: uint32) : uint32 =
        match this.value with
        | :? DiskValue as place -> Crc32C.Combine(crc, place.Crc, this.valueLength)
        | bytes ->
            Crc32C.Append(
                crc,
                ReadOnlySpan<byte>(Unsafe.As<byte[]> bytes, this.valueOffset, this.valueLength)
            )

    /// True if the length or the checksum shows, without reading the value, that it is another one.
    member internal this.IsSurelyNot(other: ReadOnlySpan<byte>) : bool =
        this.valueLength <> other.Length
        || (match this.value with
            | :? DiskValue as place -> place.Crc <> Crc32C.Append(0u, other)
            | _ -> false)

/// The size of rows.
[<RequireQualifiedAccess>]
module internal RowBytes =
    /// Bytes per row in addition to key and value, in the size that members report. All releases use this
    /// number.
    [<Literal>]
    let Overhead = 160L

    /// Bytes of memory per row in addition to key and value: its numbers, and its entries in the key tree and
    /// the history.
    [<Literal>]
    let MemoryOverhead = 64L

    let inline isLarge (valueLength: int) : bool = valueLength >= DiskValue.LargeBytes

    let size (row: Row) : int64 =
        Overhead + int64 row.KeyBytes.Length + int64 row.ValueLength

    /// The memory that a row needs once its value is in a file, if that is large.
    let memory (row: Row) : int64 =
        MemoryOverhead
        + int64 row.KeyBytes.Length
        + (if isLarge row.ValueLength then
               0L
           else
               int64 row.ValueLength)

    /// Returns the value in a form that a row may keep permanently: the slice itself if it uses at least half
    /// of its array, otherwise a copy. Without this, one row could keep a whole network buffer in memory.
    let retained (value: ReadOnlyMemory<byte>) : ReadOnlyMemory<byte> =
        let mutable segment = Unchecked.defaultof<ArraySegment<byte>>

        if
            MemoryMarshal.TryGetArray(value, &segment)
            && int64 segment.Count * 2L >= segment.Array.LongLength
        then
            value
        else
            ReadOnlyMemory<byte>(value.ToArray())
