// The command line of `scripts/simulate.sh --exhaustive`.
module Kv.Core.Exhaustive.Program

open System
open System.Diagnostics

let private usage =
    "usage: simulate.sh --exhaustive [--long] [--round N]... [--scenario NAME]... [--in-flight N] [--seconds N] [--memory MIB]\n"
    + "  --long           also run the large scenarios, and ten rounds of generated ones\n"
    + "  --round N        run only this round of generated scenarios\n"
    + "  --scenario NAME  run only this scenario; Scenarios.fs defines them\n"
    + "  --in-flight N    maximum messages in flight, 1 to 8 (default: that of the scenario)\n"
    + "  --seconds N      time limit per scenario (default: none)\n"
    + "  --memory MIB     memory limit (default: half of the machine's)"

type private Arguments = {
    IsLong: bool
    Named: Scenario list
    Bound: int option
    Budget: Budget
}

let private (|Positive|_|) (word: string) =
    match Int32.TryParse word with
    | true, number when number > 0 -> Some number
    | _ -> None

let private (|Known|_|) = Scenarios.tryNamed

let rec private parse (given: Arguments) (words: string list) : Arguments option =
    match words with
    | [] -> Some given
    | "simulate" :: rest -> parse given rest
    | "--long" :: rest -> parse { given with IsLong = true } rest
    | "--scenario" :: Known scenario :: rest ->
        parse
            {
                given with
                    Named = given.Named @ [ scenario ]
            }
            rest
    | "--round" :: Positive number :: rest ->
        parse
            {
                given with
                    Named = given.Named @ Generated.round number
            }
            rest
    | "--in-flight" :: Positive count :: rest when count <= 8 ->
        parse { given with Bound = Some count } rest
    | "--seconds" :: Positive seconds :: rest ->
        parse
            {
                given with
                    Budget = {
                        given.Budget with
                            Time = TimeSpan.FromSeconds(float seconds)
                    }
            }
            rest
    | "--memory" :: Positive size :: rest ->
        parse
            {
                given with
                    Budget = {
                        given.Budget with
                            MemoryBytes = int64 size <<< 20
                    }
            }
            rest
    | _ -> None

let private search (given: Arguments) (scenario: Scenario) : Report =
    // The previous scenario must not count towards the memory limit.
    GC.Collect()

    let cpuTime () =
        Process.GetCurrentProcess().TotalProcessorTime.TotalSeconds

    let started = cpuTime ()

    let report =
        Search.run given.Budget {
            scenario with
                InFlight = defaultArg given.Bound scenario.InFlight
        }

    Console.WriteLine(
        "{0,-44}{1,12:N0}{2,15:N0}{3,7}{4,8:F1}  {5}",
        [|
            box scenario.Name
            report.States
            report.MemberStates
            report.Steps
            box (cpuTime () - started)
            Search.explain report.Verdict
        |]
    )

    report

let private runCommand (words: string[]) : int =
    match
        parse
            {
                IsLong = false
                Named = []
                Bound = None
                Budget = Search.defaultBudget
            }
            (List.ofArray words)
    with
    | None ->
        Console.Error.WriteLine usage
        2
    | Some given ->
        let scenarios =
            if not given.Named.IsEmpty then
                given.Named
            elif given.IsLong then
                Generated.first @ Scenarios.short @ Scenarios.onlyInLongRuns ()
            else
                Generated.first @ Scenarios.short

        Console.WriteLine
            "scenario                                          states  member states  steps   CPU s"

        let reports = List.map (search given) scenarios

        let count (holds: Verdict -> bool) =
            reports |> List.filter (fun report -> holds report.Verdict) |> List.length

        let passed, failed, incomplete =
            count _.IsPassed, count _.IsFailed, count _.IsIncomplete

        let states = reports |> List.sumBy (fun report -> int64 report.States)

        Console.WriteLine
            $"{states:N0} states: {passed} passed, {failed} failed, {incomplete} incomplete"

        if passed = reports.Length then 0 else 1

[<EntryPoint>]
let main (words: string[]) : int =
    Harness.XunitProgram.runOr runCommand words
