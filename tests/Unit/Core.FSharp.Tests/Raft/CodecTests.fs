// Tests for the format of messages: a round trip preserves every message, and invalid bytes are harmless.
namespace Kv.Core.Tests.Raft

open System
open Kv.Core.Tests
open Kv.Core
open Kv.Core.Raft
open FsCheck.Xunit
open Xunit

type CodecTests() =
    let encode (message: Message) =
        let writer = FieldWriter 64
        MessageCodec.Encode(message, writer)
        writer.Detach()

    let decode (bytes: byte[]) =
        let mutable message: Message = null
        let sound = MessageCodec.TryDecode(ReadOnlyMemory bytes, &message)
        Assert.Equal(sound, not (isNull message))
        message

    let random (seed: int) = Random seed
    let number = AnyMessage.number UInt64.MaxValue
    let data = AnyMessage.data
    let message = AnyMessage.message UInt64.MaxValue

    [<Property(MaxTest = 1000)>]
    member _.``A message comes back as it was``(seed: int) =
        let original = message (random seed)
        let bytes = encode original
        let decoded = decode bytes
        Assert.NotNull decoded
        Assert.Equal(Describe.Message original, Describe.Message decoded)
        Assert.Equal<byte>(bytes, encode decoded)

    [<Property(MaxTest = 300)>]
    member _.``A message cut short or with something behind it is none``(seed: int) =
        let bytes = encode (message (random seed))

        for length in 0 .. bytes.Length - 1 do
            Assert.Null(decode (Array.truncate length bytes))

        Assert.Null(decode (Array.append bytes [| 0uy |]))

    [<Property(MaxTest = 1000)>]
    member _.``Damaged bytes give a message or none, never an error``(seed: int) =
        let random = random seed
        let bytes = encode (message random)

        for _ in 1 .. 1 + random.Next 3 do
            bytes[random.Next bytes.Length] <- byte (random.Next 256)

        let decoded = decode bytes

        if not (isNull decoded) then
            Assert.Equal<byte>(bytes, encode decoded)

    [<Property(MaxTest = 1000)>]
    member _.``Any bytes at all are survived``(bytes: byte[]) =
        decode bytes |> ignore
        decode (Array.append [| 1uy; 5uy |] bytes) |> ignore
        let mutable change: ConfigurationChange = null
        ConfigurationCodec.TryDecode(ReadOnlyMemory bytes, &change) |> ignore

        ConfigurationCodec.TryDecode(ReadOnlyMemory(Array.append [| 1uy |] bytes), &change)
        |> ignore

    [<Fact>]
    member _.``A claimed length costs nothing``() =
        // An append with 2^60 entries, and a proposal of 2^62 bytes.
        let huge = [| 0x80uy; 0x80uy; 0x80uy; 0x80uy; 0x80uy; 0x80uy; 0x80uy; 0x80uy; 0x10uy |]
        let start tag = [| 1uy; tag; 1uy; 2uy; 3uy |]

        let decodeBoth () =
            Assert.Null(decode (Array.concat [ start 5uy; [| 0uy; 0uy; 0uy |]; huge ]))
            Assert.Null(decode (Array.concat [ start 12uy; [| 0uy; 1uy |]; huge ]))

        Assert.True(Allocations.ofAction decodeBoth < 10_000L)

    [<Fact>]
    member _.``Entry data are slices of the bytes received``() =
        let entry =
            Entry(1UL<index>, 1UL<term>, EntryKind.Normal, ReadOnlyMemory [| 7uy; 8uy; 9uy |])

        let body = MessageBody.Append(0UL<index>, 0UL<term>, [| entry |], 0UL<index>)
        let bytes = encode (Message(1UL<node>, 2UL<node>, 1UL<term>, body))

        match (decode bytes).Body with
        | MessageBody.Append(_, _, entries, _) ->
            bytes[bytes.Length - 1] <- 42uy
            Assert.Equal(42uy, entries[0].Data.Span[2])
        | _ -> Assert.Fail "not an append"

    [<Fact>]
    member _.``The format does not change unnoticed``() =
        let entry =
            Entry(301UL<index>, 2UL<term>, EntryKind.Normal, ReadOnlyMemory [| 0xAAuy |])

        let body = MessageBody.Append(300UL<index>, 2UL<term>, [| entry |], 299UL<index>)

        // version, tag, from, to, term; previous index and term, commit, count; term, kind, length, data
        let expected = "0105010203" + "AC0202AB0201" + "020001AA"

        Assert.Equal(
            expected,
            Convert.ToHexString(encode (Message(1UL<node>, 2UL<node>, 3UL<term>, body)))
        )

    [<Property(MaxTest = 300)>]
    member _.``A change comes back as it was``(seed: int) =
        let random = random seed
        let operation = LanguagePrimitives.EnumOfValue(byte (random.Next 4))
        let original = ConfigurationChange(operation, number random, data random)
        let bytes = ConfigurationCodec.Encode original
        let mutable decoded: ConfigurationChange = null
        Assert.True(ConfigurationCodec.TryDecode(ReadOnlyMemory bytes, &decoded))
        Assert.Equal<byte>(bytes, ConfigurationCodec.Encode decoded)
        Assert.Equal((original.Operation, original.Node), (decoded.Operation, decoded.Node))
        Assert.True(original.Context.Span.SequenceEqual decoded.Context.Span)

        for length in 0 .. bytes.Length - 1 do
            let cut = ReadOnlyMemory(Array.truncate length bytes)
            Assert.False(ConfigurationCodec.TryDecode(cut, &decoded))
            Assert.Null decoded

    [<Theory>]
    [<InlineData("010100FFFFFFFFFFFFFFFFFF010102", true)>]
    [<InlineData("0101020500", true)>]
    [<InlineData("01020205000600", false)>]
    [<InlineData("010000", false)>]
    member _.``Every change that a release wrote is read, and one of several members is not``
        (bytes: string, isRead: bool)
        =
        let bytes = Convert.FromHexString bytes
        let mutable decoded: ConfigurationChange = null
        Assert.Equal(isRead, ConfigurationCodec.TryDecode(ReadOnlyMemory bytes, &decoded))
        Assert.Equal(not isRead, ConfigurationCodec.IsJoint(ReadOnlySpan bytes))

        if isRead then
            Assert.Equal<byte>(bytes, ConfigurationCodec.Encode decoded)

    [<Fact>]
    member _.``A mark keeps the places of a joint configuration, and they are empty``() =
        let mark =
            SnapshotMark(
                9UL<index>,
                2UL<term>,
                Configuration([| 1UL<node>; 2UL<node> |], [| 5UL<node> |])
            )

        let message =
            Message(2UL<node>, 1UL<node>, 3UL<term>, MessageBody.InstallSnapshot mark)

        let bytes = Convert.ToHexString(encode message)

        // version, tag, from, to, term; index, term; voters, reserved, learners, reserved, reserved
        Assert.Equal("010A020103" + "0902" + "020102" + "00" + "0105" + "00" + "00", bytes)

        let joint =
            Convert.FromHexString("010A020103" + "0902" + "020102" + "0101" + "0105" + "00" + "01")

        let mutable decoded: Message = null
        Assert.False(MessageCodec.TryDecode(ReadOnlyMemory joint, &decoded))
