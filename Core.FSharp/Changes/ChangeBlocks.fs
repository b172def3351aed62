// The records, change ids and secrets of a state as blocks of a snapshot. A block is a sequence of items,
// and needs no other block to be decoded. The first item of the first block is the head.
namespace Kv.Core.Changes

open System
open System.Collections.Generic
open Kv.Core
open Kv.Core.Secrets

[<RequireQualifiedAccess>]
module internal ChangeBlocks =
    [<Literal>]
    let Kind = 70uy

    /// The revision of the state, and that of the newest forgotten id.
    [<Literal>]
    let Head = 1uy

    /// The texts of the block's next author.
    [<Literal>]
    let Author = 2uy

    /// The differences of revision and time to the block's previous run, and the author's position.
    [<Literal>]
    let Run = 3uy

    /// An id and its revision, oldest first.
    [<Literal>]
    let Id = 4uy

    [<Literal>]
    let IdBytes = 16

    let writeId (writer: FieldWriter) (id: Guid) : unit =
        writer.Varint(uint64 IdBytes)
        id.TryWriteBytes(writer.Extend IdBytes) |> ignore

    let readId (reader: byref<FieldReader>) : Guid =
        let bytes = reader.Bytes()

        if bytes.Length = IdBytes then
            Guid bytes.Span
        else
            reader.Fail()
            Guid.Empty

[<Sealed; AllowNullLiteral>]
type internal ChangeBlockWriter
    (
        records: RevisionRecords,
        ids: ChangeIds,
        table: SecretTable,
        revision: Revision,
        blockBytes: int
    ) =
    let secrets = (SecretCodec.items table).GetEnumerator()
    let mutable hasSecret = secrets.MoveNext()
    let runs = (RevisionRecords.all records).GetEnumerator()
    let order = ids.Order.ToArray()
    let authors = Dictionary<Author, int>(HashIdentity.Structural)
    let mutable hasRun = runs.MoveNext()
    let mutable nextId = 0
    let mutable isFirst = true

    let positionOf (writer: FieldWriter) (author: Author) : int =
        if authors.TryAdd(author, authors.Count) then
            writer.Byte ChangeBlocks.Author
            writer.Text author.User
            writer.Text author.Principal
            writer.Text author.Comment

        authors[author]

    let writeRuns (writer: FieldWriter) : unit =
        let mutable previous = Unchecked.defaultof<RecordRun>
        let mutable position = 0
        authors.Clear()

        while hasRun && writer.Length < blockBytes do
            let run = runs.Current

            if not (Object.ReferenceEquals(run.Author, previous.Author)) then
                position <- positionOf writer run.Author

            writer.Byte ChangeBlocks.Run
            writer.Signed(run.First - previous.First)
            writer.Zigzag(run.Time - previous.Time)
            writer.Signed(int64 position)
            previous <- run
            hasRun <- runs.MoveNext()

    member _.IsDone = not isFirst && not hasRun && nextId = order.Length && not hasSecret

    /// Appends items until the block is full or all are written.
    member _.Write(writer: FieldWriter) : unit =
        if isFirst then
            isFirst <- false
            writer.Byte ChangeBlocks.Head
            writer.Signed revision
            writer.Signed ids.Forgotten

        writeRuns writer

        while nextId < order.Length && writer.Length < blockBytes do
            writer.Byte ChangeBlocks.Id
            ChangeBlocks.writeId writer order[nextId]
            writer.Signed ids.Revisions[order[nextId]]
            nextId <- nextId + 1

        while hasSecret && writer.Length < blockBytes do
            secrets.Current writer
            hasSecret <- secrets.MoveNext()

[<Sealed; AllowNullLiteral>]
type internal ChangeBlockReader() =
    let mutable records = RevisionRecords.empty
    let mutable ids = ChangeIds.empty
    let mutable secrets = SecretTable.empty
    let mutable revision: Revision = 0L
    let mutable lastFirst: Revision = 0L

    let readHead (reader: byref<FieldReader>) =
        revision <- reader.Signed()
        let forgotten = reader.Signed()
        ids <- { ids with Forgotten = forgotten }

        if revision < 1L || forgotten < 0L || forgotten > revision then
            reader.Fail()

    let readAuthor (reader: byref<FieldReader>) : Author =
        let user = reader.Text()
        let principal = reader.Text()

        {
            User = user
            Principal = principal
            Comment = reader.Text()
        }

    let readRun (reader: byref<FieldReader>) (authors: List<Author>) (previous: byref<RecordRun>) =
        let first = previous.First + reader.Signed()
        let time = previous.Time + reader.Zigzag()
        let position: uint64 = reader.Varint()

        if first <= lastFirst || first > revision || position >= uint64 authors.Count then
            reader.Fail()
        else
            previous <- {
                First = first
                Time = time
                Author = authors[int position]
            }

            lastFirst <- first
            records <- RevisionRecords.add previous records

    let readId (reader: byref<FieldReader>) =
        let id = ChangeBlocks.readId &reader
        let applied = reader.Signed()

        if
            applied < 1L
            || applied > revision
            || id = Guid.Empty
            || ids.Revisions.ContainsKey id
        then
            reader.Fail()
        else
            ids <- ChangeIds.add id applied ids

    /// The revision of the state that the blocks are from; 0 before the head.
    member _.Revision = revision
    member _.Ids = ids
    member _.Secrets = secrets

    /// The records for a state at this revision. A file that etcd has continued, or that a restore has
    /// raised, has later revisions than its blocks.
    member _.RecordsAt(current: Revision) : RevisionRecords =
        if current > revision then
            RevisionRecords.endBefore (revision + 1L) records
        else
            records

    /// Reads the items of a block.
    member _.Read(reader: byref<FieldReader>) : unit =
        let authors = List<Author>()
        let mutable previous = Unchecked.defaultof<RecordRun>

        while reader.Left > 0 do
            match reader.Byte() with
            | ChangeBlocks.Head when revision = 0L -> readHead &reader
            | ChangeBlocks.Author -> authors.Add(readAuthor &reader)
            | ChangeBlocks.Run -> readRun &reader authors &previous
            | ChangeBlocks.Id -> readId &reader
            | SecretCodec.Head when not secrets.IsEnabled -> secrets <- SecretCodec.readHead &reader
            | SecretCodec.Version
            | SecretCodec.KnownVersion as item when secrets.IsEnabled ->
                secrets <- SecretCodec.readHeld &reader item secrets
            | _ -> reader.Fail()
