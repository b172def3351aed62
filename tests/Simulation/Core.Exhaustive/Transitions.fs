// Numbers the parts of states, and remembers the result of every action. The core is pure, so it needs to run
// only once for each member state and input, however many states of the cluster contain them.
namespace Kv.Core.Exhaustive

open System.Collections.Generic
open Kv.Core

/// Gives equal values the same number, from 1 on.
[<Sealed>]
type Numbering<'T when 'T: equality>() =
    let numbers = Dictionary<'T, int>(HashIdentity.Structural)
    let values = ResizeArray<'T>()

    member _.Count = values.Count
    member _.All = values.ToArray()

    member _.Item
        with get (number: int) = values[number - 1]

    member _.Of(value: 'T) : int =
        match numbers.TryGetValue value with
        | true, number -> number
        | false, _ ->
            values.Add value
            numbers.Add(value, values.Count)
            values.Count

[<ReferenceEquality>]
type Transition = {
    Action: Action
    Next: int
    Sent: uint16[]
    /// The number of the list of facts; 0 if there are none.
    Facts: int
    Counts: Count list
    Broken: string option
}

[<Sealed>]
type Transitions(scenario: Scenario) =
    let members = Numbering<Member>()
    let packets = Numbering<Packet>()
    let histories = Numbering<History>()
    let facts = Numbering<Fact list>()
    let known = Dictionary<uint64, Transition[]>()
    let laterHistories = Dictionary<uint64, int>()
    let reached = HashSet<Goal>()

    /// The odd factor keeps keys distinct, and spreads their hashes.
    let keyOf (high: int) (low: int) =
        ((uint64 high <<< 32) ||| uint64 (uint32 low)) * 0x9E3779B97F4A7C15UL

    let noteGoals (turn: Turn) =
        reached.UnionWith turn.Goals

        for fact in turn.Facts do
            match fact with
            | Fact.Elected _ -> reached.Add Election |> ignore
            | Fact.Committed _ -> reached.Add Commit |> ignore
            | Fact.Revoked -> reached.Add ExpiredLease |> ignore
            | _ -> ()

    /// None if the action changes nothing.
    let compute (self: int) (history: History) (action: Action) : Transition option =
        let turn = Turn(scenario, history, members[self], None)

        let broken =
            try
                Host.run turn action
                None
            with Violation rule ->
                Some rule

        noteGoals turn
        let next = members.Of(Merging.normalize turn.Self)

        if next = self && turn.Sent.Count = 0 && turn.Facts.Count = 0 && broken.IsNone then
            None
        else
            Some {
                Action = action
                Next = next
                Sent = [| for packet in turn.Sent -> Checked.uint16 (packets.Of packet) |]
                Facts =
                    (if turn.Facts.Count = 0 then
                         0
                     else
                         facts.Of(List.ofSeq turn.Facts))
                Counts = List.ofSeq turn.Counts
                Broken = broken
            }

    /// The key has all that a turn can see of the history: the time and, for a read, the visible index.
    let keyFor (self: int) (cause: int) (history: History) (visible: LogIndex) =
        let seconds = int (Checked.sbyte (history.NowMs / 1000L))
        keyOf self ((cause <<< 14) ||| (seconds <<< 7) ||| int (Checked.sbyte (uint64 visible)))

    let remember (key: uint64) (self: int) (history: History) (actions: Action list) =
        let found = actions |> List.choose (compute self history) |> Array.ofList
        known.Add(key, found)
        found

    member _.Members = members
    member _.Packets = packets
    member _.Histories = histories
    member _.Facts = facts
    member _.Reached: IReadOnlySet<Goal> = reached

    member _.OfWork(id: int, self: int, history: History) : Transition[] =
        let key = keyFor self 0 history 0UL<index>

        match known.TryGetValue key with
        | true, found -> found
        | false, _ -> remember key self history (Host.work scenario id members[self])

    member _.OfPacket(packet: int, self: int, history: History) : Transition[] =
        let key = keyFor self packet history 0UL<index>

        match known.TryGetValue key with
        | true, found -> found
        | false, _ -> remember key self history [ Receive packets[packet] ]

    /// `chance` is the position of the action among the scenario's chances.
    member _.OfChance(chance: int, action: Action, self: int, history: History) : Transition[] =
        let key =
            keyFor
                self
                (0x10000 + chance)
                history
                (if action.IsRead then history.Visible else 0UL<index>)

        match known.TryGetValue key with
        | true, found -> found
        | false, _ -> remember key self history (Host.variants members[self] action)

    /// The history after a list of facts. Raises `Violation` if they contradict it.
    member _.Extend(history: int, added: int) : int =
        match laterHistories.TryGetValue(keyOf history added) with
        | true, later -> later
        | false, _ ->
            let later = histories.Of(List.fold History.add histories[history] facts[added])
            laterHistories.Add(keyOf history added, later)
            later
