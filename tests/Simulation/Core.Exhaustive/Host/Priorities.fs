// The counterpart of `PrioritySubsystem`.
[<RequireQualifiedAccess>]
module Kv.Core.Exhaustive.Priorities

open System
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Rules
open Kv.Core.Exhaustive

/// Reports can be outdated in any way. These ones claim that every machine is fit, has its number as its
/// priority, and runs a release that a follower must ask for the leadership.
let check (turn: Turn) =
    let reports = [|
        for machine in 1 .. turn.Scenario.Members do
            {
                Voter = NodeId machine
                Priority = machine
                KnowsPriorities = false
                IsFit = true
                Reach = turn.Scenario.Members
                Commit = 0UL<index>
                ConnectedMs = int64 Int32.MaxValue
            }
    |]

    let struct (observed, _) =
        (LeaderPreference.Create 1000L).Step(turn.Raft, reports, 0UL<node>, 0L)

    let struct (_, successor) =
        observed.Step(turn.Raft, reports, 0UL<node>, observed.StableMs)

    if successor <> 0UL<node> then
        turn.Note $"Member {successor} has a higher priority than the leader"
        turn.Step(Input.TransferRequested successor)
