// Tests for configuration entries in the store: Raft's configuration follows the log, and the command inside
// a membership change is applied like any other.
module Kv.Core.Tests.Apply.ConfigurationTests

open System
open System.Collections.Generic
open Xunit
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Mvcc
open Kv.Core.Apply
open Kv.Core.Tests.Reference

let private change
    (store: TestStore)
    (operation: ConfigurationOperation)
    (node: NodeId)
    (command: Command voption)
    =
    let context =
        match command with
        | ValueSome command -> CommandCodec.Encode(77UL, command)
        | ValueNone -> [||]

    let data =
        ConfigurationCodec.Encode(
            ConfigurationChange(operation, node, ReadOnlyMemory<byte> context)
        )

    store.ApplyEntry(EntryKind.Configuration, data) |> List.exactlyOne

let private learner id =
    Member(id, "", [| "http://m" + id.ToString() |], [||], true)

[<Fact>]
let ``a change and its command are applied together`` () =
    let store = TestStore()
    let added = Command.MemberAdd(learner 9UL<node>)

    let outcome =
        change store ConfigurationOperation.AddLearner 9UL<node> (ValueSome added)

    Assert.Equal(StoreError.None, outcome.Error)
    Assert.Equal(77UL, outcome.RequestId)
    Assert.Equal<NodeId[]>([| 9UL<node> |], store.State.Configuration.Learners)
    Assert.Equal(2, store.State.Members.Count)
    let promoted = Command.MemberPromote 9UL<node>

    change store ConfigurationOperation.AddVoter 9UL<node> (ValueSome promoted)
    |> ignore

    Assert.Equal<NodeId[]>([| 7UL<node>; 9UL<node> |], store.State.Mark.Configuration.Voters)
    Assert.Empty store.State.Configuration.Learners

    change store ConfigurationOperation.Remove 7UL<node> (ValueSome(Command.MemberRemove 7UL<node>))
    |> ignore

    Assert.Equal<NodeId[]>([| 9UL<node> |], store.State.Configuration.Voters)
    Assert.Equal<NodeId list>([ 7UL<node> ], List.ofSeq store.State.RemovedMembers)

[<Fact>]
let ``the configuration follows the log even if the command with it fails`` () =
    let store = TestStore()
    let unknown = Command.MemberPromote 9UL<node>

    let outcome =
        change store ConfigurationOperation.AddVoter 9UL<node> (ValueSome unknown)

    Assert.Equal(StoreError.MemberNotFound, outcome.Error)
    Assert.Equal<NodeId[]>([| 7UL<node>; 9UL<node> |], store.State.Configuration.Voters)

[<Fact>]
let ``a change in an unknown format is not skipped`` () =
    Assert.Throws<UnknownCommandException>(fun () ->
        TestStore().ApplyEntry(EntryKind.Configuration, [| 200uy; 1uy |]) |> ignore)
    |> ignore

[<Fact>]
let ``members start as voters or learners`` () =
    let state =
        StoreState.Create(1UL, Array.append TestStore.Members [| learner 3UL<node> |])

    Assert.Equal<NodeId[]>([| 7UL<node> |], state.Configuration.Voters)
    Assert.Equal<NodeId[]>([| 3UL<node> |], state.Configuration.Learners)

[<Fact>]
let ``an empty entry has no outcome but is applied, and a gap is a broken invariant`` () =
    let store = TestStore()
    Assert.Empty(store.ApplyEntry(EntryKind.Normal, [||]))
    Assert.Equal(1UL<index>, store.State.AppliedIndex)
    Assert.Equal(3UL<term>, store.State.AppliedTerm)
    let gap = [| Entry(3UL<index>, 3UL<term>, EntryKind.Normal, ReadOnlyMemory<byte>.Empty) |]

    Assert.Throws<InvariantException>(fun () ->
        StoreMachine.Apply(store.State, gap, List<Outcome>()) |> ignore)
    |> ignore

    Assert.Same(store.State, StoreMachine.Apply(store.State, [||], List<Outcome>()))
