namespace Kv.Core.Simulation

open Kv.Core
open Kv.PlantedBugs
open Xunit

// A planted bug affects the whole process.
[<assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.None)>]
do ()

[<Trait("Tier", "mutants")>]
type CoreMutantTests(output: ITestOutputHelper) =
    let find (bug: Bug) =
        Mutants.Active <- bug.Name

        try
            Seq.init 1000 (fun offset -> Simulator.run (uint64 (bug.FirstSeed + offset)))
            |> Seq.tryFind (fun result -> result.Failure.IsSome)
        finally
            Mutants.Active <- null

    static member Names: obj[] seq =
        Bug.All
        |> Seq.filter (fun bug -> bug.Simulator = SimulatorKind.Cores)
        |> Seq.map (fun bug -> [| box bug.Name |])

    [<Theory; MemberData("Names")>]
    member _.``A planted bug is found``(name: string) =
        let bug = Bug.Named name

        match find bug with
        | None -> Assert.Fail bug.NotFoundMessage
        | Some result ->
            output.WriteLine $"{name}: seed {result.Seed}, {result.Failure.Value.Rule}"
            Assert.StartsWith(bug.Rule, result.Failure.Value.Rule)
            Assert.True((Simulator.run result.Seed).Failure.IsNone, "also fails without the bug")
