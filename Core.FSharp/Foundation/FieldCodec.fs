// The fields of all binary formats: log, snapshots, peer messages and recordings. They are little-endian
// fixed-size numbers, base-128 varints and length-prefixed bytes. Readers never trust a length and never
// throw.
namespace Kv.Core

open System
open System.Buffers.Binary
open System.Numerics
open System.Text

/// Appends fields to a growing buffer; reusable.
[<Sealed; AllowNullLiteral>]
type FieldWriter(capacity: int) =
    let mutable buffer: byte[] = Array.zeroCreate (max 16 capacity)
    let mutable length = 0

    let grow (count: int) =
        let doubled = int (min (2L * int64 buffer.Length) (int64 Array.MaxLength))
        Array.Resize(&buffer, max (Checked.(+) length count) doubled)

    let reserve (count: int) =
        if buffer.Length - length < count then
            grow count

    member _.Length = length
    member _.Capacity = buffer.Length
    member _.Clear() = length <- 0
    member _.Written: ReadOnlySpan<byte> = ReadOnlySpan<byte>(buffer, 0, length)

    /// The written bytes; valid until the next write. Callers fill in reserved length fields here.
    member _.Memory: Memory<byte> = Memory<byte>(buffer, 0, length)

    /// Keeps only the first `count` bytes.
    member _.Truncate(count: int) : unit =
        check "fields.truncate" (count >= 0 && count <= length) "more bytes kept than written"
        length <- count

    /// Returns the written bytes as an array of exactly their length. Do not use the writer afterwards: if
    /// its capacity was exact, the array is its buffer.
    member this.Detach() : byte[] =
        if length = buffer.Length then
            buffer
        else
            this.Written.ToArray()

    /// Size of a number as a varint.
    static member VarintSize(value: uint64) : int =
        (BitOperations.Log2(value ||| 1UL) + 7) / 7

    member _.Byte(value: byte) : unit =
        reserve 1
        buffer[length] <- value
        length <- length + 1

    member this.Flag(value: bool) : unit = this.Byte(if value then 1uy else 0uy)

    /// Four bytes, least significant first.
    member _.Fixed32(value: uint32) : unit =
        reserve 4
        BinaryPrimitives.WriteUInt32LittleEndian(Span<byte>(buffer, length, 4), value)
        length <- length + 4

    /// Eight bytes, least significant first.
    member _.Fixed64(value: uint64<'unit>) : unit =
        reserve 8
        BinaryPrimitives.WriteUInt64LittleEndian(Span<byte>(buffer, length, 8), uint64 value)
        length <- length + 8

    /// Writes a varint into a span that has room for it; returns its length.
    static member WriteVarint(target: Span<byte>, value: uint64) : int =
        let mutable rest = value
        let mutable length = 0

        while rest >= 0x80UL do
            target[length] <- byte rest ||| 0x80uy
            length <- length + 1
            rest <- rest >>> 7

        target[length] <- byte rest
        length + 1

    member _.Varint(value: uint64<'unit>) : unit =
        reserve (FieldWriter.VarintSize(uint64 value))
        let room = Span<byte>(buffer, length, buffer.Length - length)
        length <- length + FieldWriter.WriteVarint(room, uint64 value)

    /// A signed number in two's complement. Short unless it is negative.
    member this.Signed(value: int64) : unit = this.Varint(uint64 value)

    /// Maps a signed number to one that is short if the number is close to 0.
    static member ToZigzag(value: int64) : uint64 =
        uint64 ((value <<< 1) ^^^ (value >>> 63))

    member this.Zigzag(value: int64) : unit = this.Varint(FieldWriter.ToZigzag value)

    /// Appends this many bytes, which the caller fills in.
    member _.Extend(count: int) : Span<byte> =
        reserve count
        length <- length + count
        Span<byte>(buffer, length - count, count)

    member this.Raw(bytes: ReadOnlySpan<byte>) : unit = bytes.CopyTo(this.Extend bytes.Length)

    member this.Bytes(bytes: ReadOnlySpan<byte>) : unit =
        this.Varint(uint64 bytes.Length)
        this.Raw bytes

    /// Receives the content of each `Payload`, and returns true if it takes care of inserting that content at
    /// the current `Length`. Null to copy all payloads.
    member val TakesPayload: Func<ReadOnlyMemory<byte>, bool> = null with get, set

    /// Like `Bytes`, for immutable content that may be too large to copy.
    member this.Payload(bytes: ReadOnlyMemory<byte>) : unit =
        this.Varint(uint64 bytes.Length)

        if isNull this.TakesPayload || not (this.TakesPayload.Invoke bytes) then
            this.Raw bytes.Span

    member this.Text(text: string) : unit =
        let length = Encoding.UTF8.GetByteCount text
        this.Varint(uint64 length)
        Encoding.UTF8.GetBytes(text.AsSpan(), this.Extend length) |> ignore

    member this.Texts(texts: string[]) : unit =
        this.Varint(uint64 texts.Length)

        for text in texts do
            this.Text text

    member this.Nodes(nodes: NodeId[]) : unit =
        this.Varint(uint64 nodes.Length)

        for node in nodes do
            this.Varint node

/// Reads fields. After the first invalid field, `IsFailed` is set and all reads return empty values, so
/// decoders need to check only once, at the end.
[<Struct; NoEquality; NoComparison>]
type FieldReader =
    // An array, because getting the span of a memory costs more than reading a number.
    val private bytes: byte[]
    val private start: int
    val private stop: int
    val mutable private position: int
    val mutable private failed: bool
    val mutable private refused: bool

    new(memory: ReadOnlyMemory<byte>) =
        let slice = KeySlice.Of memory

        {
            bytes = slice.Array
            start = slice.Offset
            stop = slice.Offset + slice.Length
            position = slice.Offset
            failed = false
            refused = false
        }

    member this.IsFailed = this.failed
    /// True if the first failure was a call of `Refuse`.
    member this.IsRefused = this.refused
    /// Position of the next field.
    member this.Position = this.position - this.start
    member this.Left = this.stop - this.position
    /// True if all input was read without errors.
    member this.IsComplete = not this.failed && this.position = this.stop

    /// Marks the input as malformed.
    member this.Fail() : unit =
        this.failed <- true
        this.position <- this.stop

    /// Fails because of a value that no release accepts, as opposed to one that a later release may define.
    member this.Refuse() : unit =
        this.refused <- this.refused || not this.failed
        this.Fail()

    member this.Byte() : byte =
        if this.Left < 1 then
            this.Fail()
            0uy
        else
            let value = this.bytes[this.position]
            this.position <- this.position + 1
            value

    /// Reads a byte that may be at most `most`.
    member this.ByteUpTo(most: byte) : byte =
        let value = this.Byte()

        if value > most then
            this.Fail()
            0uy
        else
            value

    member this.Flag() : bool = this.ByteUpTo 1uy = 1uy

    member this.Fixed32() : uint32 =
        if this.Left < 4 then
            this.Fail()
            0u
        else
            let value =
                BinaryPrimitives.ReadUInt32LittleEndian(ReadOnlySpan(this.bytes, this.position, 4))

            this.position <- this.position + 4
            value

    member this.Fixed64() : uint64<'unit> =
        if this.Left < 8 then
            this.Fail()
            0UL<_>
        else
            let value =
                BinaryPrimitives.ReadUInt64LittleEndian(ReadOnlySpan(this.bytes, this.position, 8))

            this.position <- this.position + 8
            LanguagePrimitives.UInt64WithMeasure value

    /// Accepts only the shortest encoding of a number of at most 64 bits.
    member this.Varint() : uint64<'unit> =
        let bytes = this.bytes
        let mutable at = this.position
        let mutable value = 0UL
        let mutable shift = 0

        while at < this.stop && bytes[at] >= 0x80uy && shift < 63 do
            value <- value ||| (uint64 (bytes[at] &&& 0x7Fuy) <<< shift)
            shift <- shift + 7
            at <- at + 1

        if
            at >= this.stop
            || (shift = 63 && bytes[at] > 1uy)
            || (shift > 0 && bytes[at] = 0uy)
        then
            this.Fail()
            value <- 0UL
        else
            value <- value ||| (uint64 bytes[at] <<< shift)
            this.position <- at + 1

        LanguagePrimitives.UInt64WithMeasure<'unit> value

    member this.Signed() : int64 = int64 (this.Varint())

    member this.Zigzag() : int64 =
        let value: uint64 = this.Varint()
        int64 (value >>> 1) ^^^ -(int64 (value &&& 1UL))

    /// Reads the number of items that follow, each of which takes at least `bytesEach` bytes.
    member this.Count(bytesEach: int) : int =
        let count = this.Varint()

        if count > uint64 (this.Left / bytesEach) then
            this.Fail()
            0
        else
            int count

    /// A slice of the input.
    member this.Bytes() : ReadOnlyMemory<byte> =
        let length = this.Count 1
        let bytes = ReadOnlyMemory(this.bytes, this.position, length)
        this.position <- this.position + length
        bytes

    /// All remaining input.
    member this.Rest() : ReadOnlyMemory<byte> =
        let bytes = ReadOnlyMemory(this.bytes, this.position, this.Left)
        this.position <- this.stop
        bytes

    member this.Text() : string =
        Encoding.UTF8.GetString(this.Bytes().Span)

    member this.Texts() : string[] =
        let texts = Array.zeroCreate<string>(this.Count 1)

        for i in 0 .. texts.Length - 1 do
            texts[i] <- this.Text()

        texts

    member this.Nodes() : NodeId[] =
        let nodes = Array.zeroCreate<NodeId>(this.Count 1)

        for i in 0 .. nodes.Length - 1 do
            nodes[i] <- this.Varint()

        nodes
