// The puts used by all benchmarks: keys of 8 bytes, values of 256 bytes, batches of 64.
namespace Core.Benchmarks

open System
open System.Text
open Kv.Core.Apply
open Kv.Core.Mvcc

[<RequireQualifiedAccess>]
module internal Puts =
    [<Literal>]
    let Batch = 64

    [<Literal>]
    let Keys = 1_000_000

    [<Literal>]
    let ValueBytes = 256

    // Spread the keys, so that neighbours in a batch are not neighbours in the tree.
    let private step = 7_919

    let key (number: int) : byte[] =
        Encoding.ASCII.GetBytes((int64 number * int64 step % int64 Keys).ToString "D8")

    /// A put as encoded in the log.
    let command (number: int) : ReadOnlyMemory<byte> =
        let put =
            PutRequest(ReadOnlyMemory(key number), ReadOnlyMemory(Array.zeroCreate ValueBytes), 0L)

        ReadOnlyMemory(CommandCodec.Encode(uint64 number + 1UL, Command.Put put))
