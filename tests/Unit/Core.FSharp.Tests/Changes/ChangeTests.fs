// Changes of many keys, and the ids that make them safe to repeat.
module Kv.Core.Tests.Changes.ChangeTests

open System
open Xunit
open Kv.Core
open Kv.Core.Mvcc
open Kv.Core.Changes
open Kv.Core.Apply
open Kv.Core.Tests.Reference

let private enabled () =
    let store = TestStore()
    store.Run Command.EnableChanges
    store

let private idOf (number: int) =
    Guid(number, 1s, 2s, Array.zeroCreate<byte> 8)

let private put (key: string) = Operation.Put(Ask.put key "v")

let private change (id: Guid) (after: Revision) guards counts success failure =
    Command.Change(ChangeRequest(Ask.txn guards success failure, Array.ofList counts, id, after))

let private write (id: Guid) (after: Revision) (key: string) = change id after [] [] [ put key ] []

[<Fact>]
let ``a change of many keys is one revision`` () =
    let store = enabled ()
    store.Put("old", "v") |> ignore

    let writes =
        Operation.Delete(Ask.delete "old" "") :: [ for i in 1..1_000 -> put $"k{i}" ]

    let reply = store.Get<ChangeReply>(change Guid.Empty 0L [] [] writes [])
    Assert.Equal((3L, 1_000, 1), (reply.Revision, reply.Puts, reply.Deletes))
    Assert.Equal((3L, 1_000L), (store.State.Revision, store.State.KeyCount))

[<Fact>]
let ``a count notices a deleted key and selects the failure branch`` () =
    let store = enabled ()
    store.Put("a/1", "v") |> ignore
    store.Put("a/2", "v") |> ignore

    let guarded (count: int64) =
        let counts = [ KeyCount(Text.bytes "a/", Text.bytes "a0", count) ]
        change Guid.Empty 0L [] counts [ put "b" ] [ Operation.Range(Ask.range "a/1" "") ]

    store.Delete("a/2", "") |> ignore
    let failed = store.Get<TxnReply>(guarded 2L)
    Assert.False failed.Succeeded
    Assert.Equal(1L, (Assert.Single failed.Replies :?> RangeReply).Count)
    Assert.Equal(4L, store.State.Revision)
    Assert.Equal(5L, store.Get<ChangeReply>(guarded 1L).Revision)

[<Fact>]
let ``a missing lease in the last put leaves all keys unchanged`` () =
    let writes = [ put "a"; Operation.Put(Ask.leased "b" "v" 7L) ]
    Assert.Equal(StoreError.LeaseNotFound, enabled().Fail(change (idOf 1) 0L [] [] writes []))

[<Fact>]
let ``a repeated change reports its first revision whatever has happened since`` () =
    let store = enabled ()
    let absent = Ask.number "a" CompareTarget.Version CompareResult.Equal 0L
    let create = change (idOf 1) 1L [ absent ] [] [ put "a" ] []
    Assert.Equal(2L, store.Get<ChangeReply>(create).Revision)
    store.Put("a", "later") |> ignore
    store.Compact 3L
    store.Run(Command.AlarmRaise(7UL<node>, AlarmKind.NoSpace))

    let restored = TestStore(Snapshot.read (Snapshot.blocks store.State))
    Assert.Equal(store.State.StateHash(), restored.State.StateHash())
    Assert.Equal(2L, restored.Get<ChangeReply>(create).Revision)
    Assert.Equal(3L, restored.State.Revision)
    Assert.Equal(StoreError.NoSpace, restored.Fail(write (idOf 2) 0L "b"))

[<Fact>]
let ``a change whose id may have been dropped is refused`` () =
    let original = enabled ()

    for number in 1..4_097 do
        original.Get<ChangeReply>(write (idOf number) 0L "a") |> ignore

    let store = TestStore(Snapshot.read (Snapshot.blocks original.State))
    Assert.Equal(StoreError.OutcomeForgotten, store.Fail(write (idOf 1) 1L "a"))
    Assert.Equal(3L, store.Get<ChangeReply>(write (idOf 2) 1L "a").Revision)
    Assert.Equal(4_099L, store.Get<ChangeReply>(write (idOf 5_000) 2L "a").Revision)
    Assert.Equal(4_100L, store.Get<ChangeReply>(write (idOf 5_001) 0L "a").Revision)

[<Fact>]
let ``a snapshot has no blocks of changes until they are enabled`` () =
    let store = TestStore()
    store.Put("a", "v") |> ignore
    Assert.False(store.State.IsRecorded(Command.Put(Ask.put "a" "v")))
    Assert.Equal(StoreError.Malformed, store.Fail(write (idOf 1) 0L "a"))

    let kinds () =
        Snapshot.blocks store.State |> Array.map Array.head

    Assert.Equal<byte[]>([| 1uy; 2uy; 4uy; 5uy |], kinds ())
    store.Run Command.EnableChanges
    Assert.Equal<byte[]>([| 1uy; 2uy; 4uy; 70uy; 5uy |], kinds ())

[<Fact>]
let ``a pending change does not delay the renewal of leases`` () =
    let bytes = CommandCodec.Encode(1UL, write (idOf 1) 0L "a")
    Assert.False(CommandCodec.MayChangeLeases(ReadOnlyMemory bytes))
