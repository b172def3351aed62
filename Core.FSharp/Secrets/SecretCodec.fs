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

    let private writeVersion (writer: FieldWriter) (version: SecretVersion) : unit =
        writer.Bytes(ReadOnlySpan(version.Id.ToByteArray()))
        writer.Fixed64 version.DataKey
        writer.Bytes(ReadOnlySpan version.Cipher)

    let private readVersion (reader: byref<FieldReader>) : SecretVersion =
        let id = reader.Bytes()
        let dataKey: uint64 = reader.Fixed64()
        let cipher = reader.Bytes().ToArray()

        if id.Length = IdBytes && id.Span.ContainsAnyExcept 0uy then
            SecretVersion(Guid id.Span, dataKey, cipher)
        else
            reader.Fail()
            null

    /// The needed data key comes first, so that a member finds it without decoding the command.
    let write (writer: FieldWriter) (change: SecretChange) : unit =
        writer.Fixed64 change.NeededKey

        match change with
        | SecretChange.UseKey _ -> writer.Byte 1uy
        | SecretChange.Add(keys, versions) ->
            writer.Byte 2uy
            writer.Varint(uint64 versions.Length)

            for key, version in Array.zip keys versions do
                writer.Bytes key.Span
                writeVersion writer version
        | SecretChange.Encrypt versions ->
            writer.Byte 3uy
            writer.Varint(uint64 versions.Length)
            Array.iter (writeVersion writer) versions
        | SecretChange.Clear(key, rangeEnd) ->
            writer.Byte 4uy
            writer.Bytes key.Span
            writer.Bytes rangeEnd.Span

    let private readVersions (reader: byref<FieldReader>) (hasKeys: bool) : SecretChange =
        let count = reader.Count VersionBytesMin
        let keys = Array.zeroCreate<ReadOnlyMemory<byte>> count
        let versions = Array.zeroCreate<SecretVersion> count

        for i in 0 .. count - 1 do
            if hasKeys then
                keys[i] <- reader.Bytes()

            versions[i] <- readVersion &reader

        if hasKeys then
            SecretChange.Add(keys, versions)
        else
            SecretChange.Encrypt versions

    let private readClear (reader: byref<FieldReader>) : SecretChange =
        let key = reader.Bytes()
        SecretChange.Clear(key, reader.Bytes())

    /// If the reader has failed, the result is incomplete and must not be used.
    let read (reader: byref<FieldReader>) : SecretChange =
        let dataKey: uint64 = reader.Fixed64()

        let change =
            match reader.Byte() with
            | 1uy -> SecretChange.UseKey dataKey
            | 2uy -> readVersions &reader true
            | 3uy -> readVersions &reader false
            | 4uy -> readClear &reader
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
            writer.Byte Version
            writeVersion writer held.Version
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

    /// Reads the item `Version` after its first byte, and adds it to the table.
    let readHeld (reader: byref<FieldReader>) (table: SecretTable) : SecretTable =
        let version = readVersion &reader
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
