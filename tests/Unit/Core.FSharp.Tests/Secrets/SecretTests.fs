// Which writes may touch a secret, and which of its versions remain.
module Kv.Core.Tests.Secrets.SecretTests

open System
open System.Collections.Generic
open Xunit
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Mvcc
open Kv.Core.Auth
open Kv.Core.Changes
open Kv.Core.Secrets
open Kv.Core.Apply
open Kv.Core.Rules
open Kv.Core.Tests.Reference
open Kv.Core.Tests.Secrets.SecretSetup

[<Theory>]
[<InlineData("kv-secret:00112233445566778899aabbccddeeff", true)>]
[<InlineData("kv-secret:00112233445566778899AABBCCDDEEFF", false)>]
[<InlineData("kv-secret:00112233445566778899aabbccddeef", false)>]
[<InlineData("kv-secret:00112233445566778899aabbccddeeff0", false)>]
[<InlineData("kv-public:00112233445566778899aabbccddeeff", false)>]
let ``a reference has exactly one spelling`` (value: string) (isReference: bool) =
    Assert.Equal(isReference, SecretReference.IdIn(Text.bytes(value).Span) <> Guid.Empty)

[<Fact>]
let ``a plain value for a secret is refused in every kind of write`` () =
    let plain = Operation.Put(Ask.put "a" "plain")

    for command in
        [
            Command.Put(Ask.put "a" "plain")
            Command.Txn(Ask.txn [] [ plain ] [])
            Command.Txn(Ask.txn [] [] [ plain ])
            Command.Txn(Ask.txn [] [ Operation.Txn(Ask.txn [] [] [ plain ]) ] [])
            Command.Change(ChangeRequest(Ask.txn [] [ plain ] [], [||], Guid.Empty, 0L))
        ] do
        let store = rotated ()
        let struct (error, key) = store.State.CheckSecrets(Caller.Nobody, command)
        Assert.Equal((StoreError.IsSecret, "a"), (error, Text.ofBytes key))
        Assert.Equal(StoreError.IsSecret, store.Fail command)

[<Fact>]
let ``a secret can be compared with a reference, but not with a plain value`` () =
    let store = rotated ()

    let comparing (value: string) =
        Ask.txn [ Ask.value "a" CompareResult.Equal value ] [] []

    let nested = Ask.txn [] [] [ Operation.Txn(comparing "plain") ]
    Assert.Equal(StoreError.IsSecret, store.Fail(Command.Txn(comparing "plain")))
    Assert.Equal(StoreError.IsSecret, store.Fail(Command.Txn nested))
    Assert.True(store.Get<TxnReply>(Command.Txn(comparing (referenceOf 2))).Succeeded)
    Assert.False(store.Get<TxnReply>(Command.Txn(comparing "")).Succeeded)
    store.Delete("a", "") |> ignore
    Assert.False(store.Get<TxnReply>(Command.Txn(comparing "plain")).Succeeded)

[<Theory>]
[<InlineData("a", "b", true)>]
[<InlineData("\000", "\000", true)>]
[<InlineData("0", "a", false)>]
[<InlineData("b", "\000", false)>]
let ``a member refuses to compare a range that has a secret with a plain value``
    key
    rangeEnd
    isRefused
    =
    let state = rotated().State
    let first, last = Text.bytes key, Text.bytes rangeEnd

    let compare =
        Compare(CompareResult.Equal, CompareTarget.Value, first, last, 0L, Text.bytes "plain")

    let command = Command.Txn(Ask.txn [ compare ] [] [])
    let struct (error, _) = state.CheckSecrets(Caller.Nobody, command)
    Assert.Equal(isRefused, state.TouchesSecrets command && error = StoreError.IsSecret)

[<Fact>]
let ``a batch of puts sees a secret that an earlier put of the batch has written`` () =
    let store = rotated ()
    let plain (key: string) = Command.Put(Ask.put key "plain")
    let commands = [ plain "b"; add "b" 3 7UL; set "b" 3; plain "c"; plain "b" ]

    let entries = [|
        for i, command in List.indexed commands do
            let index = store.State.AppliedIndex + uint64 (i + 1) * 1UL<index>
            let data = ReadOnlyMemory(CommandCodec.Encode(1UL, command))
            Entry(index, 3UL<term>, EntryKind.Normal, data)
    |]

    let outcomes = List<Outcome>()
    StoreMachine.Apply(store.State, entries, outcomes) |> ignore
    let errors = [ for outcome in outcomes -> outcome.Error ]
    Assert.Equal<StoreError>(List.replicate 4 StoreError.None @ [ StoreError.IsSecret ], errors)

[<Fact>]
let ``a removed secret can become a plain key`` () =
    let store = rotated ()
    store.Delete("a", "") |> ignore
    Assert.Equal(5L, store.Put("a", "plain").Revision)

[<Fact>]
let ``a cluster without secrets applies a reference like any other value`` () =
    let store = TestStore()
    let struct (error, _) = store.State.CheckSecrets(Caller.Nobody, set "a" 1)
    Assert.Equal(StoreError.SecretUnavailable, error)
    Assert.Equal(2L, store.Get<PutReply>(set "a" 1).Revision)

[<Fact>]
let ``a user who may write a secret can return it to an earlier version`` () =
    Assert.Equal(StoreError.None, asAnna (rotated ()) PermissionKind.Write (set "a" 1))

[<Fact>]
let ``only the current version of a readable secret can be copied`` () =
    let copy kind number =
        asAnna (rotated ()) kind (set "b" number)

    Assert.Equal(StoreError.None, copy PermissionKind.Read 2)
    Assert.Equal(StoreError.SecretUnavailable, copy PermissionKind.Write 2)
    Assert.Equal(StoreError.SecretUnavailable, copy PermissionKind.ReadWrite 1)
    Assert.Equal(StoreError.SecretUnavailable, copy PermissionKind.ReadWrite 9)

[<Fact>]
let ``a compaction keeps exactly the versions that the history still has`` () =
    let store = rotated ()
    store.Run(add "a" 3 7UL)
    store.Compact 2L
    Assert.Equal<int>([ 1; 2; 3 ], versionsIn store)
    store.Compact 3L
    Assert.Equal<int>([ 2; 3 ], versionsIn store)

    // The key never got version 3.
    store.Put("other", "v") |> ignore
    store.Compact 4L
    Assert.Equal<int>([ 2 ], versionsIn store)
    store.Compact(store.Delete("a", "").Revision)
    Assert.Equal(0L, store.State.Secrets.Bytes)

[<Fact>]
let ``earlier versions count toward the budget of the history`` () =
    let store = rotated ()
    Assert.Equal(0L, HistoryBudget.RevisionToFit(store.State, 2_000L))
    Assert.Equal(3L, HistoryBudget.RevisionToFit(store.State, 1_000L))

[<Fact>]
let ``a new data key refuses the old one and revives no destroyed version`` () =
    let store = rotated ()
    store.Run(Command.Secret(SecretChange.UseKey 8UL))
    Assert.Equal<uint64>([ 7UL; 8UL ], store.State.Secrets.NeededKeys)
    Assert.Equal(StoreError.DataKeyChanged, store.Fail(add "a" 3 7UL))
    store.Get<ClearReply>(clear "a" "") |> ignore
    store.Run(Command.Secret(SecretChange.Encrypt [| version 1 8UL; version 2 8UL |]))
    Assert.Equal<int>([ 2 ], versionsIn store)
    Assert.Equal<uint64>([ 8UL ], store.State.Secrets.NeededKeys)
    Assert.Equal(3L, store.State.Revision)

[<Fact>]
let ``a restore without the data key keeps the secrets without their values`` () =
    let store = TestStore(rotated().State.WithoutDataKeys [| 7UL |])
    Assert.Empty store.State.Secrets.NeededKeys
    Assert.Empty(store.State.Secrets.Find(idOf 2).Cipher)
    Assert.Equal(StoreError.IsSecret, store.Fail(Command.Put(Ask.put "a" "plain")))

[<Fact>]
let ``a snapshot has all versions with their holders`` () =
    let store = rotated ()

    // These take several blocks.
    for number in 10..200 do
        write store $"k{number}" number

    store.Get<PutReply>(set "b" 2) |> ignore
    let loaded = TestStore(Snapshot.read (Snapshot.blocks store.State))
    Assert.Equal(store.State.StateHash(), loaded.State.StateHash())
    Assert.Equal(store.State.Secrets.Bytes, loaded.State.Secrets.Bytes)
    loaded.Get<PutReply>(set "a" 1) |> ignore

[<Fact>]
let ``a member drops entries whose data key it lacks`` () =
    let admits (command: Command) =
        let data = ReadOnlyMemory(CommandCodec.Encode(1UL, command))
        let entries = [| Entry(2UL<index>, 1UL<term>, EntryKind.Normal, data) |]

        [
            for body in
                [
                    MessageBody.Append(1UL<index>, 1UL<term>, entries, 1UL<index>)
                    MessageBody.Propose(EntryKind.Normal, [| data |], [||])
                ] do
                let message = Message(1UL<node>, 2UL<node>, 1UL<term>, body)
                DataKeyRules.Admits(message, (fun id -> id = 7UL))
        ]

    for command in [ add "a" 1 7UL; clear "a" ""; set "a" 1 ] do
        Assert.Equal<bool>([ true; true ], admits command)

    for command in [ add "a" 1 8UL; Command.Secret(SecretChange.UseKey 8UL) ] do
        Assert.Equal<bool>([ false; false ], admits command)

/// Comparing two maps allocates for each entry, so the allocations show quadratic work without a clock.
[<Fact>]
let ``versions of one secret cost about as much as separate secrets`` () =
    let allocatedFor (keyOf: int -> string) =
        let before = GC.GetAllocatedBytesForCurrentThread()
        let store = rotated ()

        for number in 10..2_000 do
            store.Run(add (keyOf number) number 7UL)

        let loaded = TestStore(Snapshot.read (Snapshot.blocks store.State))
        loaded.Compact(loaded.Put("other", "1").Revision)
        Assert.Single loaded.State.Secrets.Versions |> ignore
        GC.GetAllocatedBytesForCurrentThread() - before

    let separate = allocatedFor (fun number -> $"k{number}")
    Assert.InRange(allocatedFor (fun _ -> "k"), 0L, 2L * separate)
