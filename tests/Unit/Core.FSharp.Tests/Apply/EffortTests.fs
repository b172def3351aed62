// Tests which reads and entries count as brief.
module Kv.Core.Tests.Apply.EffortTests

open System
open Xunit
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Mvcc
open Kv.Core.Apply
open Kv.Core.Tests.Reference

/// A store with 256 keys that start with "a", and 257 that start with "b".
let private state =
    let store = TestStore()

    for i in 1..513 do
        store.Put((if i <= 256 then "a" else "b") + string i, "") |> ignore

    store.State

let private oldest (key: string) (rangeEnd: string) =
    let request = Ask.range key rangeEnd
    request.SortTarget <- SortTarget.Create
    request.SortOrder <- SortOrder.Ascend
    request.Limit <- 1L
    request

let private isBrief (command: Command) : bool =
    let data = ReadOnlyMemory<byte>(CommandCodec.Encode(1UL, command))
    Effort.IsBrief(state, Entry(1UL<index>, 1UL<term>, EntryKind.Normal, data))

let private isBriefTxn guards operations =
    isBrief (Command.Txn(Ask.txn guards [] operations))

let private put = Operation.Put(Ask.put "a" "")

[<Fact>]
let ``a read of one key or of the first of few keys is brief`` () =
    Assert.True(Effort.IsBrief(state, Ask.range "b300" ""))
    Assert.True(Effort.IsBrief(state, oldest "a" "b"))
    Assert.False(Effort.IsBrief(state, oldest "b" "c"))
    Assert.False(Effort.IsBrief(state, Ask.range "a" "b"))

[<Fact>]
let ``a read that visits the history or sorts values is not brief`` () =
    let past, byValue = oldest "a" "b", oldest "a" "b"
    past.Revision <- 2L
    byValue.SortTarget <- SortTarget.Value
    Assert.False(Effort.IsBrief(state, past))
    Assert.False(Effort.IsBrief(state, byValue))

[<Fact>]
let ``the entries that take and release a lock are brief`` () =
    let isNew = Ask.number "a" CompareTarget.Create CompareResult.Equal 0L
    Assert.True(isBriefTxn [ isNew ] [ put; Operation.Range(oldest "a" "b") ])
    Assert.True(isBrief (Command.DeleteRange(Ask.delete "a1" "")))

[<Fact>]
let ``entries whose cost can grow with the store are not brief`` () =
    Assert.False(isBrief (Command.DeleteRange(Ask.delete "a" "b")))
    Assert.False(isBrief (Command.LeaseRevoke 9L))
    Assert.False(isBriefTxn [] [ Operation.Delete(Ask.delete "a" "b") ])
    Assert.False(isBriefTxn [] [ put; Operation.Range(oldest "b" "c") ])
    Assert.False(isBriefTxn [ Ask.value "a" CompareResult.Equal "" ] [ put ])

[<Fact>]
let ``large and nested transactions are not brief`` () =
    Assert.True(isBriefTxn [] (List.replicate 16 put))
    Assert.False(isBriefTxn [] (List.replicate 17 put))
    Assert.False(isBriefTxn [] [ Operation.Put(Ask.put "a" (String('v', 5_000))) ])
    Assert.False(isBriefTxn [] [ Operation.Txn(Ask.txn [] [ put ] []) ])

[<Fact>]
let ``each key of a deletion counts as a change`` () =
    let store = TestStore state
    store.Get<DeleteReply>(Command.DeleteRange(Ask.delete "a" "b")) |> ignore
    Assert.Equal(256, Effort.ChangesAfter(store.State, state.Revision))
    Assert.Equal(0, Effort.ChangesAfter(store.State, store.State.Revision))
