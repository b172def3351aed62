// Tests of what a member may write, send and report while the cluster has etcd members.
module Kv.Core.Tests.Apply.EtcdCompatibilityTests

open System
open Xunit
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Apply
open Kv.Core.Auth
open Kv.Core.Tests.Reference

/// A cluster with etcd members of this release.
let private clusterOf (release: string) (version: string) (target: string) : StoreState =
    let store =
        TestStore(StoreState.CreateJoining(99UL, TestStore.Members, EtcdRules.Of(release, 2L)))

    for command in [ Command.ClusterVersion version; Command.Downgrade target ] do
        let data = EtcdEntry.Encode(null, 5UL, command, Caller.Node)
        store.ApplyEntry(EntryKind.Normal, data) |> ignore

    store.State

[<Theory>]
[<InlineData("3.5.16", "3.4.0", false)>]
[<InlineData("3.5.16", "3.5.0", true)>]
// No member of 3.4 is left, and 3.7 could not read its format.
[<InlineData("3.7.1", "3.4.0", true)>]
let ``entries are written for the oldest member`` release version knowsHashes =
    let state = clusterOf release version ""
    let change = Command.Auth(AuthChange.UserAdd("u", "hash"))

    let data =
        EtcdEntry.Encode(EtcdCompatibility.WritingRules state, 1UL, change, Caller.Node)

    Assert.Equal(knowsHashes, not (isNull data))

let private entry (command: Command) (rules: EtcdRules) =
    let data = EtcdEntry.Encode(rules, 9UL, command, Caller.Node)
    Entry(1UL<index>, 1UL<term>, EntryKind.Normal, ReadOnlyMemory<byte> data)

/// A request of a client of the v2 API: PUT /1/a.
let private v2Put =
    EtcdEntry.Import(
        1UL<index>,
        1UL<term>,
        false,
        ReadOnlyMemory(Convert.FromHexString "080912035055541A042F312F61220131"),
        false
    )

[<Theory>]
[<InlineData("3.4.23", true, true)>]
[<InlineData("3.5.33", true, true)>]
[<InlineData("3.6.14", true, false)>]
[<InlineData("3.7.1", false, false)>]
[<InlineData(null, false, false)>]
let ``newer etcd members cannot read requests of the v2 api`` release readsOwn readsClients =
    let old = EtcdRules("3.4.23", 2L)

    for command in
        [
            Command.ClusterVersion "3.4.0"
            Command.MemberPublish(0xABUL<node>, "n", [| "http://a" |])
        ] do
        Assert.Equal(readsOwn, EtcdCompatibility.CanRead(release, [| entry command old |]))
        // In the format of 3.5, all releases can read them.
        Assert.True(EtcdCompatibility.CanRead(release, [| entry command null |]))

    Assert.Equal(readsClients, EtcdCompatibility.CanRead(release, [| v2Put |]))
    let put = entry (Command.Put(Ask.put "a" "b")) old
    let empty = Entry(2UL<index>, 1UL<term>, EntryKind.Normal, ReadOnlyMemory.Empty)
    Assert.True(EtcdCompatibility.CanRead(release, [| put; empty |]))

[<Theory>]
[<InlineData("3.4.23", "3.4.0", "3.6.14")>]
[<InlineData("3.6.1", "3.6.0", "3.6.14")>]
[<InlineData("3.7.1", "3.6.0", "3.7.1")>]
[<InlineData("3.7.1", "3.7.0", "3.7.1")>]
// Most members have been downgraded, but the cluster version has not.
[<InlineData("3.6.14", "3.7.0", "3.7.1")>]
[<InlineData("3.8.0", "3.8.0", "3.7.1")>]
let ``a member reports a release that is not older than the etcd members``
    release
    version
    reported
    =
    let state = clusterOf release version ""
    Assert.Equal(reported, EtcdCompatibility.ReportedRelease(state, [| "3.6.14"; "3.7.1" |]))

[<Theory>]
[<InlineData("3.5.0", "", "3.5.33 3.5.33", "3.6.14", "")>]
[<InlineData("3.5.0", "", "3.5.33 3.6.14", "3.6.14", "")>]
[<InlineData("3.5.0", "", "3.6.14 3.6.14", "3.6.14", "3.6.0")>]
[<InlineData("3.5.0", "", "3.7.1 3.7.1", "3.7.1", "3.7.0")>]
[<InlineData("3.6.0", "", "3.7.1 3.7.1", "3.6.14", "")>]
[<InlineData("3.6.0", "3.5.0", "3.6.14 3.6.14", "3.6.14", "3.5.0")>]
[<InlineData("3.7.0", "3.6.0", "3.7.1 3.7.1", "3.7.1", "3.6.0")>]
[<InlineData("3.7.0", "3.6.0", "3.7.1 3.7.1", "3.6.14", "")>]
[<InlineData("3.7.0", "3.5.0", "3.7.1 3.7.1", "3.7.1", "")>]
[<InlineData("3.5.0", "3.5.0", "3.6.14 3.5.33", "3.6.14", "")>]
[<InlineData("3.5.0", "3.5.0", "3.5.33 3.5.33", "3.6.14", "end")>]
// Up to 3.5, the version falls when the members have been replaced.
[<InlineData("3.5.0", "3.4.0", "3.5.33 3.5.33", "3.6.14", "")>]
[<InlineData("3.5.0", "3.4.0", "3.4.23 3.5.33", "3.6.14", "3.4.0")>]
let ``a leader changes the cluster version as an etcd leader does``
    (version: string)
    (target: string)
    (members: string)
    (reported: string)
    (expected: string)
    =
    let state = clusterOf "3.6.14" version target

    let change =
        match EtcdCompatibility.NextVersion(state, members.Split ' ', reported) with
        | Command.ClusterVersion next -> next
        | Command.Downgrade "" -> "end"
        | Command.Nothing -> ""
        | other -> string other

    Assert.Equal(expected, change)
