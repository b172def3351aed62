// Converts etcd's log entries to commands and back. An entry is an InternalRaftRequest. Members of etcd 3.4
// and 3.5 also write v2 API requests, both for clients and for changes to the cluster itself.
namespace Kv.Core.Apply

open System
open System.Globalization
open System.Security.Cryptography
open System.Text
open System.Text.Json
open Kv.Core
open Kv.Core.Mvcc
open Kv.Core.V2
open Kv.Core.Auth

[<Struct; NoEquality; NoComparison>]
type internal EtcdContent = {
    RequestId: uint64
    Command: Command
    Caller: Caller
}

/// The JSON format of members in etcd's membership changes.
[<RequireQualifiedAccess>]
module internal EtcdJson =
    let private texts (element: JsonElement) (name: string) : string[] =
        let mutable value = Unchecked.defaultof<JsonElement>

        if element.TryGetProperty(name, &value) && value.ValueKind = JsonValueKind.Array then
            [| for text in value.EnumerateArray() -> string (text.GetString()) |]
        else
            [||]

    let private text (element: JsonElement) (name: string) : string =
        let mutable value = Unchecked.defaultof<JsonElement>

        if element.TryGetProperty(name, &value) && value.ValueKind = JsonValueKind.String then
            value.GetString()
        else
            ""

    let private flag (element: JsonElement) (name: string) : bool =
        let mutable value = Unchecked.defaultof<JsonElement>
        element.TryGetProperty(name, &value) && value.ValueKind = JsonValueKind.True

    /// The member, and whether it is promoted. No value if the text is not a JSON object.
    let tryRead (id: NodeId) (json: ReadOnlyMemory<byte>) : struct (Member * bool) voption =
        try
            use document = JsonDocument.Parse json
            let root = document.RootElement

            let read =
                Member(
                    id,
                    text root "name",
                    texts root "peerURLs",
                    texts root "clientURLs",
                    flag root "isLearner"
                )

            ValueSome(struct (read, flag root "isPromote"))
        with
        | :? JsonException
        | :? InvalidOperationException -> ValueNone

    let private writeTexts (json: Utf8JsonWriter) (name: string) (texts: string[]) =
        if texts.Length > 0 then
            json.WriteStartArray name

            for text in texts do
                json.WriteStringValue text

            json.WriteEndArray()

    let write (value: Member) (isPromote: bool) : byte[] =
        let buffer = Buffers.ArrayBufferWriter<byte>()
        use json = new Utf8JsonWriter(buffer)
        json.WriteStartObject()
        json.WriteNumber("id", uint64 value.Id)
        writeTexts json "peerURLs" value.PeerUrls

        if value.IsLearner then
            json.WriteBoolean("isLearner", true)

        if value.Name.Length > 0 then
            json.WriteString("name", value.Name)

        writeTexts json "clientURLs" value.ClientUrls

        if isPromote then
            json.WriteBoolean("isPromote", true)

        json.WriteEndObject()
        json.Flush()
        buffer.WrittenSpan.ToArray()

[<RequireQualifiedAccess>]
module private EtcdV2Request =
    [<Literal>]
    let private ClientPrefix = "/1/"

    let private put (requestId: uint64) (path: string) (value: byte[]) : byte[] =
        let writer = FieldWriter(64 + path.Length + value.Length)
        ProtoWriter.number writer 1 requestId
        ProtoWriter.text writer 2 "PUT"
        ProtoWriter.text writer 3 path
        ProtoWriter.bytes writer 4 (ReadOnlySpan<byte> value)
        writer.Detach()

    /// Converts a command to a v2 request; no value if the command does not concern the cluster itself.
    let tryWrite (requestId: uint64) (command: Command) : byte[] voption =
        match command with
        | Command.MemberPublish(id, name, urls) ->
            let path =
                "/0/members/"
                + (uint64 id).ToString("x", CultureInfo.InvariantCulture)
                + "/attributes"

            ValueSome(
                put requestId path (EtcdJson.write (Member(id, name, [||], urls, false)) false)
            )
        | Command.ClusterVersion version ->
            ValueSome(put requestId "/0/version" (Encoding.UTF8.GetBytes version))
        | _ -> ValueNone

    let private attributes (path: string) (json: ReadOnlyMemory<byte>) : Command =
        let parts = path.Split '/'
        let mutable id = 0UL

        if
            parts.Length = 5
            && parts[1] = "0"
            && parts[2] = "members"
            && parts[4] = "attributes"
            && UInt64.TryParse(
                parts[3],
                NumberStyles.AllowHexSpecifier,
                CultureInfo.InvariantCulture,
                &id
            )
        then
            let id = id * 1UL<node>

            match EtcdJson.tryRead id json with
            | ValueSome(struct (read, _)) -> Command.MemberPublish(id, read.Name, read.ClientUrls)
            | ValueNone -> Command.Nothing
        else
            Command.Nothing

    /// The write operation of a client request; no value if it only reads. `exists` is the required state of
    /// the key.
    let private operation method (exists: bool voption) isCompared : V2Operation voption =
        match method, exists with
        | "POST", _ -> ValueSome V2Operation.CreateInOrder
        | "PUT", ValueSome false -> ValueSome V2Operation.Create
        | "PUT", _ when isCompared -> ValueSome V2Operation.CompareAndSwap
        | "PUT", ValueSome true -> ValueSome V2Operation.Update
        | "PUT", ValueNone -> ValueSome V2Operation.Set
        | "DELETE", _ when isCompared -> ValueSome V2Operation.CompareAndDelete
        | "DELETE", _ -> ValueSome V2Operation.Delete
        | _ -> ValueNone

    let private clientWrite (data: ReadOnlyMemory<byte>) method (path: string) value : Command =
        let mutable message = ProtoReader data
        let mutable isDirectory = false
        let mutable previousValue = ReadOnlyMemory<byte>.Empty
        let mutable previousIndex = 0UL
        let mutable exists = ValueNone
        let mutable expiresNs = 0L
        let mutable isRecursive = false
        let mutable isRefresh = false

        while message.Next() do
            match message.Field with
            | 5 -> isDirectory <- message.Flag()
            | 6 -> previousValue <- message.Bytes()
            | 7 -> previousIndex <- message.Number()
            | 8 -> exists <- ValueSome(message.Flag())
            | 9 -> expiresNs <- message.Signed()
            | 12 -> isRecursive <- message.Flag()
            | 17 -> isRefresh <- message.Flag()
            | _ -> ()

        match operation method exists (previousValue.Length > 0 || previousIndex > 0UL) with
        | ValueSome operation ->
            let path =
                V2Path.Clean(Encoding.UTF8.GetBytes(path.Substring(ClientPrefix.Length - 1)))

            V2Request(
                operation,
                ReadOnlyMemory<byte> path,
                0L,
                Value = value,
                PreviousValue = previousValue,
                PreviousIndex = previousIndex,
                ExpiresNs = expiresNs,
                IsRefresh = isRefresh,
                IsDirectory = isDirectory,
                IsRecursive = isRecursive
            )
            |> Command.V2Write
        | ValueNone -> Command.Nothing

    let read (data: ReadOnlyMemory<byte>) : EtcdContent voption =
        let mutable message = ProtoReader data
        let mutable id = 0UL
        let mutable method = ""
        let mutable path = ""
        let mutable value = ReadOnlyMemory<byte>.Empty
        let mutable nowNs = 0L

        while message.Next() do
            match message.Field with
            | 1 -> id <- message.Number()
            | 2 -> method <- message.Text()
            | 3 -> path <- message.Text()
            | 4 -> value <- message.Bytes()
            | 15 -> nowNs <- message.Signed()
            | _ -> ()

        if message.IsFailed then
            ValueNone
        else
            ValueSome {
                RequestId = id
                Command =
                    if method = "SYNC" then
                        Command.V2Expire nowNs
                    elif path.StartsWith(ClientPrefix, StringComparison.Ordinal) then
                        clientWrite data method path value
                    elif method <> "PUT" then
                        Command.Nothing
                    elif path = "/0/version" then
                        Command.ClusterVersion(Encoding.UTF8.GetString value.Span)
                    else
                        attributes path value
                Caller = Caller.Nobody
            }

[<RequireQualifiedAccess>]
module internal EtcdRequest =
    // Field numbers of InternalRaftRequest.
    [<Literal>]
    let private Id = 1

    [<Literal>]
    let private V2 = 2

    [<Literal>]
    let private Put = 4

    [<Literal>]
    let private DeleteRange = 5

    [<Literal>]
    let private Txn = 6

    [<Literal>]
    let private Compaction = 7

    [<Literal>]
    let private LeaseGrant = 8

    [<Literal>]
    let private LeaseRevoke = 9

    [<Literal>]
    let private Alarm = 10

    [<Literal>]
    let private LeaseCheckpoint = 11

    [<Literal>]
    let private Header = 100

    [<Literal>]
    let private Authenticate = 1012

    [<Literal>]
    let private ClusterVersion = 1300

    [<Literal>]
    let private MemberAttributes = 1301

    [<Literal>]
    let private Downgrade = 1302

    /// Kv's own field: the transaction is wrapped (see `EtcdTxn`). etcd ignores unknown fields.
    [<Literal>]
    let private IsWrapped = 20000

    /// Kv's own field: the release whose rules apply from here on. To etcd, and to Kv members that do not
    /// know the field, the entry is a query for alarms, which changes nothing.
    [<Literal>]
    let private FollowedRelease = 20001

    let private writeHeader (requestId: uint64) (caller: Caller) (writer: FieldWriter) : unit =
        ProtoWriter.number writer 1 requestId

        if caller.IsNode then
            // Valid regardless of earlier changes to users.
            ProtoWriter.text writer 2 Names.RootUser
            ProtoWriter.number writer 3 UInt64.MaxValue
        elif not caller.IsNobody then
            ProtoWriter.text writer 2 caller.Name
            ProtoWriter.number writer 3 caller.Revision

    let private writeAlarm (action: uint64) (node: NodeId) (kind: AlarmKind) (writer: FieldWriter) =
        ProtoWriter.number writer 1 action
        ProtoWriter.number writer 2 node
        ProtoWriter.number writer 3 (uint64 kind)

    let private writeCheckpoint (ids: LeaseId[]) (remaining: int64[]) (writer: FieldWriter) =
        for i in 0 .. ids.Length - 1 do
            ProtoWriter.message writer 1 (fun one ->
                ProtoWriter.signed one 1 ids[i]
                ProtoWriter.signed one 2 remaining[i])

    let private writeAttributes id (name: string) (urls: string[]) (writer: FieldWriter) =
        ProtoWriter.number writer 1 id

        ProtoWriter.message writer 2 (fun attributes ->
            ProtoWriter.text attributes 1 name

            for url in urls do
                ProtoWriter.present attributes 2 (ReadOnlySpan<byte>(Encoding.UTF8.GetBytes url)))

    let private writeToken (user: string) (letters: byte[]) (writer: FieldWriter) =
        ProtoWriter.text writer 1 user
        ProtoWriter.bytes writer 3 (ReadOnlySpan<byte> letters)

    /// Estimates the size of a command, so that the value of a put is not copied again.
    let private sizeHint (command: Command) : int =
        match command with
        | Command.Put request -> 128 + request.Key.Length + request.Value.Length
        | _ -> 256

    /// The field number of the request, and a function that writes its content. No value if etcd has no such
    /// command.
    let private form (command: Command) : struct (int * (FieldWriter -> unit)) voption =
        let field (number: int) (write: FieldWriter -> unit) = ValueSome(struct (number, write))

        match command with
        | Command.Put request -> field Put (fun w -> EtcdKvCodec.writePut w request)
        | Command.DeleteRange request ->
            field DeleteRange (fun w -> EtcdKvCodec.writeDelete w request)
        | Command.Txn request -> field Txn (fun w -> EtcdKvCodec.writeTxn w request)
        | Command.Compact revision -> field Compaction (fun w -> ProtoWriter.signed w 1 revision)
        | Command.LeaseGrant(id, ttl) ->
            field LeaseGrant (fun w ->
                ProtoWriter.signed w 1 ttl
                ProtoWriter.signed w 2 id)
        | Command.LeaseRevoke id -> field LeaseRevoke (fun w -> ProtoWriter.signed w 1 id)
        | Command.LeaseExpire [| id |] -> field LeaseRevoke (fun w -> ProtoWriter.signed w 1 id)
        | Command.LeaseCheckpoint(ids, remaining) ->
            field LeaseCheckpoint (writeCheckpoint ids remaining)
        | Command.MemberPublish(id, name, urls) ->
            field MemberAttributes (writeAttributes id name urls)
        | Command.ClusterVersion version ->
            field ClusterVersion (fun w -> ProtoWriter.text w 1 version)
        | Command.AlarmRaise(node, kind) -> field Alarm (writeAlarm 1UL node kind)
        | Command.AlarmClear(node, kind) -> field Alarm (writeAlarm 2UL node kind)
        | Command.FollowEtcd _ -> field Alarm ignore
        | Command.Downgrade target ->
            field Downgrade (fun w ->
                ProtoWriter.flag w 1 (target.Length > 0)
                ProtoWriter.text w 2 target)
        | Command.TokenIssue(user, _, letters) -> field Authenticate (writeToken user letters)
        | Command.Auth change -> EtcdAuthCodec.form change
        | Command.LeaseExpire _
        | Command.MemberAdd _
        | Command.MemberRemove _
        | Command.MemberPromote _
        | Command.MemberUpdate _
        | Command.V2Write _
        | Command.V2Expire _
        | Command.RaiseRevision _
        | Command.Nothing
        | Command.LeaveEtcd
        | Command.EnableChanges
        | Command.MemberReleases _
        | Command.TokenEnd _
        | Command.Secret _
        | Command.Change _ -> ValueNone

    let private write requestId (command: Command) (caller: Caller) : byte[] voption =
        let struct (command, isWrapped) =
            match command with
            | Command.Txn request when EtcdTxn.hasRanges request ->
                struct (Command.Txn(EtcdTxn.wrap request), true)
            | _ -> struct (command, false)

        match form command with
        | ValueSome(struct (field, write)) ->
            let writer = FieldWriter(sizeHint command)

            if field < Header then
                ProtoWriter.message writer field write

            ProtoWriter.message writer Header (writeHeader requestId caller)

            if field > Header then
                ProtoWriter.message writer field write

            ProtoWriter.flag writer IsWrapped isWrapped

            match command with
            | Command.FollowEtcd release -> ProtoWriter.text writer FollowedRelease release
            | _ -> ()

            ValueSome(writer.Detach())
        | ValueNone -> ValueNone

    /// Converts a command to the bytes that etcd would write; no value if it has no such request. Without
    /// rules, uses the newest release.
    let tryWrite (rules: EtcdRules) requestId (command: Command) (caller: Caller) : byte[] voption =
        if isNull rules || rules.HasClusterRequests then
            write requestId command caller
        else
            match command with
            | Command.MemberPublish _
            | Command.ClusterVersion _ -> EtcdV2Request.tryWrite requestId command
            | Command.Downgrade _ -> ValueNone
            // These members need the plaintext password, which is no longer available.
            | Command.Auth(AuthChange.UserAdd(_, hash))
            | Command.Auth(AuthChange.UserPassword(_, hash)) when hash.Length > 0 -> ValueNone
            | _ -> write requestId command caller

    let private readSigned (reader: byref<ProtoReader>) (field: int) : int64 =
        let mutable message = ProtoReader(reader.Bytes())
        let mutable value = 0L

        while message.Next() do
            if message.Field = field then
                value <- message.Signed()

        reader.FailIf message.IsFailed
        value

    let private readText (reader: byref<ProtoReader>) (field: int) : string =
        let mutable message = ProtoReader(reader.Bytes())
        let mutable value = ""

        while message.Next() do
            if message.Field = field then
                value <- message.Text()

        reader.FailIf message.IsFailed
        value

    let private readHeader (reader: byref<ProtoReader>) : struct (uint64 * Caller) =
        let mutable message = ProtoReader(reader.Bytes())
        let mutable id = 0UL
        let mutable name = ""
        let mutable revision = 0UL

        while message.Next() do
            match message.Field with
            | 1 -> id <- message.Number()
            | 2 -> name <- message.Text()
            | 3 -> revision <- message.Number()
            | _ -> ()

        reader.FailIf message.IsFailed

        let caller =
            if name.Length = 0 then
                Caller.Nobody
            else
                Caller.User(name, revision)

        struct (id, caller)

    let private readAlarm (reader: byref<ProtoReader>) : Command =
        let mutable message = ProtoReader(reader.Bytes())
        let mutable action = 0UL
        let mutable node = 0UL<node>
        let mutable kind = 0UL

        while message.Next() do
            match message.Field with
            | 1 -> action <- message.Number()
            | 2 -> node <- message.Number()
            | 3 -> kind <- message.Number()
            | _ -> ()

        reader.FailIf message.IsFailed

        match action with
        | 1UL when kind = 1UL || kind = 2UL -> Command.AlarmRaise(node, enum<AlarmKind>(int kind))
        | 2UL when kind = 1UL || kind = 2UL -> Command.AlarmClear(node, enum<AlarmKind>(int kind))
        | _ -> Command.Nothing

    let private readCheckpoint (reader: byref<ProtoReader>) : Command =
        let mutable message = ProtoReader(reader.Bytes())
        let ids = ResizeArray<LeaseId>()
        let remaining = ResizeArray<int64>()

        while message.Next() do
            if message.Field = 1 then
                let mutable again = message
                ids.Add(readSigned &message 1)
                remaining.Add(readSigned &again 2)

        reader.FailIf message.IsFailed
        Command.LeaseCheckpoint(ids.ToArray(), remaining.ToArray())

    let private readAttributes (reader: byref<ProtoReader>) : Command =
        let mutable message = ProtoReader(reader.Bytes())
        let mutable id = 0UL<node>
        let mutable name = ""
        let urls = ResizeArray<string>()

        while message.Next() do
            match message.Field with
            | 1 -> id <- message.Number()
            | 2 ->
                let mutable attributes = ProtoReader(message.Bytes())

                while attributes.Next() do
                    match attributes.Field with
                    | 1 -> name <- attributes.Text()
                    | 2 -> urls.Add(attributes.Text())
                    | _ -> ()

                message.FailIf attributes.IsFailed
            | _ -> ()

        reader.FailIf message.IsFailed
        Command.MemberPublish(id, name, urls.ToArray())

    let private readDowngrade (reader: byref<ProtoReader>) : Command =
        let mutable message = ProtoReader(reader.Bytes())
        let mutable isOn = false
        let mutable target = ""

        while message.Next() do
            match message.Field with
            | 1 -> isOn <- message.Flag()
            | 2 -> target <- message.Text()
            | _ -> ()

        reader.FailIf message.IsFailed
        Command.Downgrade(if isOn then target else "")

    /// Store only the digest of the token.
    let private readToken (reader: byref<ProtoReader>) : Command =
        let mutable message = ProtoReader(reader.Bytes())
        let mutable user = ""
        let mutable letters = ReadOnlyMemory<byte>.Empty

        while message.Next() do
            match message.Field with
            | 1 -> user <- message.Text()
            | 3 -> letters <- message.Bytes()
            | _ -> ()

        reader.FailIf message.IsFailed
        Command.TokenIssue(user, 0UL, SHA256.HashData letters.Span)

    let private readCommand (reader: byref<ProtoReader>) (hashed: string) : Command =
        match reader.Field with
        | Put -> Command.Put(EtcdKvCodec.readPut &reader)
        | DeleteRange -> Command.DeleteRange(EtcdKvCodec.readDelete &reader)
        | Txn -> Command.Txn(EtcdKvCodec.readTxn &reader)
        | Compaction -> Command.Compact(readSigned &reader 1)
        | LeaseGrant ->
            let mutable again = reader
            let ttl = readSigned &reader 1
            Command.LeaseGrant(readSigned &again 2, ttl)
        | LeaseRevoke -> Command.LeaseRevoke(readSigned &reader 1)
        | Alarm -> readAlarm &reader
        | LeaseCheckpoint -> readCheckpoint &reader
        | Authenticate -> readToken &reader
        | ClusterVersion -> Command.ClusterVersion(readText &reader 1)
        | MemberAttributes -> readAttributes &reader
        | Downgrade -> readDowngrade &reader
        | _ ->
            match EtcdAuthCodec.read &reader hashed with
            | ValueSome change -> Command.Auth change
            | ValueNone -> Command.Nothing

    let private readRequest (data: ReadOnlyMemory<byte>) (hashed: string) : EtcdContent voption =
        let mutable message = ProtoReader data
        let mutable id = 0UL
        let mutable headerId = 0UL
        let mutable caller = Caller.Nobody
        let mutable command = Command.Nothing
        let mutable v2 = ValueNone
        let mutable isWrapped = false
        let mutable release = ""

        while message.Next() do
            match message.Field with
            | Id -> id <- message.Number()
            | IsWrapped -> isWrapped <- message.Flag()
            | FollowedRelease -> release <- message.Text()
            | V2 ->
                v2 <- EtcdV2Request.read (message.Bytes())
                message.FailIf v2.IsNone
            | Header ->
                let struct (requestId, known) = readHeader &message
                headerId <- requestId
                caller <- known
            | _ ->
                match readCommand &message hashed with
                | Command.Nothing -> ()
                | request -> command <- request

        if message.IsFailed then
            ValueNone
        elif v2.IsSome then
            v2
        else
            ValueSome {
                RequestId = if id <> 0UL then id else headerId
                Command =
                    match command with
                    | Command.Txn request when isWrapped -> Command.Txn(EtcdTxn.unwrap request)
                    | Command.Txn request ->
                        request.IsOfEtcd <- true
                        command
                    | Command.Nothing when release.Length > 0 -> Command.FollowEtcd release
                    | _ -> command
                Caller = caller
            }

    /// Decodes an entry of etcd; no value if it is invalid. Like etcd, recognizes a v2 request by its failure
    /// to parse as the other kind, because its method is not a message. `hashed` is the hash of a plaintext
    /// password in the entry.
    let read (data: ReadOnlyMemory<byte>) (hashed: string) : EtcdContent voption =
        match readRequest data hashed with
        | ValueNone -> EtcdV2Request.read data
        | content -> content

    /// The minor version of the newest etcd 3 release that can read an entry; `Int32.MaxValue` if all can. etcd
    /// 3.6 reads v2 requests only if they concern the cluster itself, and 3.7 reads none.
    let newestReader (data: ReadOnlyMemory<byte>) : int =
        let mutable message = ProtoReader data

        // A v2 request has its method in the same field as InternalRaftRequest has a v2 request. Only an id may
        // precede it.
        let isV2 =
            message.Next()
            && (message.Field = V2
                || (message.Field = Id && message.Next() && message.Field = V2))

        if not isV2 then
            Int32.MaxValue
        else
            match read data "" with
            | ValueSome {
                            Command = Command.MemberPublish _ | Command.ClusterVersion _
                        } -> 6
            | _ -> 5

    /// The request id of an entry; 0 if there is none.
    let requestId (data: ReadOnlyMemory<byte>) : uint64 =
        let mutable message = ProtoReader data
        let mutable id = 0UL

        while id = 0UL && message.Next() do
            match message.Field with
            | Id -> id <- message.Number()
            | Header ->
                let struct (requestId, _) = readHeader &message
                id <- requestId
            | _ -> ()

        id

    /// The plaintext password in an entry; empty if there is none.
    let clearPassword (data: ReadOnlyMemory<byte>) : string =
        let mutable message = ProtoReader data
        let mutable password = ""

        while message.Next() do
            if message.Field > Header then
                password <- password + EtcdAuthCodec.clearPassword &message

        password

    /// True if the entry is a request with this field. In v2 requests, which start with the method, the field
    /// numbers mean something else.
    let private has (field: int) (data: ReadOnlyMemory<byte>) : bool =
        let mutable message = ProtoReader data
        let mutable isFound = false

        while not isFound && message.Next() && message.Field <> V2 do
            isFound <- message.Field = field

        isFound

    let isPut (data: ReadOnlyMemory<byte>) : bool = has Put data
    let isCompaction (data: ReadOnlyMemory<byte>) : bool = has Compaction data

    /// The member whose name and client URLs the entry publishes; 0 if it publishes none.
    let publishedMember (data: ReadOnlyMemory<byte>) : NodeId =
        if has Put data || has Txn data then
            0UL<node>
        else
            match read data "" with
            | ValueSome {
                            Command = Command.MemberPublish(id, _, _)
                        } -> id
            | _ -> 0UL<node>

[<RequireQualifiedAccess>]
module internal EtcdConfChange =
    [<Literal>]
    let private AddNode = 0UL

    [<Literal>]
    let private RemoveNode = 1UL

    [<Literal>]
    let private UpdateNode = 2UL

    [<Literal>]
    let private AddLearnerNode = 3UL

    let private message id kind (node: NodeId) (context: byte[]) : byte[] =
        let writer = FieldWriter(64 + context.Length)
        ProtoWriter.presentNumber writer 1 id
        ProtoWriter.presentNumber writer 2 kind
        ProtoWriter.presentNumber writer 3 node
        ProtoWriter.bytes writer 4 (ReadOnlySpan<byte> context)
        writer.Detach()

    /// No value if the command is not a membership change.
    let tryWrite (requestId: uint64) (command: Command) : byte[] voption =
        match command with
        | Command.MemberAdd added ->
            let kind = if added.IsLearner then AddLearnerNode else AddNode
            ValueSome(message requestId kind added.Id (EtcdJson.write added false))
        | Command.MemberPromote id ->
            let json = EtcdJson.write (Member(id, "", [||], [||], false)) true
            ValueSome(message requestId AddNode id json)
        | Command.MemberRemove id -> ValueSome(message requestId RemoveNode id [||])
        | Command.MemberUpdate(id, urls) ->
            let json = EtcdJson.write (Member(id, "", urls, [||], false)) false
            ValueSome(message requestId UpdateNode id json)
        | _ -> ValueNone

    let private commandOf kind (node: NodeId) (context: ReadOnlyMemory<byte>) : Command voption =
        match kind, EtcdJson.tryRead node context with
        | RemoveNode, _ -> ValueSome(Command.MemberRemove node)
        | AddNode, ValueSome(struct (_, true)) -> ValueSome(Command.MemberPromote node)
        | (AddNode | AddLearnerNode), ValueSome(struct (added, _)) ->
            ValueSome(Command.MemberAdd added)
        | UpdateNode, ValueSome(struct (known, _)) ->
            ValueSome(Command.MemberUpdate(node, known.PeerUrls))
        | _ -> ValueNone

    let read (data: ReadOnlyMemory<byte>) : EtcdContent voption =
        let mutable message = ProtoReader data
        let mutable id = 0UL
        let mutable kind = 0UL
        let mutable node = 0UL<node>
        let mutable context = ReadOnlyMemory<byte>.Empty

        while message.Next() do
            match message.Field with
            | 1 -> id <- message.Number()
            | 2 -> kind <- message.Number()
            | 3 -> node <- message.Number()
            | 4 -> context <- message.Bytes()
            | _ -> ()

        if message.IsFailed then
            ValueNone
        else
            commandOf kind node context
            |> ValueOption.map (fun command -> {
                RequestId = id
                Command = command
                Caller = Caller.Node
            })
