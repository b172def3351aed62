// A 64-bit hash of a state, computed over all canonical blocks except the first. It covers all replicated
// data, but not the applied index and term, which describe a member's progress, or the records of
// compacted revisions.
namespace Kv.Core.Apply

open System
open System.Buffers.Binary
open System.Numerics
open Kv.Core

/// Hashes the blocks of a `SnapshotWriter`.
[<Sealed>]
type BlockHash() =
    // Odd constants with evenly spread bits (from the golden ratio and the square root of 2).
    [<Literal>]
    static let Spread = 0x9E3779B97F4A7C15UL

    [<Literal>]
    static let Stir = 0xB504F333F9DE6485UL

    static let mix (hash: uint64) (word: uint64) : uint64 =
        BitOperations.RotateLeft(hash ^^^ (word * Spread), 29) * Stir + Spread

    static let append (hash: uint64) (bytes: ReadOnlySpan<byte>) : uint64 =
        let mutable result = mix hash (uint64 bytes.Length)
        let mutable at = 0

        while bytes.Length - at >= 8 do
            result <- mix result (BinaryPrimitives.ReadUInt64LittleEndian(bytes.Slice at))
            at <- at + 8

        let mutable tail = 0UL

        for i in bytes.Length - 1 .. -1 .. at do
            tail <- (tail <<< 8) ||| uint64 bytes[i]

        mix result tail

    let mutable hash = 0UL
    let mutable isFirst = true

    member _.Add(block: ReadOnlySpan<byte>) : unit =
        // The first block contains only the applied index and term.
        if isFirst then
            isFirst <- false
        else
            hash <- append hash block

    member _.Value: uint64 =
        let folded = (hash ^^^ (hash >>> 32)) * Stir
        folded ^^^ (folded >>> 29)

[<RequireQualifiedAccess>]
module internal StateHash =
    let compute (data: StoreData) : uint64 =
        let blocks = SnapshotBlocks(data.WithoutKeptRecords(), null, KnownValues.All)
        let writer = FieldWriter(SnapshotFormat.BlockBytes + 4_096)
        let hash = BlockHash()

        while blocks.Next writer do
            hash.Add writer.Written

        hash.Value
