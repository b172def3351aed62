// One batch of proposals through a cluster of three: appended, sent, acknowledged, durable, committed and
// applied. States are immutable, so every run starts from the same one.
namespace Core.Benchmarks

open System
open System.Collections.Generic
open BenchmarkDotNet.Attributes
open Kv.Core
open Kv.Core.Raft

/// Three members with perfect disks and a perfect network, used to elect a leader.
type private Trio() =
    let states =
        Array.init 3 (fun i ->
            RaftMachine.Restore(
                RaftOptions(NodeId(i + 1), 10, 1, uint64 i + 1UL),
                Unchecked.defaultof<HardState>,
                SnapshotMark(
                    0UL<index>,
                    0UL<term>,
                    Configuration.OfVoters [| 1UL<node>; 2UL<node>; 3UL<node> |]
                ),
                [||]
            ))

    let inputs = Queue<struct (NodeId * Input)>()

    member private _.Perform(id: NodeId, effect: Effect) =
        match effect with
        | Effect.Persist batch ->
            inputs.Enqueue(struct (id, Input.Persisted batch.Sequence))

            for message in batch.Messages do
                inputs.Enqueue(struct (message.To, Input.Received message))
        | Effect.Send message -> inputs.Enqueue(struct (message.To, Input.Received message))
        | Effect.Apply entries ->
            inputs.Enqueue(struct (id, Input.Applied entries[entries.Length - 1].Index))
        | _ -> ()

    /// The state of the first member after its election, with nothing in progress.
    member this.Leader() : RaftState =
        inputs.Enqueue(struct (1UL<node>, Input.CampaignRequested))

        while inputs.Count > 0 do
            let struct (id, input) = inputs.Dequeue()
            let output = StepOutput()
            states[int id - 1] <- RaftMachine.Step(states[int id - 1], input, output)

            for effect in output.Effects do
                this.Perform(id, effect)

        states[0]

[<MemoryDiagnoser>]
type RaftBenchmarks() =
    let leader = Trio().Leader()
    let payloads = Array.init Puts.Batch Puts.command
    let output = StepOutput()

    let step (state: RaftState) input = RaftMachine.Step(state, input, output)

    let persisted () =
        output.Effects
        |> Seq.pick (function
            | Effect.Persist batch -> Some(Input.Persisted batch.Sequence)
            | _ -> None)

    let last = leader.Status.LastIndex + LogIndex Puts.Batch

    let accepted (follower: NodeId) =
        Input.Received(
            Message(follower, 1UL<node>, leader.Status.Term, MessageBody.AppendAccepted last)
        )

    let proposed = Input.Proposed payloads

    let written =
        let _ = step leader proposed
        let input = persisted ()
        output.Clear()
        input

    /// Cost per proposal in a batch of 64.
    [<Benchmark(OperationsPerInvoke = Puts.Batch)>]
    member _.ReplicatedProposal() : RaftState =
        let appended = step leader proposed
        let acknowledged = step appended (accepted 2UL<node>)
        let durable = step acknowledged written
        let applied = step durable (Input.Applied last)
        let state = step applied (accepted 3UL<node>)
        output.Clear()

        if state.Status.Commit <> last then
            invalidOp "the batch was not committed"

        state
