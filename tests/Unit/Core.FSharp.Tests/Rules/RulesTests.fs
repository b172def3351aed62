// Tests the rules that protect availability. The exhaustive checker tests those that protect safety.
namespace Kv.Core.Tests.Rules

open Kv.Core
open Kv.Core.Raft
open Kv.Core.Rules
open Kv.Core.Tests.Raft
open Xunit

type RulesTests() =
    [<Theory; InlineData(100L, false, 10); InlineData(101L, false, 90); InlineData(0L, true, 90)>]
    member _.``The log is kept for a backup up to its limit, unless the disk is full``
        (bytes: int64, isDiskFull: bool, released: int)
        =
        let claims = [|
            LogClaim.Backup(10UL<index>, bytes, 100L)
            LogClaim.Follower(95UL<index>, 0L, 1L, true)
        |]

        Assert.Equal(LogIndex released, LogRetention.ReleaseIndex(90UL<index>, claims, isDiskFull))

    [<Fact>]
    member _.``The successor is the permitted voter with the longest log``() =
        let node = First.leader [ 1; 2; 3 ] [ 4 ]
        First.propose 1 node |> ignore
        First.accept [ 3; 4 ] node

        let except (ids: int list) =
            let mayLead (peer: FollowerStatus) = not (List.contains (int peer.Node) ids)
            int (Handover.Successor(node.Status, mayLead, (fun _ -> 0)))

        Assert.Equal((3, 2, 0), (except [], except [ 3 ], except [ 2; 3 ]))

    [<Fact>]
    member _.``The next window follows a confirmation, or two election timeouts without progress``
        ()
        =
        let node = First.leader [ 1; 2; 3 ] []
        First.propose 1 node |> ignore

        let sent =
            CatchUp.Begin(2UL<node>, 1UL<term>).Sent(2UL<index>).Observe(node.State, true, 0L)

        let mayContinue isSending nowMs =
            sent.Observe(node.State, isSending, nowMs).MayContinue(nowMs, 1000L)

        Assert.False(mayContinue false 1999L)
        Assert.False(mayContinue true 2000L)
        Assert.True(mayContinue false 2000L)
        First.accept [ 2 ] node
        Assert.True(mayContinue false 1L)

    [<Theory; InlineData(300L, 5300L); InlineData(System.Int64.MaxValue, 7000L)>]
    member _.``An expiry waits as long as renewals were held up, up to two election timeouts``
        (heldUpMs: int64, notBeforeMs: int64)
        =
        let leader =
            LeaseAuthority.Create(1000L).LeadershipChanged(Role.Leader, 1UL<term>).TakeOver()

        let confirming = leader.Continue(leader.BeginExpiry 4000L, true)
        let expiry = leader.HeldUp(heldUpMs, 5000L).Continue(confirming, true)

        Assert.Equal(
            (ExpiryStep.Revoke, 4000L, notBeforeMs),
            (expiry.Step, expiry.DueMs, expiry.NotBeforeMs)
        )

        Assert.Equal(ExpiryStep.Stop, leader.Continue(confirming, false).Step)
