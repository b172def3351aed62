// Merging states must hide no behavior of the core.
module Kv.Core.Exhaustive.MergingTests

open System
open System.Collections.Generic
open Kv.Core
open Kv.Core.Raft
open Xunit
open Kv.Core.Exhaustive

let private outcome scenario history (self: Member) (action: Action) =
    let turn = Turn(scenario, history, self, None)
    Host.run turn action
    Merging.normalize turn.Self, List.ofSeq turn.Sent, List.ofSeq turn.Facts

/// What a search can make of a merged state, where a real member runs this action.
let private outcomes scenario history (merged: Member) (action: Action) = [
    outcome scenario history merged action

    match action with
    | Heartbeat ->
        for other in Timeout :: Blocked :: Host.variants merged (Stalled(Stall.Log, 0)) do
            outcome scenario history merged other
    | Receive { Content = Content.Message message } ->
        let body = message.Value.Body

        if body.IsPreVoteRequest || body.IsVoteRequest || body.IsTimeoutNow then
            merged, [], []
    | _ -> ()
]

/// The next actions of a random schedule, in which only ticks end timeouts.
let private draw (random: Random) (scenario: Scenario) (cluster: Cluster) =
    let pick items = List.randomChoiceWith random items
    let id = 1 + random.Next scenario.Members

    let work = [
        for packet in cluster.Packets do
            packet.To, Receive packet
        for action in Host.work scenario id cluster.Nodes[id] do
            id, action
    ]

    match random.Next 20, pick scenario.Chances with
    | 0, _ -> List.replicate (random.Next 40) (id, Heartbeat)
    | luck, _ when luck > 3 && not work.IsEmpty -> [ pick work ]
    | _, At(ids, action) when not (action.IsTimeout || action.IsStalled || action.IsBlocked) ->
        let id = pick ids
        [ id, pick (Host.variants cluster.Nodes[id] action) ]
    | _ -> [ id, Heartbeat ]

let names: obj[] list = [ for scenario in Scenarios.short -> [| scenario.Name |] ]

/// The members here keep their real timers, seeds, tokens and batch numbers.
[<Theory; MemberData("names")>]
let ``The first state with a key can take every step of later states with that key``
    (name: string)
    =
    let scenario, first = Scenarios.named name, Numbering<Member>()

    for seed in 1..30 do
        let random = Random seed
        let mutable cluster = Cluster.prepare scenario

        for _ in 1..80 do
            for id, action in draw random scenario cluster do
                let real = cluster.Nodes[id]

                let possible =
                    outcomes scenario cluster.Past first[first.Of(Merging.normalize real)] action

                if not (List.contains (outcome scenario cluster.Past real action) possible) then
                    Assert.Fail
                        $"seed {seed}: merging hides {action} in\n{Describe.State real.Raft.Value}"

                let left =
                    cluster.Packets
                    |> List.filter (fun packet -> Receive packet <> action)
                    |> List.distinct

                cluster <- Cluster.act scenario id action { cluster with Packets = left }

[<Fact>]
let ``States that differ only in a command are not merged`` () =
    let after key =
        let cluster =
            Cluster.prepare {
                Scenarios.named "one-voter" with
                    Start = [ Do(1, Timeout); Do(1, Write key) ]
            }

        (Merging.normalize cluster.Nodes[1]).Raft

    Assert.Equal(after 1, after 1)
    Assert.NotEqual(after 1, after 2)

[<Fact>]
let ``Dropping outdated responses saves states, but no combination of members and history`` () =
    let scenario = {
        Scenarios.named "transfer" with
            Voters = 2
            InFlight = 8
            Chances = [
                At([ 1 ], Write 1)
                At([ 2 ], Read)
                At([ 1 ], Transfer 2)
                At([ 1 ], Timeout)
            ]
    }

    let transitions = Transitions scenario

    let explore lastTermOf =
        let states, seen = StateSet(), HashSet<int * int * int>()
        let successors = Successors(scenario, transitions, lastTermOf, states.Add)
        successors.Start(Cluster.prepare scenario)
        let mutable position = 0

        while position < states.Count do
            let state = states[position]
            seen.Add((state.Members[0], state.Members[1], state.History)) |> ignore
            successors.Expand state
            position <- position + 1

        states.Count, seen

    let fewer, merged = explore Merging.lastTermOf
    let all, unmerged = explore (fun _ -> Merging.never)
    Assert.True(fewer < all)
    Assert.True(merged.SetEquals unmerged)
