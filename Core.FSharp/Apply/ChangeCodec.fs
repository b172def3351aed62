// The binary format of a change, and of the stamp that a command carries for its record.
namespace Kv.Core.Apply

open System
open System.Text
open Kv.Core
open Kv.Core.Auth
open Kv.Core.Changes

[<RequireQualifiedAccess>]
module internal ChangeCodec =
    let write (writer: FieldWriter) (request: ChangeRequest) : unit =
        ChangeBlocks.writeId writer request.Id
        writer.Signed request.AfterRevision
        writer.Varint(uint64 request.Counts.Length)

        for count in request.Counts do
            writer.Bytes count.Key.Span
            writer.Bytes count.RangeEnd.Span
            writer.Signed count.Count

        RequestCodec.writeTxn writer request.Txn

    /// The exact size of `write`'s output, so that a large change is not copied twice.
    let size (request: ChangeRequest) : int =
        let countSize (count: KeyCount) =
            RequestCodec.bytesSize count.Key
            + RequestCodec.bytesSize count.RangeEnd
            + FieldWriter.VarintSize(uint64 count.Count)

        FieldWriter.VarintSize(uint64 ChangeBlocks.IdBytes)
        + ChangeBlocks.IdBytes
        + FieldWriter.VarintSize(uint64 request.AfterRevision)
        + FieldWriter.VarintSize(uint64 request.Counts.Length)
        + Array.sumBy countSize request.Counts
        + RequestCodec.txnSize request.Txn

    /// If the reader has failed, the result is incomplete and must not be used.
    let read (reader: byref<FieldReader>) : ChangeRequest =
        let id = ChangeBlocks.readId &reader
        let afterRevision = reader.Signed()
        let counts = Array.zeroCreate<KeyCount>(reader.Count 3)

        for i in 0 .. counts.Length - 1 do
            let key = reader.Bytes()
            let rangeEnd = reader.Bytes()
            counts[i] <- KeyCount(key, rangeEnd, reader.Signed())

        let request = ChangeRequest(RequestCodec.readTxn &reader, counts, id, afterRevision)

        if not reader.IsFailed && not request.IsWellFormed then
            reader.Fail()

        request

/// The stamp stands between a command's fields and its caller. A time of 0 takes no bytes.
[<RequireQualifiedAccess>]
module internal StampCodec =
    /// Differs from the first byte of every caller.
    [<Literal>]
    let private Mark = 3uy

    let write (writer: FieldWriter) (time: int64) (caller: Caller) : unit =
        if time <> 0L then
            writer.Byte Mark
            writer.Signed time
            writer.Text caller.Principal
            writer.Text caller.Comment

    /// The exact size of `write`'s output.
    let size (time: int64) (caller: Caller) : int =
        let textSize (text: string) =
            let length = Encoding.UTF8.GetByteCount text
            FieldWriter.VarintSize(uint64 length) + length

        if time = 0L then
            0
        else
            1
            + FieldWriter.VarintSize(uint64 time)
            + textSize caller.Principal
            + textSize caller.Comment

    let read (reader: byref<FieldReader>) : Stamp =
        let mutable ahead = reader

        if ahead.Byte() = Mark then
            reader <- ahead
            let time = reader.Signed()
            let principal = reader.Bytes()
            Stamp(time, principal, reader.Bytes())
        else
            Stamp()
