// Tests for members, alarms and the cluster version in the replicated state.
module Kv.Core.Tests.Apply.ClusterTests

open Xunit
open Kv.Core
open Kv.Core.Mvcc
open Kv.Core.Apply
open Kv.Core.Tests.Reference

let private added (id: int) url isLearner =
    Member(NodeId id, "", [| url |], [||], isLearner)

let private find (store: TestStore) id =
    store.State.Members |> Seq.find (fun one -> one.Id = id)

[<Fact>]
let ``members are added by ascending id, each id and URL once`` () =
    let store = TestStore()
    store.Run(Command.MemberAdd(added 9 "http://c" true))
    store.Run(Command.MemberAdd(added 2 "http://b" false))

    Assert.Equal<NodeId list>(
        [ 2UL<node>; 7UL<node>; 9UL<node> ],
        [ for one in store.State.Members -> one.Id ]
    )

    Assert.Equal(StoreError.MemberExists, store.Fail(Command.MemberAdd(added 9 "http://d" true)))
    Assert.Equal(StoreError.PeerUrlsExist, store.Fail(Command.MemberAdd(added 4 "http://b" true)))

[<Fact>]
let ``a removed id never comes back`` () =
    let store = TestStore()
    store.Run(Command.MemberAdd(added 9 "http://c" true))
    store.Run(Command.MemberRemove 9UL<node>)
    Assert.Equal<NodeId list>([ 9UL<node> ], List.ofSeq store.State.RemovedMembers)

    let fail command =
        Assert.Equal(StoreError.MemberNotFound, store.Fail command)

    fail (Command.MemberAdd(added 9 "http://c" true))
    fail (Command.MemberRemove 9UL<node>)
    fail (Command.MemberPromote 9UL<node>)
    fail (Command.MemberUpdate(9UL<node>, [| "http://x" |]))
    fail (Command.MemberPublish(9UL<node>, "n", [||]))

[<Fact>]
let ``a learner is promoted once`` () =
    let store = TestStore()
    store.Run(Command.MemberAdd(added 9 "http://c" true))
    store.Run(Command.MemberPromote 9UL<node>)
    Assert.False (find store 9UL<node>).IsLearner
    Assert.Equal(StoreError.MemberNotLearner, store.Fail(Command.MemberPromote 9UL<node>))
    Assert.Equal(StoreError.MemberNotFound, store.Fail(Command.MemberPromote 8UL<node>))

[<Fact>]
let ``an update changes the URLs and nothing else`` () =
    let store = TestStore()

    store.Run(Command.MemberAdd(added 9 "http://c" true))

    store.Run(Command.MemberPublish(9UL<node>, "nine", [| "http://client" |]))

    store.Run(Command.MemberUpdate(9UL<node>, [| "http://e"; "http://c" |]))
    let nine = find store 9UL<node>
    Assert.Equal<string[]>([| "http://e"; "http://c" |], nine.PeerUrls)
    Assert.Equal<string[]>([| "http://client" |], nine.ClientUrls)
    Assert.Equal("nine", nine.Name)
    Assert.True nine.IsLearner
    let taken = Command.MemberUpdate(9UL<node>, TestStore.Members[0].PeerUrls)
    Assert.Equal(StoreError.PeerUrlsExist, store.Fail taken)

[<Fact>]
let ``the agreed version is kept`` () =
    let store = TestStore()
    Assert.Equal("", store.State.ClusterVersion)
    store.Run(Command.ClusterVersion "3.6.0")
    Assert.Equal("3.6.0", store.State.ClusterVersion)

[<Fact>]
let ``alarms are a set, in order, and the kind that is none is no alarm`` () =
    let store = TestStore()

    let raised node kind =
        store.Run(Command.AlarmRaise(node, kind))

    raised 9UL<node> AlarmKind.NoSpace
    raised 7UL<node> AlarmKind.Corrupt
    raised 7UL<node> AlarmKind.NoSpace
    raised 7UL<node> AlarmKind.NoSpace
    raised 7UL<node> AlarmKind.None
    let alarms () = [ for struct (node, kind) in store.State.Alarms -> node, kind ]

    Assert.Equal<(NodeId * AlarmKind) list>(
        [
            7UL<node>, AlarmKind.NoSpace
            7UL<node>, AlarmKind.Corrupt
            9UL<node>, AlarmKind.NoSpace
        ],
        alarms ()
    )

    store.Run(Command.AlarmClear(7UL<node>, AlarmKind.Corrupt))
    store.Run(Command.AlarmClear(1UL<node>, AlarmKind.NoSpace))
    Assert.Equal(2, (alarms ()).Length)

let private txnOf operation =
    Command.Txn(Ask.txn [] [] [ operation ])

[<Fact>]
let ``without space nothing is added, and everything else goes on`` () =
    let store = TestStore()
    store.Put("a", "1") |> ignore
    store.Put("b", "1") |> ignore
    store.Get<LeaseReply>(Command.LeaseGrant(5L, 60L)) |> ignore
    store.Run(Command.AlarmRaise(7UL<node>, AlarmKind.NoSpace))
    let put = Operation.Put(Ask.put "c" "1")

    for command in
        [
            Command.Put(Ask.put "a" "2")
            Command.LeaseGrant(6L, 60L)
            txnOf put
            txnOf (Operation.Txn(Ask.txn [] [ put ] []))
        ] do
        Assert.Equal(StoreError.NoSpace, store.Fail command)

    for command in
        [
            Command.DeleteRange(Ask.delete "a" "")
            txnOf (Operation.Delete(Ask.delete "b" ""))
            Command.Compact 2L
            Command.LeaseRevoke 5L
            Command.AlarmClear(7UL<node>, AlarmKind.NoSpace)
            Command.Put(Ask.put "a" "2")
        ] do
        Assert.Equal(StoreError.None, (store.Do command).Error)

[<Fact>]
let ``freeing space does not clear the alarm`` () =
    let store = TestStore()
    store.Put("a", "1") |> ignore
    store.Run(Command.AlarmRaise(7UL<node>, AlarmKind.NoSpace))
    store.Delete("a", "") |> ignore
    Assert.Equal(StoreError.NoSpace, store.Fail(Command.Put(Ask.put "a" "2")))

[<Fact>]
let ``the damage of a member is its own affair, and goes with it`` () =
    let store = TestStore()
    store.Run(Command.MemberAdd(added 9 "http://c" false))
    store.Run(Command.AlarmRaise(9UL<node>, AlarmKind.Corrupt))
    store.Put("a", "1") |> ignore
    Assert.Single store.State.Alarms |> ignore
    store.Run(Command.MemberRemove 9UL<node>)
    Assert.Empty store.State.Alarms
    store.Put("a", "2") |> ignore

[<Fact>]
let ``a corrupt cluster refuses everything that changes data`` () =
    let store = TestStore()
    store.Put("a", "1") |> ignore
    store.Get<LeaseReply>(Command.LeaseGrant(5L, 60L)) |> ignore
    store.Run(Command.AlarmRaise(77UL<node>, AlarmKind.Corrupt))

    for command in
        [
            Command.Put(Ask.put "a" "2")
            Command.DeleteRange(Ask.delete "a" "")
            txnOf (Operation.Range(Ask.range "a" ""))
            Command.Compact 2L
            Command.LeaseGrant(6L, 60L)
            Command.LeaseRevoke 5L
            Command.LeaseExpire [| 5L |]
        ] do
        Assert.Equal(StoreError.Corrupt, store.Fail command)

    store.Run(Command.MemberAdd(added 9 "http://c" true))
    store.Run(Command.AlarmClear(77UL<node>, AlarmKind.Corrupt))
    store.Put("a", "2") |> ignore

[<Fact>]
let ``one downgrade at a time, and it is in the snapshot`` () =
    let store = TestStore()
    Assert.Equal(StoreError.NoDowngrade, store.Fail(Command.Downgrade ""))
    let before = store.State.StateHash()
    store.Run(Command.Downgrade "3.5.0")
    Assert.NotEqual(before, store.State.StateHash())
    Assert.Equal(StoreError.DowngradeInProcess, store.Fail(Command.Downgrade "3.5.0"))
    Assert.Equal("3.5.0", (Snapshot.read (Snapshot.blocks store.State)).DowngradeTarget)
    store.Run(Command.Downgrade "")
    Assert.Equal(before, store.State.StateHash())
