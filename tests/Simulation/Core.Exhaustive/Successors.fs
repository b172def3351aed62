// Lists the states that can follow a state. Loss needs no step of its own: a schedule may leave any message in
// flight forever.
namespace Kv.Core.Exhaustive

open System
open System.Runtime.Intrinsics
open Kv.Core
open Kv.Core.Exhaustive

[<RequireQualifiedAccess; Struct>]
type Move =
    | Act of Id: int * Action: Action
    | Wait of Seconds: int

/// Passes each successor to `visit`. A packet is dropped once its recipient has passed `lastTermOf`.
[<Sealed>]
type Successors
    (scenario: Scenario, transitions: Transitions, lastTermOf: Packet -> Term, visit: State -> unit)
    =
    let chances = Array.ofList scenario.Chances

    /// For each chance, the bits of equal ones before it. Taking them in order avoids symmetric states.
    let earlier =
        chances
        |> Array.mapi (fun i chance ->
            List.sum [
                for j in 0 .. i - 1 do
                    if chances[j] = chance then
                        1 <<< j
            ])

    let lastTerms = ResizeArray<Term> [ 0UL<term> ]
    let flying = Array.zeroCreate<uint16> 64
    let kept = Array.zeroCreate<uint16> 8
    let mutable flyingCount = 0
    let mutable move = Move.Wait 0

    let diskOf (members: Vector128<int>) (id: int) =
        transitions.Members[members[id - 1]].Disk

    let launch (members: Vector128<int>) (packet: uint16) =
        while lastTerms.Count <= int packet do
            lastTerms.Add(lastTermOf transitions.Packets[lastTerms.Count])

        if
            (diskOf members transitions.Packets[int packet].To).Hard.Term
            <= lastTerms[int packet]
        then
            let mutable at = flyingCount

            while at > 0 && flying[at - 1] < packet do
                flying[at] <- flying[at - 1]
                at <- at - 1

            flying[at] <- packet
            flyingCount <- flyingCount + 1

    /// Visits the state with every choice of as many packets as the network holds.
    let rec choose (state: State) (from: int) (count: int) =
        let missing = min flyingCount scenario.InFlight - count

        if missing = 0 then
            kept.AsSpan(count).Clear()

            visit {
                state with
                    Network = Vector128.Create<uint16>(kept)
            }
        else
            for at in from .. flyingCount - missing do
                if at = from || flying[at] <> flying[at - 1] then
                    kept[count] <- flying[at]
                    choose state (at + 1) (count + 1)

    /// `consumed` is the position of the packet that leaves the network, or -1.
    let follow (state: State) (id: int) (consumed: int) (found: Transition[]) =
        for transition in found do
            move <- Move.Act(id, transition.Action)

            if transition.Broken.IsSome then
                raise (Violation transition.Broken.Value)

            let members = Vector128.WithElement(state.Members, id - 1, transition.Next)

            for count in transition.Counts do
                Invariants.checkCount
                    (fun machine -> transitions.Members[members[machine - 1]])
                    count

            let history =
                if transition.Facts = 0 then
                    state.History
                else
                    transitions.Extend(state.History, transition.Facts)

            flyingCount <- 0

            for at in 0 .. scenario.InFlight - 1 do
                if at <> consumed && state.Network[at] <> 0us then
                    launch members state.Network[at]

            for packet in transition.Sent do
                launch members packet

            choose
                {
                    state with
                        Members = members
                        History = history
                }
                0
                0

    /// Returns true if any packet has an effect.
    let deliver (state: State) (history: History) (isDuplicate: bool) =
        let mutable hasEffect = false

        for at in 0 .. scenario.InFlight - 1 do
            let packet = state.Network[at]

            if packet <> 0us && (at = 0 || packet <> state.Network[at - 1]) then
                let id = transitions.Packets[int packet].To
                let found = transitions.OfPacket(int packet, state.Members[id - 1], history)
                hasEffect <- hasEffect || found.Length > 0
                follow state id (if isDuplicate then -1 else at) found

        hasEffect

    /// The move that leads to the state being visited, or that has raised `Violation`.
    member _.Move = move

    member _.Start(cluster: Cluster) =
        let numbers = [|
            for node in cluster.Nodes.Values -> transitions.Members.Of(Merging.normalize node)
        |]

        let members =
            Vector128.Create<int>(Array.append numbers (Array.zeroCreate (4 - numbers.Length)))

        flyingCount <- 0

        for packet in cluster.Packets do
            launch members (uint16 (transitions.Packets.Of packet))

        let history = transitions.Histories.Of cluster.Past

        choose
            {
                Members = members
                Network = Vector128<uint16>.Zero
                History = history
                Taken = 0
                Parent = -1
            }
            0
            0

    /// The successors have the same `Parent` as the argument.
    member _.Expand(state: State) =
        let history = transitions.Histories[state.History]
        let mutable isBusy = deliver state history false

        for id in 1 .. scenario.Members do
            let found = transitions.OfWork(id, state.Members[id - 1], history)
            isBusy <- isBusy || found.Length > 0
            follow state id -1 found

        for i in 0 .. chances.Length - 1 do
            if state.Taken &&& (earlier[i] ||| (1 <<< i)) = earlier[i] then
                let state = {
                    state with
                        Taken = state.Taken ||| (1 <<< i)
                }

                match chances[i] with
                | At(ids, action) ->
                    for id in ids do
                        follow
                            state
                            id
                            -1
                            (transitions.OfChance(i, action, state.Members[id - 1], history))
                | Duplicate -> deliver state history true |> ignore
                | Wait _ when isBusy && not scenario.HungDisks.IsEmpty -> ()
                | Wait seconds ->
                    move <- Move.Wait seconds
                    let passed = transitions.Facts.Of [ Fact.TimePassed(1000L * int64 seconds) ]

                    visit {
                        state with
                            History = transitions.Extend(state.History, passed)
                    }
