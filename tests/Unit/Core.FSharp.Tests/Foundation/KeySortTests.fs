// Compares the sort of keys with a stable comparison sort.
module Kv.Core.Tests.Foundation.KeySortTests

open System
open System.Collections.Generic
open FsCheck.Xunit
open Xunit
open Kv.Core

/// Many keys are equal, prefixes of each other, or differ only in trailing zeros.
[<Property>]
let ``keys are in ascending order, and equal ones keep their order`` (seed: int) =
    let random = Random seed
    let prefix = Array.create (random.Next 30) 0uy

    let keys =
        List.init (random.Next 500) (fun _ ->
            Array.append
                prefix[random.Next 3 ..]
                (random.GetItems([| 0uy; 0uy; 1uy; 255uy |], random.Next 10)))

    // Slices, because the bytes around a key must not count.
    let slices = [
        for key in keys -> KeySlice([| 9uy; yield! key; byte (random.Next 256) |], 1, key.Length)
    ]

    let expected =
        keys |> List.indexed |> List.sortBy (snd >> List.ofArray) |> List.map fst

    Assert.Equal<int list>(expected, List.ofArray (KeySort.order (List slices)))

[<Fact>]
let ``a common prefix may be as long as a request`` () =
    let key last =
        KeySlice(Array.append (Array.create 2_000_000 7uy) [| last |])

    Assert.Equal<int[]>([| 1; 0; 2 |], KeySort.order (List [ key 2uy; key 1uy; key 2uy ]))
