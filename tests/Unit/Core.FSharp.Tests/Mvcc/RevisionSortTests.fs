// Compares the radix sort of rows with a comparison sort.
module Kv.Core.Tests.Mvcc.RevisionSortTests

open System
open System.Threading.Tasks
open FsCheck.Xunit
open Xunit
open Kv.Core
open Kv.Core.Mvcc

let private row (main: int64) (sub: int64) =
    Row(ReadOnlyMemory<byte>.Empty, ReadOnlyMemory<byte>.Empty, 1L, main, sub, 1L, 0L, false)

let private sorted (places: (int64 * int64)[]) =
    let sort = RevisionSort(Array.fold (fun last (main, _) -> max last main) 1L places)
    let pages = PageWriter Pages.Empty

    for main, sub in places do
        sort.Add(pages.Add(row main sub))

    sort.Build(
        Fork(fun work ->
            let task = Task.Run work
            Action(fun () -> task.Wait()))
    )
    |> ValueOption.map (fun history -> [
        for row in history.ToArray() -> row.ModRevision, row.SubRevision
    ])

/// Revisions of all magnitudes, including some that differ in only one digit.
[<Property>]
let ``rows come in order of revision, and none may have the position of another``
    (numbers: (int64 * uint8 * uint16)[])
    =
    let places =
        numbers
        |> Array.map (fun (main, digits, sub) ->
            (main &&& Int64.MaxValue) >>> int (digits % 63uy), int64 sub)

    let distinct = Array.distinct places
    Assert.Equal(ValueSome(List.ofArray (Array.sort distinct)), sorted distinct)

    if distinct.Length > 0 then
        Assert.True((sorted (Array.append distinct [| distinct[0] |])).IsNone)

[<Theory>]
[<InlineData(2_048)>]
[<InlineData(2_049)>]
[<InlineData(5_000)>]
let ``a range of revisions may have more rows than a chunk`` (count: int) =
    let places = Array.init count (fun i -> int64 (i % 200), int64 (count - i))
    Assert.Equal(ValueSome(List.ofArray (Array.sort places)), sorted places)

[<Fact>]
let ``sub revisions may have any size`` () =
    let places = [|
        for main in [ 7L; 5L ] do
            for sub in [ Int64.MaxValue; 1L <<< 60; 3L; 1L <<< 61 ] -> main, sub
    |]

    Assert.Equal(ValueSome(List.ofArray (Array.sort places)), sorted places)
    Assert.True((sorted (Array.append places [| 5L, 1L <<< 60 |])).IsNone)

[<Fact>]
let ``keys may have any length`` () =
    let lengths = [ 1; 65_534; 1; 65_535; 65_536; 1; 1_000_000 ]
    let sort = RevisionSort 2L
    let pages = PageWriter Pages.Empty

    for sub, length in List.indexed lengths do
        let key = ReadOnlyMemory(Array.create length 1uy)
        sort.Add(pages.Add(Row(key, ReadOnlyMemory<byte>.Empty, 2L, 2L, sub, 1L, 0L, false)))

    let rows = (sort.Build(Forks.inTurn ())).Value.ToArray()
    Assert.Equal<int list>(lengths, [ for row in rows -> row.Read().Key.Length ])
