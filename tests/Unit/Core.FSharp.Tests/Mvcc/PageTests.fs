// Rows must come out of their pages as they went in, and pages must not keep the memory or the files of rows
// that are gone.
module Kv.Core.Tests.Mvcc.PageTests

open System
open System.Collections.Generic
open System.Threading.Tasks
open FsCheck.Xunit
open Xunit
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Mvcc
open Kv.Core.Apply
open Kv.Core.Tests.Reference

let private facts (row: Row) =
    List.ofArray (row.Key.ToArray()),
    List.ofArray (row.Value.ToArray()),
    (row.CreateRevision, row.ModRevision, row.SubRevision, row.Version, row.Lease)

/// The pages that the rows of a state are in.
let private pagesOf (state: StoreState) : HashSet<RowPage> =
    HashSet<RowPage>(state.Data.Space.History.ToArray() |> Array.map _.Page)

[<Property>]
let ``rows of any content survive packing`` (rows: (byte[] * uint16 * (int64 * uint8)[] * bool)[]) =
    let writer = PageWriter Pages.Empty

    let packed = [
        for key, length, numbers, isTombstone in rows do
            // Numbers of all magnitudes and both signs.
            let number i =
                match Array.tryItem i numbers with
                | Some(bits, shift) -> (bits * 0x1E3779B97F4A7C15L) >>> int (shift % 64uy)
                | None -> 0L

            let value = Array.init (int length * 41 % 3_000) byte

            let row =
                Row(
                    ReadOnlyMemory<byte> key,
                    ReadOnlyMemory<byte> value,
                    number 0,
                    number 1,
                    number 2,
                    number 3,
                    number 4,
                    isTombstone
                )

            row, writer.Add row
    ]

    for row, packed in packed do
        Assert.Equal(facts row, facts (packed.Read()))
        Assert.Equal(row.IsTombstone, packed.IsTombstone)
        Assert.Equal((row.ModRevision, row.SubRevision), (packed.ModRevision, packed.SubRevision))

[<Fact>]
let ``a compaction frees pages that keep only a few rows`` () =
    let store = TestStore()
    let value = String('v', 200)

    for i in 1..20_000 do
        store.Put((if i % 20 = 0 then $"kept{i}" else $"k{i % 7}"), value) |> ignore

    let before = store.State
    let oldHash = before.StateHash()
    store.Compact before.Revision
    let hash = store.State.StateHash()
    store.Sweep()

    let bytes = pagesOf store.State |> Seq.sumBy _.Bytes.Length
    Assert.Equal(1_007L, store.State.RowCount)
    Assert.InRange(int64 bytes, 200_000L, 2L * store.State.MemoryBytes)
    Assert.Equal(hash, store.State.StateHash())
    Assert.Equal(oldHash, before.StateHash())

    Assert.Equal(
        pagesOf store.State |> Seq.sumBy (fun page -> int64 page.LiveBytes),
        store.State.Data.Space.Pages.RowBytes
    )

[<Fact>]
let ``a large value has a page of its own, and counts as memory only by its row`` () =
    let store = TestStore()
    store.Put("a", "small") |> ignore
    store.Put("b", String('v', DiskValue.LargeBytes)) |> ignore
    store.Put("c", "small") |> ignore

    let large = pagesOf store.State |> Seq.filter (fun page -> not page.Value.IsEmpty)

    Assert.InRange((Seq.exactlyOne large).Bytes.Length, 1, 32)
    Assert.Equal(3L * (RowBytes.MemoryOverhead + 1L) + 10L, store.State.MemoryBytes)

[<Fact>]
let ``states with the same origin do not overwrite each other's rows`` () =
    let store = TestStore()

    for i in 1..1_000 do
        store.Put($"k{i}", "origin") |> ignore

    let origin = store.State

    let continued (name: string) =
        let mutable state = origin

        for i in 1..1_000 do
            let data = CommandCodec.Encode(1UL, Command.Put(Ask.put $"k{i}" name))

            let entry =
                Entry(
                    state.AppliedIndex + 1UL<index>,
                    3UL<term>,
                    EntryKind.Normal,
                    ReadOnlyMemory data
                )

            state <- StoreMachine.Apply(state, [| entry |], List<Outcome>())

        name, state

    let forks = [ for name in [ "a"; "bb"; "ccc" ] -> Task.Run(fun () -> continued name) ]

    for name, state in ("origin", origin) :: List.map (fun (fork: Task<_>) -> fork.Result) forks do
        for i in 1..1_000 do
            Assert.Equal(name, Text.ofBytes (state.Get(Text.bytes $"k{i}", 0L)).Value)

[<Fact>]
let ``keys with the same hash in one leaf are told apart`` () =
    let store = TestStore()

    let keys =
        Seq.init 200_000 (fun i -> $"k{i}")
        |> Seq.groupBy (fun key -> KeyEntry.HashOf(KeySlice.Of(Text.bytes key)))
        |> Seq.map (snd >> List.ofSeq)
        |> Seq.find (fun keys -> keys.Length >= 3)

    for key in keys.Tail @ keys.Tail do
        store.Put(key, key) |> ignore

    Assert.Null(store.State.Get(Text.bytes keys.Head, 0L))

    for key in keys.Tail do
        let row = store.State.Get(Text.bytes key, 0L)
        Assert.Equal((key, 2L), (Text.ofBytes row.Value, row.Version))

[<Property(MaxTest = 10)>]
[<Trait("Tier", "extended")>]
let ``defragmenting moves the arrays of versions, and changes nothing else`` (seed: int) =
    let random = Random seed
    let plain, store = TestStore(), TestStore()
    let defragmenter = Defragmenter()

    let change (key: string) =
        let command =
            match random.Next 200 with
            | 0 -> Command.Compact(plain.State.Revision)
            | n when n < 30 -> Command.DeleteRange(Ask.delete key "")
            | _ -> Command.Put(Ask.put key "v")

        Assert.Equal(Real.outcome (plain.Do command), Real.outcome (store.Do command))

    for _ in 1..4_000 do
        change $"k{random.Next(if random.Next 3 = 0 then 2 else 2_000)}"
        store.State <- defragmenter.Step(StoreMachine.CompactSlice(store.State, 2))

    Assert.Equal<byte[][]>(Snapshot.blocks plain.State, Snapshot.blocks store.State)
    Assert.Equal(plain.State.HashKv 0L, store.State.HashKv 0L)

    let holder (state: StoreState) =
        let mutable entry = Unchecked.defaultof<KeyEntry>
        Assert.True(state.Data.Space.Keys.TryFind(KeySlice "twice"B, &entry))
        Assert.IsType<RowRef[]> entry.Holder

    store.Put("twice", "1") |> ignore
    store.Put("twice", "2") |> ignore
    let copy = Defragmenter().Step store.State

    Assert.NotSame(holder store.State, holder copy)
    Assert.Equal(store.State.StateHash(), copy.StateHash())
