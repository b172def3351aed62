// The follower's side of the log: appends, heartbeats and snapshots from the current leader. A response that
// promises durability waits for the write; all others are sent immediately.
namespace Kv.Core.Raft

open System
open Kv.Core

[<RequireQualifiedAccess>]
module internal Following =
    /// A member without a configuration cannot use the log from its beginning, because the first
    /// configuration is not in it. It requests a snapshot by rejecting index 0, which no other member does.
    let private needsSnapshot (state: NodeState) =
        state.Log.LastIndex = 0UL<index>
        && (NodeState.configuration state).Voters.Length = 0
        && not state.Options.LogNamesMembers

    /// True if the entries are consecutive and their terms are possible.
    let private isWellFormed (term: Term) (previous: LogIndex) previousTerm (entries: Entry[]) =
        let mutable index = previous
        let mutable lastTerm = previousTerm
        let mutable holds = true

        for entry in entries do
            index <- index + 1UL<index>

            holds <- holds && entry.Index = index && entry.Term >= lastTerm && entry.Term <= term

            lastTerm <- entry.Term

        holds

    /// The number of leading entries that the log already has.
    let private countKnown (log: LogWindow) (entries: Entry[]) =
        let mutable known = 0

        while known < entries.Length && log.Holds(entries[known].Index, entries[known].Term) do
            known <- known + 1

        known

    let private reject
        (step: StepContext)
        (leader: NodeId)
        (previous: LogIndex)
        (previousTerm: Term)
        =
        let log = step.State.Log
        let hint = log.LastNotAbove(previous, previousTerm)
        step.Send(leader, MessageBody.AppendRejected(previous, hint, log.TermAt hint))

    /// The commit index implied by the configuration entries in the log; see `Configuring.provenCommit`.
    let private provenCommit (state: NodeState) : LogIndex =
        if NodeState.hasPendingConfiguration state then
            state.Log.Slice(state.Commit + 1UL<index>, state.Membership.LastEntry)
            |> Configuring.entriesIn
            |> Configuring.provenCommit
        else
            0UL<index>

    let private accept (step: StepContext) (leader: NodeId) previous (entries: Entry[]) commit =
        let known = countKnown step.State.Log entries

        if known < entries.Length then
            step.Append(if known = 0 then entries else Array.skip known entries)

        let last = previous + LogIndex entries.Length
        Configuring.commit step (max (min commit last) (provenCommit step.State))
        step.Defer(leader, MessageBody.AppendAccepted last)

    /// Handles an append from the leader. If it starts before the commit index it is outdated: up to there
    /// the follower's log already equals the leader's. To the leader, an ignored append is a lost one.
    let append
        (step: StepContext)
        (message: Message)
        previous
        previousTerm
        (entries: Entry[])
        commit
        =
        let state = step.State
        let leader = message.From

        if
            not (isWellFormed message.Term previous previousTerm entries)
            || Stalls.isFull state
        then
            ()
        elif needsSnapshot state then
            step.Send(leader, MessageBody.AppendRejected(0UL<index>, 0UL<index>, 0UL<term>))
        elif previous < state.Commit then
            step.Defer(leader, MessageBody.AppendAccepted state.Commit)
        elif state.Log.Holds(previous, previousTerm) then
            accept step leader previous entries commit
        else
            reject step leader previous previousTerm

    /// Handles a heartbeat. Its commit index never exceeds the part of this log that the leader knows to
    /// match.
    let heartbeat (step: StepContext) (leader: NodeId) (commit: LogIndex) (context: uint64) =
        if commit <= step.State.Log.LastIndex then
            Configuring.commit step commit

        step.Send(leader, MessageBody.HeartbeatResponse context)

    /// Handles a snapshot that the host has made durable. It replaces the log unless the log already contains
    /// the entry at its mark.
    let installSnapshot (step: StepContext) (message: Message) (mark: SnapshotMark) =
        let state = step.State

        if
            uint64 mark.Index <= Limits.countMax
            && mark.Term <= message.Term
            && not (isNull mark.Configuration)
            && Membership.isWellFormed mark.Configuration
        then
            if mark.Index > state.Commit then
                if state.Log.Holds(mark.Index, mark.Term) then
                    Configuring.commit step mark.Index
                else
                    step.Reset mark

            step.Defer(message.From, MessageBody.AppendAccepted step.State.Commit)
