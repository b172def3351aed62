// Elections: timeouts, pre-votes, votes, the leader's quorum check, and the campaign that a leader requests
// when it transfers leadership. A member that hears from its leader takes part in no other election.
namespace Kv.Core.Raft

open Kv.Core

[<RequireQualifiedAccess>]
module internal Election =
    let private granted (ballot: Ballot) node = NodeSet.contains node ballot.Granted
    let private rejected (ballot: Ballot) node = NodeSet.contains node ballot.Rejected

    let private otherVoters (state: NodeState) =
        NodeSet.remove state.Options.Id (NodeState.configuration state).Voters

    /// Starts a real election in the next term. The vote requests wait until this member's own vote, and the
    /// log position they state, are durable. Otherwise the member could crash, come back with a shorter log
    /// in the previous term, campaign in the same term again and win with votes given for the longer log.
    let private runForElection (step: StepContext) (isTransfer: bool) =
        step.Record(Event.TermAdvanced(step.State.Term + 1UL<term>))
        step.Record(Event.RoleChanged(Role.Candidate, 0UL<node>))
        step.Record(Event.VoteGranted step.State.Options.Id)
        let log = step.State.Log

        for voter in otherVoters step.State do
            step.Defer(voter, MessageBody.VoteRequest(log.LastIndex, log.LastTerm, isTransfer))

    /// Acts on the result of the ballot once it is decided.
    let private decide (step: StepContext) =
        let state = step.State

        match state.Ballot with
        | ValueNone -> ()
        | ValueSome ballot ->
            let voters = (NodeState.configuration state).Voters

            match Quorum.vote voters (granted ballot) (rejected ballot) with
            | VoteResult.Pending -> ()
            | VoteResult.Lost -> Roles.follow step state.Term 0UL<node>
            | VoteResult.Won when state.Role = Role.PreCandidate -> runForElection step false
            | VoteResult.Won when granted ballot state.Options.Id -> Replication.lead step
            | VoteResult.Won -> ()

    /// Voters and candidates exchange their commit indexes, as far as the other's log may reach. Either may
    /// still use a replaced configuration and would otherwise wait forever for the vote of a removed member.
    let private sendCommit (step: StepContext) (peer: NodeId) (lastIndex: LogIndex) =
        let index = min (NodeState.publicCommit step.State) lastIndex
        let term = step.State.Log.TermAt index

        if term > 0UL<term> then
            step.SendAt(peer, 0UL<term>, MessageBody.CommitKnown(index, term))

    let private count (step: StepContext) (voter: NodeId) (isGranted: bool) =
        step.Record(Event.VoteCounted(voter, isGranted))

        if not isGranted then
            sendCommit step voter step.State.Commit

        decide step

    /// Checks whether this member could win an election, without changing any member's term.
    let private runForPreVote (step: StepContext) =
        step.Record(Event.RoleChanged(Role.PreCandidate, 0UL<node>))
        let log = step.State.Log
        let term = step.State.Term + 1UL<term>

        for voter in otherVoters step.State do
            step.SendAt(voter, term, MessageBody.PreVoteRequest(log.LastIndex, log.LastTerm))

        count step step.State.Options.Id true

    let private mayLead (state: NodeState) =
        NodeState.isPromotable state && not (Stalls.isUnfit state)

    /// Starts an election if this member may lead.
    let campaign (step: StepContext) =
        let state = step.State

        if not (NodeState.isLeader state) && mayLead state then
            Reads.refuseAll step Refusal.NoLeader

            if state.Options.PreVote then
                runForPreVote step
            else
                runForElection step false

    /// The leader transferred leadership: skip the pre-vote. The other members' lease check does not apply.
    let timeoutNow (step: StepContext) =
        if step.State.Role = Role.Follower && mayLead step.State then
            Reads.refuseAll step Refusal.NoLeader
            runForElection step true

    /// A write became durable, which may include this candidate's vote for itself.
    let countOwnVote (step: StepContext) =
        let state = step.State

        match state.Ballot with
        | ValueSome ballot when
            state.Role = Role.Candidate
            && state.Durability.Completed >= state.Durability.HardIssued
            && not (granted ballot state.Options.Id)
            ->
            count step state.Options.Id true
        | ValueSome _
        | ValueNone -> ()

    let preVoteAnswered (step: StepContext) (message: Message) (isGranted: bool) =
        let isForThis = not isGranted || message.Term = step.State.Term + 1UL<term>

        if step.State.Role = Role.PreCandidate && isForThis then
            count step message.From isGranted

    let voteAnswered (step: StepContext) (message: Message) (isGranted: bool) =
        if step.State.Role = Role.Candidate then
            count step message.From isGranted

    /// True if a leader was heard from within the election timeout. Such a leader must not be disrupted.
    let isLeaseHeld (state: NodeState) =
        state.Options.CheckQuorum
        && state.Leader <> 0UL<node>
        && state.Timers.Election < state.Options.ElectionTicks

    /// True if the candidate's log is at least as up to date as this member's.
    let isUpToDate (log: LogWindow) (lastIndex: LogIndex) (lastTerm: Term) =
        lastTerm > log.LastTerm
        || (lastTerm = log.LastTerm && lastIndex >= log.LastIndex)

    /// True if this member may still vote for that candidate in the current term.
    let private isFree (state: NodeState) (candidate: NodeId) =
        state.Vote = candidate || (state.Vote = 0UL<node> && state.Leader = 0UL<node>)

    /// Handles a commit index learned during an election. If it puts a configuration into force, the ballot
    /// may now have a different result, or this member may no longer be a candidate.
    let commitKnown (step: StepContext) (index: LogIndex) (term: Term) =
        let state = step.State

        if not (NodeState.isLeader state) && state.Log.Holds(index, term) then
            Configuring.commit step index

            if step.State.Ballot.IsSome then
                if NodeState.isPromotable step.State then
                    decide step
                else
                    Roles.follow step state.Term 0UL<node>

    /// Handles a vote request in the current term. Learners and members outside the configuration also
    /// respond: they may not yet know that they are voters.
    let answerVote (step: StepContext) (message: Message) (lastIndex: LogIndex) (lastTerm: Term) =
        let state = step.State
        let isUpToDate = isUpToDate state.Log lastIndex lastTerm

        if isUpToDate && isFree state message.From then
            step.Record(Event.VoteGranted message.From)
            step.Defer(message.From, MessageBody.VoteResponse true)
        else
            step.Send(message.From, MessageBody.VoteResponse false)

        sendCommit step message.From lastIndex

    /// Handles a pre-vote request for a term that is not below the current one. A pre-vote promises nothing,
    /// so it changes no state and need not be durable. A granted one carries the requested term.
    let answerPreVote
        (step: StepContext)
        (message: Message)
        (lastIndex: LogIndex)
        (lastTerm: Term)
        =
        let state = step.State
        let isUpToDate = isUpToDate state.Log lastIndex lastTerm
        let isFree = message.Term > state.Term || isFree state message.From

        if isUpToDate && isFree then
            step.SendAt(message.From, message.Term, MessageBody.PreVoteResponse true)
        else
            step.Send(message.From, MessageBody.PreVoteResponse false)

        sendCommit step message.From lastIndex

    /// True if a quorum has been active since the last check.
    let private hearsQuorum (state: NodeState) =
        let isActive node =
            node = state.Options.Id
            || (match NodeState.progress node state with
                | ValueSome progress -> progress.IsActive
                | ValueNone -> false)

        let isSilent node = not (isActive node)

        match Quorum.vote (NodeState.configuration state).Voters isActive isSilent with
        | VoteResult.Won -> true
        | VoteResult.Lost
        | VoteResult.Pending -> false

    /// Runs once per election timeout: a leader that does not hear from a quorum or is blocked steps down, and a
    /// leadership transfer that took this long is cancelled.
    let private checkLeadership (step: StepContext) (leadership: Leadership) =
        if step.State.Options.CheckQuorum && not (hearsQuorum step.State) then
            Roles.follow step step.State.Term 0UL<node>
        elif BlockedLeader.mustResign step.State then
            BlockedLeader.successor step.State
            |> ValueOption.iter (fun successor -> step.Send(successor, MessageBody.TimeoutNow))

            step.Record Event.Resigned
            Roles.follow step step.State.Term 0UL<node>
        else
            step.Record Event.QuorumChecked

            if leadership.TransferTarget <> 0UL<node> then
                step.Record(Event.TransferChanged 0UL<node>)

    let private isIntervalOver (state: NodeState) =
        state.Timers.Heartbeat >= state.Options.HeartbeatTicks

    let private tickLeader (step: StepContext) (leadership: Leadership) =
        if step.State.Timers.Election >= step.State.Options.ElectionTicks then
            checkLeadership step leadership
        elif leadership.TransferTarget = 0UL<node> then
            ValueOption.iter (Replication.transfer step) (Stalls.successor step.State leadership)

        if NodeState.isLeader step.State && isIntervalOver step.State then
            Replication.heartbeat step

    /// True if this member campaigned in the current term, and was rejected by a voter or has given up.
    let private isContested (state: NodeState) =
        state.Vote = state.Options.Id
        && (state.Role <> Role.Candidate
            || ValueOption.exists (fun ballot -> ballot.Rejected.Length > 0) state.Ballot)

    let private timeout (state: NodeState) =
        let options = state.Options

        // A long timeout protects a leader. Members that know one reject the pre-vote of a member that knows none.
        let speedup =
            if options.PreVote && options.CheckQuorum then
                options.ElectionTicks / (10 * options.HeartbeatTicks)
            else
                1

        if state.Leader <> 0UL<node> then
            state.Timers.Timeout
        elif state.Log.LastTerm >= state.Term then
            state.Timers.Timeout / max 1 speedup
        else
            // Each failed election doubles the wait, in case elections do take as long as the timeout.
            let failures = int (min 31UL (uint64 (state.Term - state.Log.LastTerm) - 1UL))
            let speedup = if isContested state then speedup >>> failures else 1
            // An election needs two syncs in a row. On slow disks, the next one must not start before they end.
            state.Timers.Timeout / max 1 speedup + state.Waits.Grace

    let private tickOther (step: StepContext) =
        let state = step.State

        if isIntervalOver state then
            step.Record Event.IntervalStarted
            Reads.askAgain step

        if state.Timers.Election >= timeout state + BlockedLeader.restTicks state then
            if mayLead state then
                campaign step
            elif state.Leader <> 0UL<node> then
                // This member must not replace the leader, but should not keep waiting for it either.
                Roles.follow step state.Term 0UL<node>

    /// Handles the end of a heartbeat interval.
    let tick (step: StepContext) =
        step.Record Event.Ticked

        match step.State.Leadership with
        | ValueSome leadership -> tickLeader step leadership
        | ValueNone -> tickOther step
