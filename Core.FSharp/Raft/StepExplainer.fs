// Explains what happened in a step and why, as facts that the host turns into log messages. Events do not
// contain reasons, so these are derived from the state before the step and its input, using the reducer's own
// rules. This adds no work to the reducer itself.
namespace Kv.Core.Raft

open System
open Kv.Core

/// A position in a log.
[<Struct; NoComparison>]
type LogPlace(index: LogIndex, term: Term) =
    member _.Index = index
    member _.Term = term

/// Why a member campaigns or lost its leader.
[<RequireQualifiedAccess; NoComparison; ReferenceEquality>]
type Cause =
    /// The host requested the election.
    | CampaignRequested
    /// There was no leader for this number of heartbeat intervals.
    | NoLeader of Intervals: int
    /// The leader was not heard from within the election timeout.
    | LeaderSilent of Leader: NodeId
    | MessageReceived of Message: Message
    | OtherInput

/// Why a vote or a pre-vote was refused.
[<RequireQualifiedAccess; NoComparison; ReferenceEquality>]
type VoteRefusal =
    /// The request is for a past term.
    | TermOver of Asked: Term * Present: Term
    /// The candidate's log lacks entries that this member has.
    | LogBehind of Candidate: LogPlace * Own: LogPlace
    | VoteGiven of Candidate: NodeId * Term: Term
    | LeaderKnown of Leader: NodeId * Term: Term
    | Unexplained

/// A fact about a step. `Log` is the end of this member's own log; a `Message` comes from the member that the
/// fact is about.
[<RequireQualifiedAccess; NoComparison; ReferenceEquality>]
type StepFact =
    // Elections, as a candidate.
    | AskedForPreVotes of Term: Term * Cause: Cause * Log: LogPlace
    | WonPreVote of Term: Term * Granted: NodeId[]
    | AskedForVotes of Term: Term * Cause: Cause * Log: LogPlace
    /// The leader transferred leadership.
    | AskedForVotesAtOnce of Term: Term * Leader: NodeId * Log: LogPlace
    | VoteCounted of Voter: NodeId * Granted: bool * IsPreVote: bool
    | WonElection of Term: Term * Granted: NodeId[] * Rejected: NodeId[] * Log: LogPlace
    | LostElection of Term: Term * Rejected: NodeId[] * IsPreVote: bool
    /// Another member is in a higher term.
    | GaveUpForTerm of Message: Message * IsPreVote: bool
    | GaveUpForLeader of Leader: NodeId * Term: Term * IsPreVote: bool
    | GaveUp of IsPreVote: bool
    // Elections, as a voter.
    | VoteGranted of Candidate: NodeId * Term: Term * Theirs: LogPlace * Log: LogPlace
    | PreVoteGranted of Candidate: NodeId * Term: Term
    | VoteRefused of Candidate: NodeId * Term: Term * Reason: VoteRefusal * IsPreVote: bool
    /// The last message from the leader arrived this number of heartbeat intervals ago.
    | VoteRequestIgnored of Message: Message * Leader: NodeId * Intervals: int * IsPreVote: bool
    // Leaders.
    | Followed of Leader: NodeId * Term: Term
    | EnteredTerm of Term: Term * Message: Message
    /// This member has no leader and is not a voter that could campaign.
    | LostLeader of Cause: Cause
    | LostConnectionToLeader of Leader: NodeId
    /// No quorum responded within an election timeout.
    | SteppedDownUnheard of Term: Term * Heard: NodeId[] * Silent: NodeId[]
    /// A quorum responded, but the entries made no progress.
    | SteppedDownBlocked of Term: Term
    | SteppedDownForTerm of Term: Term * Message: Message
    | SteppedDownAsNoVoter of Term: Term
    | SteppedDown of Term: Term * Cause: Cause
    // Leadership transfers; `Target` 0: cancelled.
    | TransferChanged of Target: NodeId
    | HandedOverStalled of Target: NodeId * Stall: Stall
    | ToldToCampaign of Target: NodeId
    // Members.
    | ChangeRequested of Change: ConfigurationChange
    | ChangeRefused of Reason: Refusal
    | ConfigurationCommitted of Index: LogIndex * Configuration: Configuration
    // The log.
    | EntriesDropped of First: LogIndex * Log: LogPlace * Replacement: LogPlace
    | FollowerDiffers of Follower: NodeId * Rejected: LogIndex * Next: LogIndex
    | StreamingStopped of Follower: NodeId * Next: LogIndex
    // Snapshots.
    | SnapshotTaken of Snapshot: LogPlace * Log: LogPlace
    /// Entries up to `Through` are no longer in memory.
    | SnapshotStarted of Follower: NodeId * Through: LogIndex
    | SnapshotSent of Follower: NodeId * Index: LogIndex * Succeeded: bool
    // Facts that the host counts.
    | ProposalsRefused of Count: int * Reason: Refusal
    | ReadRefused of Reason: Refusal
    | MessageDropped of Peer: NodeId
    /// The members that have not been heard from since the last quorum check.
    | QuorumChecked of Silent: NodeId[]

/// Collects the facts of one step.
[<Sealed>]
type private StepReader(self: NodeId, input: Input, output: StepOutput) =
    let facts = ResizeArray<StepFact>()
    let mutable hasResigned = false

    let add (fact: StepFact) = facts.Add fact

    let logEnd (state: NodeState) =
        LogPlace(state.Log.LastIndex, state.Log.LastTerm)

    let cause (state: NodeState) : Cause =
        match input with
        | Input.CampaignRequested -> Cause.CampaignRequested
        | Input.Tick when state.Leader = 0UL<node> -> Cause.NoLeader state.Timers.Election
        | Input.Tick -> Cause.LeaderSilent state.Leader
        | Input.Received message -> Cause.MessageReceived message
        | Input.Proposed _
        | Input.ConfigurationProposed _
        | Input.ReadRequested _
        | Input.Persisted _
        | Input.Applied _
        | Input.TransferRequested _
        | Input.SnapshotSent _
        | Input.PeerUnreachable _ -> Cause.OtherInput

    let ballot (state: NodeState) =
        match state.Ballot with
        | ValueSome ballot -> ballot
        | ValueNone -> { Granted = [||]; Rejected = [||] }

    let peersWhere (isActive: bool) (state: NodeState) : NodeId[] =
        match state.Leadership with
        | ValueSome leadership ->
            leadership.Peers
            |> Array.filter (fun peer -> peer.IsActive = isActive)
            |> Array.map (fun peer -> peer.Node)
        | ValueNone -> [||]

    let campaigned (state: NodeState) =
        if state.Role = Role.PreCandidate then
            add (StepFact.WonPreVote(state.Term, (ballot state).Granted))
        else
            match input with
            | Input.Received message when message.Body.IsTimeoutNow ->
                add (StepFact.AskedForVotesAtOnce(state.Term, state.Leader, logEnd state))
            | _ -> add (StepFact.AskedForVotes(state.Term, cause state, logEnd state))

    let steppedDown (before: NodeState) (state: NodeState) =
        match input with
        | Input.Tick when hasResigned -> StepFact.SteppedDownBlocked before.Term
        | Input.Tick ->
            StepFact.SteppedDownUnheard(
                before.Term,
                peersWhere true before,
                peersWhere false before
            )
        | Input.Received message when message.Term > before.Term ->
            StepFact.SteppedDownForTerm(before.Term, message)
        | _ when not (NodeState.isPromotable state) -> StepFact.SteppedDownAsNoVoter before.Term
        | _ -> StepFact.SteppedDown(before.Term, cause state)

    let gaveUp (before: NodeState) (state: NodeState) (leader: NodeId) =
        let isPreVote = before.Role = Role.PreCandidate
        let rejected = (ballot state).Rejected

        match input with
        | Input.Received message when message.Term > before.Term && leader = 0UL<node> ->
            StepFact.GaveUpForTerm(message, isPreVote)
        | _ when leader <> 0UL<node> -> StepFact.GaveUpForLeader(leader, state.Term, isPreVote)
        | _ when rejected.Length > 0 ->
            let term = if isPreVote then state.Term + 1UL<term> else state.Term
            StepFact.LostElection(term, rejected, isPreVote)
        | _ -> StepFact.GaveUp isPreVote

    let followed (before: NodeState) (state: NodeState) (leader: NodeId) =
        match input with
        | _ when leader <> 0UL<node> -> StepFact.Followed(leader, state.Term)
        | Input.Received message when message.Term > before.Term ->
            StepFact.EnteredTerm(state.Term, message)
        | _ -> StepFact.LostLeader(cause state)

    /// `before` is the state at the start of the step, `state` the one just before this event.
    let roleChanged (before: NodeState) (state: NodeState) (role: Role) (leader: NodeId) =
        match role with
        | Role.PreCandidate ->
            add (StepFact.AskedForPreVotes(state.Term + 1UL<term>, cause state, logEnd state))
        | Role.Candidate ->
            // The state already has the next term and no leader, so use the leader from before the step.
            campaigned { state with Leader = before.Leader }
        | Role.Leader ->
            let ballot = ballot state

            add (StepFact.WonElection(state.Term, ballot.Granted, ballot.Rejected, logEnd state))
        | _ ->
            match before.Role with
            | Role.Leader ->
                add (steppedDown before state)

                if leader <> 0UL<node> then
                    add (followed before state leader)
            | Role.Candidate
            | Role.PreCandidate -> add (gaveUp before state leader)
            | _ -> add (followed before state leader)

    let appended (state: NodeState) (first: Entry) =
        if first.Index <= state.Log.LastIndex then
            let replacement = LogPlace(first.Index, first.Term)
            add (StepFact.EntriesDropped(first.Index, logEnd state, replacement))

    let voted (state: NodeState) =
        match input with
        | Input.Received message ->
            match message.Body with
            | MessageBody.VoteRequest(index, term, _) ->
                let theirs = LogPlace(index, term)
                add (StepFact.VoteGranted(message.From, state.Term, theirs, logEnd state))
            | _ -> ()
        | _ -> ()

    let probed (node: NodeId) (next: LogIndex) =
        match input with
        | Input.Received message ->
            match message.Body with
            | MessageBody.AppendRejected(rejected, _, _) ->
                add (StepFact.FollowerDiffers(node, rejected, next))
            | _ -> ()
        | Input.PeerUnreachable _ -> add (StepFact.StreamingStopped(node, next))
        | _ -> ()

    /// Why a vote or a pre-vote was refused. `after` is the state after the step; its term is that of the
    /// request, unless the request was ignored.
    let refusal (before: NodeState) (after: NodeState) (message: Message) index term =
        if message.Term < before.Term then
            VoteRefusal.TermOver(message.Term, before.Term)
        elif not (Election.isUpToDate after.Log index term) then
            VoteRefusal.LogBehind(LogPlace(index, term), logEnd after)
        elif after.Vote <> 0UL<node> && after.Vote <> message.From then
            VoteRefusal.VoteGiven(after.Vote, after.Term)
        elif after.Leader <> 0UL<node> then
            VoteRefusal.LeaderKnown(after.Leader, after.Term)
        else
            VoteRefusal.Unexplained

    let isGranted (candidate: NodeId) =
        let grants (message: Message) =
            match message.Body with
            | MessageBody.PreVoteResponse granted
            | MessageBody.VoteResponse granted -> granted && message.To = candidate
            | _ -> false

        output.Effects.Exists(fun effect ->
            match effect with
            | Effect.Send message -> grants message
            | Effect.Persist batch -> Array.exists grants batch.Messages
            | _ -> false)

    let asked
        (before: NodeState)
        after
        (message: Message)
        index
        term
        (isTransfer: bool)
        (isPreVote: bool)
        =
        let candidate = message.From

        if message.Term > before.Term && not isTransfer && Election.isLeaseHeld before then
            let intervals = before.Timers.Election
            add (StepFact.VoteRequestIgnored(message, before.Leader, intervals, isPreVote))
        elif not (isGranted candidate) then
            let reason = refusal before after message index term
            add (StepFact.VoteRefused(candidate, message.Term, reason, isPreVote))
        elif isPreVote then
            add (StepFact.PreVoteGranted(candidate, message.Term))

    member _.Facts = facts.ToArray()

    member _.Input(before: NodeState) =
        match input with
        | Input.ConfigurationProposed change when NodeState.isLeader before ->
            add (StepFact.ChangeRequested change)
        | Input.SnapshotSent(peer, index, succeeded) ->
            add (StepFact.SnapshotSent(peer, index, succeeded))
        | Input.PeerUnreachable peer -> add (StepFact.MessageDropped peer)
        | Input.ConfigurationProposed _
        | Input.Tick
        | Input.Received _
        | Input.Proposed _
        | Input.ReadRequested _
        | Input.Persisted _
        | Input.Applied _
        | Input.TransferRequested _
        | Input.CampaignRequested -> ()

    member _.Event(before: NodeState, state: NodeState, event: Event) =
        match event with
        | Event.RoleChanged(role, leader) -> roleChanged before state role leader
        | Event.LeaderHeard leader when leader <> state.Leader -> add (followed before state leader)
        | Event.VoteGranted candidate when candidate <> self -> voted state
        | Event.VoteCounted(voter, granted) when voter <> self ->
            add (StepFact.VoteCounted(voter, granted, (state.Role = Role.PreCandidate)))
        | Event.LeaderLost -> add (StepFact.LostConnectionToLeader state.Leader)
        | Event.EntriesAppended entries -> appended state entries[0]
        | Event.ConfigurationCommitted(index, configuration) ->
            add (StepFact.ConfigurationCommitted(index, configuration))
        | Event.LogReset mark ->
            add (StepFact.SnapshotTaken(LogPlace(mark.Index, mark.Term), logEnd state))
        | Event.SnapshotStarted node -> add (StepFact.SnapshotStarted(node, state.Log.BaseIndex))
        | Event.ProbeStarted(node, next, _) -> probed node next
        | Event.QuorumChecked -> add (StepFact.QuorumChecked(peersWhere false state))
        | Event.TransferChanged target when input.IsTick && target <> 0UL<node> ->
            add (StepFact.HandedOverStalled(target, Stalls.current state))
        | Event.TransferChanged target -> add (StepFact.TransferChanged target)
        | Event.Resigned -> hasResigned <- true
        | Event.ProgressReported _
        | Event.LeaderHeard _
        | Event.VoteGranted _
        | Event.VoteCounted _
        | Event.Ticked
        | Event.SlownessForgotten
        | Event.IntervalStarted
        | Event.TermAdvanced _
        | Event.CommitAdvanced _
        | Event.EntriesReleased _
        | Event.AppliedAdvanced _
        | Event.LogTrimmed _
        | Event.WriteIssued _
        | Event.WriteCompleted _
        | Event.AppendSent _
        | Event.FollowerMatched _
        | Event.FollowerHeard _
        | Event.HeartbeatAnswered _
        | Event.ReadQueued _
        | Event.ReadRoundStarted _
        | Event.ReadRoundFinished _ -> ()

    /// Explains the response to a vote request, if there was one.
    member _.VoteRequest(before: NodeState, after: NodeState) =
        match input with
        | Input.Received message when message.To = self && message.From <> self ->
            match message.Body with
            | MessageBody.PreVoteRequest(index, term) ->
                asked before after message index term false true
            | MessageBody.VoteRequest(index, term, isTransfer) ->
                asked before after message index term isTransfer false
            | _ -> ()
        | _ -> ()

    /// Adds the facts that are visible only in effects.
    member _.Effect(effect: Effect) =
        match effect with
        | Effect.Send message when message.Body.IsTimeoutNow ->
            add (StepFact.ToldToCampaign message.To)
        | Effect.RefuseProposals(payloads, reason) ->
            add (StepFact.ProposalsRefused(payloads.Length, reason))
        | Effect.RefuseRead(_, reason) -> add (StepFact.ReadRefused reason)
        | Effect.RefuseConfiguration(_, reason) -> add (StepFact.ChangeRefused reason)
        | Effect.Send _
        | Effect.Persist _
        | Effect.Apply _
        | Effect.ReleaseRead _
        | Effect.SendSnapshot _
        | Effect.RestoreSnapshot _
        | Effect.LeadershipChanged _
        | Effect.ConfigurationChanged _ -> ()

[<AbstractClass; Sealed>]
type StepExplainer private () =
    /// Returns the relevant facts of a step. `output` must contain its events.
    static member Read
        (before: RaftState, input: Input, after: RaftState, output: StepOutput)
        : StepFact[] =
        ArgumentNullException.ThrowIfNull before
        ArgumentNullException.ThrowIfNull after
        ArgumentNullException.ThrowIfNull output
        let start = before.Node
        let reader = StepReader(start.Options.Id, input, output)
        reader.Input start
        let mutable state = start

        for event in output.Events do
            reader.Event(start, state, event)
            state <- Evolve.next state event

        reader.VoteRequest(start, after.Node)

        for effect in output.Effects do
            reader.Effect effect

        reader.Facts
