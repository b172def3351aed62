// Moves the leadership to the voter with the highest priority. Elections ignore priorities, so any voter
// leads when it must. The only action is an ordinary transfer: a wrong or outdated report cannot harm safety.
namespace Kv.Core.Rules

open Kv.Core
open Kv.Core.Raft

/// What a member currently knows about itself, or about a voter that it is connected to.
[<Struct; NoComparison>]
type VoterReport = {
    Voter: NodeId
    Priority: int
    /// False if its disk or its data would make it a bad leader.
    IsFit: bool
    /// The number of voters that it is connected to, including itself.
    Reach: int
    /// For how long the connection to it has worked without interruption.
    ConnectedMs: int64
}

/// The handovers to one voter that this member has started recently.
type internal Attempts = { Count: int; LastMs: int64 }

/// What a member remembers between two observations. Followers observe too, so that a newly elected leader
/// already knows which voters are stable.
[<NoComparison>]
type LeaderPreference = internal {
    StableMs: int64
    /// Since when each voter has been fit without being the leader.
    FitSinceMs: Map<NodeId, int64>
    Attempts: Map<NodeId, Attempts>
    /// The term and the commit index at the previous observation, if this member was the leader then.
    Led: (Term * LogIndex) option
}

[<RequireQualifiedAccess>]
module internal LeaderPreferences =
    /// From the second one on, each handover doubles the time for which the same voter must be stable, up to
    /// this many times. One repetition is free, because a single failure is no flapping.
    let private doublingsMax = 6

    /// The doublings end after this time without a handover to the voter.
    let private memoryMs = 3_600_000L

    let observe
        (state: NodeState)
        (reports: VoterReport[])
        (nowMs: int64)
        (self: LeaderPreference)
        =
        let voters = (NodeState.configuration state).Voters

        // A former leader starts again, so the leadership does not return to a member that is shutting down.
        let isCandidate (report: VoterReport) =
            report.IsFit
            && report.Reach >= Quorum.majority voters.Length
            && report.Voter <> state.Leader
            && NodeSet.contains report.Voter voters

        let fitSince (report: VoterReport) =
            let since = self.FitSinceMs |> Map.tryFind report.Voter |> Option.defaultValue nowMs
            report.Voter, max since (nowMs - report.ConnectedMs)

        {
            self with
                FitSinceMs =
                    reports |> Array.filter isCandidate |> Array.map fitSince |> Map.ofArray
                Attempts =
                    self.Attempts |> Map.filter (fun _ past -> nowMs - past.LastMs < memoryMs)
                Led =
                    if NodeState.isLeader state then
                        Some(state.Term, state.Commit)
                    else
                        None
        }

    let private attemptsAt (voter: NodeId) (self: LeaderPreference) =
        self.Attempts
        |> Map.tryFind voter
        |> Option.map _.Count
        |> Option.defaultValue 0

    let isStable (voter: NodeId) (nowMs: int64) (self: LeaderPreference) =
        let doublings = min doublingsMax (max 0 (attemptsAt voter self - 1))

        self.FitSinceMs
        |> Map.tryFind voter
        |> Option.exists (fun since -> nowMs - since >= (self.StableMs <<< doublings))

    let attempted (voter: NodeId) (nowMs: int64) (self: LeaderPreference) =
        let attempts = {
            Count = attemptsAt voter self + 1
            LastMs = nowMs
        }

        {
            self with
                FitSinceMs = Map.remove voter self.FitSinceMs
                Attempts = Map.add voter attempts self.Attempts
        }

    /// True if this member is the leader, and the voter has all entries that were
    /// committed a moment ago. A leader accepts no writes during a handover, so the handover must be short.
    let isCaughtUp (state: NodeState) (voter: NodeId) (before: LeaderPreference) =
        match before.Led, NodeState.progress voter state with
        | Some(term, commit), ValueSome progress ->
            term = state.Term
            && progress.Match >= commit
            && NodeState.hasCommittedInTerm state
        | _, _ -> false

type LeaderPreference with
    /// For how long priorities do not take the leadership from the member that an operator has moved it to.
    static member ChoiceMs: int64 = 300_000L

    static member Create(electionTimeoutMs: int64) : LeaderPreference = {
        StableMs = max 10_000L (2L * electionTimeoutMs)
        FitSinceMs = Map.empty
        Attempts = Map.empty
        Led = None
    }

    /// Returns the next state, and the voter to which the leadership must be transferred now; 0 for none.
    /// `chosen` is the member that an operator has made the leader within `ChoiceMs`, or 0.
    member this.Step
        (raft: RaftState, reports: VoterReport[], chosen: NodeId, nowMs: int64)
        : struct (LeaderPreference * NodeId) =
        let state = raft.Node
        let next = LeaderPreferences.observe state reports nowMs this

        let isBetterThan (leader: VoterReport) (report: VoterReport) =
            report.Priority > leader.Priority
            // Otherwise the handover would cut off the voters that only the present leader reaches.
            && report.Reach >= leader.Reach
            && LeaderPreferences.isStable report.Voter nowMs next
            && LeaderPreferences.isCaughtUp state report.Voter this

        let better =
            match reports |> Array.tryFind (fun report -> report.Voter = state.Leader) with
            | Some leader when leader.Voter <> chosen -> Array.filter (isBetterThan leader) reports
            | Some _
            | None -> [||]

        if better.Length = 0 then
            struct (next, 0UL<node>)
        else
            let successor = (better |> Array.maxBy _.Priority).Voter
            struct (LeaderPreferences.attempted successor nowMs next, successor)
