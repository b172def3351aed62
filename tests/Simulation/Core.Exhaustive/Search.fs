// Visits every state of a scenario breadth first, so that the first violation has a shortest schedule.
namespace Kv.Core.Exhaustive

open System
open System.Diagnostics
open System.Text.RegularExpressions
open Kv.Core.Apply
open Kv.Core.Exhaustive

type Budget = { Time: TimeSpan; MemoryBytes: int64 }

type Verdict =
    | Passed
    /// `Schedule` has the lines of each step.
    | Failed of Rule: string * Schedule: string list list
    | Incomplete of Reason: string

type Report = {
    Verdict: Verdict
    States: int
    MemberStates: int
    Steps: int
}

[<RequireQualifiedAccess>]
module Search =
    let defaultBudget = {
        Time = TimeSpan.MaxValue
        MemoryBytes = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2L
    }

    let private nameCommand (hex: Match) =
        match CommandCodec.TryDecode(ReadOnlyMemory(Convert.FromHexString hex.Groups[1].Value)) with
        | true, _, Command.Put put, _ -> $"(put {put.Key.ToArray()[0]})"
        | true, _, Command.LeaseGrant _, _ -> "(grant lease)"
        | true, _, Command.LeaseCheckpoint(_, seconds), _ -> $"(checkpoint {seconds[0]} s)"
        | true, _, Command.LeaseExpire _, _ -> "(expire lease)"
        | _ -> hex.Value

    let private nameCommands (text: string) =
        Regex.Replace(text, "0x([0-9A-F]+)", MatchEvaluator nameCommand)

    /// Runs a move again, in the words of `kvnode replay --verbose`.
    let private describe
        scenario
        (transitions: Transitions)
        (state: State)
        (move: Move)
        : string list =
        match move with
        | Move.Wait seconds -> [ $"{seconds} s pass" ]
        | Move.Act(id, action) ->
            let lines = ResizeArray<string>()
            let self = transitions.Members[state.Members[id - 1]]

            try
                Host.run
                    (Turn(scenario, transitions.Histories[state.History], self, Some lines.Add))
                    action
            with Violation _ ->
                () // The verdict has the rule.

            [ for line in lines -> nameCommands line ]

    /// The states from the start to a position.
    let rec private pathTo (states: StateSet) (position: int) : State list =
        if position < 0 then
            []
        else
            pathTo states states[position].Parent @ [ states[position] ]

    let private moveBetween scenario transitions lastTermOf (state: State, next: State) : Move =
        let visit = ref ignore<State>

        let successors =
            Successors(scenario, transitions, lastTermOf, fun state -> visit.Value state)

        let moves = ResizeArray<Move>()

        visit.Value <-
            fun successor ->
                if successor.Matches next then
                    moves.Add successors.Move

        successors.Expand state
        moves[0]

    let private exceeded (budget: Budget) (watch: Stopwatch) : Verdict option =
        if watch.Elapsed >= budget.Time then
            Some(Incomplete "the time limit was reached")
        elif GC.GetTotalMemory false >= budget.MemoryBytes then
            Some(Incomplete "the memory limit was reached")
        else
            None

    let private explore
        (budget: Budget)
        watch
        scenario
        (transitions: Transitions)
        lastTermOf
        : Report =
        let states = StateSet()
        let successors = Successors(scenario, transitions, lastTermOf, states.Add)
        let mutable position = -1
        let mutable stopped = None

        try
            successors.Start(Cluster.prepare scenario)

            while stopped.IsNone && position + 1 < states.Count do
                position <- position + 1

                successors.Expand {
                    states[position] with
                        Parent = position
                }

                if position % 4096 = 0 then
                    stopped <- exceeded budget watch
        with
        | Violation rule when position < 0 ->
            stopped <- Some(Failed(rule + ", while preparing the start", []))
        | Violation rule ->
            let path = pathTo states position

            let moves =
                List.map (moveBetween scenario transitions lastTermOf) (List.pairwise path)
                @ [ successors.Move ]

            stopped <- Some(Failed(rule, List.map2 (describe scenario transitions) path moves))

        {
            Verdict =
                match
                    stopped, scenario.Goals |> List.tryFind (transitions.Reached.Contains >> not)
                with
                | Some verdict, _ -> verdict
                | None, Some goal -> Incomplete $"no schedule reaches the goal {goal}"
                | None, None -> Passed
            States = states.Count
            MemberStates = transitions.Members.Count
            Steps = max 0 ((pathTo states position).Length - 1)
        }

    /// Drops outdated responses. If any state of a member turns out to react to one, searches again with them.
    let run (budget: Budget) (scenario: Scenario) : Report =
        let transitions = Transitions scenario
        let explore = explore budget (Stopwatch.StartNew()) scenario transitions
        let report = explore Merging.lastTermOf

        if
            report.Verdict.IsPassed
            && not (
                Array.forall (Merging.ignoresAll transitions.Packets.All) transitions.Members.All
            )
        then
            explore (fun _ -> Merging.never)
        else
            report

    let explain (verdict: Verdict) : string =
        match verdict with
        | Passed -> "passed"
        | Incomplete reason -> $"incomplete: {reason}"
        | Failed(rule, schedule) ->
            let step (i: int) (lines: string list) =
                $"%4d{i + 1}. " + String.concat "\n      " lines

            String.concat "\n" ($"FAILED {nameCommands rule}" :: List.mapi step schedule)
