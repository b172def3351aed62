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

/// A file in memory, which counts its reads and can pretend that a read would have to wait.
[<Sealed>]
type private MemoryFile() =
    let content = List<byte>()
    let mutable reads = 0
    member _.Reads = reads
    member val IsCached = true with get, set
    member val Prefetched = List<int64>()
    member val PrefetchedAtFirstRead = 0 with get, set

    member this.Add(value: ReadOnlySpan<byte>) : DiskValue =
        let place = DiskValue(this, int64 content.Count, Crc32C.Append(0u, value))
        content.AddRange(value.ToArray())
        place

    interface IValueFile with
        member _.Number = 1L

        member this.Read(offset, crc, _, _, into) =
            if reads = 0 then
                this.PrefetchedAtFirstRead <- this.Prefetched.Count

            reads <- reads + 1
            content.GetRange(int offset, into.Length).ToArray().CopyTo into
            Assert.Equal(crc, Crc32C.Append(0u, into))

        member this.Prefetch(offset, _) = this.Prefetched.Add offset

        member this.TryRead(offset, crc, into, waits) =
            let isRead = waits || this.IsCached

            if isRead then
                (this :> IValueFile).Read(offset, crc, 0L, 0L, into)

            isRead

    interface IValueStore with
        member this.TryAdd value =
            if value.Length < 3 then null else this.Add value

        member this.Find(_, offset, _, crc) = DiskValue(this, offset, crc)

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
    let reader = SnapshotReader file

    for block in Snapshot.blocks store.State do
        Assert.True(reader.ReadBlock(ReadOnlyMemory<byte> block))

    let state = reader.Complete()
    Assert.All(rows state, fun row -> Assert.Equal(row.ValueLength < 3, isNull row.Place))
    Assert.Equal(store.State.StateHash(), state.StateHash())

[<Fact>]
let ``loading a reply leaves the state as it is`` () =
    let store = TestStore()
    store.Put("a", "value") |> ignore
    let file = MemoryFile(IsCached = false)
    moveAll file store
    let reply = store.Range(Ask.range "a" "")
    Assert.Equal(5L, reply.DiskBytes)
    Assert.Null(reply.Rows[0].Load false)

    let loaded = reply.Map(fun row -> row.Load true) :?> RangeReply

    Assert.Equal(0L, loaded.DiskBytes)
    Assert.Equal("value", Text.ofBytes loaded.Rows[0].Value)
    Assert.NotNull reply.Rows[0].Place
    Assert.Equal(1, file.Reads)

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
        let reader = SnapshotReader(null, known, null)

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

[<Theory>]
[<InlineData(1, 1)>]
[<InlineData(37, 184)>]
let ``a snapshot requests values ahead unless they are consecutive`` (step: int) (expected: int) =
    let store, file = TestStore(), MemoryFile()

    for i in 0..199 do
        store.Put($"k{i * step % 200:D3}", String('v', 4_100)) |> ignore

    moveAll file store

    Snapshot.blocks store.State |> ignore

    // The 16 values of the first block are read immediately.
    Assert.Equal(expected, file.Prefetched.Count)
    Assert.Distinct file.Prefetched

let private withColdValues () : TestStore * MemoryFile =
    let store, file = TestStore(), MemoryFile()

    for key in [ "c"; "b"; "a" ] do
        store.Put(key, $"{key}-value") |> ignore

    moveAll file store
    store, file

[<Fact>]
let ``a batch requests the values that it compares before it reads the first`` () =
    let store, file = withColdValues ()

    let guards = [
        Ask.value "a" CompareResult.Equal "a-value"
        // Another checksum, a missing key and a revision need no value.
        Ask.value "b" CompareResult.Equal "x-value"
        Ask.value "d" CompareResult.Equal "d-value"
        Ask.number "b" CompareTarget.Mod CompareResult.Equal 3L
        Ask.value "c" CompareResult.Greater "c"
    ]

    let entries = [|
        for i, guard in List.indexed guards do
            let data = CommandCodec.Encode(1UL, Command.Txn(Ask.txn [ guard ] [] []))
            let index = store.State.AppliedIndex + uint64 (i + 1) * 1UL<index>
            Raft.Entry(index, 3UL<term>, Raft.EntryKind.Normal, ReadOnlyMemory<byte> data)
    |]

    let outcomes = List<Outcome>()
    StoreMachine.Apply(store.State, entries, outcomes) |> ignore

    Assert.Equal<bool>(
        [ true; false; false; true; true ],
        [ for outcome in outcomes -> (outcome.Reply :?> TxnReply).Succeeded ]
    )

    Assert.Equal<int64>([ 14L; 0L ], file.Prefetched)
    Assert.Equal(2, file.PrefetchedAtFirstRead)

[<Fact>]
let ``sorting requests the values before it reads the first`` () =
    let store, file = withColdValues ()
    let byValue = Ask.range "a" "d"
    byValue.SortTarget <- SortTarget.Value

    store.State.Range byValue |> ignore

    Assert.Equal(3, file.PrefetchedAtFirstRead)
