// The requests for users and roles in etcd's log entries. They are the messages of etcd's client API.
namespace Kv.Core.Apply

open System
open System.Text
open Kv.Core
open Kv.Core.Auth

[<RequireQualifiedAccess>]
module internal EtcdAuthCodec =
    [<Literal>]
    let Enable = 1000

    [<Literal>]
    let Disable = 1011

    [<Literal>]
    let UserAdd = 1100

    [<Literal>]
    let UserDelete = 1101

    [<Literal>]
    let UserPassword = 1103

    [<Literal>]
    let UserGrant = 1104

    [<Literal>]
    let UserRevoke = 1105

    [<Literal>]
    let RoleAdd = 1200

    [<Literal>]
    let RoleDelete = 1201

    [<Literal>]
    let RoleGrant = 1203

    [<Literal>]
    let RoleRevoke = 1204

    let private span (bytes: byte[]) = ReadOnlySpan<byte> bytes

    /// etcd stores the bcrypt hash base64-encoded once more.
    let private packed (hash: string) : string =
        Convert.ToBase64String(Encoding.UTF8.GetBytes hash)

    let private unpacked (text: string) : string =
        let bytes = Array.zeroCreate<byte> text.Length
        let mutable length = 0

        if Convert.TryFromBase64String(text, Span<byte> bytes, &length) then
            Encoding.UTF8.GetString(bytes, 0, length)
        else
            ""

    let private writePermission (permission: Permission) (writer: FieldWriter) : unit =
        ProtoWriter.number writer 1 (uint64 permission.Kind)
        ProtoWriter.bytes writer 2 (span permission.Key)
        ProtoWriter.bytes writer 3 (span permission.RangeEnd)

    let private writeTexts (first: string) (second: string) (writer: FieldWriter) : unit =
        ProtoWriter.text writer 1 first
        ProtoWriter.text writer 2 second

    let private writeUser (name: string) (hash: string) (writer: FieldWriter) : unit =
        ProtoWriter.text writer 1 name

        ProtoWriter.message writer 3 (fun options -> ProtoWriter.flag options 1 (hash.Length = 0))

        ProtoWriter.text writer 4 (packed hash)

    let private writePassword (name: string) (hash: string) (writer: FieldWriter) : unit =
        ProtoWriter.text writer 1 name
        ProtoWriter.text writer 3 (packed hash)

    let private writeGrant (name: string) (permission: Permission) (writer: FieldWriter) : unit =
        ProtoWriter.text writer 1 name
        ProtoWriter.message writer 2 (writePermission permission)

    let private writeRevoke name (key: byte[]) (rangeEnd: byte[]) (writer: FieldWriter) : unit =
        ProtoWriter.text writer 1 name
        ProtoWriter.bytes writer 2 (span key)
        ProtoWriter.bytes writer 3 (span rangeEnd)

    /// The field number of a request, and a function that writes its content. No value if etcd has no such
    /// request.
    let form (change: AuthChange) : struct (int * (FieldWriter -> unit)) voption =
        let field (number: int) (write: FieldWriter -> unit) = ValueSome(struct (number, write))

        match change with
        | AuthChange.Enable -> field Enable ignore
        | AuthChange.Disable -> field Disable ignore
        | AuthChange.UserAdd(name, hash) -> field UserAdd (writeUser name hash)
        | AuthChange.UserDelete name -> field UserDelete (writeTexts name "")
        | AuthChange.UserPassword(name, hash) -> field UserPassword (writePassword name hash)
        | AuthChange.UserOwnPassword _
        | AuthChange.RoleSet _ -> ValueNone
        | AuthChange.UserGrant(name, role) -> field UserGrant (writeTexts name role)
        | AuthChange.UserRevoke(name, role) -> field UserRevoke (writeTexts name role)
        | AuthChange.RoleAdd name -> field RoleAdd (writeTexts name "")
        | AuthChange.RoleDelete name -> field RoleDelete (writeTexts name "")
        | AuthChange.RoleGrant(name, permission) -> field RoleGrant (writeGrant name permission)
        | AuthChange.RoleRevoke(name, key, rangeEnd) ->
            field RoleRevoke (writeRevoke name key rangeEnd)

    let private readPermission (reader: byref<ProtoReader>) : Permission =
        let mutable message = ProtoReader(reader.Bytes())
        let mutable kind = 0UL
        let mutable key = Array.Empty<byte>()
        let mutable rangeEnd = Array.Empty<byte>()

        while message.Next() do
            match message.Field with
            | 1 -> kind <- message.Number()
            | 2 -> key <- message.Bytes().ToArray()
            | 3 -> rangeEnd <- message.Bytes().ToArray()
            | _ -> ()

        reader.FailIf(message.IsFailed || kind > 2UL)
        Permission(enum<PermissionKind>(int kind), key, rangeEnd)

    let private readFlag (reader: byref<ProtoReader>) : bool =
        let mutable message = ProtoReader(reader.Bytes())
        let mutable flag = false

        while message.Next() do
            if message.Field = 1 then
                flag <- message.Flag()

        reader.FailIf message.IsFailed
        flag

    /// Up to etcd 3.4 the log contains the plaintext password, and each member hashes it itself. `hashed` is
    /// the hash that this cluster uses for it.
    let private readUser (reader: byref<ProtoReader>) (hashed: string) : AuthChange =
        let mutable message = ProtoReader(reader.Bytes())
        let mutable name = ""
        let mutable hash = ""
        let mutable hasNone = false

        while message.Next() do
            match message.Field with
            | 1 -> name <- message.Text()
            | 2 -> hash <- hashed
            | 3 -> hasNone <- readFlag &message
            | 4 -> hash <- unpacked (message.Text())
            | _ -> ()

        reader.FailIf message.IsFailed
        AuthChange.UserAdd(name, (if hasNone then "" else hash))

    let private readPassword (reader: byref<ProtoReader>) (hashed: string) : AuthChange =
        let mutable message = ProtoReader(reader.Bytes())
        let mutable name = ""
        let mutable hash = ""

        while message.Next() do
            match message.Field with
            | 1 -> name <- message.Text()
            | 2 -> hash <- hashed
            | 3 -> hash <- unpacked (message.Text())
            | _ -> ()

        reader.FailIf message.IsFailed
        AuthChange.UserPassword(name, hash)

    let private readTexts (reader: byref<ProtoReader>) : struct (string * string) =
        let mutable message = ProtoReader(reader.Bytes())
        let mutable first = ""
        let mutable second = ""

        while message.Next() do
            match message.Field with
            | 1 -> first <- message.Text()
            | 2 -> second <- message.Text()
            | _ -> ()

        reader.FailIf message.IsFailed
        struct (first, second)

    let private readGrant (reader: byref<ProtoReader>) : AuthChange =
        let mutable message = ProtoReader(reader.Bytes())
        let mutable name = ""
        // If the permission is missing, use one for an empty key. It is refused, as etcd refuses a missing
        // permission.
        let mutable permission = Permission(PermissionKind.Read, [||], [||])

        while message.Next() do
            match message.Field with
            | 1 -> name <- message.Text()
            | 2 -> permission <- readPermission &message
            | _ -> ()

        reader.FailIf message.IsFailed
        AuthChange.RoleGrant(name, permission)

    let private readRevoke (reader: byref<ProtoReader>) : AuthChange =
        let mutable message = ProtoReader(reader.Bytes())
        let mutable name = ""
        let mutable key = Array.Empty<byte>()
        let mutable rangeEnd = Array.Empty<byte>()

        while message.Next() do
            match message.Field with
            | 1 -> name <- message.Text()
            | 2 -> key <- message.Bytes().ToArray()
            | 3 -> rangeEnd <- message.Bytes().ToArray()
            | _ -> ()

        reader.FailIf message.IsFailed
        AuthChange.RoleRevoke(name, key, rangeEnd)

    /// The plaintext password in the current field; empty if there is none.
    let clearPassword (reader: byref<ProtoReader>) : string =
        match reader.Field with
        | UserAdd
        | UserPassword ->
            let struct (_, password) = readTexts &reader
            password
        | _ -> ""

    /// The change in the current field; no value if it is another request.
    let read (reader: byref<ProtoReader>) (hashed: string) : AuthChange voption =
        match reader.Field with
        | Enable -> ValueSome AuthChange.Enable
        | Disable -> ValueSome AuthChange.Disable
        | UserAdd -> ValueSome(readUser &reader hashed)
        | UserPassword -> ValueSome(readPassword &reader hashed)
        | RoleGrant -> ValueSome(readGrant &reader)
        | RoleRevoke -> ValueSome(readRevoke &reader)
        | UserDelete
        | UserGrant
        | UserRevoke
        | RoleAdd
        | RoleDelete ->
            let field = reader.Field
            let struct (first, second) = readTexts &reader

            match field with
            | UserDelete -> AuthChange.UserDelete first
            | UserGrant -> AuthChange.UserGrant(first, second)
            | UserRevoke -> AuthChange.UserRevoke(first, second)
            | RoleAdd -> AuthChange.RoleAdd first
            | _ -> AuthChange.RoleDelete first
            |> ValueSome
        | _ -> ValueNone
