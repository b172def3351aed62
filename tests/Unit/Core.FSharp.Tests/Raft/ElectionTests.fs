// Tests late and misplaced messages of elections, and the timeouts.
module Kv.Core.Tests.Raft.ElectionTests

open Kv.Core
open Kv.Core.Raft
open Kv.Core.Tests.Raft.Steps
open Xunit

[<Fact>]
let ``A leader does not campaign, and takes commits and read indexes from nobody`` () =
    let node = leader () |> write |> step (Input.ReadRequested 1UL)
    node |> ignores Input.CampaignRequested
    node |> ignores (received 2 1 MessageBody.TimeoutNow)
    node |> ignores (received 2 0 (MessageBody.CommitKnown(LogIndex 2, Term 1)))
    node |> ignores (received 2 1 (MessageBody.ReadIndexResponse(1UL, LogIndex 1)))

[<Fact>]
let ``Votes and pre-votes count only in their own ballot`` () =
    preCandidate () |> ignores (received 2 1 (MessageBody.PreVoteResponse true))
    preCandidate () |> ignores (received 2 1 (MessageBody.VoteResponse true))

    withLog []
    |> campaign
    |> ignores (received 2 3 (MessageBody.PreVoteResponse true))

[<Fact>]
let ``A term with a leader or a vote has no room for another candidate`` () =
    let led, voted =
        withLog [] |> hear 2 1 (heartbeat 0), withLog [] |> hear 2 1 (voteRequest false)

    Assert.Contains("rejected", led |> effects (received 3 1 (voteRequest false)))
    Assert.Contains("rejected", voted |> effects (received 3 1 (preVoteRequest ())))
    Assert.Contains("granted", voted |> effects (received 2 1 (preVoteRequest ())))

[<Fact>]
let ``A candidate that learns of its removal gives up`` () =
    let node =
        withLog [ removal 1 1 1 ]
        |> campaign
        |> hear 2 0 (MessageBody.CommitKnown(LogIndex 1, Term 1))

    Assert.Equal(Role.Follower, node.Status.Role)

[<Fact>]
let ``Without the quorum check, a leader that hears nobody stays`` () =
    let node = leader ()
    node.Node.Options.CheckQuorum <- false
    Assert.Equal(Role.Leader, (ticks 30 node).Status.Role)

[<Fact>]
let ``Heartbeats and repeated reads wait for the end of the interval`` () =
    let start () =
        restore (RaftOptions(NodeId 1, 10, 2, 5UL, PreVote = false)) (hard 1 0 0) (mark 0 0) []

    for node in
        [
            elect (start ())
            start () |> hear 2 1 (heartbeat 0) |> step (Input.ReadRequested 1UL)
        ] do
        Assert.Empty(node.Step Input.Tick)
        Assert.NotEmpty(node.Step Input.Tick)

[<Fact>]
let ``A long timeout is shortened only where it protects no leader`` () =
    let start checksQuorum saved =
        restore (RaftOptions(NodeId 1, 100, 1, 5UL, CheckQuorum = checksQuorum)) saved (mark 0 0) []

    let candidate () =
        start true (hard 0 0 0)
        |> campaign
        |> hear 2 1 (MessageBody.PreVoteResponse true)

    for divisor, node in
        [
            10, start true (hard 0 0 0)
            1, start false (hard 0 0 0)
            1, start true (hard 0 0 0) |> hear 2 1 (append 0 0 [ entry 1 1 ] 0)
            1, start true (hard 1 2 0)
            10, start true (hard 1 1 0)
            5, start true (hard 2 1 0)
            1, candidate ()
            10, candidate () |> hear 2 1 (MessageBody.VoteResponse false)
        ] do
        Assert.NotEqual(
            Role.PreCandidate,
            (ticks (node.Node.Timers.Timeout / divisor - 1) node).Status.Role
        )

        Assert.Equal(Role.PreCandidate, (ticks 1 node).Status.Role)

[<Fact>]
let ``Only a broken connection to the leader shortens the wait`` () =
    let silent () =
        restore (RaftOptions(NodeId 1, 10, 1, 5UL, LateTicks = 3)) (hard 1 0 0) (mark 0 0) []
        |> hear 2 1 (heartbeat 0)
        |> ticks 3

    for node in [ silent (); silent () |> hear 2 1 (heartbeat 0) ] do
        node |> ignores (Input.PeerUnreachable(NodeId 3))
        let state = (step (Input.PeerUnreachable(NodeId 2)) node).Node

        Assert.Equal(
            (10, 0, 0),
            (state.Timers.Election, state.Waits.SilentTicks, state.Waits.SlowTicksLeft)
        )

        node |> ignores (Input.PeerUnreachable(NodeId 2))

[<Fact>]
let ``A transfer gets a whole timeout, and needs another voter`` () =
    let node = leader () |> ticks 5
    node |> ignores (Input.TransferRequested(NodeId 1))

    node
    |> step (Input.TransferRequested(NodeId 2))
    |> ignores (Input.TransferRequested(NodeId 2))

    Assert.Equal(0, node.Node.Timers.Election)

[<Theory; InlineData(2, 2); InlineData(3, 0)>]
let ``A removal cancels only a transfer to the removed member`` (target: int) (remaining: int) =
    let node =
        leader ()
        |> propose ConfigurationOperation.Remove 3
        |> step (Input.TransferRequested(NodeId target))
        |> persist
        |> hear 2 1 (accepted 2)

    Assert.Equal(remaining, int node.Node.Leadership.Value.TransferTarget)

[<Fact>]
let ``Without pre-votes, a long timeout is not shortened`` () =
    let node =
        restore (RaftOptions(NodeId 1, 100, 1, 5UL, PreVote = false)) (hard 0 0 0) (mark 0 0) []

    Assert.Equal(Role.Follower, (ticks 99 node).Status.Role)

[<Fact>]
let ``A repeated response enters the ballot once`` () =
    let refuse = hear 2 2 (MessageBody.VoteResponse false)

    Assert.Single((withLog [] |> campaign |> refuse |> refuse).Node.Ballot.Value.Rejected)
    |> ignore

[<Fact>]
let ``A learner without a leader keeps counting, so that it can campaign as soon as it votes`` () =
    Assert.Equal(30, (First.start [ 2 ] [ 1 ] |> ticks 30).Node.Timers.Election)
