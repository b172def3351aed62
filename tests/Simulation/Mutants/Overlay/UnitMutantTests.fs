namespace Kv.Core.Tests

open System.Reflection
open Kv.Core
open Kv.PlantedBugs
open Xunit
open Xunit.Sdk

// A planted bug affects the whole process.
[<assembly: CollectionBehavior(DisableTestParallelization = true)>]
do ()

[<Trait("Tier", "mutants")>]
type UnitMutantTests() =
    /// Runs the fact with this name, or all rows of the theory.
    let run (name: string) =
        let test =
            Assembly.GetExecutingAssembly().GetTypes()
            |> Seq.collect _.GetMethods()
            |> Seq.filter (fun method -> method.Name = name)
            |> Seq.exactlyOne

        let rows =
            match test.GetParameters() with
            | [||] -> Seq.singleton [||]
            | _ -> test.GetCustomAttributes<DataAttribute>() |> Seq.collect _.GetData(test)

        for row in rows do
            test.Invoke(null, BindingFlags.DoNotWrapExceptions, null, row, null) |> ignore

    static member Names: obj[] seq =
        Bug.All
        |> Seq.filter (fun bug -> bug.Simulator = SimulatorKind.Unit)
        |> Seq.map (fun bug -> [| box bug.Name |])

    [<Theory; MemberData("Names")>]
    member _.``A planted bug is found``(name: string) =
        let bug = Bug.Named name
        // The test must pass without the bug, to exclude other causes.
        run bug.Rule
        Mutants.Active <- name

        try
            Assert.ThrowsAny<exn>(fun () -> run bug.Rule) |> ignore
        finally
            Mutants.Active <- null
