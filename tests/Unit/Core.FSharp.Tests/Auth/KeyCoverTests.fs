// Compares the keys covered by a set of intervals with a model that tries every key of a small alphabet.
module Kv.Core.Tests.Auth.KeyCoverTests

open System
open FsCheck.Xunit
open Xunit
open Kv.Core.Auth

/// All keys of up to two letters from an alphabet of four, in order.
let private keys =
    let letters = [ 97uy .. 100uy ]

    [
        for a in letters do
            yield [| a |]

            for b in letters do
                yield [| a; b |]
    ]

let private any = [| 0uy |]

let private isIn (key: byte[]) (start: byte[]) (stop: byte[]) : bool =
    let compare (a: byte[]) (b: byte[]) =
        MemoryExtensions.SequenceCompareTo(ReadOnlySpan<byte> a, ReadOnlySpan<byte> b)

    match stop with
    | [||] -> compare key start = 0
    | [| 0uy |] -> compare key start >= 0
    | stop -> compare key start >= 0 && compare key stop < 0

let private interval (start: byte[], stop: byte[]) =
    match stop with
    | [||] -> KeyInterval(start, Array.append start [| 0uy |])
    | [| 0uy |] -> KeyInterval(start, null)
    | stop -> KeyInterval(start, stop)

let private covers (cover: KeyCover) (start: byte[]) (stop: byte[]) =
    KeyCover.Covers([| cover |], ReadOnlySpan<byte> start, ReadOnlySpan<byte> stop)

let private randomRange (random: Random) =
    let pick () =
        List.item (random.Next keys.Length) keys

    match random.Next 6 with
    | 0 -> pick (), [||]
    | 1 -> pick (), any
    | _ ->
        let a, b = pick (), pick ()

        let order =
            MemoryExtensions.SequenceCompareTo(ReadOnlySpan<byte> a, ReadOnlySpan<byte> b)

        if order < 0 then a, b
        elif order > 0 then b, a
        else a, [||]

[<Property(MaxTest = 2_000)>]
let ``an interval is covered if each of its keys is`` (seed: int) =
    let random = Random seed
    let range () = randomRange random
    let permitted = List.init (random.Next 6) (fun _ -> range ())

    // Each of up to three roles has some of the permissions.
    let roles =
        permitted
        |> List.groupBy (fun _ -> random.Next 3)
        |> List.map (snd >> List.map interval >> KeyCover.Of)
        |> Array.ofList

    let start, stop = range ()

    // Longer keys than the model's lie between two of its keys. Only intervals can contain them, never single
    // keys.
    let between =
        keys |> List.collect (fun key -> [ key; Array.append key [| 122uy |] ])

    // An open end: every key of the model is below this one.
    let beyond = [ [| 255uy; 255uy |] ]

    let expected =
        between @ beyond
        |> List.filter (fun key -> isIn key start stop)
        |> List.forall (fun key -> permitted |> List.exists (fun (a, b) -> isIn key a b))

    Assert.Equal(expected, KeyCover.Covers(roles, ReadOnlySpan start, ReadOnlySpan stop))
    Assert.Equal(expected, covers (KeyCover.Union roles) start stop)

[<Property(MaxTest = 2_000)>]
let ``the covered parts of an interval contain exactly its covered keys`` (seed: int) =
    let random = Random seed
    let permitted = List.init (random.Next 6) (fun _ -> randomRange random)
    let cover = permitted |> List.map interval |> KeyCover.Of

    let start, stop =
        match randomRange random with
        | start, [||] -> start, Array.append start [| 0uy |]
        | range -> range

    let parts = cover.PartsOf(ReadOnlyMemory<byte> start, ReadOnlyMemory<byte> stop)

    for key in keys do
        let expected =
            isIn key start stop && permitted |> List.exists (fun (a, b) -> isIn key a b)

        let found =
            parts
            |> Array.filter (fun struct (a, b) -> isIn key (a.ToArray()) (b.ToArray()))

        Assert.Equal((if expected then 1 else 0), found.Length)

[<Fact>]
let ``nothing covers nothing`` () =
    let cover = KeyCover.Of []
    Assert.False(covers cover [| 97uy |] [||])
    Assert.False(covers cover [| 97uy |] any)

[<Fact>]
let ``one key is not everything from it on`` () =
    let cover = KeyCover.Of [ interval ([| 97uy |], [||]) ]
    Assert.True(covers cover [| 97uy |] [||])
    Assert.False(covers cover [| 97uy |] any)
    Assert.False(covers cover [| 97uy |] [| 98uy |])

[<Fact>]
let ``an interval without keys counts as the key it begins with`` () =
    let cover = KeyCover.Of [ interval ([| 97uy |], [| 99uy |]) ]
    Assert.True(covers cover [| 98uy |] [| 97uy |])
    Assert.True(covers cover [| 98uy |] [| 98uy |])
    Assert.False(covers cover [| 100uy |] [| 97uy |])

[<Fact>]
let ``an interval that only touches the covered keys has no parts`` () =
    let cover = KeyCover.Of [ interval ("b"B, "c"B) ]
    let unbounded = KeyCover.Of [ interval ("b"B, any) ]

    for cover, start, stop in
        [ cover, "c"B, any; unbounded, "a"B, "b"B; cover, any, [| 0uy; 1uy |] ] do
        Assert.Empty(cover.PartsOf(ReadOnlyMemory start, ReadOnlyMemory stop))
