// Detects a leader whose heartbeats arrive, but whose entries make no progress. It needs no cause: a thin link or
// a slow disk differs from a broken one in that followers report that they are receiving or storing data.
namespace Kv.Core.Raft

open System
open Kv.Core

[<RequireQualifiedAccess>]
module internal BlockedLeader =
    /// The context of a heartbeat response that reports progress. No read round has it, so every release treats
    /// it as a response that confirms none.
    [<Literal>]
    let workingContext = UInt64.MaxValue

    /// Each resignation doubles the patience, up to this many times. etcd reports no progress,
    /// and a snapshot for an etcd member must still get through.
    let private doublingsMax = 10

    /// A follower's report for one tick, if it has something to report.
    let report (isReceiving: bool) (state: NodeState) : Message voption =
        // The first tick of a wait may come right after its start.
        let isStoring = state.Waits.Writing.Ticks > 1 || state.Waits.Applying.Ticks > 0

        if
            state.Role = Role.Follower
            && state.Leader <> 0UL<node>
            && (isReceiving || isStoring)
            && not (Stalls.isHung state)
        then
            let body = MessageBody.HeartbeatResponse workingContext
            ValueSome(Message(state.Options.Id, state.Leader, state.Term, body))
        else
            ValueNone

    /// Notes a follower's progress.
    let advanced (node: NodeId) (state: NodeState) : NodeState =
        if state.Waits.Committing.Ticks > 1 then
            let waits = {
                state.Waits with
                    Working = NodeSet.add node state.Waits.Working
            }

            { state with Waits = waits }
        else
            state

    let private majority (state: NodeState) =
        Quorum.majority (NodeState.configuration state).Voters.Length

    let private activeVoters (state: NodeState) : Progress[] =
        (NodeState.configuration state).Voters
        |> Array.choose (fun voter -> NodeState.progress voter state |> ValueOption.toOption)
        |> Array.filter (fun peer -> peer.IsActive)

    /// At a quorum check: true if nothing was committed since the last one, and no quorum came closer to that.
    let private isBlocked (state: NodeState) =
        let active = activeVoters state

        let isOnTrack (peer: Progress) =
            (peer.Match > state.Commit && state.Log.Holds(peer.Match, state.Term))
            || NodeSet.contains peer.Node state.Waits.Working

        // The leader's own slow disk gets time only if the others cannot do without it.
        let isOwnOnTrack =
            Stalls.current state <> Stall.Log
            || (active.Length < majority state && not (Stalls.isHung state))

        state.Waits.Committing.Ticks >= state.Options.ElectionTicks
        && majority state > 1
        && (Array.filter isOnTrack active).Length + (if isOwnOnTrack then 1 else 0) < majority state

    /// The waits after a quorum check.
    let afterCheck (state: NodeState) : Waits = {
        state.Waits with
            Working = [||]
            BlockedChecks = (if isBlocked state then state.Waits.BlockedChecks + 1 else 0)
    }

    /// At a quorum check: true if the leader steps down. One blocked check is not enough, because TCP can take
    /// as long to replace a lost packet.
    let mustResign (state: NodeState) =
        (afterCheck state).BlockedChecks >= (2 <<< state.Waits.Resignations)

    let resigned (waits: Waits) : Waits = {
        waits with
            Resignations = min doublingsMax (waits.Resignations + 1)
    }

    /// The member that should campaign at once. No value unless it can win without the leader, whose log is longer.
    let successor (state: NodeState) : NodeId voption =
        match activeVoters state with
        | active when active.Length >= majority state ->
            ValueSome (active |> Array.maxBy (fun peer -> peer.Match)).Node
        | _ -> ValueNone

    /// Additional ticks before a member campaigns. After a resignation, the others get the first chance.
    /// That ends with the term: without pre-votes, each failed candidate would restart the longer timeout.
    let restTicks (state: NodeState) =
        if state.Waits.Resignations > 0 && state.Log.Holds(state.Log.LastIndex, state.Term) then
            2 * state.Options.ElectionTicks
        else
            0
