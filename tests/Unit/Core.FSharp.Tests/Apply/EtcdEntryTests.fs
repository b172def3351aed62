// Tests for commands in etcd's entry format: they keep their meaning, and etcd gets back the exact bytes it
// wrote.
module Kv.Core.Tests.Apply.EtcdEntryTests

open System
open FsCheck.Xunit
open Xunit
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Mvcc
open Kv.Core.Apply
open Kv.Core.Auth
open Kv.Core.Tests.Reference

let private decode (bytes: ReadOnlyMemory<byte>) : struct (uint64 * Command * Caller) =
    let mutable id = 0UL
    let mutable command = Unchecked.defaultof<Command>
    let mutable caller = Unchecked.defaultof<Caller>
    Assert.True(CommandCodec.TryDecode(bytes, &id, &command, &caller))
    struct (id, command, caller)

let private export (entry: Entry) : struct (bool * byte[]) =
    let mutable isChange = false
    let mutable data = ReadOnlyMemory<byte>.Empty
    Assert.True(EtcdEntry.TryExport(entry, &isChange, &data))
    struct (isChange, data.ToArray())

/// Clears the fields of a transaction that its comparisons do not use.
let rec private canonical (request: TxnRequest) : TxnRequest =
    let guard (it: Compare) =
        let isValue = (it.Target = CompareTarget.Value)
        let number = if isValue then 0L else it.Number
        let value = if isValue then it.Value else ReadOnlyMemory<byte>.Empty
        Compare(it.Result, it.Target, it.Key, it.RangeEnd, number, value)

    let operation (it: Operation) =
        match it with
        | Operation.Txn nested -> Operation.Txn(canonical nested)
        | _ -> it

    TxnRequest(
        Array.map guard request.Compares,
        Array.map operation request.Success,
        Array.map operation request.Failure
    )

/// The command in Kv's own format, for comparing two commands.
let private plain (command: Command) : byte[] =
    match command with
    | Command.Txn request -> CommandCodec.Encode(0UL, Command.Txn(canonical request))
    | _ -> CommandCodec.Encode(0UL, command)

let private checkRoundTrip (command: Command) (caller: Caller) =
    let payload = ReadOnlyMemory<byte>(EtcdEntry.Encode(null, 77UL, command, caller))
    let struct (id, read, by) = decode payload
    Assert.Equal(77UL, id)
    Assert.Equal(77UL, CommandCodec.RequestId payload.Span)
    Assert.Equal<byte[]>(plain command, plain read)

    let name = if caller.IsNode then "root" else caller.Name
    Assert.Equal(name, by.Name)

    let struct (isChange, data) =
        export (Entry(5UL<index>, 2UL<term>, EntryKind.Normal, payload))

    Assert.False isChange

    let imported =
        EtcdEntry.Import(5UL<index>, 2UL<term>, false, ReadOnlyMemory<byte> data, false)

    Assert.Equal<byte[]>(payload.ToArray(), imported.Data.ToArray())

    // An entry in Kv's own format converts to the same etcd entry.
    let own = ReadOnlyMemory<byte>(CommandCodec.Encode(77UL, command, caller))

    let struct (_, translated) =
        export (Entry(5UL<index>, 2UL<term>, EntryKind.Normal, own))

    Assert.Equal<byte[]>(data, translated)

/// For commands that etcd has and that are unchanged after a round trip.
let private isTheSame (command: Command) =
    match command with
    | Command.LeaseExpire _
    | Command.V2Write _
    | Command.V2Expire _
    | Command.TokenIssue _
    | Command.TokenEnd _
    | Command.Auth(AuthChange.UserOwnPassword _ | AuthChange.RoleSet _)
    | Command.Secret _
    | Command.MemberAdd _
    | Command.MemberRemove _
    | Command.MemberPromote _
    | Command.MemberUpdate _
    | Command.Nothing
    | Command.LeaveEtcd
    | Command.EnableChanges
    | Command.MemberReleases _
    | Command.RaiseRevision _
    | Command.Change _ -> false
    | _ -> true

[<Fact>]
let ``commands of every kind keep their meaning`` () =
    for command in List.filter isTheSame CommandCodecTests.commands do
        for caller in [ Caller.Nobody; Caller.Node; Caller.User("naïve", 9UL) ] do
            checkRoundTrip command caller

[<Property(MaxTest = 2_000)>]
let ``random commands keep their meaning`` (seed: int) =
    let command = RandomCommand(Random seed).Next 9L

    if isTheSame command then
        checkRoundTrip command Caller.Nobody

[<Fact>]
let ``membership changes keep their meaning`` () =
    let learner = Member(5UL<node>, "", [| "http://p&q"; "http://é" |], [||], true)

    let changes = [
        ConfigurationOperation.AddLearner, Command.MemberAdd learner
        ConfigurationOperation.AddVoter,
        Command.MemberAdd(Member(5UL<node>, "n", [| "http://p" |], [||], false))
        ConfigurationOperation.AddVoter, Command.MemberPromote 5UL<node>
        ConfigurationOperation.Update, Command.MemberUpdate(5UL<node>, [| "http://r" |])
        ConfigurationOperation.Remove, Command.MemberRemove 5UL<node>
    ]

    for operation, command in changes do
        let own = CommandCodec.EncodeChange(78UL, command)
        let change = EtcdEntry.EncodeChange(78UL, command)
        Assert.Equal((operation, 5UL<node>), (own.Operation, own.Node))
        Assert.Equal((operation, 5UL<node>), (change.Operation, change.Node))
        let struct (id, read, by) = decode change.Context
        Assert.Equal(78UL, id)
        Assert.True by.IsNode
        Assert.Equal<byte[]>(plain command, plain read)

        let payload = ReadOnlyMemory<byte>(ConfigurationCodec.Encode change)

        let struct (isChange, data) =
            export (Entry(5UL<index>, 2UL<term>, EntryKind.Configuration, payload))

        Assert.True isChange

        let imported =
            EtcdEntry.Import(5UL<index>, 2UL<term>, true, ReadOnlyMemory<byte> data, false)

        Assert.Equal<byte[]>(payload.ToArray(), imported.Data.ToArray())

[<Property(MaxTest = 2_000)>]
let ``any bytes are taken, and given back`` (bytes: byte[]) (isChange: bool) (isRefused: bool) =
    let bytes = if isNull bytes then [||] else bytes

    let entry =
        EtcdEntry.Import(5UL<index>, 2UL<term>, isChange, ReadOnlyMemory<byte> bytes, isRefused)

    let struct (wasChange, data) = export entry
    Assert.Equal(isChange, wasChange)
    Assert.Equal<byte[]>(bytes, data)

[<Fact>]
let ``a password in clear is kept for etcd, and a hash of it for us`` () =
    // auth_user_add (1100) with name "u" and password "pw".
    let data = [| 0xE2uy; 0x44uy; 7uy; 0x0Auy; 1uy; 117uy; 0x12uy; 2uy; 112uy; 119uy |]

    let hash =
        Func<string, byte[], string>(fun password salt -> $"{password}/{salt.Length}")

    let entry =
        EtcdEntry.Import(5UL<index>, 2UL<term>, false, ReadOnlyMemory<byte> data, false, hash)

    let struct (_, again) = export entry
    Assert.Equal<byte[]>(data, again)

    let added (payload: ReadOnlyMemory<byte>) =
        match decode payload with
        | struct (_, Command.Auth(AuthChange.UserAdd(name, hash)), _) -> name, hash
        | _ -> "", ""

    Assert.Equal(("u", "pw/16"), added entry.Data)
    // Without a hash function, no password matches.
    let unhashed = EtcdEntry.ImportPayload(false, ReadOnlyMemory<byte> data, false)
    Assert.Equal(("u", "*"), added unhashed)

[<Fact>]
let ``etcd 3.4 is asked for nothing that it does not know`` () =
    let rules = EtcdRules("3.4.23", 2L)

    let encode command =
        EtcdEntry.Encode(rules, 9UL, command, Caller.Node)

    for command in
        [
            Command.MemberPublish(0xABUL<node>, "n&n", [| "http://a"; "http://b" |])
            Command.ClusterVersion "3.4.0"
            Command.Put(Ask.put "a" "b")
            Command.Auth(AuthChange.UserAdd("u", ""))
        ] do
        let payload = ReadOnlyMemory<byte>(encode command)
        let struct (id, read, _) = decode payload
        Assert.Equal(9UL, id)
        Assert.Equal<byte[]>(plain command, plain read)

        match command with
        | Command.MemberPublish(id, _, _) -> Assert.Equal(id, CommandCodec.PublishedMember payload)
        | _ -> ()

    Assert.Null(encode (Command.Downgrade "3.4.0"))
    Assert.Null(encode (Command.Auth(AuthChange.UserAdd("u", "hash"))))
    Assert.Null(encode (Command.LeaseExpire [| 1L; 2L |]))
    Assert.NotNull(encode Command.LeaveEtcd)
