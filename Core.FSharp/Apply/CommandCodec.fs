// The binary format of commands in log entries: request id, tag, fields, and the stamp and caller if known.
// A tag fixes the meaning of its fields forever; a new layout needs a new tag.
namespace Kv.Core.Apply

open System
open System.Buffers.Binary
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Mvcc
open Kv.Core.V2
open Kv.Core.Auth
open Kv.Core.Changes
open Kv.Core.Secrets

/// The first byte after the request id. Never reuse a number.
[<RequireQualifiedAccess>]
module internal CommandTag =
    [<Literal>]
    let Put = 1uy

    [<Literal>]
    let DeleteRange = 2uy

    [<Literal>]
    let Txn = 3uy

    [<Literal>]
    let Compact = 4uy

    [<Literal>]
    let LeaseGrant = 5uy

    [<Literal>]
    let LeaseRevoke = 6uy

    [<Literal>]
    let LeaseCheckpoint = 7uy

    [<Literal>]
    let MemberPublish = 8uy

    [<Literal>]
    let MemberAdd = 9uy

    [<Literal>]
    let MemberRemove = 10uy

    [<Literal>]
    let MemberPromote = 11uy

    [<Literal>]
    let MemberUpdate = 12uy

    [<Literal>]
    let ClusterVersion = 13uy

    [<Literal>]
    let AlarmRaise = 14uy

    [<Literal>]
    let AlarmClear = 15uy

    [<Literal>]
    let LeaseExpire = 16uy

    [<Literal>]
    let Downgrade = 17uy

    [<Literal>]
    let EnableChanges = 18uy

    [<Literal>]
    let Change = 19uy

    [<Literal>]
    let RaiseRevision = 29uy

    [<Literal>]
    let Secret = 30uy

    [<Literal>]
    let MemberReleases = 31uy

    [<Literal>]
    let V2Write = 40uy

    [<Literal>]
    let V2Expire = 41uy

    [<Literal>]
    let Auth = 50uy

    [<Literal>]
    let TokenIssue = 51uy

    [<Literal>]
    let TokenEnd = 52uy

    /// An etcd entry follows, exactly as etcd wrote it.
    [<Literal>]
    let Etcd = 60uy

    /// An etcd membership change follows, exactly as etcd wrote it.
    [<Literal>]
    let EtcdConfChange = 61uy

    /// An etcd entry that contains a plaintext password follows, preceded by the password's hash.
    [<Literal>]
    let EtcdPassword = 64uy

    [<Literal>]
    let Nothing = 62uy

    [<Literal>]
    let LeaveEtcd = 63uy

    [<Literal>]
    let FollowEtcd = 65uy

/// The format of a member, in commands and in snapshots.
[<RequireQualifiedAccess>]
module internal MemberCodec =
    let write (writer: FieldWriter) (value: Member) : unit =
        writer.Fixed64 value.Id
        writer.Flag value.IsLearner
        writer.Text value.Name
        writer.Texts value.PeerUrls
        writer.Texts value.ClientUrls

    let read (reader: byref<FieldReader>) : Member =
        let id = reader.Fixed64()
        let isLearner = reader.Flag()
        let name = reader.Text()
        let peerUrls = reader.Texts()
        let clientUrls = reader.Texts()
        Member(id, name, peerUrls, clientUrls, isLearner)

    let writeReleases (writer: FieldWriter) (releases: Map<NodeId, Version>) : unit =
        writer.Varint(uint64 releases.Count)

        for entry in releases do
            writer.Fixed64 entry.Key
            writer.Text(entry.Value.ToString())

    let readReleases (reader: byref<FieldReader>) : Map<NodeId, Version> =
        let mutable releases = Map.empty

        for _ in 1 .. reader.Count 9 do
            let id: NodeId = reader.Fixed64()

            match Version.TryParse(reader.Text()) with
            | true, release -> releases <- Map.add id release releases
            | _ -> reader.Fail()

        releases

[<RequireQualifiedAccess>]
module private CommandFields =
    let private writeCheckpoint (writer: FieldWriter) (ids: LeaseId[]) (remaining: int64[]) =
        check "command.checkpoint" (ids.Length = remaining.Length) "arrays of unequal length"
        writer.Varint(uint64 ids.Length)

        for i in 0 .. ids.Length - 1 do
            writer.Signed ids[i]
            writer.Signed remaining[i]

    let private writeIds (writer: FieldWriter) (ids: LeaseId[]) =
        writer.Varint(uint64 ids.Length)

        for id in ids do
            writer.Signed id

    let private writeAlarm (writer: FieldWriter) (tag: byte) (node: NodeId) (kind: AlarmKind) =
        writer.Byte tag
        writer.Fixed64 node
        writer.Byte(byte kind)

    let private writeMemberId (writer: FieldWriter) (tag: byte) (id: NodeId) =
        writer.Byte tag
        writer.Fixed64 id

    let write (writer: FieldWriter) (command: Command) : unit =
        match command with
        | Command.Put request ->
            writer.Byte CommandTag.Put
            RequestCodec.writePut writer request
        | Command.DeleteRange request ->
            writer.Byte CommandTag.DeleteRange
            RequestCodec.writeDelete writer request
        | Command.Txn request ->
            writer.Byte CommandTag.Txn
            RequestCodec.writeTxn writer request
        | Command.Compact revision ->
            writer.Byte CommandTag.Compact
            writer.Signed revision
        | Command.RaiseRevision revision ->
            writer.Byte CommandTag.RaiseRevision
            writer.Signed revision
        | Command.LeaseGrant(id, ttl) ->
            writer.Byte CommandTag.LeaseGrant
            writer.Signed id
            writer.Signed ttl
        | Command.LeaseRevoke id ->
            writer.Byte CommandTag.LeaseRevoke
            writer.Signed id
        | Command.LeaseCheckpoint(ids, remaining) ->
            writer.Byte CommandTag.LeaseCheckpoint
            writeCheckpoint writer ids remaining
        | Command.LeaseExpire ids ->
            writer.Byte CommandTag.LeaseExpire
            writeIds writer ids
        | Command.MemberPublish(id, name, clientUrls) ->
            writeMemberId writer CommandTag.MemberPublish id
            writer.Text name
            writer.Texts clientUrls
        | Command.MemberAdd added ->
            writer.Byte CommandTag.MemberAdd
            MemberCodec.write writer added
        | Command.MemberRemove id -> writeMemberId writer CommandTag.MemberRemove id
        | Command.MemberPromote id -> writeMemberId writer CommandTag.MemberPromote id
        | Command.MemberUpdate(id, peerUrls) ->
            writeMemberId writer CommandTag.MemberUpdate id
            writer.Texts peerUrls
        | Command.ClusterVersion version ->
            writer.Byte CommandTag.ClusterVersion
            writer.Text version
        | Command.AlarmRaise(node, kind) -> writeAlarm writer CommandTag.AlarmRaise node kind
        | Command.AlarmClear(node, kind) -> writeAlarm writer CommandTag.AlarmClear node kind
        | Command.V2Write request ->
            writer.Byte CommandTag.V2Write
            V2RequestCodec.write writer request
        | Command.V2Expire nowNs ->
            writer.Byte CommandTag.V2Expire
            writer.Signed nowNs
        | Command.Downgrade target ->
            writer.Byte CommandTag.Downgrade
            writer.Text target
        | Command.Auth change ->
            writer.Byte CommandTag.Auth
            AuthCodec.write writer change
        | Command.TokenIssue(user, revision, digest) ->
            writer.Byte CommandTag.TokenIssue
            writer.Text user
            writer.Varint revision
            writer.Bytes(ReadOnlySpan<byte> digest)
        | Command.TokenEnd(token, now) ->
            writer.Byte CommandTag.TokenEnd
            AuthCodec.writeEnded writer token
            writer.Signed now
        | Command.Nothing -> writer.Byte CommandTag.Nothing
        | Command.FollowEtcd release ->
            writer.Byte CommandTag.FollowEtcd
            writer.Text release
        | Command.LeaveEtcd -> writer.Byte CommandTag.LeaveEtcd
        | Command.EnableChanges -> writer.Byte CommandTag.EnableChanges
        | Command.Change request ->
            writer.Byte CommandTag.Change
            ChangeCodec.write writer request
        | Command.Secret change ->
            writer.Byte CommandTag.Secret
            SecretCodec.write writer change
        | Command.MemberReleases releases ->
            writer.Byte CommandTag.MemberReleases
            MemberCodec.writeReleases writer releases

    let private readCheckpoint (reader: byref<FieldReader>) : Command =
        let count = reader.Count 2
        let ids = Array.zeroCreate<LeaseId> count
        let remaining = Array.zeroCreate<int64> count

        for i in 0 .. count - 1 do
            ids[i] <- reader.Signed()
            remaining[i] <- reader.Signed()

        Command.LeaseCheckpoint(ids, remaining)

    let private readExpire (reader: byref<FieldReader>) : Command =
        let ids = Array.zeroCreate<LeaseId>(reader.Count 1)

        for i in 0 .. ids.Length - 1 do
            ids[i] <- reader.Signed()

        Command.LeaseExpire ids

    let private readAlarmKind (reader: byref<FieldReader>) : AlarmKind =
        enum<AlarmKind>(int (reader.ByteUpTo 2uy))

    let private readPublish (reader: byref<FieldReader>) : Command =
        let id = reader.Fixed64()
        let name = reader.Text()
        Command.MemberPublish(id, name, reader.Texts())

    let private readGrant (reader: byref<FieldReader>) : Command =
        let id = reader.Signed()
        Command.LeaseGrant(id, reader.Signed())

    let private readUpdate (reader: byref<FieldReader>) : Command =
        let id = reader.Fixed64()
        Command.MemberUpdate(id, reader.Texts())

    let private readToken (reader: byref<FieldReader>) : Command =
        let user = reader.Text()
        let revision = reader.Varint()
        Command.TokenIssue(user, revision, reader.Bytes().ToArray())

    let private readTokenEnd (reader: byref<FieldReader>) : Command =
        let token = AuthCodec.readEnded &reader
        Command.TokenEnd(token, reader.Signed())

    let private readAlarm (reader: byref<FieldReader>) (isRaise: bool) : Command =
        let node = reader.Fixed64()
        let kind = readAlarmKind &reader

        if isRaise then
            Command.AlarmRaise(node, kind)
        else
            Command.AlarmClear(node, kind)

    /// If the reader has failed, the command is incomplete and must not be used.
    let read (reader: byref<FieldReader>) : Command =
        match reader.Byte() with
        | CommandTag.Put -> Command.Put(RequestCodec.readPut &reader)
        | CommandTag.DeleteRange -> Command.DeleteRange(RequestCodec.readDelete &reader)
        | CommandTag.Txn -> Command.Txn(RequestCodec.readTxn &reader)
        | CommandTag.Compact -> Command.Compact(reader.Signed())
        | CommandTag.RaiseRevision -> Command.RaiseRevision(reader.Signed())
        | CommandTag.LeaseGrant -> readGrant &reader
        | CommandTag.LeaseRevoke -> Command.LeaseRevoke(reader.Signed())
        | CommandTag.LeaseCheckpoint -> readCheckpoint &reader
        | CommandTag.LeaseExpire -> readExpire &reader
        | CommandTag.MemberPublish -> readPublish &reader
        | CommandTag.MemberAdd -> Command.MemberAdd(MemberCodec.read &reader)
        | CommandTag.MemberRemove -> Command.MemberRemove(reader.Fixed64())
        | CommandTag.MemberPromote -> Command.MemberPromote(reader.Fixed64())
        | CommandTag.MemberUpdate -> readUpdate &reader
        | CommandTag.ClusterVersion -> Command.ClusterVersion(reader.Text())
        | CommandTag.AlarmRaise -> readAlarm &reader true
        | CommandTag.AlarmClear -> readAlarm &reader false
        | CommandTag.V2Write -> Command.V2Write(V2RequestCodec.read &reader)
        | CommandTag.V2Expire -> Command.V2Expire(reader.Signed())
        | CommandTag.Downgrade -> Command.Downgrade(reader.Text())
        | CommandTag.Auth -> Command.Auth(AuthCodec.read &reader)
        | CommandTag.TokenIssue -> readToken &reader
        | CommandTag.TokenEnd -> readTokenEnd &reader
        | CommandTag.Nothing -> Command.Nothing
        | CommandTag.FollowEtcd -> Command.FollowEtcd(reader.Text())
        | CommandTag.LeaveEtcd -> Command.LeaveEtcd
        | CommandTag.EnableChanges -> Command.EnableChanges
        | CommandTag.Change -> Command.Change(ChangeCodec.read &reader)
        | CommandTag.Secret -> Command.Secret(SecretCodec.read &reader)
        | CommandTag.MemberReleases -> Command.MemberReleases(MemberCodec.readReleases &reader)
        | _ ->
            reader.Fail()
            Unchecked.defaultof<Command>

/// Encodes and decodes commands; see the top of this file for the format.
[<AbstractClass; Sealed>]
type CommandCodec private () =
    /// Size of the request id and the tag.
    [<Literal>]
    static let IdTagBytes = 9

    /// Initial buffer size, large enough for most commands.
    [<Literal>]
    static let CommonBytes = 256

    /// Replaces a bcrypt hash; no password matches it.
    [<Literal>]
    static let NoHash = "*"

    static let tagOf (bytes: ReadOnlyMemory<byte>) : byte =
        if bytes.Length < IdTagBytes then
            0uy
        else
            bytes.Span[IdTagBytes - 1]

    /// Decodes the bytes that etcd wrote, after the request id and the tag.
    static let etcdContent (bytes: ReadOnlyMemory<byte>) : EtcdContent voption =
        match tagOf bytes with
        | CommandTag.Etcd -> EtcdRequest.read (bytes.Slice IdTagBytes) NoHash
        | CommandTag.EtcdPassword ->
            let mutable reader = FieldReader(bytes.Slice IdTagBytes)
            let hashed = reader.Text()
            EtcdRequest.read (reader.Rest()) hashed
        | CommandTag.EtcdConfChange -> EtcdConfChange.read (bytes.Slice IdTagBytes)
        | _ -> ValueNone

    static let sizeHint (command: Command) : int =
        match command with
        | Command.Put request -> IdTagBytes + RequestCodec.putSize request
        | Command.V2Write request -> IdTagBytes + V2RequestCodec.size request
        | Command.Txn request -> IdTagBytes + RequestCodec.txnSize request
        | Command.Change request -> IdTagBytes + ChangeCodec.size request
        | Command.DeleteRange _
        | Command.Compact _
        | Command.RaiseRevision _
        | Command.LeaseGrant _
        | Command.LeaseRevoke _
        | Command.LeaseCheckpoint _
        | Command.LeaseExpire _
        | Command.MemberPublish _
        | Command.MemberAdd _
        | Command.MemberRemove _
        | Command.MemberPromote _
        | Command.MemberUpdate _
        | Command.MemberReleases _
        | Command.ClusterVersion _
        | Command.AlarmRaise _
        | Command.AlarmClear _
        | Command.V2Expire _
        | Command.Downgrade _
        | Command.Auth _
        | Command.TokenIssue _
        | Command.TokenEnd _
        | Command.Secret _
        | Command.Nothing
        | Command.FollowEtcd _
        | Command.LeaveEtcd
        | Command.EnableChanges -> CommonBytes

    /// Size of the request id and the tag, which start every command.
    static member internal HeadBytes = IdTagBytes

    /// The tag of a command; 0 if there is none.
    static member internal TagOf(bytes: ReadOnlyMemory<byte>) : byte = tagOf bytes

    /// `requestId` is 0 if no client waits for the result. `time` dates the command's revisions, in
    /// milliseconds since 1970. It must be 0 until changes are enabled, which omits the stamp.
    static member Encode
        (requestId: uint64, command: Command, caller: Caller, time: int64)
        : byte[] =
        let writer =
            FieldWriter(sizeHint command + StampCodec.size time caller + CallerCodec.size caller)

        writer.Fixed64 requestId
        CommandFields.write writer command
        StampCodec.write writer time caller
        CallerCodec.write writer caller
        writer.Detach()

    static member Encode(requestId: uint64, command: Command, caller: Caller) : byte[] =
        CommandCodec.Encode(requestId, command, caller, 0L)

    /// The approximate size of an encoded command.
    static member SizeOf(command: Command) : int = sizeHint command

    /// The bytes that a time other than 0 adds to a command.
    static member StampBytes(time: int64, caller: Caller) : int = StampCodec.size time caller

    static member Encode(requestId: uint64, command: Command) : byte[] =
        CommandCodec.Encode(requestId, command, Caller.Nobody)

    /// The effect of a membership change on Raft's configuration.
    static member internal OperationOf
        (command: Command)
        : struct (ConfigurationOperation * NodeId) =
        match command with
        | Command.MemberAdd added when added.IsLearner ->
            struct (ConfigurationOperation.AddLearner, added.Id)
        | Command.MemberAdd added -> struct (ConfigurationOperation.AddVoter, added.Id)
        | Command.MemberPromote id -> struct (ConfigurationOperation.AddVoter, id)
        | Command.MemberRemove id -> struct (ConfigurationOperation.Remove, id)
        | Command.MemberUpdate(id, _) -> struct (ConfigurationOperation.Update, id)
        | _ -> struct (ConfigurationOperation.Update, 0UL<node>)

    /// Encodes a membership change for both Raft and the store.
    static member EncodeChange(requestId: uint64, command: Command) : ConfigurationChange =
        let struct (operation, node) = CommandCodec.OperationOf command
        let context = CommandCodec.Encode(requestId, command, Caller.Node)
        ConfigurationChange(operation, node, ReadOnlyMemory<byte> context)

    /// The request id of an encoded command; 0 if there is none.
    static member RequestId(bytes: ReadOnlySpan<byte>) : uint64 =
        if bytes.Length < 8 then
            0UL
        else
            BinaryPrimitives.ReadUInt64LittleEndian bytes

    /// True if the bytes contain a compaction. Hosts publish the state before a compaction, so that watchers
    /// see the changes that it is about to remove.
    static member IsCompaction(bytes: ReadOnlyMemory<byte>) : bool =
        match tagOf bytes with
        | CommandTag.Compact -> true
        | CommandTag.Etcd -> EtcdRequest.isCompaction (bytes.Slice IdTagBytes)
        | _ -> false

    /// True if the bytes contain a put. The cost of a put does not depend on the size of the state.
    static member IsPut(bytes: ReadOnlyMemory<byte>) : bool =
        match tagOf bytes with
        | CommandTag.Put -> true
        | CommandTag.Etcd -> EtcdRequest.isPut (bytes.Slice IdTagBytes)
        | _ -> false

    /// True if the bytes contain a change of many keys.
    static member IsChange(bytes: ReadOnlyMemory<byte>) : bool = tagOf bytes = CommandTag.Change

    /// False if the bytes contain a command that cannot grant or end a lease.
    static member MayChangeLeases(bytes: ReadOnlyMemory<byte>) : bool =
        match tagOf bytes with
        | CommandTag.Put
        | CommandTag.DeleteRange
        | CommandTag.Txn
        | CommandTag.Change
        | CommandTag.Secret -> false
        | _ -> true

    /// The data key that a member needs before it stores these bytes; 0 for none.
    static member NeededKey(bytes: ReadOnlyMemory<byte>) : uint64 =
        if tagOf bytes = CommandTag.Secret && bytes.Length >= IdTagBytes + 8 then
            BinaryPrimitives.ReadUInt64LittleEndian(bytes.Span.Slice IdTagBytes)
        else
            0UL

    /// The member whose name and client URLs these bytes publish; 0 if they publish none.
    static member PublishedMember(bytes: ReadOnlyMemory<byte>) : NodeId =
        match tagOf bytes with
        | CommandTag.MemberPublish when bytes.Length >= IdTagBytes + 8 ->
            BinaryPrimitives.ReadUInt64LittleEndian(bytes.Span.Slice IdTagBytes) * 1UL<node>
        | CommandTag.Etcd -> EtcdRequest.publishedMember (bytes.Slice IdTagBytes)
        | _ -> 0UL<node>

    /// For bytes that cannot be decoded: true if every release skips them, and false if they may be a command
    /// of a later release. Clients of etcd members can put invalid requests into the log, so those must not
    /// stop a member.
    static member IsSkipped(bytes: ReadOnlyMemory<byte>) : bool =
        match tagOf bytes with
        | CommandTag.Etcd
        | CommandTag.EtcdPassword
        | CommandTag.EtcdConfChange -> true
        | _ ->
            let mutable reader = FieldReader bytes
            (reader.Fixed64(): uint64) |> ignore
            CommandFields.read &reader |> ignore
            reader.IsRefused

    /// Returns false if the bytes are not a well-formed command. Keys and values are slices of `bytes`.
    static member internal TryDecodeStamped
        (
            bytes: ReadOnlyMemory<byte>,
            requestId: outref<uint64>,
            command: outref<Command>,
            caller: outref<Caller>,
            stamp: outref<Stamp>
        ) : bool =
        let mutable reader = FieldReader bytes
        let id = reader.Fixed64()
        let decoded = CommandFields.read &reader
        stamp <- StampCodec.read &reader
        let known = CallerCodec.read &reader

        if reader.IsComplete then
            requestId <- id
            command <- decoded
            caller <- known
            true
        else
            requestId <- CommandCodec.RequestId bytes.Span

            match etcdContent bytes with
            | ValueSome content ->
                command <- content.Command
                caller <- content.Caller
                true
            | ValueNone ->
                command <- Unchecked.defaultof<Command>
                caller <- Caller.Nobody
                false

    /// Like `TryDecodeStamped`, without the stamp.
    static member TryDecode
        (
            bytes: ReadOnlyMemory<byte>,
            requestId: outref<uint64>,
            command: outref<Command>,
            caller: outref<Caller>
        ) : bool =
        let mutable stamp = Stamp()
        CommandCodec.TryDecodeStamped(bytes, &requestId, &command, &caller, &stamp)
