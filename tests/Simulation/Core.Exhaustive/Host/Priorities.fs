// The counterpart of `PrioritySubsystem`.
[<RequireQualifiedAccess>]
module Kv.Core.Exhaustive.Priorities

open System
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Rules
open Kv.Core.Exhaustive

/// Reports can be outdated in any way. These ones claim that every machine is fit, and has its number as
/// its priority.
let check (turn: Turn) =
    let reports = [|
        for machine in 1 .. turn.Scenario.Members do
            {
                Voter = NodeId machine
                Priority = machine
                IsFit = true
                Reach = turn.Scenario.Members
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
