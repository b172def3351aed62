// Tests members whose log or store makes no progress, and followers behind thin links.
namespace Kv.Core.Tests.Raft

open System
open Kv.Core
open Kv.Core.Raft
open Xunit

/// Member 1, with the stall detection of a real node.
[<RequireQualifiedAccess>]
module internal First =
    let start (voters: int list) (learners: int list) =
        let ids = List.map NodeId >> List.toArray

        let mark =
            SnapshotMark(0UL<index>, 0UL<term>, Configuration(ids voters, ids learners))

        let options = RaftOptions(1UL<node>, 10, 1, 5UL, PreVote = false, StallTicks = 10)
        Alone(RaftMachine.Restore(options, Unchecked.defaultof<HardState>, mark, [||]))

    let persist (node: Alone) =
        node.Step(Input.Persisted node.Node.Durability.Issued) |> ignore

    let apply (node: Alone) =
        node.Step(Input.Applied node.Node.Released) |> ignore

    let propose (bytes: int) (node: Alone) =
        node.Step(Input.Proposed [| ReadOnlyMemory(Array.zeroCreate bytes) |])

    let accept (followers: int list) (node: Alone) =
        for follower in followers do
            node.Receive(follower, 1, MessageBody.AppendAccepted node.Status.LastIndex)
            |> ignore

    /// The leader of term 1, with its first entry applied.
    let leader (voters: int list) (learners: int list) =
        let node = start voters learners
        node.Step Input.CampaignRequested |> ignore
        persist node
        node.Receive(2, 1, MessageBody.VoteResponse true) |> ignore
        persist node
        accept (voters.Tail @ learners) node
        apply node
        Assert.Equal((Role.Leader, 1UL<index>), (node.Status.Role, node.Status.Applied))
        node

type StallTests() =
    /// The members that the leader instructs to campaign during some ticks, while both followers respond.
    let successors (ticks: int) (between: Alone -> unit) (node: Alone) = [
        for _ in 1..ticks do
            for effect in node.Step Input.Tick do
                if effect.EndsWith "TimeoutNow" then
                    yield effect.Split(' ')[1]

            for follower in 2..3 do
                node.Receive(follower, int node.Status.Term, MessageBody.HeartbeatResponse 0UL)
                |> ignore

            between node
    ]

    let reportProgress (follower: int) (node: Alone) =
        node.Receive(follower, 1, MessageBody.HeartbeatResponse BlockedLeader.workingContext)
        |> ignore

    let writing (accepting: int list) =
        let node = First.leader [ 1; 2; 3 ] []
        First.propose 1 node |> ignore
        First.accept accepting node
        node

    let append (entries: int) (bytes: int) (node: Alone) =
        let log = node.Node.Log

        let entry _ =
            Entry(
                log.LastIndex + 1UL<index>,
                1UL<term>,
                EntryKind.Normal,
                ReadOnlyMemory(Array.zeroCreate bytes)
            )

        node.Receive(
            2,
            1,
            MessageBody.Append(log.LastIndex, log.LastTerm, Array.init entries entry, log.LastIndex)
        )
        |> ignore

    let tick (count: int) (node: Alone) =
        for _ in 1..count do
            node.Step Input.Tick |> ignore

    let hungFollower () =
        let node = First.start [ 1; 2; 3 ] []
        append 1 1 node
        tick 100 node
        node

    [<Fact>]
    member _.``A leader whose log hangs hands over, to one follower after another``() =
        let node = writing [ 2; 3 ]
        Assert.Empty(successors 9 ignore node)
        Assert.Equal(Stall.None, node.State.Stall)
        Assert.Equal<string>([ "1->3"; "1->2" ], successors 15 ignore node)
        Assert.Equal((Stall.Log, 24), (node.State.Stall, node.State.StalledTicks))

        Assert.Equal(
            StateFields.show node.State,
            StateFields.show (Recorded.state (Recorded.stateBytes node.State))
        )

    [<Theory>]
    [<InlineData(1, 64, 50)>]
    [<InlineData(2, 8, 20)>]
    [<InlineData(3, 64, 110)>]
    [<InlineData(16, 1, 10)>]
    member _.``Only large entries give a leader more time to write its log``
        (entries: int, mebibytes: int, ticks: int)
        =
        let node = First.leader [ 1; 2; 3 ] []
        let large = ReadOnlyMemory(GC.AllocateUninitializedArray<byte>(mebibytes <<< 20))
        First.propose 1 node |> ignore
        node.Step(Input.Proposed(Array.create entries large)) |> ignore
        First.propose 1 node |> ignore
        First.accept [ 2; 3 ] node
        Assert.Empty(successors (ticks - 1) ignore node)
        Assert.Equal(Stall.None, node.State.Stall)
        Assert.Single(successors 2 ignore node) |> ignore
        Assert.Equal(Stall.Log, node.State.Stall)

    [<Fact>]
    member _.``A large entry gives a leader more time to apply it``() =
        let node = First.leader [ 1; 2; 3 ] []
        First.propose (16 <<< 20) node |> ignore
        First.accept [ 2; 3 ] node
        First.persist node
        Assert.Empty(successors 59 First.persist node)
        Assert.Single(successors 2 First.persist node) |> ignore
        Assert.Equal(Stall.Store, node.State.Stall)

    [<Fact>]
    member _.``A leader whose store hangs hands over after three election timeouts``() =
        let node = writing [ 2; 3 ]
        First.persist node
        Assert.Empty(successors 29 First.persist node)
        Assert.Single(successors 2 First.persist node) |> ignore
        Assert.Equal(Stall.Store, node.State.Stall)

    [<Fact>]
    member _.``A stalled leader stays while the others slowly commit without it``() =
        Assert.Empty(successors 500 (reportProgress 3) (writing [ 2 ]))

    [<Fact>]
    member _.``A stalled leader steps down if a follower that it needs makes no progress``() =
        Assert.Equal<string>([ "1->2" ], successors 30 ignore (writing [ 2 ]))

    [<Fact>]
    member _.``A leader whose entries are lost steps down, rests, and is then more patient``() =
        let node = writing []
        Assert.Empty(successors 19 First.persist node)
        Assert.Single(successors 1 First.persist node) |> ignore
        tick 29 node
        Assert.Equal((Role.Follower, 49), (node.Status.Role, node.State.UncommittedTicks))

        Assert.Equal(
            StateFields.show node.State,
            StateFields.show (Recorded.state (Recorded.stateBytes node.State))
        )

        node.Step Input.CampaignRequested |> ignore
        First.persist node
        node.Receive(2, 2, MessageBody.VoteResponse true) |> ignore
        Assert.Empty(successors 39 First.persist node)
        Assert.Single(successors 1 First.persist node) |> ignore

    [<Fact>]
    member _.``A leader stays while a quorum reports progress, and no longer``() =
        let node = writing []
        First.persist node
        Assert.Empty(successors 500 (reportProgress 2) node)
        Assert.Single(successors 30 ignore node) |> ignore

    [<Fact>]
    member _.``A follower reports progress while it receives or writes, unless its disk hangs``() =
        let node = First.start [ 1; 2; 3 ] []
        append 1 1 node
        Assert.Null(node.State.ProgressReport false)
        Assert.NotNull(node.State.ProgressReport true)

        for ticks in 1..120 do
            tick 1 node
            node.Receive(2, 1, MessageBody.Heartbeat(0UL<index>, 0UL)) |> ignore
            Assert.Equal((ticks < 2 || ticks >= 100), isNull (node.State.ProgressReport false))

    [<Fact>]
    member _.``A leader stays if all disks are slow, but not once its own hangs``() =
        let node = writing []

        for _ in 1..10 do
            Assert.Empty(successors 8 ignore node)
            First.accept [ 2; 3 ] node
            Assert.Empty(successors 22 ignore node)
            First.persist node
            First.apply node
            First.propose 1 node |> ignore

        First.accept [ 2; 3 ] node
        Assert.NotEmpty(successors 60 ignore node)

    [<Fact>]
    member _.``A stalled follower does not campaign until it recovers``() =
        let node = hungFollower ()
        node.Receive(2, 1, MessageBody.TimeoutNow) |> ignore
        Assert.Equal((Role.Follower, 1UL<term>), (node.Status.Role, node.Status.Term))
        First.persist node
        tick 20 node
        Assert.Equal(Role.Candidate, node.Status.Role)

    [<Fact>]
    member _.``A candidate with a slow disk waits for equally slow voters``() =
        let node = First.start [ 1; 2; 3 ] []
        node.Step Input.CampaignRequested |> ignore
        tick 25 node
        First.persist node
        tick 25 node
        node.Receive(2, 1, MessageBody.VoteResponse true) |> ignore
        Assert.Equal(Role.Leader, node.Status.Role)

    [<Fact>]
    member _.``A stalled follower holds a bounded backlog``() =
        let node = hungFollower ()

        for _ in 1..50 do
            append 1 (1 <<< 20) node

        Assert.Equal(33UL<index>, node.Status.LastIndex)
        let idle = hungFollower ()

        for _ in 1..20_000 do
            append 0 0 idle

        Assert.Equal(16_384UL, idle.Node.Durability.Issued)

    [<Fact>]
    member _.``A stalled sole voter keeps leading, and refuses writes beyond its backlog``() =
        let node = First.leader [ 1 ] []
        First.propose (32 <<< 20) node |> ignore
        tick 100 node
        Assert.EndsWith("Overloaded", Assert.Single(First.propose 1 node))
        First.persist node
        tick 1 node
        Assert.StartsWith("Persist", Assert.Single(First.propose 1 node))

    [<Fact>]
    member _.``A large probe is repeated without its entries``() =
        let node = First.leader [ 1; 2; 3 ] []
        node.Step(Input.PeerUnreachable 2UL<node>) |> ignore
        First.propose 100_000 node |> ignore
        tick 1 node
        let repeated = node.Receive(2, 1, MessageBody.HeartbeatResponse 0UL)
        Assert.DoesNotContain("2/1", Assert.Single repeated)
        // The first probe was lost.
        Assert.Contains(
            "2/1",
            Assert.Single(node.Receive(2, 1, MessageBody.AppendAccepted 1UL<index>))
        )
