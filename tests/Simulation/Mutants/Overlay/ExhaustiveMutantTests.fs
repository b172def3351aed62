namespace Kv.Core.Exhaustive

open Kv.Core
open Kv.PlantedBugs
open Xunit

// A planted bug affects the whole process.
[<assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.None)>]
do ()

[<Trait("Tier", "mutants")>]
type ExhaustiveMutantTests(output: ITestOutputHelper) =
    let search (bug: Bug) =
        Mutants.Active <- bug.Name

        try
            match bug.Exhaustive[0] with
            | "generated" -> Generated.first
            | name -> [ Scenarios.named name ]
            |> Seq.map (fun scenario -> (Search.run Search.defaultBudget scenario).Verdict)
            |> Seq.tryFind _.IsFailed
            |> Option.defaultValue Passed
        finally
            Mutants.Active <- null

    static member Names: obj[] seq =
        Bug.All
        |> Seq.filter (fun bug -> bug.Exhaustive.Count > 0)
        |> Seq.map (fun bug -> [| box bug.Name |])

    [<Theory; MemberData("Names")>]
    member _.``A planted bug is found``(name: string) =
        let bug = Bug.Named name

        match search bug with
        | Failed(rule, _ :: _) as verdict ->
            output.WriteLine(Search.explain verdict)
            Assert.StartsWith(bug.Exhaustive[1] + ":", rule)
        | verdict -> Assert.Fail(Search.explain verdict)

    [<Fact>]
    member _.``The schedule is a shortest one, in the words of a replay``() =
        match search (Bug.Named "TwoChanges") with
        | Failed(_, schedule) ->
            Assert.Equal<string>(
                [
                    "member 1: ConfigurationProposed conf{+2}"
                    "member 1: ConfigurationProposed conf{+3}"
                ],
                List.map List.head schedule
            )
        | verdict -> Assert.Fail(Search.explain verdict)
