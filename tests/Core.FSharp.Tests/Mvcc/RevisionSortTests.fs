// Compares the radix sort of rows with a comparison sort.
module Kv.Core.Tests.Mvcc.RevisionSortTests

open System
open System.Threading.Tasks
open FsCheck.Xunit
open Xunit
open Kv.Core.Mvcc

let private row (main: int64) (sub: int64) =
    Row(ReadOnlyMemory<byte>.Empty, ReadOnlyMemory<byte>.Empty, 1L, main, sub, 1L, 0L, false)

let private sorted (places: (int64 * int64)[]) =
    let sort = RevisionSort(Array.fold (fun last (main, _) -> max last main) 1L places)
    let pages = PageWriter Pages.Empty

    for main, sub in places do
        sort.Add(pages.Add(row main sub))

    sort.Build(Action<Action, Action>(fun first second -> Parallel.Invoke(first, second)))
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
[<InlineData(1_024)>]
[<InlineData(1_025)>]
[<InlineData(5_000)>]
let ``a range of revisions may have more rows than a chunk`` (count: int) =
    let places = Array.init count (fun i -> int64 (i % 200), int64 (count - i))
    Assert.Equal(ValueSome(List.ofArray (Array.sort places)), sorted places)
