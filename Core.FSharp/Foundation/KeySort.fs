// Sorts many keys, a few bytes at a time. A comparison sort would read each key from memory twenty times.
namespace Kv.Core

open System
open System.Buffers.Binary
open System.Collections.Generic

[<RequireQualifiedAccess>]
module internal KeySort =
    [<Literal>]
    let private PartBytes = 7

    /// The bytes of a key from `depth` on, followed by their number, so that a prefix sorts first.
    let private partOf (key: KeySlice) (depth: int) : uint64 =
        let rest = key.Span.Slice depth

        if rest.Length > PartBytes then
            (BinaryPrimitives.ReadUInt64BigEndian rest &&& ~~~0xFFUL) ||| uint64 PartBytes
        else
            let mutable part = uint64 rest.Length

            for i in 0 .. rest.Length - 1 do
                part <- part ||| (uint64 rest[i] <<< (8 * (PartBytes - i)))

            part

    /// The length of the prefix that all keys share.
    let private sharedBytes (keys: List<KeySlice>) : int =
        let mutable length = if keys.Count = 0 then 0 else keys[0].Length

        for i in 1 .. keys.Count - 1 do
            length <- keys[0].Span.Slice(0, length).CommonPrefixLength keys[i].Span

        length

    /// The positions of the keys in ascending order of the keys. Equal keys keep their order.
    let order (keys: List<KeySlice>) : int[] =
        let positions = Array.init keys.Count id
        let parts = Array.zeroCreate<uint64> keys.Count
        // Runs of positions whose keys are equal up to a depth.
        let runs = Stack<struct (int * int * int)>()
        runs.Push(struct (0, keys.Count, sharedBytes keys))

        while runs.Count > 0 do
            let struct (first, stop, depth) = runs.Pop()
            let mutable isSorted = true

            for i in first .. stop - 1 do
                parts[i] <- partOf keys[positions[i]] depth
                isSorted <- isSorted && (i = first || parts[i - 1] <= parts[i])

            if not isSorted then
                Array.Sort(parts, positions, first, stop - first)

            let mutable start = first

            for i in first + 1 .. stop do
                if i = stop || parts[i] <> parts[start] then
                    if i - start = 1 then
                        ()
                    elif byte parts[start] = byte PartBytes then
                        runs.Push(struct (start, i, depth + PartBytes))
                    else
                        Array.Sort(positions, start, i - start)

                    start <- i

        positions
