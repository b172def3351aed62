// Tests when the only voter may serve a linearizable read without a quorum check.
namespace Kv.Core.Tests.Raft

open System
open Kv.Core
open Kv.Core.Raft
open Xunit

type ReadAloneTests() =
    [<Fact>]
    member _.``A read waits for an entry that a learner may have applied``() =
        let node = First.leader [ 1 ] [ 2 ]
        First.propose 1 node |> ignore
        Assert.True(node.State.MayReadAlone 1UL<index>)
        First.persist node
        Assert.False(node.State.MayReadAlone 1UL<index>)
        Assert.True(node.State.MayReadAlone 2UL<index>)

    [<Fact>]
    member _.``A read waits for an entry that a removed voter may have applied``() =
        let node = First.leader [ 1; 2 ] []
        Assert.False(node.State.MayReadAlone 1UL<index>)

        let removal =
            ConfigurationChange(ConfigurationOperation.Remove, 2UL<node>, ReadOnlyMemory.Empty)

        node.Step(Input.ConfigurationProposed removal) |> ignore
        First.propose 1 node |> ignore
        First.persist node
        First.accept [ 2 ] node
        Assert.False(node.State.MayReadAlone 2UL<index>)
        Assert.True(node.State.MayReadAlone 3UL<index>)

    [<Fact>]
    member _.``A restarted voter does not read before it leads, because it may have forgotten commits``
        ()
        =
        let state = (First.leader [ 1 ] []).Node
        let mark = SnapshotMark(state.Commit, state.Term, state.Membership.Configuration)

        Assert.False(
            RaftMachine.Restore(state.Options, state.Durability.Saved, mark, [||]).MayReadAlone
                state.Commit
        )

    [<Fact>]
    member _.``A read waits for the first commit of the term``() =
        let node = First.start [ 1 ] []
        node.Step Input.CampaignRequested |> ignore
        First.persist node
        Assert.Equal(Role.Leader, node.Status.Role)
        Assert.False(node.State.MayReadAlone 0UL<index>)
