// Tests how a leader treats late responses, snapshots and forwarded proposals.
module Kv.Core.Tests.Raft.ReplicationTests

open System
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Tests.Raft.Steps
open Xunit

let private rejected (index: int) (hint: int) (term: int) =
    MessageBody.AppendRejected(LogIndex index, LogIndex hint, Term term)

let private progress (id: int) (node: Alone) =
    (NodeState.progress (NodeId id) node.Node).Value

/// The leader of term 4, which probes both followers after entry 4.
let private probing () =
    restore (options ()) (hard 3 0 0) (mark 0 0) [ entry 1 1; entry 2 1; entry 3 3; entry 4 3 ]
    |> elect

[<Fact>]
let ``A response to a round that has not started confirms no read`` () =
    let node = leader () |> hear 2 1 (MessageBody.HeartbeatResponse 5UL)
    Assert.DoesNotContain("ReleaseRead", node |> effects (Input.ReadRequested 1UL))

    Assert.Contains(
        "ReleaseRead",
        node |> effects (received 2 1 (MessageBody.HeartbeatResponse 1UL))
    )

    Assert.DoesNotContain("round", node |> effects Input.Tick)

[<Fact>]
let ``A new configuration announces only what is committed, and reaches the new member`` () =
    let sent =
        First.leader [ 1; 2; 3 ] [ 4 ]
        |> propose ConfigurationOperation.AddLearner 5
        |> write
        |> persist
        |> hear 4 1 (accepted 3)
        |> effects (received 2 1 (accepted 2))

    Assert.Contains("1->4 term 0 CommitKnown 2/1", sent)
    Assert.Contains("1->5 term 1 Append", sent)

[<Theory; InlineData(3, 2, "2/1"); InlineData(3, 0, "3/3"); InlineData(9, 4, "3/3")>]
let ``A probe goes back as far as the hint allows`` (hint: int) (term: int) (previous: string) =
    Assert.Contains(
        $"Append after {previous}",
        probing () |> effects (received 3 4 (rejected 4 hint term))
    )

[<Fact>]
let ``Outdated responses only show that a follower is active`` () =
    probing ()
    |> hear 3 4 (MessageBody.HeartbeatResponse 0UL)
    |> ignores (received 3 4 (rejected 3 1 1))

    let node = leader () |> ticks 10 |> hear 2 1 (accepted 1)
    Assert.True (progress 2 node).IsActive
    node |> ignores (received 2 1 (rejected 1 0 0))
    node |> ignores (received 2 1 (rejected 2 0 0))
    node |> ignores (Input.SnapshotSent(NodeId 2, LogIndex 1, true))

    node
    |> step (Input.PeerUnreachable(NodeId 2))
    |> ignores (received 2 1 (accepted 0))

    node |> ignores (received 2 1 (rejected 0 0 0))

[<Theory; InlineData(2, 3); InlineData(9, 6)>]
let ``A follower gets one snapshot, and then the entries after it`` (index: int) (next: int) =
    let node = probing () |> hear 3 4 (rejected 0 0 0)
    node |> ignores (received 3 4 (rejected 0 0 0))
    node |> ignores (Input.PeerUnreachable(NodeId 3))

    Assert.Equal(
        next,
        int (node |> step (Input.SnapshotSent(NodeId 3, LogIndex index, true)) |> progress 3).Next
    )

[<Fact>]
let ``A follower leaves the snapshot mode once it reaches the log`` () =
    let waiting =
        Progress.create (NodeId 2) (LogIndex 3) true |> Progress.snapshot (LogIndex 5)

    let after index =
        let next = Progress.matched (LogIndex 6) (LogIndex index) waiting
        next.Mode.IsSnapshot, int next.Next

    Assert.Equal<bool * int>([ true, 3; true, 5; false, 6 ], List.map after [ 1; 4; 5 ])
    Assert.True (waiting |> Progress.nextInterval |> Progress.answered 0UL).IsPaused
    Assert.Equal(0, int (Progress.probe (LogIndex 5) true waiting).SnapshotFrom)

[<Fact>]
let ``Appends pause at the limit of bytes, until a response covers some`` () =
    let send last =
        Progress.sent 10 100L (LogIndex last) 50L (LogIndex 1)

    let full = progress 2 (leader ()) |> send 2 |> send 3
    Assert.True(Progress.isFull 10 100L full && (Progress.answered 0UL full).IsPaused)
    let confirmed = Progress.matched (LogIndex 1) (LogIndex 2) full
    Assert.Equal((50L, 4), (confirmed.FlightBytes, int confirmed.Next))
    Assert.Equal(3, int (Progress.probe (LogIndex 1) false confirmed).Next)

[<Theory; InlineData(4, 6); InlineData(0, 6); InlineData(3, 5); InlineData(5, 5)>]
let ``A leader takes only proposals for its term, or for none`` (term: int) (last: int) =
    let proposal =
        MessageBody.Propose(EntryKind.Normal, [| ReadOnlyMemory [| 1uy |] |], [||])

    Assert.Equal(last, int (probing () |> hear 2 term proposal).Status.LastIndex)

[<Fact>]
let ``The only invalid change that enters the log is one that etcd has forwarded`` () =
    let forward (bytes: byte[]) =
        received
            2
            1
            (MessageBody.Propose(EntryKind.Configuration, [| ReadOnlyMemory bytes |], [||]))

    let forwarded operation id =
        forward (ConfigurationCodec.Encode(change operation id))

    let node = leader () |> propose ConfigurationOperation.Update 0
    node |> ignores (forward [||])
    node |> ignores (forwarded ConfigurationOperation.Update 9)
    node |> ignores (forwarded ConfigurationOperation.Remove 0)
    Assert.Contains("[2/1 conf{=0}]", node |> effects (forwarded ConfigurationOperation.Update 0))
    node |> ignores (forwarded ConfigurationOperation.Update 0)

[<Fact>]
let ``An overloaded leader still takes empty proposals`` () =
    let node = leader ()
    node.Node.Options.UncommittedBytesMax <- 0

    Assert.Equal(
        3,
        int
            (node |> write |> write |> step (Input.Proposed [| ReadOnlyMemory.Empty |]))
                .Status.LastIndex
    )

[<Fact>]
let ``A member that waits for its first configuration does not count as removed`` () =
    Assert.EndsWith("NoLeader", Assert.Single(First.propose 1 (First.start [] [])))

[<Fact>]
let ``Only appends and proposals may be overtaken`` () =
    let bodies = [
        append 0 0 [] 0
        MessageBody.Propose(EntryKind.Normal, [||], [||])
        heartbeat 0
    ]

    Assert.Equal<bool>(
        [ true; true; false ],
        [ for body in bodies -> Message(NodeId 1, NodeId 2, Term 1, body).IsBulk ]
    )

[<Fact>]
let ``A late confirmation moves the next entry forward, and never the match back`` () =
    let ahead = progress 2 (leader ()) |> Progress.matched (LogIndex 1) (LogIndex 5)

    Assert.Equal(
        (6, 5),
        (int ahead.Next, int (Progress.matched (LogIndex 1) (LogIndex 4) ahead).Match)
    )

[<Fact>]
let ``A silent follower gets no snapshot, and no notice about an entry that is gone`` () =
    let node = leader ()
    node.Node.Options.TailEntriesMax <- 0

    node
    |> write
    |> persist
    |> ticks 10
    |> hear 2 1 (accepted 2)
    |> apply
    |> step (Input.PeerUnreachable(NodeId 3))
    |> ignore

    Assert.DoesNotContain(
        "Snapshot",
        node
        |> effects (Input.ConfigurationProposed(change ConfigurationOperation.AddLearner 4))
    )

    node
    |> persist
    |> hear 2 1 (accepted 3)
    |> persist
    |> apply
    |> propose ConfigurationOperation.Remove 4
    |> persist
    |> ignore

    Assert.DoesNotContain("1->3 term 0 CommitKnown", node |> effects (received 2 1 (accepted 4)))

[<Fact>]
let ``A probe loses its entries only if it is large and was sent before`` () =
    let sent (bytes: int64) (prepare: Alone -> Alone) =
        let node = leader ()
        First.propose (int bytes - Limits.entryOverheadBytes) node |> ignore

        node
        |> step (Input.PeerUnreachable(NodeId 2))
        |> prepare
        |> ticks 1
        |> effects (received 2 1 (MessageBody.HeartbeatResponse 0UL))

    let probed = ticks 1 >> hear 2 1 (MessageBody.HeartbeatResponse 0UL)
    Assert.Contains("[2/1", sent (Limits.repeatedProbeBytesMax + 1L) id)
    Assert.Contains("[2/1", sent Limits.repeatedProbeBytesMax probed)
