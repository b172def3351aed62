// Rows in etcd's storage format, which its files contain and its hashes cover. Files, file hashes and state
// hashes all use this code, so they always agree.
namespace Kv.Core.Mvcc

open System
open System.Buffers.Binary
open Kv.Core

/// The two byte strings that etcd stores for a row: a revision key and a KeyValue message.
///
/// A row with an empty user key does not come from a client. A restore with a bumped revision writes it to
/// mark the new revision, and etcd stores an empty value for it.
[<AbstractClass; Sealed>]
type StoredRow private () =
    /// Length of the longest revision key, that of a deletion.
    [<Literal>]
    static let KeyBytesMax = 18

    /// Enough for a revision key, and for the fields of a KeyValue before or after its value.
    [<Literal>]
    static let ScratchBytesMax = 64

    static let putVarint (into: Span<byte>) (at: int) (number: uint64) : int =
        at + FieldWriter.WriteVarint(into.Slice at, number)

    /// Writes a protobuf integer field; omits it if it is 0.
    static let putField (into: Span<byte>) (at: int) (tag: byte) (number: int64) : int =
        if number = 0L then
            at
        else
            into[at] <- tag
            putVarint into (at + 1) (uint64 number)

    static let fieldLength (number: int64) : int =
        if number = 0L then
            0
        else
            1 + FieldWriter.VarintSize(uint64 number)

    /// Writes the header of a protobuf bytes field; omits it if the field is empty.
    static let putLength (into: Span<byte>) (at: int) (tag: byte) (length: int) : int =
        if length = 0 then
            at
        else
            into[at] <- tag
            putVarint into (at + 1) (uint64 length)

    static let bytesLength (length: int) : int =
        if length = 0 then
            0
        else
            1 + FieldWriter.VarintSize(uint64 length) + length

    static let putUserKeyHead (into: Span<byte>) (at: int) (row: Row) : int =
        putLength into at 0x0Auy row.KeyBytes.Length

    /// Writes the fields between the user's key and the value, and the header of the value.
    static let putNumbers (into: Span<byte>) (at: int) (row: Row) : int =
        let at = putField into at 0x10uy row.CreateRevision
        let at = putField into at 0x18uy row.ModRevision
        let at = putField into at 0x20uy row.Version
        putLength into at 0x2Auy row.ValueLength

    static let putLease (into: Span<byte>) (at: int) (row: Row) : int =
        putField into at 0x30uy row.Lease

    static member ScratchBytes = ScratchBytesMax

    /// Length of the revision key: 17, or 18 for a deletion.
    static member KeyLength(row: Row) : int =
        if row.IsTombstone then KeyBytesMax else KeyBytesMax - 1

    static member WriteKey(row: Row, into: Span<byte>) : unit =
        BinaryPrimitives.WriteInt64BigEndian(into, row.ModRevision)
        into[8] <- byte '_'
        BinaryPrimitives.WriteInt64BigEndian(into.Slice 9, row.SubRevision)

        if row.IsTombstone then
            into[17] <- byte 't'

    static member ValueLength(row: Row) : int =
        let keyLength = row.KeyBytes.Length

        if keyLength = 0 then
            0
        elif row.IsTombstone then
            bytesLength keyLength
        else
            bytesLength keyLength
            + fieldLength row.CreateRevision
            + fieldLength row.ModRevision
            + fieldLength row.Version
            + bytesLength row.ValueLength
            + fieldLength row.Lease

    /// Writes the KeyValue message into a span of exactly its length.
    static member WriteValue(row: Row, value: ReadOnlySpan<byte>, into: Span<byte>) : unit =
        if row.KeyBytes.Length > 0 then
            let at = putUserKeyHead into 0 row
            row.KeyBytes.Span.CopyTo(into.Slice at)
            let at = at + row.KeyBytes.Length

            if not row.IsTombstone then
                let at = putNumbers into at row
                value.CopyTo(into.Slice(at, row.ValueLength))
                putLease into (at + row.ValueLength) row |> ignore

    /// Extends the CRC-32C by the row's key and value, without copying them or needing a value in a file.
    static member Append(crc: uint32, scratch: byte[], row: Row) : uint32 =
        StoredRow.WriteKey(row, Span<byte> scratch)

        let crc =
            Crc32C.Append(crc, ReadOnlySpan<byte>(scratch, 0, StoredRow.KeyLength row))

        if row.KeyBytes.Length = 0 then
            crc
        else
            let at = putUserKeyHead (Span<byte> scratch) 0 row
            let crc = Crc32C.Append(crc, ReadOnlySpan<byte>(scratch, 0, at))
            let crc = Crc32C.Append(crc, row.KeyBytes.Span)

            if row.IsTombstone then
                crc
            else
                let at = putNumbers (Span<byte> scratch) 0 row
                let crc = Crc32C.Append(crc, ReadOnlySpan<byte>(scratch, 0, at))
                let crc = row.AppendValue crc
                let at = putLease (Span<byte> scratch) 0 row
                Crc32C.Append(crc, ReadOnlySpan<byte>(scratch, 0, at))
