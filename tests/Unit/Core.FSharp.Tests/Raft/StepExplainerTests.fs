// Tests the facts and descriptions from which `kvnode replay` explains a step.
module Kv.Core.Tests.Raft.StepExplainerTests

open System
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Tests.Raft.Steps
open Xunit

/// The name of a case, with its flags, members and nested cases.
let rec private words (value: obj) : string list =
    match value with
    | :? bool as flag -> [ string flag ]
    | :? (uint64[]) as ids -> [ "(" + String.Join(" ", ids) + ")" ]
    | :? StepFact
    | :? Cause
    | :? VoteRefusal ->
        let case, fields = Reflection.FSharpValue.GetUnionFields(value, value.GetType())
        case.Name :: List.collect words (List.ofArray fields)
    | _ -> []

let private factsOf (input: Input) (node: Alone) =
    let before, output = node.State, StepOutput(RecordsEvents = true)
    node.State <- RaftMachine.Step(before, input, output)
    StepExplainer.Read(before, input, node.State, output)

let private story input node =
    factsOf input node
    |> Array.map (words >> String.concat " ")
    |> String.concat "; "

let private follower () =
    withLog [ entry 1 1 ] |> hear 2 1 (heartbeat 0)

let private candidate () = withLog [ removal 1 1 1 ] |> campaign

let private due (node: Alone) =
    ticks (node.Node.Timers.Timeout - 1) node

[<Fact>]
let ``Each step has its facts`` () =
    let refusal = MessageBody.VoteResponse false

    let leaving () =
        leader () |> propose ConfigurationOperation.Remove 1 |> hear 2 1 (accepted 2)

    let stalled () =
        leader () |> write |> hear 2 1 (accepted 2) |> hear 3 1 (accepted 2) |> ticks 10

    let heard node =
        List.fold (fun node id -> hear id 1 (MessageBody.HeartbeatResponse 0UL) node) node [ 2; 3 ]

    let addressed from target =
        Input.Received(Message(NodeId from, NodeId target, Term 1, voteRequest false))

    for expected, input, node in
        [
            "AskedForVotes NoLeader", Input.Tick, due (withLog [])
            "AskedForVotes LeaderSilent", Input.Tick, due (follower ())
            "", received 2 1 (heartbeat 0), follower () |> ticks 1
            "", addressed 1 1, follower ()
            "", addressed 2 3, follower ()
            "", Input.ConfigurationProposed(change ConfigurationOperation.Remove 3), follower ()
            "Followed; EntriesDropped", received 3 2 (append 0 0 [ entry 1 2 ] 0), follower ()
            "EnteredTerm; VoteGranted", received 3 2 (voteRequest true), follower ()
            "PreVoteGranted", received 3 2 (preVoteRequest ()), withLog []
            "VoteRefused LeaderKnown False", received 3 1 (voteRequest false), follower ()
            "GaveUpForLeader False", received 3 3 (heartbeat 0), candidate ()
            "ConfigurationCommitted; GaveUp False",
            received 2 0 (MessageBody.CommitKnown(LogIndex 1, Term 1)),
            candidate ()
            "SteppedDownForTerm", received 2 2 refusal, leader ()
            "ConfigurationCommitted; SteppedDownAsNoVoter", received 3 1 (accepted 2), leaving ()
            "ConfigurationCommitted; SteppedDownAsNoVoter", Input.Persisted 3UL, leaving ()
            "QuorumChecked (3)", Input.Tick, leader () |> ticks 19 |> hear 2 1 (accepted 1)
            "QuorumChecked (); TransferChanged",
            Input.Tick,
            leader () |> step (Input.TransferRequested(NodeId 2)) |> ticks 9
            "HandedOverStalled; ToldToCampaign", Input.Tick, stalled () |> heard
            "SteppedDownBlocked; ToldToCampaign",
            Input.Tick,
            leader () |> write |> persist |> ticks 19 |> heard
        ] do
        Assert.Equal(expected, story input node)

    match candidate () |> hear 2 2 refusal |> factsOf (received 3 2 refusal) |> Array.last with
    | StepFact.LostElection(term, _, isPreVote) -> Assert.Equal((2, false), (int term, isPreVote))
    | _ -> Assert.Fail "the election was not lost"

[<Fact>]
let ``Data is shown as text only if that is unambiguous`` () =
    let shown (data: ReadOnlyMemory<byte>) =
        Describe.Entry(Entry(LogIndex 1, Term 1, EntryKind.Normal, data))

    let bytes = [ for value in [ 32uy; 34uy; 127uy ] -> ReadOnlyMemory [| value |] ]
    Assert.Equal<string>([ "1/1 \" \""; "1/1 0x22"; "1/1 0x7F" ], List.map shown bytes)
    Assert.Equal("1/1 (3 bytes)", shown (StandIn.Of 3))

[<Fact>]
let ``A placeholder has the length of a large command`` () =
    Assert.Equal(1_500_000, (StandIn.Of 1_500_000).Length)

[<Fact>]
let ``A description has the parts of a state that are in use`` () =
    let node =
        leader ()
        |> write
        |> write
        |> propose ConfigurationOperation.Remove 3
        |> persist

    Assert.DoesNotMatch("leader s|blocked|resigned", Describe.Brief node.State)

    let state =
        (node |> hear 2 1 (accepted 4) |> hear 2 0 (MessageBody.ReadIndexRequest 7UL)).Node

    let waits = {
        state.Waits with
            SilentTicks = 1
            SlowTicksLeft = 2
            BlockedChecks = 3
            Resignations = 4
    }

    let text = Describe.Brief(RaftState { state with Waits = waits })

    for part in
        [
            "7 of 2"
            "not durable from 4"
            "1 entries and"
            "unannounced"
            "leader silent 1 leader slow 2 blocked 3 resigned 4"
        ] do
        Assert.Contains(part, text)

    let events = [
        Event.TransferChanged(NodeId 0)
        Event.TransferChanged(NodeId 2)
        Event.HeartbeatAnswered(NodeId 2, 0UL)
    ]

    Assert.Equal<string>(
        [ "TransferChanged off"; "TransferChanged to 2"; "HeartbeatAnswered by 2" ],
        List.map Describe.Event events
    )
