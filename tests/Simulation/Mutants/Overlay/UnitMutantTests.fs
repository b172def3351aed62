namespace Kv.Core.Tests

open System.Reflection
open Kv.Core
open Kv.PlantedBugs
open Xunit
open Xunit.Sdk
open Xunit.v3

// A planted bug affects the whole process.
[<assembly: Parallelization(Mode = ParallelMode.None)>]
do ()

[<Trait("Tier", "mutants")>]
type UnitMutantTests() =
    let rowsOf (test: MethodInfo) (source: DataAttribute) =
        // Outside of a discovery, the attribute does not know the class of its method.
        match box source with
        | :? ITypeAwareDataAttribute as aware when isNull aware.MemberType ->
            aware.MemberType <- test.DeclaringType
        | _ -> ()

        source.GetData(test, DisposalTracker()).AsTask().Result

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
            | _ ->
                test.GetCustomAttributes<DataAttribute>()
                |> Seq.collect (rowsOf test)
                |> Seq.map _.GetData()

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
