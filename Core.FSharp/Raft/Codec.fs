// The versioned binary format of peer messages and membership changes. Decoders accept any input: they return
// a well-formed value or report failure, and never allocate more than the input size justifies. Recordings
// use the same format without the clients' data.
namespace Kv.Core.Raft

open System
open Kv.Core

/// Which part of each command is encoded.
[<RequireQualifiedAccess; Struct>]
type internal CommandForm =
    | Whole
    /// Only the lengths, which is all the reducer uses.
    | Lengths

/// Voters and learners, each followed by a field reserved for joint configurations (always empty).
[<RequireQualifiedAccess>]
module internal ConfigurationForm =
    let private readNobody (reader: byref<FieldReader>) =
        if reader.Nodes().Length > 0 then
            reader.Fail()

    let write (writer: FieldWriter) (configuration: Configuration) =
        writer.Nodes configuration.Voters
        writer.Nodes [||]
        writer.Nodes configuration.Learners
        writer.Nodes [||]
        writer.Flag false

    let read (reader: byref<FieldReader>) : Configuration =
        let voters = reader.Nodes()
        readNobody &reader
        let configuration = Configuration(voters, reader.Nodes())
        readNobody &reader

        if reader.Flag() || not (Membership.isWellFormed configuration) then
            reader.Fail()

        configuration

[<RequireQualifiedAccess>]
module internal Mark =
    let write (writer: FieldWriter) (mark: SnapshotMark) =
        writer.Varint mark.Index
        writer.Varint mark.Term
        ConfigurationForm.write writer mark.Configuration

    let read (reader: byref<FieldReader>) : SnapshotMark =
        let index = reader.Varint()
        let term = reader.Varint()
        SnapshotMark(index, term, ConfigurationForm.read &reader)

[<RequireQualifiedAccess>]
module internal Entries =
    /// Indexes are consecutive, so they are not encoded.
    let private writeWhole (writer: FieldWriter) (entries: Entry[]) =
        writer.Varint(uint64 entries.Length)

        for entry in entries do
            writer.Varint entry.Term
            writer.Byte(byte entry.Kind)
            writer.Payload entry.Data

    let private readWhole (reader: byref<FieldReader>) (previous: LogIndex) : Entry[] =
        let entries = Array.zeroCreate<Entry>(reader.Count 3)

        if uint64 previous > UInt64.MaxValue - uint64 entries.Length then
            reader.Fail()

        for i in 0 .. entries.Length - 1 do
            let term = reader.Varint()
            let kind = RunLengths.readKind &reader
            entries[i] <- Entry(previous + LogIndex(i + 1), term, kind, reader.Bytes())

        entries

    let write (writer: FieldWriter) (form: CommandForm) (entries: Entry[]) =
        match form with
        | CommandForm.Whole -> writeWhole writer entries
        | CommandForm.Lengths -> RunLengths.writeEntries writer entries

    let read (reader: byref<FieldReader>) (form: CommandForm) (previous: LogIndex) : Entry[] =
        match form with
        | CommandForm.Whole -> readWhole &reader previous
        | CommandForm.Lengths -> RunLengths.readEntries &reader previous

[<RequireQualifiedAccess>]
module internal Payloads =
    let private writeWhole (writer: FieldWriter) (payloads: ReadOnlyMemory<byte>[]) =
        writer.Varint(uint64 payloads.Length)

        for payload in payloads do
            writer.Payload payload

    let write (writer: FieldWriter) (form: CommandForm) (kind: EntryKind) payloads =
        writer.Byte(byte kind)

        if form = CommandForm.Lengths && kind = EntryKind.Normal then
            RunLengths.writeLengths writer payloads
        else
            writeWhole writer payloads

    let read
        (reader: byref<FieldReader>)
        (form: CommandForm)
        : struct (EntryKind * ReadOnlyMemory<byte>[]) =
        let kind = RunLengths.readKind &reader

        if form = CommandForm.Lengths && kind = EntryKind.Normal then
            struct (kind, RunLengths.readLengths &reader)
        else
            let payloads = Array.zeroCreate<ReadOnlyMemory<byte>>(reader.Count 1)

            for i in 0 .. payloads.Length - 1 do
                payloads[i] <- reader.Bytes()

            struct (kind, payloads)

/// A message body: a tag followed by its fields.
[<RequireQualifiedAccess>]
module internal Body =
    let tag (body: MessageBody) =
        match body with
        | MessageBody.PreVoteRequest _ -> 1uy
        | MessageBody.PreVoteResponse _ -> 2uy
        | MessageBody.VoteRequest _ -> 3uy
        | MessageBody.VoteResponse _ -> 4uy
        | MessageBody.Append _ -> 5uy
        | MessageBody.AppendAccepted _ -> 6uy
        | MessageBody.AppendRejected _ -> 7uy
        | MessageBody.Heartbeat _ -> 8uy
        | MessageBody.HeartbeatResponse _ -> 9uy
        | MessageBody.InstallSnapshot _ -> 10uy
        | MessageBody.TimeoutNow -> 11uy
        | MessageBody.Propose(_, _, [||]) -> 12uy
        | MessageBody.ReadIndexRequest _ -> 13uy
        | MessageBody.ReadIndexResponse _ -> 14uy
        | MessageBody.TransferRequest _ -> 15uy
        | MessageBody.CommitKnown _ -> 16uy
        | MessageBody.Propose _ -> 17uy

    let write (writer: FieldWriter) (form: CommandForm) (body: MessageBody) =
        match body with
        | MessageBody.PreVoteRequest(lastIndex, lastTerm) ->
            writer.Varint lastIndex
            writer.Varint lastTerm
        | MessageBody.VoteRequest(lastIndex, lastTerm, transfer) ->
            writer.Varint lastIndex
            writer.Varint lastTerm
            writer.Flag transfer
        | MessageBody.PreVoteResponse granted
        | MessageBody.VoteResponse granted -> writer.Flag granted
        | MessageBody.Append(previous, previousTerm, entries, commit) ->
            writer.Varint previous
            writer.Varint previousTerm
            writer.Varint commit
            Entries.write writer form entries
        | MessageBody.AppendAccepted index -> writer.Varint index
        | MessageBody.AppendRejected(rejected, hintIndex, hintTerm) ->
            writer.Varint rejected
            writer.Varint hintIndex
            writer.Varint hintTerm
        | MessageBody.Heartbeat(commit, context) ->
            writer.Varint commit
            writer.Varint context
        | MessageBody.InstallSnapshot mark -> Mark.write writer mark
        | MessageBody.TimeoutNow -> ()
        | MessageBody.Propose(kind, payloads, deadlines) ->
            Payloads.write writer form kind payloads

            for deadline in deadlines do
                writer.Varint deadline
        | MessageBody.HeartbeatResponse context
        | MessageBody.ReadIndexRequest context -> writer.Varint context
        | MessageBody.ReadIndexResponse(context, index) ->
            writer.Varint context
            writer.Varint index
        | MessageBody.TransferRequest target -> writer.Varint target
        | MessageBody.CommitKnown(index, term) ->
            writer.Varint index
            writer.Varint term

    let private readAppend (reader: byref<FieldReader>) form =
        let previous = reader.Varint()
        let previousTerm = reader.Varint()
        let commit = reader.Varint()
        MessageBody.Append(previous, previousTerm, Entries.read &reader form previous, commit)

    let private readPropose (reader: byref<FieldReader>) form =
        let struct (kind, payloads) = Payloads.read &reader form
        MessageBody.Propose(kind, payloads, [||])

    let private readProposeUntil (reader: byref<FieldReader>) form =
        let struct (kind, payloads) = Payloads.read &reader form

        if payloads.Length = 0 then
            reader.Fail()

        let deadlines = Array.zeroCreate payloads.Length

        for i in 0 .. deadlines.Length - 1 do
            deadlines[i] <- reader.Varint()

        MessageBody.Propose(kind, payloads, deadlines)

    /// F# evaluates arguments from left to right, which matches the field order.
    let read (reader: byref<FieldReader>) (form: CommandForm) (tag: byte) : MessageBody =
        match tag with
        | 1uy -> MessageBody.PreVoteRequest(reader.Varint(), reader.Varint())
        | 2uy -> MessageBody.PreVoteResponse(reader.Flag())
        | 3uy -> MessageBody.VoteRequest(reader.Varint(), reader.Varint(), reader.Flag())
        | 4uy -> MessageBody.VoteResponse(reader.Flag())
        | 5uy -> readAppend &reader form
        | 6uy -> MessageBody.AppendAccepted(reader.Varint())
        | 7uy -> MessageBody.AppendRejected(reader.Varint(), reader.Varint(), reader.Varint())
        | 8uy -> MessageBody.Heartbeat(reader.Varint(), reader.Varint())
        | 9uy -> MessageBody.HeartbeatResponse(reader.Varint())
        | 10uy -> MessageBody.InstallSnapshot(Mark.read &reader)
        | 11uy -> MessageBody.TimeoutNow
        | 12uy -> readPropose &reader form
        | 13uy -> MessageBody.ReadIndexRequest(reader.Varint())
        | 14uy -> MessageBody.ReadIndexResponse(reader.Varint(), reader.Varint())
        | 15uy -> MessageBody.TransferRequest(reader.Varint())
        | 16uy -> MessageBody.CommitKnown(reader.Varint(), reader.Varint())
        | 17uy -> readProposeUntil &reader form
        | _ ->
            reader.Fail()
            MessageBody.TimeoutNow

/// Format: version, body tag, sender, recipient, term, then the body's fields.
[<AbstractClass; Sealed>]
type MessageCodec private () =
    static let version = 1uy

    static member Encode(message: Message, writer: FieldWriter) : unit =
        ArgumentNullException.ThrowIfNull message
        ArgumentNullException.ThrowIfNull writer
        writer.Byte version
        writer.Byte(Body.tag message.Body)
        writer.Varint message.From
        writer.Varint message.To
        writer.Varint message.Term
        Body.write writer CommandForm.Whole message.Body

    /// Returns false unless the bytes are exactly one well-formed message. Entry data and payloads are slices
    /// of `bytes`, so the caller must not reuse that buffer.
    static member TryDecode(bytes: ReadOnlyMemory<byte>, message: outref<Message>) : bool =
        let mutable reader = FieldReader bytes

        if reader.Byte() <> version then
            reader.Fail()

        let tag = reader.Byte()
        let from = reader.Varint()
        let target = reader.Varint()
        let term = reader.Varint()
        let decoded = Message(from, target, term, Body.read &reader CommandForm.Whole tag)
        message <- if reader.IsComplete then decoded else null
        reader.IsComplete

/// Encodes a `ConfigurationChange`, the data of a `Configuration` entry. Format: version, number of changes
/// (always 1), operation, member, context.
[<AbstractClass; Sealed>]
type ConfigurationCodec private () =
    static let version = 1uy

    static member Encode(change: ConfigurationChange) : byte[] =
        ArgumentNullException.ThrowIfNull change
        let writer = FieldWriter(16 + change.Context.Length)
        writer.Byte version
        writer.Varint 1UL
        writer.Byte(byte change.Operation)
        writer.Varint change.Node
        writer.Bytes change.Context.Span
        writer.Detach()

    /// True for a joint-consensus change: zero changes, or more than one.
    static member IsJoint(bytes: ReadOnlySpan<byte>) : bool =
        bytes.Length > 1 && bytes[0] = version && bytes[1] <> 1uy

    /// Returns false if the bytes are not a well-formed change.
    static member TryDecode
        (bytes: ReadOnlyMemory<byte>, change: outref<ConfigurationChange>)
        : bool =
        let mutable reader = FieldReader bytes

        if reader.Byte() <> version then
            reader.Fail()

        if reader.Varint() <> 1UL then
            reader.Fail()

        let operation =
            LanguagePrimitives.EnumOfValue(reader.ByteUpTo(byte ConfigurationOperation.Update))

        let decoded = ConfigurationChange(operation, reader.Varint(), reader.Bytes())
        change <- if reader.IsComplete then decoded else null
        reader.IsComplete
