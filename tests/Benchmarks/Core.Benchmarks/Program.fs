// Measures the core alone, in time and allocated bytes, next to the minimal operations of the machine.
// Arguments: those of BenchmarkDotNet, such as --filter *Tree*
module Core.Benchmarks.Program

open System.Reflection
open BenchmarkDotNet.Configs
open BenchmarkDotNet.Jobs
open BenchmarkDotNet.Running
open BenchmarkDotNet.Toolchains.InProcess.Emit

[<EntryPoint>]
let main arguments =
    // Run in this process: this avoids a separate build, and the results are the same.
    let job =
        Job.ShortRun.WithToolchain(InProcessEmitToolchain.Instance).WithIterationCount 7

    let config =
        DefaultConfig.Instance.AddJob(job).WithArtifactsPath "artifacts/core-benchmarks"

    let arguments =
        if arguments.Length = 0 then
            [| "--filter"; "*" |]
        else
            arguments

    BenchmarkSwitcher.FromAssembly(Assembly.GetExecutingAssembly()).Run(arguments, config)
    |> ignore

    0
