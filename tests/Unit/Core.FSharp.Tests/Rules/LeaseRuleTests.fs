// Tests each decision about leases and read rounds. The exhaustive checker tests their sequences.
module Kv.Core.Tests.Rules.LeaseRuleTests

open System
open Kv.Core
open Kv.Core.Apply
open Kv.Core.Mvcc
open Kv.Core.Raft
open Kv.Core.Rules
open Kv.Core.Tests.Raft
open Kv.Core.Tests.Raft.Steps
open Xunit

let private elected () =
    LeaseAuthority.Create(1000L).LeadershipChanged(Role.Leader, Term 2)

let private entries (commands: Kv.Core.Apply.Command list) =
    commands
    |> List.mapi (fun i command ->
        Entry(
            LogIndex(i + 1),
            Term 1,
            EntryKind.Normal,
            ReadOnlyMemory(CommandCodec.Encode(0UL, command))
        ))

[<Fact>]
let ``A leader times leases from its first applied entry until its term ends`` () =
    let timing = elected().TakeOver()
    let deposed = timing.LeadershipChanged(Role.Follower, Term 2)
    Assert.Equal((false, true), (elected().MustTakeOver(Term 1), elected().MustTakeOver(Term 2)))
    Assert.False(timing.MustTakeOver(Term 2) || deposed.MustTakeOver(Term 2))

    Assert.Equal(
        (true, false),
        (timing.LeadershipChanged(Role.Leader, Term 2).IsTiming, deposed.IsTiming)
    )

    let begun = timing.BeginExpiry 0L

    for expiry in
        [
            deposed.BeginExpiry 0L
            deposed.Continue(begun, true)
            deposed.Continue(timing.Continue(begun, true), true)
        ] do
        Assert.Equal(ExpiryStep.Stop, expiry.Step)

[<Fact>]
let ``A short delay does not end an earlier postponement`` () =
    Assert.Equal(2000L, elected().HeldUp(2000L, 0L).HeldUp(1L, 1L).PostponedUntilMs)

[<Theory; InlineData(0L, 11_000L, Renewal.Granted); InlineData(4L, 5000L, Renewal.AfterClearing)>]
let ``An inherited checkpoint shortens the lease until it is cleared``
    (stored: int64)
    (deadline: int64)
    (renewal: Renewal)
    =
    let lease = elected().Inherit(Lease(1L, 10L, stored), 0L)
    Assert.Equal((deadline, renewal), (lease.DeadlineMs, lease.Renewal))

[<Fact>]
let ``A renewal clears only the checkpoints before it`` () =
    let first = LeaseCountdown.Grant(10L, 0L).CheckpointProposed()
    let second = first.CheckpointProposed()
    Assert.Equal(Renewal.AfterClearing, second.CheckpointCleared(first).Renewal)
    Assert.Equal(Renewal.Granted, second.CheckpointCleared(second).CheckpointCleared(first).Renewal)

[<Fact>]
let ``Only a live lease that has lost time gets a checkpoint`` () =
    let lease = LeaseCountdown.Grant(10L, 0L)
    let ending = lease.RevocationProposed()

    Assert.Equal<int64>(
        [ 1000L; 9999L ],
        List.filter lease.IsWorthStoring [ 999L; 1000L; 9999L; 10_000L ]
    )

    Assert.Equal(
        (false, 10_000L, 0L),
        (ending.IsWorthStoring 1000L, ending.Extend(1000L).DeadlineMs, lease.SecondsLeft 20_000L)
    )

[<Fact>]
let ``A renewal waits for the last entry that may change leases`` () =
    let put =
        Command.Put(PutRequest(ReadOnlyMemory [| 1uy |], ReadOnlyMemory.Empty, 0L))

    let last commands =
        int (LeaseAuthority.LastChange(LogIndex 0, Array.ofList (entries commands)))

    Assert.Equal((0, 1), (last [ put ], last [ Command.LeaseRevoke 1L; put ]))
    Assert.False(LeaseAuthority.MayRenewEarly(LogIndex 1, LogIndex 2))
    Assert.True(LeaseAuthority.MayRenewEarly(LogIndex 2, LogIndex 2))

[<Theory; InlineData(1L, 1L, true); InlineData(2L, 1L, false); InlineData(2L, 2L, false)>]
let ``A lease is granted again only after its own end``
    (revoked: int64)
    (granted: int64)
    (expected: bool)
    =
    let node =
        withLog (entries [ Command.LeaseRevoke revoked; Command.LeaseGrant(granted, 5L) ])

    Assert.Equal(expected, LeaseAuthority.IsGrantedAgain(node.State, [| 1L |]))

[<Fact>]
let ``A read round takes only its own response, while it waits`` () =
    let round = ReadRound.After(0UL).Request()
    let confirmed = round.Confirm(1UL, LogIndex 5)
    Assert.Equal((true, false), (round.Refuse(1UL).MustRepeat, round.Refuse(2UL).MustRepeat))
    Assert.Equal(confirmed, confirmed.Refuse(1UL).Confirm(1UL, LogIndex 4))

    Assert.Equal(
        (false, false, true),
        (round.MayServe(LogIndex 5), confirmed.MayServe(LogIndex 4), confirmed.MayServe(LogIndex 5))
    )

[<Fact>]
let ``Each event changes only its own part of a countdown`` () =
    let live: LeaseCountdown = {
        Ttl = 10L
        Deadline = 7000L
        Stored = 3
        Cleared = 1
        IsEnding = false
    }

    let ending = { live with IsEnding = true }
    Assert.Equal({ live with Deadline = 12000L }, live.Extend 2000L)
    Assert.Equal(ending, ending.Extend 2000L)
    Assert.Equal(ending, live.RevocationProposed())
    Assert.Equal(live, ending.RevocationRefused())
    Assert.Equal({ ending with Stored = 4 }, ending.CheckpointProposed())
    Assert.Equal({ ending with Cleared = 2 }, ending.CheckpointCleared { live with Stored = 2 })

[<Fact>]
let ``An inherited lease is renewed for its whole time to live`` () =
    let inherited = elected().Inherit(Lease(1L, 10L, 4L), 0L)
    Assert.Equal(12000L, inherited.Extend(2000L).DeadlineMs)

[<Fact>]
let ``A postponement and a change of leadership do not undo each other`` () =
    let before = elected ()
    let held = before.HeldUp(500L, 3000L)
    Assert.Equal({ before with PostponedUntilMs = 3500L }, held)
    Assert.Equal(3500L, held.LeadershipChanged(Role.Leader, Term 3).TakeOver().PostponedUntilMs)

[<Fact>]
let ``No context is used again after a round was confirmed or abandoned`` () =
    let round = ReadRound.After(6UL).Request()

    for ended in [ round.Confirm(7UL, LogIndex 3); round.Abandon() ] do
        Assert.False ended.IsInFlight
        Assert.Equal(8UL, ended.Request().Context)
