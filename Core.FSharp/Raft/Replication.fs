// The leader's side of the log: appending entries, replicating them to followers, and advancing the commit
// index with everything that follows from it (membership, reads, stepping down).
namespace Kv.Core.Raft

open System
open Kv.Core

[<RequireQualifiedAccess>]
module internal Replication =
    /// Requests a snapshot for a follower whose next entries are gone. Inactive followers get none, as the
    /// transfer could only stall.
    let private startSnapshot (step: StepContext) (progress: Progress) =
        if progress.IsActive then
            step.Record(Event.SnapshotStarted progress.Node)
            step.Emit(Effect.SendSnapshot(progress.Node, step.State.Term))

    let private entriesFor (state: NodeState) (progress: Progress) =
        let options = state.Options

        if
            progress.Mode = ProgressMode.Replicate
            && Progress.isFull options.InflightCountMax (int64 options.InflightBytesMax) progress
        then
            Array.Empty()
        else
            state.Log.SliceWithin(progress.Next, int64 options.AppendBytesMax)

    let private sendAppend (step: StepContext) (progress: Progress) (entries: Entry[]) =
        let state = step.State
        let previous = progress.Next - 1UL<index>
        let last = previous + LogIndex entries.Length
        let bytes = state.Log.BytesBetween(progress.Next, last)
        step.Record(Event.AppendSent(progress.Node, last, bytes))
        let commit = NodeState.publicCommit state

        step.Send(
            progress.Node,
            MessageBody.Append(previous, state.Log.TermAt previous, entries, commit)
        )

    /// Sends one append if the follower may receive one; an empty one only if `allowsEmpty`. Returns true if
    /// the append had entries.
    let private sendOne (step: StepContext) (progress: Progress) (allowsEmpty: bool) : bool =
        let state = step.State
        let previous = progress.Next - 1UL<index>

        if progress.IsPaused || progress.Mode = ProgressMode.Snapshot then
            false
        elif previous < state.Log.BaseIndex then
            startSnapshot step progress
            false
        else
            let entries = entriesFor state progress

            if entries.Length = 0 && not allowsEmpty then
                false
            else
                sendAppend step progress entries
                entries.Length > 0

    /// Sends as many appends as the in-flight limits allow.
    let rec feed (step: StepContext) (node: NodeId) (allowsEmpty: bool) =
        match NodeState.progress node step.State with
        | ValueSome progress ->
            if sendOne step progress allowsEmpty then
                feed step node false
        | ValueNone -> ()

    /// True if the last commit index sent to the follower is outdated for the entries it has.
    let private lacksCommit (state: NodeState) (progress: Progress) =
        progress.CommitSent < min (NodeState.publicCommit state) (progress.Next - 1UL<index>)

    /// Sends new entries to all followers, or only the new commit index to those that lack it.
    let feedAll (step: StepContext) =
        match step.State.Leadership with
        | ValueNone -> ()
        | ValueSome leadership ->
            for peer in leadership.Peers do
                feed step peer.Node (lacksCommit step.State peer)

    /// Appends entries with these payloads in the current term.
    let append (step: StepContext) (kind: EntryKind) (payloads: ReadOnlyMemory<byte>[]) =
        let state = step.State
        let first = state.Log.LastIndex + 1UL<index>

        step.Append(
            Array.init payloads.Length (fun i ->
                Entry(first + LogIndex i, state.Term, kind, payloads[i]))
        )

    let appendConfiguration (step: StepContext) (change: ConfigurationChange) =
        append step EntryKind.Configuration [| ReadOnlyMemory(ConfigurationCodec.Encode change) |]

    /// The highest index that a quorum of the configuration in force has made durable. This member counts
    /// itself only up to its own durable index.
    let private quorumIndex (state: NodeState) =
        Quorum.reached (NodeState.configuration state).Voters (fun node ->
            if node = state.Options.Id then
                state.Durability.Durable
            else
                match NodeState.progress node state with
                | ValueSome progress -> progress.Match
                | ValueNone -> 0UL<index>)

    /// Cancels a leadership transfer to a member that is no longer a voter.
    let private checkTransfer (step: StepContext) =
        match step.State.Leadership with
        | ValueSome leadership when leadership.TransferTarget <> 0UL<node> ->
            let configuration = NodeState.configuration step.State

            if not (Membership.isVoter leadership.TransferTarget configuration) then
                step.Record(Event.TransferChanged 0UL<node>)
        | ValueSome _
        | ValueNone -> ()

    /// Sends the commit index to all members that were followers before a new configuration, once the commit
    /// is durable. A removed member has no other way to learn of its removal.
    let private notifyFollowersOf (step: StepContext) (before: NodeState) =
        match before.Leadership with
        | ValueNone -> ()
        | ValueSome leadership ->
            for peer in leadership.Peers do
                let index = min peer.Match step.State.Commit
                let term = step.State.Log.TermAt index

                if term > 0UL<term> then
                    step.DeferAt(peer.Node, 0UL<term>, MessageBody.CommitKnown(index, term))

    /// Advances the commit index if a quorum allows it. Only entries of the current term count; earlier ones
    /// are committed along with them. Returns true if the index advanced.
    let rec advanceCommit (step: StepContext) : bool =
        let state = step.State
        let index = min (quorumIndex state) state.Log.LastIndex

        let isCountable = index > state.Commit && state.Log[index].Term = state.Term

        if isCountable then
            step.Record(Event.CommitAdvanced index)

            if Configuring.applyCommitted step state.Commit then
                notifyFollowersOf step state
                afterConfiguration step
            else
                feedAll step

            if NodeState.isLeader step.State then
                Reads.advance step

            true
        else
            false

    and private afterConfiguration (step: StepContext) =
        if NodeState.isPromotable step.State then
            checkTransfer step

            if not (advanceCommit step) then
                feedAll step
        else
            Roles.follow step step.State.Term 0UL<node>

    /// Becomes leader of the current term. Appends an empty entry, so that all earlier entries can be
    /// committed.
    let lead (step: StepContext) =
        Reads.refuseAll step Refusal.NoLeader
        step.Record(Event.RoleChanged(Role.Leader, step.State.Options.Id))
        append step EntryKind.Normal [| ReadOnlyMemory.Empty |]
        feedAll step

    /// Instructs the target of a leadership transfer to campaign once it has the whole log.
    let private finishTransfer (step: StepContext) (node: NodeId) =
        match step.State.Leadership, NodeState.progress node step.State with
        | ValueSome leadership, ValueSome progress when
            leadership.TransferTarget = node && progress.Match = step.State.Log.LastIndex
            ->
            step.Send(node, MessageBody.TimeoutNow)
        | _, _ -> ()

    /// Runs once per heartbeat interval. A paused follower's response to the heartbeat allows the leader to
    /// send it another append.
    let heartbeat (step: StepContext) =
        step.Record Event.IntervalStarted
        Reads.heartbeat step

    /// The follower has all entries up to `index`.
    let accepted (step: StepContext) (progress: Progress) (index: LogIndex) =
        let node = progress.Node
        let isNew = index > progress.Match
        let endsProbe = index = progress.Match && progress.Mode = ProgressMode.Probe

        if index > step.State.Log.LastIndex then
            ()
        elif isNew || endsProbe then
            step.Record(Event.FollowerMatched(node, index))

            advanceCommit step |> ignore

            match NodeState.progress node step.State with
            | ValueSome now ->
                feed step node (lacksCommit step.State now)
                finishTransfer step node
            | ValueNone -> ()
        elif not progress.IsActive then
            step.Record(Event.FollowerHeard node)

    /// The index to probe after a rejection: at most the last entry of the leader's log that can also be in a
    /// log whose last entry before the rejected index is the hint.
    let private nextProbe (log: LogWindow) (rejected: LogIndex) hintIndex hintTerm : LogIndex =
        let agreed =
            if hintTerm = 0UL<term> || hintIndex < log.BaseIndex then
                hintIndex
            else
                log.LastNotAbove(hintIndex, hintTerm)

        max 1UL<index> (min rejected (agreed + 1UL<index>))

    /// The follower rejected the append after `rejected`. If it rejects index 0, it has no state, not even
    /// the first configuration, and needs a snapshot regardless of the log.
    let rejected (step: StepContext) (progress: Progress) (rejected: LogIndex) hintIndex hintTerm =
        let node = progress.Node
        let isProbe = (progress.Mode = ProgressMode.Probe)

        let concerns =
            match progress.Mode with
            | ProgressMode.Probe ->
                rejected = progress.Next - 1UL<index> && rejected > progress.Match
            | ProgressMode.Replicate -> rejected > progress.Match && rejected < progress.Next
            | ProgressMode.Snapshot -> false

        if not progress.IsActive then
            step.Record(Event.FollowerHeard node)

        if rejected = 0UL<index> then
            if isProbe && progress.Match = 0UL<index> then
                startSnapshot step { progress with IsActive = true }
        elif concerns then
            let next = nextProbe step.State.Log rejected hintIndex hintTerm
            step.Record(Event.ProbeStarted(node, next, false))
            feed step node true

    let private repeatsLargeProbe (log: LogWindow) (progress: Progress) =
        progress.Mode = ProgressMode.Probe
        && progress.IsPaused
        && progress.Next > log.BaseIndex
        && log.BytesBetween(progress.Next, log.LastIndex) > Limits.repeatedProbeBytesMax

    /// The follower responded to a heartbeat. If it lags or is being probed, it gets an append once per
    /// interval, even an empty one: the response reveals lost entries.
    let heartbeatAnswered (step: StepContext) (progress: Progress) (round: uint64) =
        let round = if round > step.State.Reads.Token then 0UL else round
        step.Record(Event.HeartbeatAnswered(progress.Node, round))

        if
            progress.MayRetry
            && (progress.Match < step.State.Log.LastIndex || progress.Mode = ProgressMode.Probe)
        then
            if repeatsLargeProbe step.State.Log progress then
                sendAppend step progress (Array.Empty())
            else
                feed step progress.Node true

        if round > 0UL then
            Reads.advance step

    /// The snapshot transfer ended. Whether it succeeded or failed, the leader probes the follower when it
    /// next responds.
    let snapshotSent (step: StepContext) (progress: Progress) (index: LogIndex) (succeeded: bool) =
        if progress.Mode = ProgressMode.Snapshot then
            let next =
                if succeeded then
                    min (index + 1UL<index>) (step.State.Log.LastIndex + 1UL<index>)
                else
                    progress.Match + 1UL<index>

            step.Record(Event.ProbeStarted(progress.Node, next, true))

    /// Appends in flight to the follower may be lost: stop streaming.
    let unreachable (step: StepContext) (progress: Progress) =
        if progress.Mode = ProgressMode.Replicate then
            step.Record(Event.ProbeStarted(progress.Node, progress.Match + 1UL<index>, false))

    /// Starts to transfer leadership to a voter, if this member leads.
    let transfer (step: StepContext) (target: NodeId) =
        match step.State.Leadership with
        | ValueSome leadership when
            target <> step.State.Options.Id
            && target <> leadership.TransferTarget
            && Membership.isVoter target (NodeState.configuration step.State)
            ->
            step.Record(Event.TransferChanged target)
            feed step target false
            finishTransfer step target
        | ValueSome _
        | ValueNone -> ()

    /// Runs an action for a known follower, if this member leads.
    let ofFollower (step: StepContext) (node: NodeId) (decide: Progress -> unit) =
        ValueOption.iter decide (NodeState.progress node step.State)
