// Short forms for tests that bring member 1 into a state. Each step returns the member.
module internal Kv.Core.Tests.Raft.Steps

open System
open Kv.Core
open Kv.Core.Raft
open Xunit

let entry (index: int) (term: int) =
    Entry(LogIndex index, Term term, EntryKind.Normal, ReadOnlyMemory [| 0uy |])

let change operation (id: int) =
    ConfigurationChange(operation, NodeId id, ReadOnlyMemory.Empty)

let removal (index: int) (term: int) (id: int) =
    let data = ConfigurationCodec.Encode(change ConfigurationOperation.Remove id)
    Entry(LogIndex index, Term term, EntryKind.Configuration, ReadOnlyMemory data)

let mark (index: int) (term: int) =
    SnapshotMark(LogIndex index, Term term, Configuration.OfVoters(Array.map NodeId [| 1..3 |]))

let hard (term: int) (vote: int) (commit: int) : HardState = {
    Term = Term term
    Vote = NodeId vote
    Commit = LogIndex commit
}

let options () =
    RaftOptions(NodeId 1, 10, 1, 5UL, PreVote = false)

let restore options hard mark (entries: Entry list) =
    Alone(RaftMachine.Restore(options, hard, mark, Array.ofList entries))

/// One of three voters, in term 1, with nothing committed.
let withLog entries =
    restore (options ()) (hard 1 0 0) (mark 0 0) entries

let leader () = First.leader [ 1; 2; 3 ] []

let received (from: int) (term: int) body =
    Input.Received(Message(NodeId from, NodeId 1, Term term, body))

let append (previous: int) (term: int) (entries: Entry list) (commit: int) =
    MessageBody.Append(LogIndex previous, Term term, Array.ofList entries, LogIndex commit)

let accepted (index: int) =
    MessageBody.AppendAccepted(LogIndex index)

let heartbeat (commit: int) =
    MessageBody.Heartbeat(LogIndex commit, 0UL)

let voteRequest isTransfer =
    MessageBody.VoteRequest(LogIndex 9, Term 1, isTransfer)

let preVoteRequest () =
    MessageBody.PreVoteRequest(LogIndex 9, Term 1)

let step (input: Input) (node: Alone) =
    node.Step input |> ignore
    node

let hear from term body = step (received from term body)

let persist (node: Alone) =
    step (Input.Persisted node.Node.Durability.Issued) node

let apply (node: Alone) =
    step (Input.Applied node.Node.Released) node

let write node =
    step (Input.Proposed [| ReadOnlyMemory [| 0uy |] |]) node

let propose operation id =
    step (Input.ConfigurationProposed(change operation id))

let ticks (count: int) (node: Alone) =
    List.foldBack step (List.replicate count Input.Tick) node

let campaign node =
    node |> step Input.CampaignRequested |> persist

let elect (node: Alone) =
    let term = int node.Status.Term + 1
    node |> campaign |> hear 2 term (MessageBody.VoteResponse true) |> persist

let preCandidate () =
    let node = withLog []
    node.Node.Options.PreVote <- true
    campaign node

let effects (input: Input) (node: Alone) = String.Join("\n", node.Step input)

let ignores (input: Input) (node: Alone) =
    let before = node.State
    Assert.Empty(node.Step input)
    Assert.Same(before, node.State)
