// Tests for a store that follows the rules of etcd members, which differ from Kv's own and between releases.
module Kv.Core.Tests.Apply.EtcdRulesTests

open System
open Xunit
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Mvcc
open Kv.Core.Apply
open Kv.Core.Auth
open Kv.Core.Tests.Reference

let private storeOf (release: string) =
    TestStore(StoreState.CreateJoining(99UL, TestStore.Members, EtcdRules(release, 2L)))

let private outcome (store: TestStore) (caller: Caller) (command: Command) : StoreError =
    let data = EtcdEntry.Encode(null, 5UL, command, caller)
    (store.ApplyEntry(EntryKind.Normal, data) |> List.exactlyOne).Error

let private succeed (store: TestStore) (commands: Command list) =
    for command in commands do
        Assert.Equal(StoreError.None, outcome store Caller.Node command)

/// Authentication is enabled. "ann" may read and write only "a".
let private withUsers (release: string) =
    let store = storeOf release
    let permission = Permission(PermissionKind.ReadWrite, [| byte 'a' |], [||])

    succeed store [
        Command.Auth(AuthChange.UserAdd("root", "hash"))
        Command.Auth(AuthChange.UserGrant("root", "root"))
        Command.Auth(AuthChange.UserAdd("ann", "hash"))
        Command.Auth(AuthChange.RoleAdd "ann")
        Command.Auth(AuthChange.RoleGrant("ann", permission))
        Command.Auth(AuthChange.UserGrant("ann", "ann"))
        Command.Auth AuthChange.Enable
        Command.LeaseGrant(1L, 60L)
        Command.Put(Ask.leased "b" "secret" 1L)
    ]

    store

let private ann = Caller.User("ann", 1_000UL)

let private txn operation =
    Command.Txn(Ask.txn [] [ operation ] [])

[<Theory>]
[<InlineData("3.4.23", false, false)>]
[<InlineData("3.5.16", false, false)>]
[<InlineData("3.5.28", true, false)>]
[<InlineData("3.5.30", true, true)>]
[<InlineData("3.6.14", true, true)>]
[<InlineData("3.7.0", true, true)>]
let ``what a user may do in a transaction depends on the release`` release checksNested checksPuts =
    let expected isChecked =
        if isChecked then
            StoreError.PermissionDenied
        else
            StoreError.None

    let store = withUsers release
    let put = Operation.Put(Ask.put "b" "ann's")
    Assert.Equal(StoreError.PermissionDenied, outcome store ann (txn put))
    let leased = txn (Operation.Put(Ask.leased "a" "" 1L))
    Assert.Equal(expected checksPuts, outcome store ann leased)
    let nested = txn (Operation.Txn(Ask.txn [] [ put ] []))
    Assert.Equal(expected checksNested, outcome store ann nested)

[<Theory>]
[<InlineData("3.5.16", false)>]
[<InlineData("3.5.36", true)>]
[<InlineData("3.6.14", true)>]
let ``some releases check no user while an alarm is on`` release isChecked =
    let store = withUsers release
    let delete = Command.DeleteRange(Ask.delete "b" "")
    succeed store [ Command.AlarmRaise(7UL<node>, AlarmKind.NoSpace) ]
    let again = Snapshot.read (Snapshot.blocks store.State)
    Assert.Equal(store.State.StateHash(), again.StateHash())
    store.State <- again

    Assert.Equal(
        (if isChecked then
             StoreError.PermissionDenied
         else
             StoreError.None),
        outcome store ann delete
    )

    succeed store [ Command.AlarmClear(7UL<node>, AlarmKind.NoSpace) ]
    Assert.Equal(StoreError.PermissionDenied, outcome store ann delete)

[<Fact>]
let ``damage of one member stops all until the last etcd member has left`` () =
    let store = storeOf "3.6.14"
    succeed store [ Command.AlarmRaise(7UL<node>, AlarmKind.Corrupt) ]
    let put = Command.Put(Ask.put "a" "")
    Assert.Equal(StoreError.Corrupt, outcome store Caller.Nobody put)
    Assert.Equal("3.6.14", store.State.Etcd.Release)
    succeed store [ Command.LeaveEtcd; put ]
    Assert.Null store.State.Etcd

[<Fact>]
let ``rules change where the log says so, also for a member that reads the log again`` () =
    let store = withUsers "3.5.16"
    let before = store.State
    let nested = txn (Operation.Txn(Ask.txn [] [ Operation.Put(Ask.put "b" "") ] []))

    let entries =
        [ nested, ann; Command.FollowEtcd "3.5.33", Caller.Node; nested, ann ]
        |> List.mapi (fun i (command, caller) ->
            let data = ReadOnlyMemory<byte>(EtcdEntry.Encode(before.Etcd, 5UL, command, caller))
            Entry(before.AppliedIndex + LogIndex(i + 1), 3UL<term>, EntryKind.Normal, data))
        |> List.toArray

    let outcomes = Collections.Generic.List<Outcome>()
    let after = StoreMachine.Apply(before, entries, outcomes)

    Assert.Equal<StoreError list>(
        [ StoreError.None; StoreError.None; StoreError.PermissionDenied ],
        [ for outcome in outcomes -> outcome.Error ]
    )

    Assert.Equal("3.5.33", after.Etcd.Release)
    Assert.Equal(2L, after.Etcd.LeaseTtlMin)
    let again = Snapshot.read (Snapshot.blocks after)
    Assert.Equal(after.StateHash(), again.StateHash())
    // Under the rules of the newer release, the first write would also have been refused.
    Assert.Equal(
        entries[0].Index,
        StoreMachine.FirstDifference(StoreMachine.Prepare(before, entries), outcomes, "3.5.33")
    )

    Assert.Equal(
        0UL<index>,
        StoreMachine.FirstDifference(StoreMachine.Prepare(before, entries), outcomes, "3.5.17")
    )

[<Fact>]
let ``a cluster that has left etcd follows no release`` () =
    let store = storeOf "3.5.16"
    succeed store [ Command.LeaveEtcd; Command.FollowEtcd "3.5.33" ]
    Assert.Null store.State.Etcd

/// The bytes that an etcd member writes for a put of "a" together with a read of it at revision 99.
let private besideFutureRead (isInner: bool) =
    let operations = "1205" + "12030A0161" + "1207" + "0A050A01612063"
    let header = "A206020805"

    Convert.FromHexString(
        if isInner then
            "3214" + "1212" + "2210" + operations + header
        else
            "3210" + operations + header
    )

[<Theory>]
[<InlineData("3.5.33", false, true)>]
[<InlineData("3.6.14", false, true)>]
[<InlineData("3.6.14", true, false)>]
[<InlineData("3.7.1", false, false)>]
let ``a transaction with a refused read does what most etcd members do`` release isInner isWritten =
    let future =
        Operation.Range(RangeRequest(Text.bytes "a", Text.bytes "", Revision = 99L))

    let store = storeOf release
    let data = ReadOnlyMemory<byte>(besideFutureRead isInner)
    let payload = EtcdEntry.ImportPayload(false, data, false).ToArray()
    // The log of a member that joined with an earlier Kv release keeps its meaning up to this point.
    store.ApplyEntry(EntryKind.Normal, payload) |> ignore
    Assert.Equal(0L, store.State.KeyCount)
    succeed store [ Command.FollowEtcd release ]
    let again = Snapshot.read (Snapshot.blocks store.State)
    Assert.True again.Etcd.IsAsMost
    Assert.Equal(release, again.Etcd.Release)
    store.ApplyEntry(EntryKind.Normal, payload) |> ignore
    Assert.Equal((if isWritten then 1L else 0L), store.State.KeyCount)
    // All members refuse such a transaction if Kv proposes it.
    let own = Command.Txn(Ask.txn [] [ Operation.Put(Ask.put "b" ""); future ] [])
    Assert.Equal(StoreError.FutureRevision, outcome store Caller.Nobody own)

[<Fact>]
let ``leases live as long as etcd lets them`` () =
    let store = storeOf "3.5.16"
    succeed store [ Command.LeaseGrant(1L, -5L) ]
    Assert.Equal(2L, store.State.FindLease(1L).Ttl)
    let tooLong = Command.LeaseGrant(2L, 9_000_000_001L)
    Assert.Equal(StoreError.LeaseTtlTooLarge, outcome store Caller.Nobody tooLong)

let private change (store: TestStore) (command: Command) : StoreError =
    let data = EtcdEntry.EncodeChange(1UL, command).Context.Slice 9
    let isRefused = EtcdEntry.IsRefused(store.State, [||], data, 1)
    let payload = EtcdEntry.ImportPayload(true, data, isRefused)

    let outcome =
        store.ApplyEntry(EntryKind.Configuration, payload.ToArray()) |> List.exactlyOne

    Assert.Equal(isRefused, (outcome.Error <> StoreError.None))
    outcome.Error

let private added id isLearner =
    Command.MemberAdd(Member(id, "", [| "http://" + id.ToString() |], [||], isLearner))

[<Fact>]
let ``etcd's log tells of all members, and of changes that are refused`` () =
    let store = storeOf "3.5.16"
    Assert.Equal(StoreError.None, change store (added 7UL<node> false))
    Assert.Equal<string[]>([| "http://7" |], store.State.Members[0].PeerUrls)
    Assert.Equal(StoreError.None, change store (added 8UL<node> true))
    Assert.Equal(StoreError.TooManyLearners, change store (added 9UL<node> true))
    Assert.Equal(StoreError.MemberExists, change store (added 8UL<node> false))

    Assert.Equal(
        StoreError.PeerUrlsExist,
        change store (Command.MemberUpdate(8UL<node>, [| "http://7" |]))
    )

    Assert.Equal<NodeId[]>([| 7UL<node> |], store.State.Configuration.Voters)
    Assert.Equal<NodeId[]>([| 8UL<node> |], store.State.Configuration.Learners)
    Assert.Equal(2, store.State.Members.Count)

[<Theory>]
[<InlineData("3.5.16", false)>]
[<InlineData("3.5.31", true)>]
let ``some releases forget who is a learner`` release isLearner =
    let store = storeOf release
    Assert.Equal(StoreError.None, change store (added 7UL<node> false))
    Assert.Equal(StoreError.None, change store (added 8UL<node> true))
    Assert.Equal(StoreError.None, change store (Command.MemberUpdate(8UL<node>, [| "http://9" |])))
    Assert.Equal(isLearner, store.State.Members[1].IsLearner)
    Assert.Equal<NodeId[]>([| 8UL<node> |], store.State.Configuration.Learners)

[<Fact>]
let ``a file of etcd goes on as its cluster`` () =
    let import = StateImport()
    let configuration = Configuration([| 7UL<node> |], [| 8UL<node> |])
    import.Follow(configuration, [| 6UL<node>; 5UL<node> |], "3.5.0", "", EtcdRules("3.5.16", 2L))
    let state = import.Complete(99UL, TestStore.Members, [||], 40UL<index>, 3UL<term>)
    let again = Snapshot.read (Snapshot.blocks state)
    Assert.Equal(state.StateHash(), again.StateHash())
    Assert.Equal<NodeId[]>([| 8UL<node> |], again.Configuration.Learners)
    Assert.Equal<NodeId seq>([| 5UL<node>; 6UL<node> |], again.RemovedMembers)
    Assert.Equal("3.5.0", again.ClusterVersion)
    Assert.Equal("3.5.16", again.Etcd.Release)
    Assert.Equal(2L, again.Etcd.LeaseTtlMin)

[<Fact>]
let ``the bytes of etcd's rules in a snapshot are fixed for ever`` () =
    let blocks = Snapshot.blocks (storeOf "3.5.16").State
    let block = blocks[blocks.Length - 2]
    Assert.Equal("3C02" + "06332E352E3136" + "02" + "00", Convert.ToHexString block)

[<Fact>]
let ``the bytes of an entry of etcd are fixed for ever`` () =
    let entry =
        EtcdEntry.Import(5UL<index>, 2UL<term>, false, ReadOnlyMemory [| 0x08uy; 0x09uy |], false)

    Assert.Equal("0900000000000000" + "3C" + "0809", Convert.ToHexString entry.Data.Span)

[<Fact>]
let ``a permission replaces only the role's first from its key on`` () =
    let store = withUsers "3.5.16"

    let grant kind rangeEnd =
        Command.Auth(AuthChange.RoleGrant("ann", Permission(kind, [| byte 'a' |], rangeEnd)))

    succeed store [
        grant PermissionKind.ReadWrite [| byte 'c' |]
        grant PermissionKind.Read [| byte 'c' |]
    ]

    // The first permission is the one for "a" alone, so the role keeps both others and may write.
    Assert.Equal(StoreError.None, outcome store ann (Command.Put(Ask.put "b" "")))
    succeed store [ grant PermissionKind.Read [||] ]
    Assert.Equal(3, store.State.Auth.FindRole("ann").Permissions.Length)
