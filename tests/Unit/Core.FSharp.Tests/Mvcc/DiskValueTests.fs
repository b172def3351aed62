// A state must not change when its values move to files.
module Kv.Core.Tests.Mvcc.DiskValueTests

open System
open System.Collections.Generic
open System.Runtime.CompilerServices
open Xunit
open Kv.Core
open Kv.Core.Mvcc
open Kv.Core.Apply
open Kv.Core.Tests.Reference

let private rows (state: StoreState) : Row list =
    let rows = List<Row>()
    state.ReadRows(null, Int32.MaxValue, rows)
    List.ofSeq rows

let private moveAll (file: MemoryFile) (store: TestStore) =
    let moved = [|
        for row in rows store.State do
            if not row.IsTombstone then
                row.MovedTo(file.Add row.Value.Span)
    |]

    store.State <- StoreMachine.MoveValues(store.State, moved)

let private filled (seed: int) : TestStore =
    let random = Random seed
    let store = TestStore()

    for i in 1..200 do
        let key = $"k{random.Next 20}"

        if random.Next 5 = 0 then
            store.Delete(key, "") |> ignore
        else
            store.Put(key, String('v', random.Next 6) + string (random.Next 30)) |> ignore

        if i = 120 then
            store.Compact(store.State.Revision - 40L)

    store

[<Fact>]
let ``hashes, snapshots and reads are the same`` () =
    for seed in 1..20 do
        let store = filled seed

        let facts () =
            let state = store.State
            let hashes = [ for at in state.CompactRevision .. state.Revision -> state.HashKv at ]
            let values = [ for row in rows state -> Text.ofBytes row.Value ]
            let byValue = Ask.range "k" "l"
            byValue.SortTarget <- SortTarget.Value
            byValue.SortOrder <- SortOrder.Descend
            hashes, values, store.Keys byValue, state.StateHash(), Snapshot.blocks state

        let before = facts ()
        moveAll (MemoryFile()) store
        Assert.All(rows store.State, fun row -> Assert.Equal(row.IsTombstone, isNull row.Place))
        Assert.Equal(before, facts ())

[<MethodImpl(MethodImplOptions.NoInlining)>]
let private moveTwice (store: TestStore) : WeakReference =
    let first = MemoryFile()
    moveAll first store
    moveAll (MemoryFile()) store
    WeakReference first

[<Fact>]
let ``a state does not keep a file whose values have moved`` () =
    let store = TestStore()

    for i in 1..5_000 do
        store.Put($"k{i % 2_000}", string i) |> ignore

    let file = moveTwice store
    GC.Collect()

    Assert.False file.IsAlive

    Assert.Equal(
        rows store.State |> List.sumBy (fun row -> int64 row.ValueLength),
        store.State.DiskBytes
    )

    Assert.Equal("5000", Text.ofBytes (store.State.Get(Text.bytes "k1000", 0L)).Value)

[<Fact>]
let ``a value that is removed while it is copied stays removed`` () =
    let store = TestStore()
    store.Put("a", "old") |> ignore

    let copied = [|
        for row in rows store.State -> row.MovedTo(MemoryFile().Add row.Value.Span)
    |]

    store.Put("a", "new") |> ignore
    store.Compact store.State.Revision
    store.Sweep()

    let state = StoreMachine.MoveValues(store.State, copied)

    Assert.Equal<string list>([ "new" ], [ for row in rows state -> Text.ofBytes row.Value ])
    Assert.Equal(1L, state.RowCount)

[<Fact>]
let ``comparisons read a value only if the checksum cannot decide`` () =
    let store = TestStore()
    store.Put("a", "value") |> ignore
    let file = MemoryFile()
    moveAll file store

    let holds result value =
        (store.Txn [ Ask.value "a" result value ] [] []).Succeeded

    Assert.False(holds CompareResult.Equal "other")
    Assert.False(holds CompareResult.Equal "longer value")
    Assert.True(holds CompareResult.NotEqual "other")
    Assert.Equal(0, file.Reads)
    Assert.True(holds CompareResult.Equal "value")
    Assert.False(holds CompareResult.NotEqual "value")
    Assert.True(holds CompareResult.Greater "valu")
    Assert.Equal(3, file.Reads)

[<Fact>]
let ``values that are too large to keep in memory are still sorted by all of their bytes`` () =
    let store = TestStore()
    let start = String('v', 700_000)

    for i in 0..99 do
        store.Put($"k%02d{i}", start + $"%02d{i * 37 % 100}") |> ignore

    moveAll (MemoryFile()) store
    let byValue = Ask.range "k" "l"
    byValue.SortTarget <- SortTarget.Value
    byValue.SortOrder <- SortOrder.Ascend

    Assert.Equal<string list>(
        [ for i in List.sortBy (fun i -> i * 37 % 100) [ 0..99 ] -> $"k%02d{i}" ],
        store.Keys byValue
    )

[<Fact>]
let ``a put that keeps the value does not read it`` () =
    let store = TestStore()
    store.Put("a", "value") |> ignore
    let file = MemoryFile()
    moveAll file store
    let request = PutRequest(Text.bytes "a", Text.bytes "", 0L)
    request.IgnoreValue <- true
    store.Get<PutReply>(Command.Put request) |> ignore

    Assert.Equal(0, file.Reads)
    Assert.Equal("value", Text.ofBytes (store.State.Get(Text.bytes "a", 0L)).Value)

[<Fact>]
let ``large values of a snapshot go to files`` () =
    let store = filled 7
    let file = MemoryFile()
    let reader = SnapshotReader(3, null, null)

    for block in Snapshot.blocks store.State do
        Assert.True(reader.ReadBlock(ReadOnlyMemory<byte> block))

        while reader.Unplaced.IsSome do
            Assert.True(reader.Place(file.Add reader.Unplaced.Value.Bytes.Span))

    let state = reader.Complete()
    Assert.All(rows state, fun row -> Assert.Equal(row.ValueLength < 3, isNull row.Place))
    Assert.Equal(store.State.StateHash(), state.StateHash())

[<Fact>]
let ``a receiver takes the values that it has from its own state`` () =
    let long (i: int) =
        String('v', DiskValue.LargeBytes) + string i

    let filledUpTo (count: int) =
        let store = TestStore()

        for i in 1..count do
            store.Put($"k{i % 30}", long i) |> ignore

        store

    let read (known: StoreState) (blocks: byte[][]) =
        let reader = SnapshotReader(Int32.MaxValue, known, null)

        let areRead =
            blocks
            |> Array.forall (fun block -> reader.ReadBlock(ReadOnlyMemory<byte> block))

        if areRead then reader.Complete() else null

    let behind, ahead = (filledUpTo 100).State, (filledUpTo 110).State
    let known = KnownValues(behind.Revision, null)
    let blocks = Snapshot.written (SnapshotWriter(ahead, null, known))

    let received = read behind blocks

    Assert.Equal(ahead.StateHash(), received.StateHash())
    Assert.InRange(Array.sumBy Array.length blocks, 10_000, 20_000)
    // Both states share the memory of a large value.
    Assert.True(behind.FindRow(50L, 0L).Value.Equals(received.FindRow(50L, 0L).Value))
    // A value is missing, or another one.
    Assert.Null(read (filledUpTo 99).State blocks)
    let other = TestStore()

    for i in 1..100 do
        other.Put($"k{i % 30}", long (i + 1)) |> ignore

    Assert.Null(read other.State blocks)

[<Fact>]
let ``sorting gives the same order for values in files, with any limit`` () =
    for seed in 1..100 do
        let random, store = Random seed, TestStore()

        for i in 0 .. random.Next 40 do
            let parts = [
                for _ in 0 .. random.Next 4 -> String("ab"[random.Next 2], 64 + random.Next 2)
            ]

            store.Put($"k{i}", String.concat "" parts) |> ignore

        let byValue = Ask.range "k" "l"
        byValue.SortTarget <- SortTarget.Value
        byValue.SortOrder <- enum (random.Next 3)
        byValue.Limit <- random.Next 30
        let expected = store.Keys byValue, (store.Range byValue).More
        moveAll (MemoryFile()) store
        Assert.Equal(expected, (store.Keys byValue, (store.Range byValue).More))

let private entriesAfter (state: StoreState) (commands: Command list) : Raft.Entry[] = [|
    for i, command in List.indexed commands do
        let index = state.AppliedIndex + uint64 (i + 1) * 1UL<index>
        let data = CommandCodec.Encode(1UL, command)
        Raft.Entry(index, 3UL<term>, Raft.EntryKind.Normal, ReadOnlyMemory<byte> data)
|]

[<Fact>]
let ``a batch that writes the keys that it compares has the same result with values in files`` () =
    for seed in 1..300 do
        let random, store = Random seed, TestStore()
        let key () = $"k{random.Next 5}"
        let value () = $"v{random.Next 3}"

        let rec txn (depth: int) : TxnRequest =
            let rangeEnd = Text.bytes (if random.Next 4 = 0 then "l" else "")

            let guard =
                Compare(
                    enum (random.Next 4),
                    CompareTarget.Value,
                    Text.bytes (key ()),
                    rangeEnd,
                    0L,
                    Text.bytes (value ())
                )

            Ask.txn [ guard ] [ operation depth ] [ operation depth ]

        and operation (depth: int) : Operation =
            match random.Next(if depth < 2 then 4 else 3) with
            | 0 -> Operation.Put(Ask.put (key ()) (value ()))
            | 1 ->
                Operation.Put(
                    PutRequest(Text.bytes (key ()), Text.bytes "", 0L, IgnoreValue = true)
                )
            | 2 -> Operation.Delete(Ask.delete (key ()) "")
            | _ -> Operation.Txn(txn (depth + 1))

        for i in 0..4 do
            store.Put($"k{i}", value ()) |> ignore

        let entries = entriesAfter store.State [ for _ in 1..8 -> Command.Txn(txn 0) ]
        let expected = StoreMachine.Apply(store.State, entries, List())
        moveAll (MemoryFile()) store

        Assert.Equal(
            expected.StateHash(),
            (applyWithValues store.State entries (List())).StateHash()
        )

[<Fact>]
let ``a value that is not provided stops only a batch that depends on it`` () =
    let store = TestStore()
    store.Put("a", "value") |> ignore
    moveAll (MemoryFile()) store

    let guarded =
        Command.Txn(Ask.txn [ Ask.value "a" CompareResult.Equal "value" ] [] [])

    let apply (commands: Command list) =
        let batch = StoreMachine.Prepare(store.State, entriesAfter store.State commands)
        Assert.Equal(2L, (Seq.exactlyOne batch.Values.Needs).Row.ModRevision)
        StoreMachine.Apply(batch, List())

    Assert.Equal(3L, (apply [ Command.Put(Ask.put "a" "new"); guarded ]).Revision)

    let missing =
        Assert.Throws<MissingValueException>(fun () -> apply [ guarded ] |> ignore)

    Assert.Equal(2L, missing.Row.ModRevision)
