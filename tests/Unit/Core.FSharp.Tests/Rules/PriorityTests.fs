// Tests when priorities move the leadership, and when a leader counts as distant.
module Kv.Core.Tests.Rules.PriorityTests

open System
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Rules
open Kv.Core.Tests.Raft
open Kv.Core.Tests.Raft.Steps
open Xunit

let private report (voter: int) (priority: int) : VoterReport = {
    Voter = NodeId voter
    Priority = priority
    IsFit = true
    Reach = 3
    ConnectedMs = Int64.MaxValue / 2L
}

/// Observes once per second. Returns the second and the target of each handover; none of them succeeds.
let private handovers (seconds: int) (at: int -> RaftState * VoterReport list * int) = [
    let mutable preference = LeaderPreference.Create 1000L

    for second in 0..seconds do
        let raft, reports, chosen = at second

        let struct (next, successor) =
            preference.Step(raft, Array.ofList reports, NodeId chosen, 1000L * int64 second)

        preference <- next

        if successor <> 0UL<node> then
            second, int successor
]

let private first (node: Alone) (reports: int -> VoterReport list) =
    handovers 100 (fun second -> node.State, reports second, 0) |> List.tryHead

/// Member 1 follows member 2, and has committed one entry.
let private follower () =
    withLog [] |> hear 2 1 (append 0 0 [ entry 1 1 ] 1) |> persist

[<Theory>]
[<InlineData(0, 0, 0, 0)>]
[<InlineData(1, 1, 0, 0)>]
[<InlineData(0, 1, 0, 2)>]
[<InlineData(0, 1, 2, 3)>]
[<InlineData(2, 3, 1, 2)>]
let ``A leader hands over to the highest priority above its own after ten seconds``
    (own: int, second: int, third: int, expected: int)
    =
    Assert.Equal(
        (if expected = 0 then None else Some(10, expected)),
        first (leader ()) (fun _ -> [ report 1 own; report 2 second; report 3 third ])
    )

[<Fact>]
let ``The time starts again when a voter is unfit, silent, reconnected or without a majority`` () =
    let after (disturbed: VoterReport list) =
        first (leader ()) (fun second ->
            report 1 0 :: (if second = 7 then disturbed else [ report 2 1 ]))

    Assert.Equal(Some(18, 2), after [ { report 2 1 with IsFit = false } ])
    Assert.Equal(Some(18, 2), after [])
    Assert.Equal(Some(18, 2), after [ { report 2 1 with Reach = 1 } ])
    Assert.Equal(Some(17, 2), after [ { report 2 1 with ConnectedMs = 0L } ])

[<Fact>]
let ``A voter that reaches fewer members than the leader does not take over`` () =
    Assert.Equal(None, first (leader ()) (fun _ -> [ report 1 0; { report 2 1 with Reach = 2 } ]))

[<Fact>]
let ``A learner and a voter that lacks committed entries do not take over`` () =
    let withLearner = First.leader [ 1; 2; 3 ] [ 4 ]
    Assert.Equal(None, first withLearner (fun _ -> [ report 1 0; report 4 1 ]))

    let ahead = leader () |> write |> persist |> hear 3 1 (accepted 2)
    Assert.Equal(Some(10, 3), first ahead (fun _ -> [ report 1 0; report 2 2; report 3 1 ]))

[<Fact>]
let ``A leader that always observes right after its quorum check still hands over`` () =
    Assert.Equal(Some(10, 2), first (leader () |> ticks 10) (fun _ -> [ report 1 0; report 2 1 ]))

[<Fact>]
let ``A new leader hands over without a further wait, but not to the previous leader`` () =
    let before, elected = (follower ()).State, (follower () |> elect)
    elected |> hear 2 2 (accepted 2) |> hear 3 2 (accepted 2) |> ignore

    let towards (preferred: int) =
        handovers 50 (fun second ->
            (if second < 30 then before else elected.State), [ report 1 0; report preferred 1 ], 0)
        |> List.head

    Assert.Equal((31, 3), towards 3)
    Assert.Equal((40, 2), towards 2)

[<Fact>]
let ``Repeated handovers to the same voter double the wait, up to about ten minutes`` () =
    let raft = (leader ()).State

    let seconds =
        handovers 2000 (fun _ -> raft, [ report 1 0; report 2 1 ], 0) |> List.map fst

    let waits =
        List.pairwise (-1 :: seconds) |> List.map (fun (last, next) -> next - last - 1)

    Assert.Equal<int list>([ 10; 10; 20; 40; 80; 160; 320; 640; 640 ], waits)

[<Fact>]
let ``A voter that fails every minute causes four handovers in an hour`` () =
    let raft = (leader ()).State

    let flapping second =
        raft,
        [
            report 1 0
            {
                report 2 1 with
                    IsFit = second % 60 < 59
            }
        ],
        0

    Assert.Equal<int list>([ 10; 21; 42; 100 ], handovers 3699 flapping |> List.map fst)
    Assert.Equal((3700, 2), (handovers 3700 flapping |> List.last))

[<Fact>]
let ``The member that an operator has chosen keeps the leadership until the choice ends`` () =
    let raft, reports = (leader ()).State, [ report 1 0; report 2 1 ]

    let choosing (chosen: int) second =
        raft, reports, (if second < 60 then chosen else 0)

    Assert.Equal((60, 2), handovers 60 (choosing 1) |> List.head)
    Assert.Equal((10, 2), handovers 60 (choosing 3) |> List.head)

[<Fact>]
let ``A follower starts no handover`` () =
    Assert.Equal(None, first (follower ()) (fun _ -> [ report 1 1; report 2 0; report 3 2 ]))

[<Fact>]
let ``A leader that stops prefers a higher priority, if that voter has all committed entries`` () =
    let successor (node: Alone) =
        int (Handover.Successor(node.Status, (fun _ -> true), (fun voter -> int voter)))

    Assert.Equal(3, successor (leader () |> write |> hear 2 1 (accepted 2)))
    Assert.Equal(2, successor (leader () |> write |> persist |> hear 2 1 (accepted 2)))

[<Theory>]
[<InlineData(1, "", 0)>]
[<InlineData(3, "80,1", 1)>]
[<InlineData(4, "80,1,30", 30)>]
[<InlineData(5, "80,1,90,30", 30)>]
[<InlineData(5, "1", -1)>]
let ``The distance is the round trip to the nearest majority``
    (voters: int, roundTrips: string, expected: int)
    =
    let times =
        roundTrips.Split(',', StringSplitOptions.RemoveEmptyEntries)
        |> Array.map (float >> TimeSpan.FromMilliseconds)

    let distance = LeaderDistance.ToMajority(voters, times)

    Assert.Equal(
        expected,
        (if distance.HasValue then
             int distance.Value.TotalMilliseconds
         else
             -1)
    )

[<Theory>]
[<InlineData(80.0, 1.0, true)>]
[<InlineData(30.0, 15.0, true)>]
[<InlineData(10.0, 0.0, false)>]
[<InlineData(80.0, 60.0, false)>]
let ``A leader is much farther if it needs twice as long and at least 15 ms more``
    (leaderMs: float, otherMs: float, expected: bool)
    =
    let time (ms: float) = TimeSpan.FromMilliseconds ms
    Assert.Equal(expected, LeaderDistance.IsMuchFarther(time leaderMs, time otherMs))
