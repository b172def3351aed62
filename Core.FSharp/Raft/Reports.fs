// Reports from the host other than messages: durable writes, applied entries, and the results of snapshot
// transfers and connections.
namespace Kv.Core.Raft

open Kv.Core

[<RequireQualifiedAccess>]
module internal Reports =
    /// A batch became durable. This may complete a quorum, or a candidate's vote for itself.
    let persisted (step: StepContext) (sequence: uint64) =
        let durability = step.State.Durability

        if sequence > durability.Completed && sequence <= durability.Issued then
            let known = NodeState.publicCommit step.State
            step.Record(Event.WriteCompleted sequence)

            if NodeState.isLeader step.State then
                if
                    not (Replication.advanceCommit step)
                    && NodeState.publicCommit step.State > known
                then
                    Replication.feedAll step
            else
                Election.countOwnVote step

    /// The start of the entries to keep in memory; the factors multiply the configured limits.
    let private tailStart (state: NodeState) (entriesFactor: int) (bytesFactor: int) : LogIndex =
        let last = min state.Applied state.Durability.Durable
        let entriesMax = LogIndex state.Options.TailEntriesMax * uint64 entriesFactor
        let bytesMax = int64 state.Options.TailBytesMax * int64 bytesFactor
        let byCount = last - min last entriesMax
        max byCount (state.Log.TailStart(last, bytesMax))

    /// The last applied entry that may be removed from memory. More entries are kept while followers catch
    /// up.
    let private trimPoint (state: NodeState) : LogIndex =
        let usual = tailStart state 1 1

        let needed =
            match state.Leadership with
            | ValueSome leadership ->
                leadership.Peers
                |> Array.fold (fun least peer -> min least (Progress.needed peer)) usual
            | ValueNone -> usual

        max needed (tailStart state Limits.catchUpEntriesFactor Limits.catchUpBytesFactor)

    /// The store has applied entries, so the oldest ones may be removed from memory.
    let applied (step: StepContext) (index: LogIndex) =
        let index = min index step.State.Released

        if index > step.State.Applied then
            step.Record(Event.AppliedAdvanced index)
            let through = trimPoint step.State

            if through > step.State.Log.BaseIndex then
                step.Record(Event.LogTrimmed through)

    let transfer (step: StepContext) (target: NodeId) =
        if NodeState.isLeader step.State then
            Replication.transfer step target
        elif step.State.Leader <> 0UL<node> then
            step.SendAt(step.State.Leader, 0UL<term>, MessageBody.TransferRequest target)

    let snapshotSent (step: StepContext) (peer: NodeId) (index: LogIndex) (succeeded: bool) =
        Replication.ofFollower step peer (fun progress ->
            Replication.snapshotSent step progress index succeeded)

    /// The connection to a peer failed. If that peer is the leader, it is probably down, and there is no need
    /// to wait for the part of the election timeout that allows for slow networks. If it is alive, its next
    /// heartbeat resets the timer. Without pre-votes, an early election could depose a leader that the other
    /// members still hear.
    let unreachable (step: StepContext) (peer: NodeId) =
        let state = step.State

        if peer = state.Leader && SlowLeader.isTracked state.Waits then
            step.Record Event.SlownessForgotten

        if
            peer = state.Leader
            && state.Options.PreVote
            && state.Timers.Election < state.Options.ElectionTicks
        then
            step.Record Event.LeaderLost
        else
            Replication.ofFollower step peer (Replication.unreachable step)
