// Tests the rules for handovers, changes of members, and followers that catch up from the disk.
module Kv.Core.Tests.Rules.MemberRuleTests

open System
open Kv.Core
open Kv.Core.Apply
open Kv.Core.Mvcc
open Kv.Core.Raft
open Kv.Core.Rules
open Kv.Core.Tests.Raft
open Kv.Core.Tests.Raft.Steps
open Xunit

let private known (id: int) (hasStarted: bool) (isLearner: bool) =
    Kv.Core.Apply.Member(
        NodeId id,
        $"m{id}",
        [| $"{id}" |],
        [|
            if hasStarted then
                $"{id}"
        |],
        isLearner
    )

let private store () =
    StoreState.Create(7UL, [| known 1 true false |])

let private message body =
    Message(NodeId 1, NodeId 2, Term 1, body)

[<Fact>]
let ``A leader hands over only for a reason, and if enough members remain`` () =
    let ofVoters count = (First.leader [ 1..count ] []).State

    Assert.True(
        Handover.IsNeeded(ofVoters 3, true, false)
        && Handover.IsNeeded(ofVoters 3, false, true)
    )

    Assert.False(
        Handover.IsNeeded(ofVoters 3, false, false)
        || Handover.IsNeeded(ofVoters 2, true, true)
    )

    Assert.True(Handover.PrecedesRemoval(ofVoters 2, NodeId 1))

    Assert.False(
        Handover.PrecedesRemoval(ofVoters 2, NodeId 2)
        || Handover.PrecedesRemoval(ofVoters 1, NodeId 1)
    )

    Assert.Equal(
        0,
        int (Handover.Successor((leader () |> ticks 10).Status, (fun _ -> true), (fun _ -> 0)))
    )

[<Fact>]
let ``A change is proposed only for the members that it was checked for, and to a leader`` () =
    let state = store ()

    let may (node: Alone) members isEtcd =
        MembershipRules.MayPropose(state, node.State, members, isEtcd)

    Assert.True(may (leader ()) state.Members false && may (withLog []) state.Members true)
    Assert.False(may (leader ()) (store ()).Members true || may (withLog []) state.Members false)

[<Fact>]
let ``A forced start is ignored if the cluster works, or has grown since the last one`` () =
    let voters hasStarted last = [ for id in 2..last -> known id hasStarted false ]

    for expected, others, running, wasForced in
        [
            true, voters true 3, [ 2 ], false
            false, voters true 3, [], false
            false, voters true 4, [ 2 ], false
            false, [ known 2 true true ], [ 2 ], false
            true, voters true 2, [], true
            false, voters false 2, [], true
            true, voters false 3, [], true
        ] do
        let members = Array.ofList (known 1 true false :: others)

        Assert.Equal(
            expected,
            MembershipRules.IgnoresForce(
                members,
                NodeId 1,
                [| for id in running -> NodeId id |],
                wasForced
            )
        )

[<Fact>]
let ``A member may lack writes unless no other voters could have acknowledged any`` () =
    for expected, members in
        [
            false, [ known 1 true false ]
            false, [ known 1 true false; known 2 true true ]
            false, [ known 1 true false; known 2 false false ]
            true, [ known 1 true false; known 2 true false ]
            true, [ known 1 true false; known 2 false false; known 3 false false ]
            true, [ known 1 true true; known 2 false false ]
        ] do
        Assert.Equal(expected, MembershipRules.MayLackWrites(Array.ofList members, NodeId 1))

[<Fact>]
let ``A learner withholds confirmations near the highest commit index`` () =
    let after commit =
        int (MembershipRules.LeaderCommit(LogIndex 100, message (append 0 0 [] commit)))

    let invites index =
        MembershipRules.InvitesPromotion(message (accepted index), LogIndex 100)

    Assert.Equal((100, 101, false, true), (after 99, after 101, invites 80, invites 81))

[<Fact>]
let ``The log is kept for a follower while it takes no more space than is free`` () =
    let released claim =
        int (LogRetention.ReleaseIndex(LogIndex 90, [| claim |], false))

    Assert.Equal(10, released (LogClaim.Follower(LogIndex 10, 5L, 5L, true)))
    Assert.Equal(90, released (LogClaim.Follower(LogIndex 10, 6L, 5L, true)))
    Assert.Equal(90, released (LogClaim.Follower(LogIndex 10, 5L, 5L, false)))
    Assert.Equal(90, released (LogClaim.Backup(LogIndex 95, 5L, 5L)))

[<Fact>]
let ``Only a large store without etcd members sends its log`` () =
    let own, mixed =
        store (), StoreState.CreateJoining(7UL, [| known 1 true false |], EtcdRules("3.5.21", 2L))

    Assert.True(CatchUp.Suits(own, own.SizeBytes))
    Assert.False(CatchUp.Suits(own, own.SizeBytes + 1L) || CatchUp.Suits(mixed, 0L))

[<Fact>]
let ``A window has up to sixteen appends of applied entries, for a follower that waits`` () =
    let node =
        withLog [ for index in 1..19 -> entry index 1 ]
        |> elect
        |> hear 2 2 (accepted 20)
        |> apply
        |> hear 3 2 (MessageBody.AppendRejected(LogIndex 0, LogIndex 0, Term 0))

    let request (peer: int) (term: int) (after: int) =
        CatchUp
            .Begin(NodeId peer, Term term)
            .Request(node.State, LogIndex after, Term 1, 16L * 256L)

    let rec appends (next: EntryRequest) =
        if isNull next then
            0
        else
            let entries = [| entry (int next.After + 1) 1 |]
            Assert.True (next.Append entries).IsBulk
            1 + appends (next.Next entries)

    Assert.Equal<int>(
        [ 16; 2; 0; 0; 0 ],
        List.map appends [
            request 3 2 1
            request 3 2 18
            request 3 2 0
            request 3 1 1
            request 2 2 1
        ]
    )

    Assert.Equal(
        (true, false),
        ((request 3 2 1).HasSpace(1, 127L), (request 3 2 1).HasSpace(1, 128L))
    )

    Assert.EndsWith("commit 1", Describe.Message((request 3 2 1).Append [||]))

    for after, index in [ 1, 3; 20, 21 ] do
        Assert.Throws<InvariantException>(fun () ->
            (request 3 2 after).Append [| entry index 1 |] |> ignore)
        |> ignore
