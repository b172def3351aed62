// Equality by content for objects of the core. All other parts of a state are F# records and lists, so no
// field can be left out of a comparison.
namespace Kv.Core.Exhaustive

open System.Text
open Kv.Core
open Kv.Core.Raft

/// A value that equals all values with the same encoding.
[<Sealed>]
type Keyed<'T>(value: 'T, write: FieldWriter -> 'T -> unit) =
    let mutable key: string = null

    member _.Value = value

    member _.Key =
        if isNull key then
            let writer = FieldWriter 256
            write writer value
            key <- Encoding.Latin1.GetString writer.Written

        key

    override this.GetHashCode() = this.Key.GetHashCode()

    override this.Equals other =
        match other with
        | :? Keyed<'T> as other -> this.Key = other.Key
        | _ -> false

[<RequireQualifiedAccess>]
module Keyed =
    let private writeEntry (writer: FieldWriter) (entry: Entry) =
        writer.Varint entry.Index
        writer.Varint entry.Term
        writer.Byte(byte entry.Kind)
        writer.Bytes entry.Data.Span

    /// A recording has every field of the state (`RecordingTests`), but only the lengths of commands.
    let private writeState (writer: FieldWriter) (state: RaftState) =
        RecordingCodec.WriteState(state, writer)
        let log = state.Node.Log

        for entry in log.Slice(log.FirstIndex, log.LastIndex) do
            writer.Raw entry.Data.Span

    let entry (value: Entry) = Keyed(value, writeEntry)
    let state (value: RaftState) = Keyed(value, writeState)
    let mark (value: SnapshotMark) = Keyed(value, Mark.write)

    let message (value: Message) =
        Keyed(value, fun writer message -> MessageCodec.Encode(message, writer))
