// A store under test. It applies commands one by one and records the entries, so that they can be applied
// again in other batches. Also has helper functions that create requests from text.
namespace Kv.Core.Tests.Reference

open System
open System.Buffers
open System.Collections.Generic
open System.Text
open Xunit
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Mvcc
open Kv.Core.Apply

/// Converts text to bytes and back, one byte per character.
[<RequireQualifiedAccess>]
module Text =
    let bytes (text: string) : ReadOnlyMemory<byte> =
        ReadOnlyMemory<byte>(Encoding.Latin1.GetBytes text)

    let ofBytes (bytes: ReadOnlyMemory<byte>) : string = Encoding.Latin1.GetString bytes.Span

/// A file in memory, which counts its reads.
[<Sealed>]
type MemoryFile() =
    let content = List<byte>()
    member val Reads = 0 with get, set

    member this.Add(value: ReadOnlySpan<byte>) : DiskValue =
        let place = DiskValue(this, int64 content.Count, Crc32C.Append(0u, value))
        content.AddRange(value.ToArray())
        place

    member this.Read(row: Row) : ReadOnlyMemory<byte> =
        this.Reads <- this.Reads + 1
        ReadOnlyMemory(content.GetRange(int row.Place.Offset, row.ValueLength).ToArray())

    interface IValueFile with
        member _.Number = 1L

/// The host's part in reading values.
[<AutoOpen>]
module Host =
    type Row with
        member this.Value: ReadOnlyMemory<byte> =
            match this.TryGetValue() with
            | true, value -> value
            | _ -> (this.Place.File :?> MemoryFile).Read this

    let rec applyWithValues
        (state: StoreState)
        (entries: Entry[])
        (outcomes: List<Outcome>)
        : StoreState =
        if entries.Length = 0 then
            state
        else
            let batch = StoreMachine.Prepare(state, entries)

            if not (isNull batch.Values) then
                for need in batch.Values.Needs do
                    need.Provide need.Row.Value.Span

            applyWithValues
                (StoreMachine.Apply(batch, outcomes))
                entries[batch.Entries.Length ..]
                outcomes

/// Creates requests from text. An empty end selects the single key.
[<RequireQualifiedAccess>]
module Ask =
    let range (key: string) (rangeEnd: string) =
        RangeRequest(Text.bytes key, Text.bytes rangeEnd)

    let put (key: string) (value: string) =
        PutRequest(Text.bytes key, Text.bytes value, 0L)

    let leased (key: string) (value: string) lease =
        PutRequest(Text.bytes key, Text.bytes value, lease)

    let delete (key: string) (rangeEnd: string) =
        DeleteRequest(Text.bytes key, Text.bytes rangeEnd)

    let number (key: string) target result (number: int64) =
        Compare(result, target, Text.bytes key, Text.bytes "", number, Text.bytes "")

    let value (key: string) result (value: string) =
        Compare(result, CompareTarget.Value, Text.bytes key, Text.bytes "", 0L, Text.bytes value)

    let txn (guards: Compare list) (success: Operation list) (failure: Operation list) =
        TxnRequest(Array.ofList guards, Array.ofList success, Array.ofList failure)

[<Sealed>]
type TestStore(start: StoreState) =
    let mutable state = start
    let entries = List<Entry>()

    static member val Members =
        [|
            Member(7UL<node>, "a", [| "http://a:2380" |], [| "http://a:2379" |], false)
        |]

    new() = TestStore(StoreState.Create(99UL, TestStore.Members))

    member _.State
        with get () = state
        and set (value: StoreState) = state <- value

    /// All entries applied so far.
    member _.Entries = entries

    member _.ApplyEntry(kind: EntryKind, data: byte[]) : Outcome list =
        let entry =
            Entry(state.AppliedIndex + 1UL<index>, 3UL<term>, kind, ReadOnlyMemory<byte> data)

        let outcomes = List<Outcome>()
        state <- applyWithValues state [| entry |] outcomes
        entries.Add entry
        List.ofSeq outcomes

    /// Applies one command and returns its outcome.
    member this.Do(command: Command) : Outcome =
        let id = uint64 state.AppliedIndex + 1_000UL

        let outcome =
            this.ApplyEntry(EntryKind.Normal, CommandCodec.Encode(id, command))
            |> List.exactlyOne

        Assert.Equal(id, outcome.RequestId)
        Assert.Equal(state.AppliedIndex, outcome.Index)
        Assert.Equal((outcome.Error = StoreError.None), not (isNull outcome.Reply))
        outcome

    /// Applies a command that must succeed and returns its reply.
    member this.Get<'Reply when 'Reply :> Reply>(command: Command) : 'Reply =
        let outcome = this.Do command
        Assert.Equal(StoreError.None, outcome.Error)
        Assert.IsType<'Reply> outcome.Reply

    /// Applies a command that must succeed and has an empty reply.
    member this.Run(command: Command) : unit = this.Get<EmptyReply> command |> ignore

    /// Applies a command that must fail and returns the error.
    member this.Fail(command: Command) : StoreError =
        let before = state
        let outcome = this.Do command
        Assert.NotEqual(StoreError.None, outcome.Error)
        Assert.Equal(before.Revision, state.Revision)
        Assert.Equal(before.StateHash(), state.StateHash())
        outcome.Error

    member this.Put(key: string, value: string) : PutReply =
        this.Get<PutReply>(Command.Put(Ask.put key value))

    member this.Delete(key: string, rangeEnd: string) : DeleteReply =
        this.Get<DeleteReply>(Command.DeleteRange(Ask.delete key rangeEnd))

    member this.Txn guards success failure : TxnReply =
        this.Get<TxnReply>(Command.Txn(Ask.txn guards success failure))

    member this.Compact(revision: Revision) : unit = this.Run(Command.Compact revision)

    /// Removes all unreachable rows.
    member _.Sweep() : unit =
        let mutable isDone = false

        while not isDone do
            let next = StoreMachine.CompactSlice(state, 3)
            isDone <- Object.ReferenceEquals(next, state)
            state <- next

    /// Reads a range, which must succeed.
    member _.Range(request: RangeRequest) : RangeReply =
        let struct (error, reply) = state.Range request
        Assert.Equal(StoreError.None, error)

        while not (isNull reply.Sort || reply.Sort.IsDone) do
            for row in reply.Sort.NextRound() do
                reply.Sort.Provide row.Value.Span

        reply

    /// The keys of a range that must succeed, in result order.
    member this.Keys(request: RangeRequest) : string list = [
        for row in this.Range(request).Rows -> Text.ofBytes row.Key
    ]

[<RequireQualifiedAccess>]
module Snapshot =
    let written (writer: SnapshotWriter) : byte[][] =
        let result = List<byte[]>()
        let mutable goOn = true

        while goOn do
            let buffer = ArrayBufferWriter<byte>()
            let gaps = List()
            goOn <- writer.WriteBlock(buffer, gaps)

            if goOn then
                let block = buffer.WrittenSpan.ToArray()

                for struct (row, offset) in gaps do
                    row.Value.CopyTo(block.AsMemory offset)

                result.Add block
            else
                Assert.Equal(0, buffer.WrittenCount)

        result.ToArray()

    let blocks (state: StoreState) : byte[][] = written (SnapshotWriter state)

    /// Restores a state from blocks; null if one was rejected or is missing.
    let read (blocks: byte[][]) : StoreState =
        let reader = SnapshotReader()

        let isTaken =
            blocks
            |> Array.forall (fun block -> reader.ReadBlock(ReadOnlyMemory<byte> block))

        let state = reader.Complete()

        if isTaken then
            state
        else
            (Assert.Null state
             null)
