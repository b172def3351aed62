// Linearizable reads (ReadIndex). The leader confirms with a quorum that it still leads; then the read may be
// served at the commit index from the start of that round. Other members request the index from the leader.
namespace Kv.Core.Raft

open Kv.Core

[<RequireQualifiedAccess>]
module internal Reads =
    let private refuse (step: StepContext) (reason: Refusal) (read: PendingRead) =
        if read.Node = 0UL<node> then
            step.Emit(Effect.RefuseRead(read.Context, reason))
        else
            step.Send(read.Node, MessageBody.ReadIndexResponse(read.Context, 0UL<index>))

    let private releaseAt (step: StepContext) (index: LogIndex) (read: PendingRead) =
        if read.Node = 0UL<node> then
            step.Emit(Effect.ReleaseRead(read.Context, index))
        else
            step.Send(read.Node, MessageBody.ReadIndexResponse(read.Context, index))

    /// Refuses all waiting reads, because the leadership they relied on has ended. The role change that
    /// follows empties the queue.
    let refuseAll (step: StepContext) (reason: Refusal) =
        let reads = step.State.Reads

        for read in reads.Round do
            refuse step reason read

        for read in reads.Waiting.ToArray() do
            refuse step reason read

    /// Sends heartbeats to all followers. They carry the current read round.
    let heartbeat (step: StepContext) =
        let state = step.State

        let token =
            if ReadQueue.isIdle state.Reads then
                0UL
            else
                state.Reads.Token

        match state.Leadership with
        | ValueNone -> ()
        | ValueSome leadership ->
            for peer in leadership.Peers do
                let commit = min peer.Match (NodeState.publicCommit state)
                step.Send(peer.Node, MessageBody.Heartbeat(commit, token))

    let private confirmedRound (state: NodeState) =
        Quorum.reached (NodeState.configuration state).Voters (fun node ->
            if node = state.Options.Id then
                state.Reads.Token
            else
                match NodeState.progress node state with
                | ValueSome progress -> progress.Round
                | ValueNone -> 0UL)

    /// Leader: starts a round if reads are waiting and none is in progress, and finishes it once enough
    /// responses confirm it. Before the first commit of its term, a leader does not know the current commit
    /// index.
    let rec advance (step: StepContext) =
        let reads = step.State.Reads

        if not (ReadQueue.isIdle reads) then
            let isConfirmed = confirmedRound step.State >= reads.Token

            if isConfirmed then
                step.Record(Event.ReadRoundFinished reads.Token)

                for read in reads.Round do
                    releaseAt step reads.Index read

                advance step
        elif not reads.Waiting.IsEmpty && NodeState.hasCommittedInTerm step.State then
            step.Record(Event.ReadRoundStarted(reads.Token + 1UL, step.State.Commit))
            heartbeat step
            advance step

    /// Other members: requests the index of a round from the leader.
    let private ask (step: StepContext) =
        let state = step.State
        let request = MessageBody.ReadIndexRequest state.Reads.Token
        step.SendAt(state.Leader, 0UL<term>, request)

    let private askNext (step: StepContext) =
        let reads = step.State.Reads

        if ReadQueue.isIdle reads && not reads.Waiting.IsEmpty then
            step.Record(Event.ReadRoundStarted(reads.Waiting.Oldest.Context, 0UL<index>))
            ask step

    /// Other members, once per heartbeat interval: repeats the request, so that a lost message does not block
    /// the queue.
    let askAgain (step: StepContext) =
        if not (ReadQueue.isIdle step.State.Reads) && step.State.Leader <> 0UL<node> then
            ask step

    /// Adds a read of this member (`Node` 0) or, on the leader, of another member.
    let request (step: StepContext) (read: PendingRead) =
        let state = step.State

        if state.Reads.Waiting.Count >= Limits.readsWaitingMax then
            refuse step Refusal.Overloaded read
        elif NodeState.isLeader state then
            step.Record(Event.ReadQueued(read.Node, read.Context))
            advance step
        elif state.Leader <> 0UL<node> && read.Node = 0UL<node> then
            step.Record(Event.ReadQueued(read.Node, read.Context))
            askNext step
        else
            refuse step Refusal.NoLeader read

    /// Handles the leader's response; `index` 0: refused.
    let answered (step: StepContext) (context: uint64) (index: LogIndex) =
        let reads = step.State.Reads

        if
            not (NodeState.isLeader step.State)
            && not (ReadQueue.isIdle reads)
            && reads.Token = context
        then
            step.Record(Event.ReadRoundFinished context)

            for read in reads.Round do
                if index = 0UL<index> then
                    refuse step Refusal.NoLeader read
                else
                    releaseAt step index read

            askNext step
