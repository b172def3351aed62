// Checks the term of each peer message and dispatches it to the part of the reducer that handles it.
namespace Kv.Core.Raft

open Kv.Core

[<RequireQualifiedAccess>]
module internal Inbox =
    /// Handles a message that only the leader of the current term can have sent; a candidate becomes its
    /// follower. A term has only one leader, so a message from a second one is invalid and ignored.
    let private ofLeader (step: StepContext) (message: Message) decide =
        let state = step.State

        if state.Role = Role.Follower then
            if state.Leader <> message.From || state.Timers.Election > 0 then
                step.Record(Event.LeaderHeard message.From)

            decide ()
        elif state.Role <> Role.Leader then
            Roles.follow step state.Term message.From
            decide ()

    /// Handles a message of the current term, or one that is independent of terms.
    let private dispatch (step: StepContext) (message: Message) =
        let from = message.From

        match message.Body with
        | MessageBody.PreVoteRequest(lastIndex, lastTerm) ->
            Election.answerPreVote step message lastIndex lastTerm
        | MessageBody.PreVoteResponse granted -> Election.preVoteAnswered step message granted
        | MessageBody.VoteRequest(lastIndex, lastTerm, _) ->
            Election.answerVote step message lastIndex lastTerm
        | MessageBody.VoteResponse granted -> Election.voteAnswered step message granted
        | MessageBody.Append(previous, previousTerm, entries, commit) ->
            ofLeader step message (fun () ->
                Following.append step message previous previousTerm entries commit)
        | MessageBody.AppendAccepted index ->
            Replication.ofFollower step from (fun progress ->
                Replication.accepted step progress index)
        | MessageBody.AppendRejected(rejected, hintIndex, hintTerm) ->
            Replication.ofFollower step from (fun progress ->
                Replication.rejected step progress rejected hintIndex hintTerm)
        | MessageBody.Heartbeat(commit, context) ->
            ofLeader step message (fun () -> Following.heartbeat step from commit context)
        | MessageBody.HeartbeatResponse BlockedLeader.workingContext ->
            Replication.ofFollower step from (fun _ -> step.Record(Event.ProgressReported from))
        | MessageBody.HeartbeatResponse context ->
            Replication.ofFollower step from (fun progress ->
                Replication.heartbeatAnswered step progress context)
        | MessageBody.InstallSnapshot mark ->
            ofLeader step message (fun () -> Following.installSnapshot step message mark)
        | MessageBody.CommitKnown(index, term) -> Election.commitKnown step index term
        | MessageBody.TimeoutNow -> Election.timeoutNow step
        | MessageBody.Propose(kind, payloads, _) -> Proposing.passedOn step message kind payloads
        | MessageBody.ReadIndexRequest context ->
            Reads.request step { Node = from; Context = context }
        | MessageBody.ReadIndexResponse(context, index) -> Reads.answered step context index
        | MessageBody.TransferRequest target -> Replication.transfer step target

    /// A message with a higher term turns this member into a follower. Exceptions: pre-votes change no term,
    /// and a member with an active leader takes part only in elections which that leader requested.
    let private ofHigherTerm (step: StepContext) (message: Message) =
        let follow leader =
            Roles.follow step message.Term leader
            dispatch step message

        match message.Body with
        | MessageBody.PreVoteRequest _ ->
            if not (Election.isLeaseHeld step.State) then
                dispatch step message
        | MessageBody.VoteRequest(_, _, isTransfer) ->
            if isTransfer || not (Election.isLeaseHeld step.State) then
                follow 0UL<node>
        | MessageBody.PreVoteResponse true -> dispatch step message
        | MessageBody.Append _
        | MessageBody.Heartbeat _
        | MessageBody.InstallSnapshot _ -> follow message.From
        | MessageBody.PreVoteResponse false
        | MessageBody.VoteResponse _
        | MessageBody.AppendAccepted _
        | MessageBody.AppendRejected _
        | MessageBody.HeartbeatResponse _
        | MessageBody.CommitKnown _
        | MessageBody.TimeoutNow
        | MessageBody.Propose _
        | MessageBody.ReadIndexRequest _
        | MessageBody.ReadIndexResponse _
        | MessageBody.TransferRequest _ -> follow 0UL<node>

    /// A sender in a lower term that expects a response gets one with the current term, so that it can catch
    /// up. Without it, a member whose term is ahead could never rejoin.
    let private ofLowerTerm (step: StepContext) (message: Message) =
        match message.Body with
        | MessageBody.Append _
        | MessageBody.Heartbeat _
        | MessageBody.InstallSnapshot _ ->
            step.Send(message.From, MessageBody.HeartbeatResponse 0UL)
        | MessageBody.PreVoteRequest _ -> step.Send(message.From, MessageBody.PreVoteResponse false)
        | MessageBody.VoteRequest _ -> step.Send(message.From, MessageBody.VoteResponse false)
        | MessageBody.PreVoteResponse _
        | MessageBody.VoteResponse _
        | MessageBody.AppendAccepted _
        | MessageBody.AppendRejected _
        | MessageBody.HeartbeatResponse _
        | MessageBody.CommitKnown _
        | MessageBody.TimeoutNow
        | MessageBody.Propose _
        | MessageBody.ReadIndexRequest _
        | MessageBody.ReadIndexResponse _
        | MessageBody.TransferRequest _ -> ()

    /// Forwarded requests and commit notifications do not depend on the term.
    let private knowsNoTerm (body: MessageBody) =
        match body with
        | MessageBody.CommitKnown _
        | MessageBody.Propose _
        | MessageBody.ReadIndexRequest _
        | MessageBody.TransferRequest _ -> true
        | MessageBody.PreVoteRequest _
        | MessageBody.PreVoteResponse _
        | MessageBody.VoteRequest _
        | MessageBody.VoteResponse _
        | MessageBody.Append _
        | MessageBody.AppendAccepted _
        | MessageBody.AppendRejected _
        | MessageBody.Heartbeat _
        | MessageBody.HeartbeatResponse _
        | MessageBody.InstallSnapshot _
        | MessageBody.TimeoutNow
        | MessageBody.ReadIndexResponse _ -> false

    /// Handles a message according to its term.
    let receive (step: StepContext) (message: Message) =
        let state = step.State
        let self = state.Options.Id

        if
            message.To <> self
            || message.From = self
            || message.From = 0UL<node>
            || uint64 message.Term > Limits.countMax
        then
            ()
        elif knowsNoTerm message.Body || message.Term = state.Term then
            dispatch step message
        elif message.Term > state.Term then
            ofHigherTerm step message
        else
            ofLowerTerm step message
