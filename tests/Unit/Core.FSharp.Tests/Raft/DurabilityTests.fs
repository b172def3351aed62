// Tests what a member counts as durable and committed while writes overlap, and after a restart.
module Kv.Core.Tests.Raft.DurabilityTests

open System
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Tests.Raft.Steps
open Xunit

let private three () =
    withLog [ entry 1 1; entry 2 1; entry 3 1 ]

let private durable (node: Alone) = int node.Node.Durability.Durable

[<Fact>]
let ``An entry is not durable while any batch still writes it`` () =
    let node =
        withLog []
        |> hear 2 2 (heartbeat 0)
        |> hear 2 2 (append 0 0 [ entry 1 2; entry 2 2 ] 0)
        |> hear 2 2 (append 2 2 [ entry 3 2 ] 0)
        |> hear 3 3 (append 1 2 [ entry 2 3 ] 0)

    Assert.Equal<int>(
        [ 0; 1; 1; 2 ],
        [ for batch in 1UL .. 4UL -> node |> step (Input.Persisted batch) |> durable ]
    )

    node |> ignores (Input.Persisted 4UL)

[<Fact>]
let ``A snapshot is not durable because the log that it replaces was`` () =
    let node = three () |> hear 2 2 (MessageBody.InstallSnapshot(mark 2 2))
    Assert.Equal((1, 2), (durable node, int node.State.LastSettled))

[<Theory; InlineData(0, 0); InlineData(3, 2)>]
let ``A write that replaces entries saves no commit index that covers them``
    (commit: int)
    (saved: int)
    =
    Assert.Contains(
        $"commit {saved} [3/2",
        three () |> effects (received 2 2 (append 2 1 [ entry 3 2 ] commit))
    )

[<Fact>]
let ``A configuration takes effect with the batch that saves its commit`` () =
    let node =
        withLog []
        |> hear 2 1 (append 0 0 [ entry 1 1 ] 0)
        |> hear 2 1 (append 1 1 [ removal 2 1 3; removal 3 1 2 ] 3)

    Assert.Equal("Apply [1/1 0x00]", node |> effects (Input.Persisted 1UL))
    Assert.Equal(1, int (NodeState.publicCommit node.Node))
    Assert.EndsWith("ConfigurationChanged voters (1)", node |> effects (Input.Persisted 2UL))

[<Fact>]
let ``A configuration that replaces an entry needs a second write`` () =
    let node = withLog [ entry 1 1 ] |> hear 2 2 (append 0 0 [ removal 1 2 3 ] 1)
    Assert.Equal("Persist 2 term 2 vote 0 commit 1", node |> effects (Input.Persisted 1UL))
    Assert.StartsWith("Apply", node |> effects (Input.Persisted 2UL))

[<Fact>]
let ``A replaced configuration is no longer pending`` () =
    let lastChange first =
        let node = withLog [ first; entry 2 1; removal 3 1 2 ] |> hear 2 1 (heartbeat 1)
        Assert.Single(node.State.ChangesAfter(LogIndex 1)) |> ignore
        let node = if first.Kind = EntryKind.Normal then apply node else node
        int (node |> hear 2 2 (append 2 1 [ entry 3 2 ] 1)).Node.Membership.LastEntry

    Assert.Equal((1, 0), (lastChange (removal 1 1 3), lastChange (entry 1 1)))

[<Fact>]
let ``Only valid configuration entries change the members`` () =
    let command = Entry(LogIndex 1, Term 1, EntryKind.Normal, (removal 1 1 3).Data)

    let damaged =
        Entry(LogIndex 2, Term 1, EntryKind.Configuration, ReadOnlyMemory.Empty)

    let node = withLog [ command; damaged ] |> hear 2 1 (heartbeat 2)
    Assert.Equal(3, node.Status.Configuration.Voters.Length)

[<Fact>]
let ``The applied index only grows, and never beyond the released entries`` () =
    let node = three () |> hear 2 1 (heartbeat 2) |> step (Input.Applied(LogIndex 9))
    Assert.Equal((2, 2), (int node.Status.Applied, int node.State.LastSettled))
    node |> ignores (Input.Applied(LogIndex 2))

[<Fact>]
let ``A follower does not write known entries again`` () =
    let node = three ()

    Assert.StartsWith(
        "Persist 1 [4/1",
        node |> effects (received 2 1 (append 2 1 [ entry 3 1; entry 4 1 ] 0))
    )

    Assert.Contains(
        "AppendAccepted 3",
        node |> hear 2 1 (heartbeat 3) |> effects (received 2 1 (append 1 1 [] 1))
    )

[<Fact>]
let ``A follower ignores impossible entries and snapshots`` () =
    let beyond = (Limits.countMax + 1UL) * 1UL<index>

    for body in
        [
            append 0 0 [ entry 5 1; entry 2 1 ] 0
            MessageBody.InstallSnapshot(mark 5 2)
            MessageBody.InstallSnapshot(SnapshotMark(LogIndex 5, Term 1, null))
            MessageBody.InstallSnapshot(SnapshotMark(beyond, Term 1, (mark 0 0).Configuration))
        ] do
        withLog [] |> hear 2 1 (heartbeat 0) |> ignores (received 2 1 body)

[<Fact>]
let ``A member without a configuration continues a log that names the members`` () =
    for namesMembers, entries in [ true, []; false, [ entry 1 1 ] ] do
        let node =
            restore
                (options ())
                (hard 1 0 0)
                (SnapshotMark(LogIndex 0, Term 0, Membership.empty))
                entries

        node.Node.Options.LogNamesMembers <- namesMembers

        Assert.Contains(
            "AppendAccepted 1",
            node |> effects (received 2 1 (append 0 0 [ entry 1 1 ] 0))
        )

[<Theory; InlineData(1, 4, true); InlineData(1, 3, false); InlineData(0, 4, false)>]
let ``A current heartbeat beyond the log proves a loss`` (term: int) (commit: int) (isLost: bool) =
    Assert.Equal(
        isLost,
        (three ()).State.HasLostEntries(Message(NodeId 2, NodeId 1, Term term, heartbeat commit))
    )

[<Fact>]
let ``A restart commits what the disk proves`` () =
    for commit, saved, snapshot, entries in
        [
            2, 0, mark 2 1, [ entry 2 1; entry 3 1 ]
            1, 0, mark 0 0, [ removal 1 1 3; removal 2 1 2 ]
            1, 9, mark 0 0, [ entry 1 1 ]
        ] do
        let state = (restore (options ()) (hard 1 0 saved) snapshot entries).Node
        Assert.Equal((commit, commit), (int state.Commit, int state.Durability.Saved.Commit))

[<Fact>]
let ``A restart refuses invalid limits and members`` () =
    let valid = (mark 0 0).Configuration

    for settings, members in
        [
            RaftOptions(NodeId 1, 10, 1, 5UL, InflightBytesMax = 0), valid
            RaftOptions(NodeId 1, 10, 1, 5UL, TailBytesMax = -1), valid
            options (), null
            options (), Configuration(Array.map NodeId [| 2; 1; 3 |], [||])
        ] do
        let snapshot = SnapshotMark(LogIndex 0, Term 0, members)

        Assert.Throws<ArgumentException>(fun () ->
            restore settings (hard 0 0 0) snapshot [] |> ignore)
        |> ignore

[<Fact>]
let ``Events that would undo a commit or commit a missing entry stop the member`` () =
    let state = (three () |> hear 2 1 (heartbeat 2)).Node

    for event in
        [
            Event.EntriesAppended [| entry 2 2 |]
            Event.CommitAdvanced(LogIndex 2)
            Event.CommitAdvanced(LogIndex 4)
        ] do
        Assert.Throws<InvariantException>(fun () -> Evolve.next state event |> ignore)
        |> ignore

[<Fact>]
let ``A confirmation does not wait for a write that needs no sync`` () =
    let node = three () |> hear 2 1 (heartbeat 1) |> ticks 1

    Assert.Equal(
        "Send 1->2 term 1 AppendAccepted 3",
        node |> effects (received 2 1 (append 3 1 [] 1))
    )

[<Fact>]
let ``The highest valid term and index are accepted`` () =
    let index, term = Limits.countMax * 1UL<index>, Limits.countMax * 1UL<term>

    let body =
        MessageBody.InstallSnapshot(SnapshotMark(index, term, (mark 0 0).Configuration))

    Assert.Equal(
        index,
        (three () |> step (Input.Received(Message(NodeId 2, NodeId 1, term, body)))).Status.Commit
    )
