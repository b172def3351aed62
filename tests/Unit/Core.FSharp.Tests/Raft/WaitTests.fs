// Tests the single conditions for a handover or a resignation. `StallTests` has whole sequences.
module Kv.Core.Tests.Raft.WaitTests

open Kv.Core
open Kv.Core.Raft
open Kv.Core.Tests.Raft.Steps
open Xunit

/// The state after waiting this many ticks to write, to apply and to commit.
let private waited (writing, applying, committing) (node: Alone) =
    let wait count : Wait = { Reached = 0UL; Ticks = count }

    {
        node.Node with
            Waits = {
                node.Node.Waits with
                    Writing = wait writing
                    Applying = wait applying
                    Committing = wait committing
            }
    }

/// The leader has heard only from these members since its quorum check.
let private hearing (ids: int list) (node: Alone) =
    List.fold
        (fun node id -> hear id 1 (MessageBody.HeartbeatResponse 0UL) node)
        (ticks 10 node)
        ids

let private withLearner () = First.leader [ 1; 2; 3 ] [ 4 ]

[<Fact>]
let ``A stalled leader hands over only to a current voter that can win`` () =
    let ahead () =
        withLearner () |> write |> persist |> hear 2 1 (accepted 2) |> apply

    for expected, waits, node in
        [
            3, (10, 0, 9), withLearner ()
            0, (10, 0, 10), withLearner ()
            3, (0, 30, 0), withLearner ()
            0, (10, 0, 0), withLearner () |> hearing [ 2; 4 ]
            2, (0, 30, 0), withLearner () |> hearing [ 2 ]
            0, (0, 30, 0), ahead () |> hearing [ 3 ]
        ] do
        let state = waited waits node

        Assert.Equal(
            expected,
            int (defaultValueArg (Stalls.successor state state.Leadership.Value) 0UL<node>)
        )

[<Fact>]
let ``A leader's own slow disk blocks it only once it hangs, and a sole voter never`` () =
    let needed () =
        leader () |> hearing [ 2 ] |> write |> hear 2 1 (accepted 2)

    let earlierTerm = withLog [ entry 1 1 ] |> elect |> hear 2 2 (accepted 1)

    for expected, writing, node in
        [
            0, 99, needed ()
            1, 100, needed ()
            0, 100, First.leader [ 1 ] []
            1, 0, earlierTerm
        ] do
        Assert.Equal(
            expected,
            (BlockedLeader.afterCheck (waited (writing, 0, 10) node)).BlockedChecks
        )

    Assert.True (BlockedLeader.successor (needed ()).Node).IsNone

[<Theory; InlineData(2, 2, 1); InlineData(1, 2, 0); InlineData(2, 1, 0)>]
let ``Only new entries during a wait count as progress``
    (committing: int)
    (index: int)
    (working: int)
    =
    let state = leader () |> write |> waited (0, 0, committing)

    Assert.Equal(
        working,
        (Evolve.next state (Event.FollowerMatched(NodeId 2, LogIndex index))).Waits.Working.Length
    )

[<Fact>]
let ``Only a follower with a leader reports that it applies, and counts silence`` () =
    for expected, node in [ 1, withLog [] |> hear 2 1 (heartbeat 0); 0, withLog []; 0, leader () ] do
        node.Node.Options.LateTicks <- 3

        Assert.Equal(
            expected,
            ValueOption.count (BlockedLeader.report false (waited (0, 1, 0) node))
        )

        Assert.Equal(
            (expected, 0),
            ((ticks 1 node).Node.Waits.SilentTicks, node.Node.Waits.SlowTicksLeft)
        )

[<Fact>]
let ``A slow command earns a leader grace when it ends, up to a limit`` () =
    let grace applying =
        (Stalls.tick (waited (0, applying, 0) (leader ()))).Grace

    Assert.Equal((16, 100), (grace 9, grace 90))

[<Fact>]
let ``Resignations are limited, rest only in their term, and end with a commit`` () =
    let node = (leader ()).Node

    let state = {
        node with
            Waits = BlockedLeader.resigned { node.Waits with Resignations = 10 }
    }

    Assert.Equal((10, 0), (state.Waits.Resignations, (Stalls.tick state).Resignations))

    Assert.Equal(
        (20, 0),
        (BlockedLeader.restTicks state, BlockedLeader.restTicks { state with Term = Term 2 })
    )

[<Fact>]
let ``A follower waits for no commits, and never stalls without a limit`` () =
    let node = withLog [ entry 1 1 ]
    Assert.Equal((0, Stall.None), ((Stalls.tick node.Node).Committing.Ticks, node.State.Stall))

[<Fact>]
let ``Counters of ticks never overflow`` () =
    let most = System.Int32.MaxValue
    let node = First.start [ 1; 2; 3 ] [] |> hear 2 1 (heartbeat 0)
    node.Node.Options.LateTicks <- 3
    let state = waited (most, 0, 0) node

    let timers = {
        state.Timers with
            Election = most
            Heartbeat = most
    }

    let next =
        Evolve.next
            {
                state with
                    Timers = timers
                    Waits = { state.Waits with SilentTicks = 13 }
            }
            Event.Ticked

    Assert.Equal(
        (most, most, most),
        (next.Timers.Election, next.Timers.Heartbeat, next.Waits.Writing.Ticks)
    )

    Assert.Equal((13, 100), (next.Waits.SilentTicks, next.Waits.Grace))

[<Fact>]
let ``A slow commit earns grace also at the tick at which a command ends`` () =
    let state = leader () |> write |> ticks 5 |> _.Node

    let waits = {
        state.Waits with
            Applying = { Reached = 0UL; Ticks = 1 }
    }

    Assert.Equal(40, (Stalls.tick { state with Waits = waits }).Grace)
