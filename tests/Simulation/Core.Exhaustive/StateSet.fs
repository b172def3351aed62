// The states that a search has reached, in order. States are compared in full, so no hash collision hides one.
namespace Kv.Core.Exhaustive

open System
open System.Runtime.Intrinsics

/// A whole cluster. Its parts are numbers from `Transitions`.
[<Struct; NoEquality; NoComparison>]
type State = {
    Members: Vector128<int>
    /// The packets in flight in descending order, then zeros.
    Network: Vector128<uint16>
    History: int
    /// One bit for each chance that was taken.
    Taken: int
    /// The position of the state from which this one was first reached. Not compared.
    Parent: int
} with

    member inline this.Matches(other: State) =
        Vector128.EqualsAll(this.Members, other.Members)
        && Vector128.EqualsAll(this.Network, other.Network)
        && this.History = other.History
        && this.Taken = other.Taken

[<Sealed>]
type StateSet() =
    [<Literal>]
    let ChunkBits = 12

    let chunks = ResizeArray<State[]>()
    let mutable count = 0

    /// Open addressing. A slot has a state's hash in its upper half, and its position plus one in the lower.
    let mutable slots = Array.zeroCreate<uint64> 1024

    let mix (hash: uint64) (value: uint64) =
        let product = (hash ^^^ value) * 0x9E3779B97F4A7C15UL
        product ^^^ (product >>> 32)

    let mixBoth (hash: uint64) (values: Vector128<uint64>) = mix (mix hash values[0]) values[1]

    let grow () =
        let grown = Array.zeroCreate<uint64>(2 * slots.Length)

        for slot in slots do
            if slot <> 0UL then
                let mutable at = int (slot >>> 32) &&& (grown.Length - 1)

                while grown[at] <> 0UL do
                    at <- (at + 1) &&& (grown.Length - 1)

                grown[at] <- slot

        slots <- grown

    member _.Count = count

    member _.Item
        with get (position: int): State =
            chunks[position >>> ChunkBits][position &&& ((1 <<< ChunkBits) - 1)]

    /// Does nothing if the set has the state.
    member this.Add(state: State) =
        let parts =
            mixBoth
                (mixBoth 1UL (Vector128.AsUInt64 state.Members))
                (Vector128.AsUInt64 state.Network)

        let hash = mix (mix parts (uint64 state.History)) (uint64 state.Taken) >>> 32
        let mutable at = int hash &&& (slots.Length - 1)

        while slots[at] <> 0UL
              && not (slots[at] >>> 32 = hash && state.Matches(this[int slots[at] - 1])) do
            at <- (at + 1) &&& (slots.Length - 1)

        if slots[at] = 0UL then
            if count >>> ChunkBits = chunks.Count then
                chunks.Add(GC.AllocateUninitializedArray<State>(1 <<< ChunkBits))

            chunks[count >>> ChunkBits][count &&& ((1 <<< ChunkBits) - 1)] <- state
            count <- count + 1
            slots[at] <- (hash <<< 32) ||| uint64 count

            if count > slots.Length / 3 * 2 then
                grow ()
