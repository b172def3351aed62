// Operations on the store's tree with a million keys.
namespace Core.Benchmarks

open System
open BenchmarkDotNet.Attributes
open Kv.Core
open Kv.Core.Mvcc

[<Struct; NoEquality; NoComparison>]
type private Walk =
    val mutable Left: int
    new(count) = { Left = count }

    interface ITreeVisitor<KeyEntry> with
        member this.Visit _ =
            this.Left <- this.Left - 1
            this.Left > 0

[<MemoryDiagnoser>]
type TreeBenchmarks() =
    let pages = PageWriter Pages.Empty

    let entry (key: byte[]) =
        KeyEntry(pages.Add(Row(KeySlice key, ReadOnlyMemory.Empty, 2L, 2L, 0L, 1L, 0L)))

    let keys = Array.init Puts.Batch Puts.key
    let entries = Array.map entry keys

    let tree =
        let all = Array.init Puts.Keys Puts.key
        Array.Sort(all, fun a b -> a.AsSpan().SequenceCompareTo(ReadOnlySpan b))
        KeyTree.Build(Array.map entry all, all.Length)

    /// Cost per put in one edit of 64.
    [<Benchmark(OperationsPerInvoke = Puts.Batch)>]
    member _.Put() : int =
        let token = EditToken()
        let mutable edited = tree

        for i in 0 .. Puts.Batch - 1 do
            edited <- edited.Put(token, KeySlice keys[i], entries[i])

        edited.Weight

    [<Benchmark(OperationsPerInvoke = Puts.Batch)>]
    member _.Get() : int =
        let mutable found = 0
        let mutable item = Unchecked.defaultof<KeyEntry>

        for i in 0 .. Puts.Batch - 1 do
            if tree.TryFind(KeySlice keys[i], &item) then
                found <- found + 1

        found

    /// Cost per key of a range.
    [<Benchmark(OperationsPerInvoke = 1_000)>]
    member _.RangeStep() : bool =
        let mutable walk = Walk 1_000
        tree.ScanFrom(KeySlice keys[0], true, &walk)

    /// Cost per key of a range in descending order.
    [<Benchmark(OperationsPerInvoke = 1_000)>]
    member _.RangeStepBack() : bool =
        let mutable walk = Walk 1_000
        tree.ScanBackFrom(KeySlice keys[0], true, &walk)
