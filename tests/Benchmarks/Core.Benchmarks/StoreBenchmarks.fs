// Applies committed puts to a store with a million keys.
namespace Core.Benchmarks

open System.Collections.Generic
open BenchmarkDotNet.Attributes
open Kv.Core
open Kv.Core.Apply
open Kv.Core.Raft

[<MemoryDiagnoser>]
type StoreBenchmarks() =
    let outcomes = List<Outcome>()

    let apply (state: StoreState) (first: int) (count: int) =
        let entries =
            Array.init count (fun i ->
                let index = state.AppliedIndex + LogIndex(i + 1)
                Entry(index, 1UL<term>, EntryKind.Normal, Puts.command (first + i)))

        outcomes.Clear()
        struct (StoreMachine.Apply(state, entries, outcomes), entries)

    let full =
        let mutable state = StoreState.Create(1UL, [||])

        for first in 0..1_000 .. Puts.Keys - 1 do
            let struct (next, _) = apply state first 1_000
            state <- next

        state

    let struct (_, batch) = apply full 0 Puts.Batch

    /// Cost per put in a batch of 64.
    [<Benchmark(OperationsPerInvoke = Puts.Batch)>]
    member _.ApplyPut() : StoreState =
        outcomes.Clear()
        StoreMachine.Apply(full, batch, outcomes)
