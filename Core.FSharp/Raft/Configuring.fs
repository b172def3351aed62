// Membership changes through the log. A configuration takes effect on each member when its entry is
// committed. The leader appends a change only after its own store has applied the previous one, so a change
// that is validated against the store in the same step has been validated against all earlier changes.
namespace Kv.Core.Raft

open System
open Kv.Core

[<RequireQualifiedAccess>]
module internal Configuring =
    /// The reason why this change cannot be proposed now, if any.
    let refusal (state: NodeState) (change: ConfigurationChange) : Refusal voption =
        let present = NodeState.configuration state

        let isPending = state.Membership.LastEntry > state.Applied

        if isPending then
            ValueSome Refusal.ChangePending
        else
            match Membership.next present change with
            | ValueSome _ -> ValueNone
            | ValueNone -> ValueSome Refusal.InvalidChange

    /// The configuration after a configuration entry. Invalid entries are ignored; all members see the same
    /// entry in the same configuration, so they make the same decision.
    let after (present: Configuration) (entry: Entry) : Configuration =
        let mutable change: ConfigurationChange = null

        if ConfigurationCodec.TryDecode(entry.Data, &change) then
            match Membership.next present change with
            | ValueSome next -> next
            | ValueNone -> present
        else
            present

    /// Puts the configurations of the committed entries after `from` into force. Returns true if there were
    /// any.
    let applyCommitted (step: StepContext) (from: LogIndex) : bool =
        let mutable changed = false

        if step.State.Membership.LastEntry > from then
            for entry in step.State.Log.Slice(from + 1UL<index>, step.State.Commit) do
                if entry.Kind = EntryKind.Configuration then
                    let configuration = after (NodeState.configuration step.State) entry
                    step.Record(Event.ConfigurationCommitted(entry.Index, configuration))
                    changed <- true

        changed

    let entriesIn (entries: Entry[]) : Entry[] =
        entries |> Array.filter (fun entry -> entry.Kind = EntryKind.Configuration)

    /// The commit index implied by the configuration entries of a log. A configuration entry is appended only
    /// after the previous one is committed, so all but the last are committed. A member that ignored this
    /// could keep using a configuration that has been replaced twice, whose quorums need not overlap with the
    /// current ones.
    let provenCommit (changes: Entry[]) : LogIndex =
        if changes.Length > 1 then
            changes[changes.Length - 2].Index
        else
            0UL<index>

    /// Advances the commit index of a member that is not the leader.
    let commit (step: StepContext) (index: LogIndex) =
        let before = step.State.Commit

        if index > before then
            step.Record(Event.CommitAdvanced index)
            applyCommitted step before |> ignore
