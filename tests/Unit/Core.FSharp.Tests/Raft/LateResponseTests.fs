// Tests that a member does not take an old response for a new one. docs/internals/safety.md lists the main
// checks.
module Kv.Core.Tests.Raft.LateResponseTests

open Kv.Core
open Kv.Core.Raft
open Kv.Core.Rules
open Kv.Core.Tests.Raft.Steps
open Xunit

let private read (context: int) =
    step (Input.ReadRequested(uint64 context))

let private confirmation (round: int) =
    MessageBody.HeartbeatResponse(uint64 round)

let private released (input: Input) (node: Alone) =
    node.Step input |> Array.filter _.StartsWith("ReleaseRead") |> List.ofArray

/// Member 1 has led term 1 and finished its round 1. Now it leads term 3, and has committed entry 2.
let private reelected () =
    leader ()
    |> read 10
    |> hear 2 1 (confirmation 1)
    |> hear 2 2 (confirmation 0)
    |> elect
    |> hear 2 3 (accepted 2)

[<Theory; InlineData(0); InlineData(1); InlineData(2)>]
let ``A heartbeat response from an earlier round does not confirm a later read`` (round: int) =
    let node =
        leader ()
        |> read 10
        |> hear 2 1 (confirmation 1)
        |> read 11
        |> hear 2 1 (confirmation 2)
        |> read 12

    Assert.Empty(node |> released (received 3 1 (confirmation round)))
    Assert.Empty(node |> released (received 2 1 (confirmation round)))

    Assert.Equal<string>(
        [ "ReleaseRead 12 at 1" ],
        node |> released (received 3 1 (confirmation 3))
    )

[<Fact>]
let ``A read that arrives during a round waits for the next round`` () =
    let node = leader () |> read 10 |> read 11

    Assert.Equal<string>(
        [ "ReleaseRead 10 at 1" ],
        node |> released (received 2 1 (confirmation 1))
    )

    Assert.Empty(node |> released (received 3 1 (confirmation 1)))

    Assert.Equal<string>(
        [ "ReleaseRead 11 at 1" ],
        node |> released (received 3 1 (confirmation 2))
    )

[<Fact>]
let ``A late heartbeat response does not undo the confirmation of the current round`` () =
    let node =
        First.start [ 1; 2; 3; 4; 5 ] []
        |> elect
        |> hear 3 1 (MessageBody.VoteResponse true)
        |> persist
        |> hear 2 1 (accepted 1)
        |> hear 3 1 (accepted 1)
        |> read 10
        |> hear 2 1 (confirmation 1)
        |> hear 3 1 (confirmation 1)
        |> read 11
        |> hear 4 1 (confirmation 2)
        |> hear 4 1 (confirmation 1)

    Assert.Equal<string>(
        [ "ReleaseRead 11 at 1" ],
        node |> released (received 5 1 (confirmation 2))
    )

[<Fact>]
let ``A follower's report of progress confirms no read`` () =
    let report = MessageBody.HeartbeatResponse BlockedLeader.workingContext
    Assert.Empty(leader () |> read 10 |> released (received 2 1 report))

[<Fact>]
let ``A heartbeat response from an earlier term does not confirm the round with the same number``
    ()
    =
    let node = reelected () |> read 11
    node |> ignores (received 3 1 (confirmation 1))

    Assert.Equal<string>(
        [ "ReleaseRead 11 at 2" ],
        node |> released (received 3 3 (confirmation 1))
    )

[<Fact>]
let ``A follower does not return the round of a heartbeat from an earlier term`` () =
    let node = withLog [] |> hear 2 3 (heartbeat 0)
    let output = StepOutput()
    let late = received 2 1 (MessageBody.Heartbeat(LogIndex 0, 5UL))
    RaftMachine.Step(node.State, late, output) |> ignore

    match Assert.Single output.Effects with
    | Effect.Send message ->
        match message.Body with
        | MessageBody.HeartbeatResponse round -> Assert.Equal((Term 3, 0UL), (message.Term, round))
        | _ -> Assert.Fail(Describe.Message message)
    | effect -> Assert.Fail(Describe.Effect effect)

[<Fact>]
let ``Responses to appends from an earlier term are ignored`` () =
    let node = reelected () |> write |> persist
    node |> ignores (received 2 1 (accepted 3))

    node
    |> ignores (received 2 1 (MessageBody.AppendRejected(LogIndex 3, LogIndex 1, Term 1)))

    Assert.Equal(3, int (node |> hear 2 3 (accepted 3)).Status.Commit)

[<Fact>]
let ``A vote from an earlier election is ignored`` () =
    let node = withLog [] |> campaign |> campaign
    node |> ignores (received 2 2 (MessageBody.VoteResponse true))
    Assert.Equal(Role.Leader, (node |> hear 2 3 (MessageBody.VoteResponse true)).Status.Role)

[<Fact>]
let ``A request from an earlier term to take over the leadership is ignored`` () =
    let node = withLog [] |> hear 2 3 (heartbeat 0)
    node |> ignores (received 2 1 MessageBody.TimeoutNow)
    Assert.Equal(Role.Candidate, (node |> hear 2 3 MessageBody.TimeoutNow).Status.Role)

[<Fact>]
let ``A notice about a committed entry does not commit another entry at that index`` () =
    let notice (term: int) =
        received 2 0 (MessageBody.CommitKnown(LogIndex 1, Term term))

    let node = withLog [ entry 1 1 ]
    node |> ignores (notice 2)
    Assert.Equal(1, int (node |> step (notice 1)).Status.Commit)

[<Fact>]
let ``The report of a sent snapshot confirms no entries, because it may be about an earlier transfer``
    ()
    =
    let node =
        reelected ()
        |> write
        |> persist
        |> hear 3 3 (MessageBody.AppendRejected(LogIndex 0, LogIndex 0, Term 0))

    let follower () =
        node.Status.Followers |> Array.find (fun peer -> peer.Node = NodeId 3)

    Assert.True(follower().IsInSnapshot)
    node |> step (Input.SnapshotSent(NodeId 3, LogIndex 3, true)) |> ignore
    Assert.Equal((0, 2), (int (follower().Match), int node.Status.Commit))

[<Fact>]
let ``A transfer of the log from an earlier term does not continue in a later one`` () =
    let node =
        reelected ()
        |> hear 3 3 (MessageBody.AppendRejected(LogIndex 0, LogIndex 0, Term 0))

    let isAwaited (term: int) =
        CatchUp.Begin(NodeId 3, Term term).IsAwaited node.State

    Assert.Equal((false, true), (isAwaited 1, isAwaited 3))

[<Fact>]
let ``The index for an abandoned round does not release the readers of the next round`` () =
    let abandoned = ReadRound.After(0UL).Request()
    let next = abandoned.Abandon().Request()

    let mayServe (context: uint64) =
        next.Confirm(context, LogIndex 5).MayServe(LogIndex 5)

    Assert.Equal((false, true), (mayServe abandoned.Context, mayServe next.Context))

[<Fact>]
let ``A member that leads again does not use the lease times of its earlier term`` () =
    let earlier =
        LeaseAuthority.Create(1000L).LeadershipChanged(Role.Leader, Term 1).TakeOver()

    let confirming = earlier.Continue(earlier.BeginExpiry 0L, true)
    let later = earlier.LeadershipChanged(Role.Leader, Term 3)
    Assert.False later.IsTiming
    Assert.Equal(ExpiryStep.Stop, later.Continue(confirming, true).Step)
    let raft = reelected().State
    Assert.Equal((false, true), (raft.LeadsIn earlier.Term, raft.LeadsIn later.Term))
