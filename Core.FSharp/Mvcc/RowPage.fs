// Rows as a state keeps them: packed into pages of bytes. As objects, twelve million rows would stop a member
// for seconds whenever the garbage collector moves them. A `Row` exists only while it is being read.
namespace Kv.Core.Mvcc

open System
open System.Buffers.Binary
open System.Threading
open Kv.Core

/// A sequence of rows. It is filled once, from left to right, so states that share it never see a change.
///
/// A row consists of the key with its length, the revision in eight bytes, a byte that is 1 for a deletion,
/// and these varints: sub revision, distance to the create revision, version, lease, length of the value. The
/// value follows, or its offset and CRC if the page has a file, or nothing if the page has the value.
[<Sealed; AllowNullLiteral>]
type internal RowPage(bytes: byte[], file: IValueFile, value: ReadOnlyMemory<byte>) =
    let mutable claimed = 0

    [<VolatileField>]
    let mutable length = 0

    member _.Bytes = bytes

    /// The file that contains the values of all rows; null if they are in memory.
    member _.File = file

    /// The large value of the page's only row; otherwise empty.
    member _.Value = value

    /// Size of the rows that are completely written.
    member _.Length = length

    /// Size of the rows that the newest state still has. It only determines when the page is repacked, so it
    /// may be wrong for other states.
    member val LiveBytes = 0 with get, set

    member _.IsClosed = claimed < 0

    /// Reserves room after the last row and returns its offset; -1 if there is none, or if another thread is
    /// writing. Call `Publish` afterwards.
    member _.TryClaim(count: int) : int =
        let start = length

        if
            count <= bytes.Length - start
            && Interlocked.CompareExchange(&claimed, start + count, start) = start
        then
            start
        else
            -1

    member _.Publish(stop: int) : unit = length <- stop

    /// Rejects further rows. Returns false if the page was already closed.
    member _.Close() : bool = Interlocked.Exchange(&claimed, -1) >= 0

[<RequireQualifiedAccess>]
module internal RowFields =
    /// Size of the revision and the byte after it.
    [<Literal>]
    let FixedBytes = 9

    let inline size (number: int64) : int = FieldWriter.VarintSize(uint64 number)

    /// Reads a varint without the checks of `FieldReader`: only `write` fills pages.
    let inline read (bytes: byte[]) (at: byref<int>) : int64 =
        let mutable number = 0L
        let mutable shift = 0

        while bytes[at] >= 0x80uy do
            number <- number ||| (int64 (bytes[at] &&& 0x7Fuy) <<< shift)
            shift <- shift + 7
            at <- at + 1

        at <- at + 1
        number ||| (int64 bytes[at - 1] <<< shift)

    let inline write (bytes: byte[]) (at: int) (number: int64) : int =
        at + FieldWriter.WriteVarint(bytes.AsSpan at, uint64 number)

/// A row in a page. The default value refers to no row.
[<Struct; NoEquality; NoComparison>]
type internal RowRef =
    val Page: RowPage
    val KeyOffset: int
    val KeyLength: int

    new(page, keyOffset, keyLength) =
        {
            Page = page
            KeyOffset = keyOffset
            KeyLength = keyLength
        }

    static member None = Unchecked.defaultof<RowRef>

    /// The row that starts at this offset.
    static member At(page: RowPage, offset: int) : RowRef =
        let mutable at = offset
        let keyLength = int (RowFields.read page.Bytes &at)
        RowRef(page, at, keyLength)

    /// The room that a row takes in a page.
    static member SizeOf(row: Row) : int =
        let place = row.Place

        RowFields.size row.KeyBytes.Length
        + row.KeyBytes.Length
        + RowFields.FixedBytes
        + RowFields.size row.SubRevision
        + RowFields.size (row.ModRevision - row.CreateRevision)
        + RowFields.size row.Version
        + RowFields.size row.Lease
        + RowFields.size row.ValueLength
        + (if not (isNull place) then
               RowFields.size place.Offset + sizeof<uint32>
           elif RowBytes.isLarge row.ValueLength then
               0
           else
               row.ValueLength)

    /// Writes a row into the room claimed at `offset`.
    static member Write(page: RowPage, offset: int, row: Row) : RowRef =
        let bytes = page.Bytes
        let key = row.KeyBytes
        let keyOffset = RowFields.write bytes offset key.Length
        key.Span.CopyTo(bytes.AsSpan keyOffset)
        let at = keyOffset + key.Length
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan at, row.ModRevision)
        bytes[at + sizeof<int64>] <- if row.IsTombstone then 1uy else 0uy
        let at = RowFields.write bytes (at + RowFields.FixedBytes) row.SubRevision
        let at = RowFields.write bytes at (row.ModRevision - row.CreateRevision)
        let at = RowFields.write bytes at row.Version
        let at = RowFields.write bytes at row.Lease
        let at = RowFields.write bytes at row.ValueLength

        if not (isNull page.File) then
            let at = RowFields.write bytes at row.Place.Offset
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan at, row.Place.Crc)
        elif page.Value.IsEmpty then
            row.ValueInMemory.Span.CopyTo(bytes.AsSpan(at, row.ValueLength))

        RowRef(page, keyOffset, key.Length)

    member private this.KeyEnd = this.KeyOffset + this.KeyLength
    member this.IsNone = isNull this.Page
    member this.Key = KeySlice(this.Page.Bytes, this.KeyOffset, this.KeyLength)

    member this.ModRevision: Revision =
        BinaryPrimitives.ReadInt64LittleEndian(ReadOnlySpan<byte>(this.Page.Bytes, this.KeyEnd, 8))

    member this.SubRevision: int64 =
        let mutable at = this.KeyEnd + RowFields.FixedBytes
        RowFields.read this.Page.Bytes &at

    member this.IsTombstone = this.Page.Bytes[this.KeyEnd + sizeof<int64>] <> 0uy

    /// True if this is a row, and not a deletion.
    member this.IsLive = not (this.IsNone || this.IsTombstone)

    member this.Is(other: RowRef) : bool =
        Object.ReferenceEquals(this.Page, other.Page)
        && this.KeyOffset = other.KeyOffset

    /// Unpacks the row. Its key and value are slices of the page.
    member this.Read() : Row =
        let page = this.Page
        let bytes = page.Bytes
        let main = this.ModRevision
        let mutable at = this.KeyEnd + RowFields.FixedBytes
        let sub = RowFields.read bytes &at
        let create = main - RowFields.read bytes &at
        let version = RowFields.read bytes &at
        let lease = RowFields.read bytes &at
        let length = int (RowFields.read bytes &at)

        if not (isNull page.File) then
            let offset = RowFields.read bytes &at
            let crc = BinaryPrimitives.ReadUInt32LittleEndian(ReadOnlySpan<byte>(bytes, at, 4))
            let place = DiskValue(page.File, offset, crc)
            Row(this.Key, place, 0, length, create, main, sub, version, lease)
        elif page.Value.IsEmpty then
            Row(this.Key, bytes, at, length, create, main, sub, version, lease)
        else
            Row(this.Key, page.Value, create, main, sub, version, lease)

    /// Unpacks the row; null if there is none or it is a deletion.
    member this.ReadLive() : Row =
        if this.IsLive then this.Read() else null
