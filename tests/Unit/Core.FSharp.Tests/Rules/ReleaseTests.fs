// Which releases the members of a cluster may run.
module Kv.Core.Tests.Rules.ReleaseTests

open System
open Xunit
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Apply
open Kv.Core.Rules
open Kv.Core.Tests.Reference

let private next = Version(0, 10, 0)

/// A store with the members 7 and 9.
let private pair () =
    let store = TestStore()
    store.Run(Command.MemberAdd(Member(9UL<node>, "n9", [| "http://b" |], [||], false)))
    store

let private report (store: TestStore) (releases: (NodeId * Version) list) =
    store.Run(Command.MemberReleases(Map releases))

let private olderThan (store: TestStore) (needed: Version) : NodeId option =
    ReleaseRules.FindOlder(store.State, needed) |> Option.ofObj |> Option.map _.Id

[<Fact>]
let ``without any report, all members support the previous release and no later one`` () =
    let store = pair ()
    Assert.Equal(None, olderThan store ReleaseRules.Previous)
    Assert.Equal(Some 7UL<node>, olderThan store ReleaseRules.FirstRecorded)

[<Fact>]
let ``a feature waits for the last member, and a new member counts as the oldest allowed release``
    ()
    =
    let store = pair ()
    report store [ 7UL<node>, next; 9UL<node>, ReleaseRules.FirstRecorded ]
    Assert.Equal(Some 9UL<node>, olderThan store next)
    report store [ 9UL<node>, next ]
    Assert.Equal(None, olderThan store next)

    store.Run(Command.MemberAdd(Member(11UL<node>, "", [| "http://c" |], [||], true)))
    Assert.Equal(Some 11UL<node>, olderThan store next)
    Assert.Equal(None, olderThan store ReleaseRules.FirstRecorded)

[<Fact>]
let ``a snapshot keeps the releases of the current members, and a new cluster has none`` () =
    let store = pair ()
    report store [ 7UL<node>, next; 9UL<node>, next; 5UL<node>, next ]
    store.Run(Command.MemberRemove 9UL<node>)

    let loaded = Snapshot.read (Snapshot.blocks store.State)
    let releases = List.map loaded.ReleaseOf [ 5UL<node>; 7UL<node>; 9UL<node> ]
    Assert.Equal<Version list>([ null; next; null ], releases)
    Assert.False(loaded.InNewCluster(2UL, TestStore.Members, 0L).HasReleases)
