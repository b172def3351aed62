// The cost of the minimal operations on this machine that every store needs.
namespace Core.Benchmarks

open System
open System.IO
open BenchmarkDotNet.Attributes
open Kv.Core

type FloorBenchmarks() =
    let path = Path.GetTempFileName()
    let file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite)
    let block = Array.zeroCreate<byte> 4096
    let value = Array.zeroCreate<byte> Puts.ValueBytes
    let node = Array.zeroCreate<obj> 32

    [<GlobalSetup>]
    member _.Preallocate() =
        RandomAccess.Write(file, ReadOnlySpan block, 0L)
        RandomAccess.FlushToDisk file

    [<GlobalCleanup>]
    member _.Delete() =
        file.Dispose()
        File.Delete path

    [<Benchmark>]
    member _.CopyValue() = value.AsSpan().ToArray()

    /// Copies one node of a persistent tree: the cost of an edit outside a batch.
    [<Benchmark>]
    member _.CopyNode() = node.AsSpan().ToArray()

    [<Benchmark>]
    member _.HashValue() = Crc32C.Append(0u, ReadOnlySpan value)

    /// The minimum wait of a write, however many writes share it.
    [<Benchmark>]
    member _.WriteAndSync() =
        RandomAccess.Write(file, ReadOnlySpan block, 0L)
        RandomAccess.FlushToDisk file
