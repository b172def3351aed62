// The binary formats of secrets: their commands, and the items of their table in a snapshot.
namespace Kv.Core.Secrets

open System
open Kv.Core

[<RequireQualifiedAccess>]
module internal SecretCodec =
    [<Literal>]
    let private IdBytes = 16

    /// The smallest size of an encoded version.
    [<Literal>]
    let private VersionBytesMin = 26

    /// The item with the data key. It precedes the versions. `ChangeBlocks` has the lower numbers.
    [<Literal>]
    let Head = 10uy

    /// The item of a version, with the keys that hold it.
    [<Literal>]
    let Version = 11uy

    /// The same with the facts of the version.
    [<Literal>]
    let KnownVersion = 12uy

    let private writeId (writer: FieldWriter) (id: Guid) : unit =
        writer.Bytes(ReadOnlySpan(id.ToByteArray()))

    let private readId (reader: byref<FieldReader>) : Guid =
        let id = reader.Bytes()

        if id.Length = IdBytes && id.Span.ContainsAnyExcept 0uy then
            Guid id.Span
        else
            reader.Fail()
            Guid.Empty

    let private writeReader (writer: FieldWriter) (one: SecretReader) : unit =
        writer.Text one.User
        writer.Text one.Principal

    let private readReader (reader: byref<FieldReader>) : SecretReader =
        let user = reader.Text()

        {
            User = user
            Principal = reader.Text()
        }

    let private writeFacts (writer: FieldWriter) (facts: SecretFacts) : unit =
        writer.Signed facts.Created
        writer.Signed facts.RotateBy
        writeReader writer facts.Author
        writer.Flag facts.OmitsPrincipals
        writer.Flag facts.IsComplete
        writer.Varint(uint64 facts.Readers.Count)
        Set.iter (writeReader writer) facts.Readers

    let private readFacts (reader: byref<FieldReader>) : SecretFacts =
        let created = reader.Signed()
        let rotateBy = reader.Signed()
        let author = readReader &reader
        let omitsPrincipals = reader.Flag()
        let isComplete = reader.Flag()
        let mutable readers = Set.empty

        for _ in 1 .. reader.Count 2 do
            readers <- readers.Add(readReader &reader)

        if readers.IsEmpty then
            reader.Fail()

        {
            Created = created
            Author = author
            RotateBy = rotateBy
            Readers = readers
            OmitsPrincipals = omitsPrincipals
            IsComplete = isComplete
        }

    let private writeVersion (writer: FieldWriter) (version: SecretVersion) : unit =
        writeId writer version.Id
        writer.Fixed64 version.DataKey
        writer.Bytes(ReadOnlySpan version.Cipher)

    let private readVersion (reader: byref<FieldReader>) (hasFacts: bool) : SecretVersion =
        let id = readId &reader
        let dataKey: uint64 = reader.Fixed64()
        let version = SecretVersion(id, dataKey, reader.Bytes().ToArray())

        if hasFacts then
            version.With(readFacts &reader)
        else
            version

    let private writeInterval
        (writer: FieldWriter)
        (tag: byte)
        (key: ReadOnlyMemory<byte>)
        (rangeEnd: ReadOnlyMemory<byte>)
        =
        writer.Byte tag
        writer.Bytes key.Span
        writer.Bytes rangeEnd.Span

    /// The needed data key comes first, so that a member finds it without decoding the command.
    let write (writer: FieldWriter) (change: SecretChange) : unit =
        writer.Fixed64 change.NeededKey

        match change with
        | SecretChange.UseKey _ -> writer.Byte 1uy
        | SecretChange.Add(keys, versions) ->
            let hasFacts = versions |> Array.exists (fun one -> not one.Facts.IsUnknown)
            writer.Byte(if hasFacts then 5uy else 2uy)
            writer.Varint(uint64 versions.Length)

            for key, version in Array.zip keys versions do
                writer.Bytes key.Span
                writeVersion writer version

                if hasFacts then
                    writeFacts writer version.Facts
        | SecretChange.Encrypt versions ->
            writer.Byte 3uy
            writer.Varint(uint64 versions.Length)
            Array.iter (writeVersion writer) versions
        | SecretChange.Clear(key, rangeEnd) -> writeInterval writer 4uy key rangeEnd
        | SecretChange.Destroy(key, rangeEnd) -> writeInterval writer 6uy key rangeEnd
        | SecretChange.NoteReader(one, ids) ->
            writer.Byte 7uy
            writeReader writer one
            writer.Varint(uint64 ids.Length)
            Array.iter (writeId writer) ids

    let private readVersions (reader: byref<FieldReader>) (hasKeys: bool) (hasFacts: bool) =
        let count = reader.Count VersionBytesMin
        let keys = Array.zeroCreate<ReadOnlyMemory<byte>> count
        let versions = Array.zeroCreate<SecretVersion> count

        for i in 0 .. count - 1 do
            if hasKeys then
                keys[i] <- reader.Bytes()

            versions[i] <- readVersion &reader hasFacts

        if hasKeys then
            SecretChange.Add(keys, versions)
        else
            SecretChange.Encrypt versions

    let private readInterval (reader: byref<FieldReader>) =
        let key = reader.Bytes()
        key, reader.Bytes()

    let private readNote (reader: byref<FieldReader>) : SecretChange =
        let one = readReader &reader
        let ids = Array.zeroCreate<Guid>(reader.Count IdBytes)

        for i in 0 .. ids.Length - 1 do
            ids[i] <- readId &reader

        SecretChange.NoteReader(one, ids)

    /// If the reader has failed, the result is incomplete and must not be used.
    let read (reader: byref<FieldReader>) : SecretChange =
        let dataKey: uint64 = reader.Fixed64()

        let change =
            match reader.Byte() with
            | 1uy -> SecretChange.UseKey dataKey
            | 2uy -> readVersions &reader true false
            | 3uy -> readVersions &reader false false
            | 4uy -> SecretChange.Clear(readInterval &reader)
            | 5uy -> readVersions &reader true true
            | 6uy -> SecretChange.Destroy(readInterval &reader)
            | 7uy -> readNote &reader
            | _ ->
                reader.Fail()
                SecretChange.UseKey 0UL

        if not reader.IsFailed && change.NeededKey <> dataKey then
            reader.Fail()

        change

    /// Returns a function for each item of a table, which writes that item.
    let items (table: SecretTable) : (FieldWriter -> unit) seq =
        let writeHead (writer: FieldWriter) =
            writer.Byte Head
            writer.Fixed64 table.DataKey

        let writeHeld (held: HeldVersion) (writer: FieldWriter) =
            let facts = held.Version.Facts
            writer.Byte(if facts.IsUnknown then Version else KnownVersion)
            writeVersion writer held.Version

            if not facts.IsUnknown then
                writeFacts writer facts

            writer.Varint(uint64 held.Holders.Count)

            for key in held.Holders do
                writer.Bytes key.Span
                writer.Signed table.Keys[key].[held.Version.Id]

        if table.IsEnabled then
            Seq.append [ writeHead ] (Seq.map writeHeld table.Versions.Values)
        else
            Seq.empty

    /// Reads the item `Head` after its first byte.
    let readHead (reader: byref<FieldReader>) : SecretTable = {
        SecretTable.empty with
            IsEnabled = true
            DataKey = reader.Fixed64()
    }

    /// Reads the item of a version after its first byte, and adds it to the table.
    let readHeld (reader: byref<FieldReader>) (item: byte) (table: SecretTable) : SecretTable =
        let version = readVersion &reader (item = KnownVersion)
        let count = reader.Count 2

        if count = 0 || table.Versions.ContainsKey version.Id then
            reader.Fail()
            table
        else
            let mutable next = SecretTable.set version table

            for _ in 1..count do
                let key = reader.Bytes()
                next <- SecretTable.hold key version.Id (reader.Signed()) next

            next
