// The cost of encoding a put into a log entry and decoding it.
namespace Core.Benchmarks

open System
open BenchmarkDotNet.Attributes
open Kv.Core.Apply
open Kv.Core.Auth
open Kv.Core.Mvcc

[<MemoryDiagnoser>]
type CodecBenchmarks() =
    let put =
        Command.Put(
            PutRequest(
                ReadOnlyMemory(Puts.key 1),
                ReadOnlyMemory(Array.zeroCreate Puts.ValueBytes),
                0L
            )
        )

    let bytes = Puts.command 1

    [<Benchmark>]
    member _.EncodePut() : byte[] =
        CommandCodec.Encode(0x1234_5678_9ABCUL, put)

    [<Benchmark>]
    member _.DecodePut() : Command =
        let mutable id = 0UL
        let mutable command = Unchecked.defaultof<Command>
        let mutable caller = Unchecked.defaultof<Caller>
        CommandCodec.TryDecode(bytes, &id, &command, &caller) |> ignore
        command
