// The rules that single steps must keep. `History` has those that span steps.
namespace Kv.Core.Exhaustive

open Kv.Core
open Kv.Core.Raft

/// A decision that needs a majority of the voters before or after its step.
[<NoEquality; NoComparison>]
type Count = {
    Supports: Disk -> bool
    Rule: string
    Decision: string
    Electorates: NodeId[] list
}

[<RequireQualifiedAccess>]
module Invariants =
    let private entriesAfter (index: LogIndex) (last: LogIndex) (state: RaftState) =
        state.Node.Log.Slice(max (index + 1UL<index>) state.FirstIndex, last)
        |> List.ofArray

    /// A configuration is appended only after the previous one is committed, which proves that commit.
    let private checkAnnounced (sender: Member) (commit: LogIndex) =
        let disk = sender.Disk

        for change in sender.Raft.Value.ChangesAfter(max disk.Hard.Commit disk.Snapshot.Index) do
            let proves (entry: Keyed<Entry>) =
                entry.Value.Kind = EntryKind.Configuration && entry.Value.Index > change.Index

            if change.Index <= commit && not (List.exists proves disk.Entries) then
                violated
                    "configuration-durability"
                    $"configuration {change.Index} is announced, but a crash could undo it"

    /// A message promises nothing that a crash could undo.
    let checkSent (sender: Member) (message: Message) =
        let hard = sender.Disk.Hard

        let checkVote candidate =
            if hard.Term < message.Term || (hard.Term = message.Term && hard.Vote <> candidate) then
                violated
                    "vote-durable"
                    $"the vote for {candidate} in term {message.Term} is not durable"

        match message.Body with
        | MessageBody.VoteRequest _ -> checkVote message.From
        | MessageBody.VoteResponse true -> checkVote message.To
        | MessageBody.AppendAccepted index when
            index > sender.Disk.LastIndex || message.Term > hard.Term
            ->
            violated "acceptance-honesty" $"entry {index} is accepted, but not durable"
        | MessageBody.Append(_, _, _, commit)
        | MessageBody.Heartbeat(commit, _)
        | MessageBody.CommitKnown(commit, _) -> checkAnnounced sender commit
        | _ -> ()

    let checkStep (before: RaftState) (input: Input) (after: RaftState) =
        let term = after.Node.Term

        if term < before.Node.Term || after.Commit < before.Commit then
            violated "monotonicity" "the term or the commit index has decreased"

        if before.LeadsIn term then
            let log = before.Node.Log

            if not (after.Node.Log.Holds(log.LastIndex, log.LastTerm)) then
                violated "leader-append-only" "a leader has replaced its entries"

            if after.Commit > before.Commit && after.TermAt after.Commit <> term then
                violated
                    "commit-own-term"
                    $"entry {after.Commit} of an earlier term is committed by counting"

            if (after.ChangesAfter after.Commit).Length > 1 then
                violated "one-change" "two membership changes are pending"

            match input with
            | Input.Received message when
                message.Term <> term && after.Node.Log.LastIndex > log.LastIndex
                ->
                violated
                    "proposal-honesty"
                    $"a proposal for term {message.Term} is appended in term {term}"
            | _ -> ()

    let factsOf (before: RaftState) (after: RaftState) : Fact list = [
        let term, log = after.Node.Term, after.Node.Log

        if after.LeadsIn term && not (before.LeadsIn term) then
            Fact.Elected(
                term,
                log.BaseIndex,
                entriesAfter log.BaseIndex log.LastIndex after |> List.map Keyed.entry
            )

        for entry in entriesAfter before.Commit after.Commit after do
            if before.LeadsIn term then
                Fact.Committed(Keyed.entry entry, term)
            else
                Fact.Trusted(entry.Index, entry.Term)
    ]

    let countOf (before: RaftState) (after: RaftState) : Count option =
        let term, id = after.Node.Term, after.Node.Options.Id

        let count rule decision supports =
            Some {
                Supports = supports
                Rule = rule
                Decision = decision
                Electorates = [
                    before.Status.Configuration.Voters
                    after.Status.Configuration.Voters
                ]
            }

        if before.LeadsIn term && after.Commit > before.Commit then
            let last = after.Node.Log[after.Commit]

            count "commit-durability" $"entry {last.Index} is committed" (fun disk ->
                disk.Holds(last.Index, last.Term))
        elif after.LeadsIn term && not (before.LeadsIn term) then
            count "election-quorum" $"member {id} is elected in term {term}" (fun disk ->
                disk.Hard.Term > term || (disk.Hard.Term = term && disk.Hard.Vote = id))
        else
            None

    /// A decision survives the crash of all members. A disk may be wiped just after it has confirmed one.
    let checkCount (memberAt: int -> Member) (count: Count) =
        let copies voter =
            let present = memberAt (Machine.ofId voter)
            let isWiped = present.Raft.Value.Node.Options.Id > voter

            if isWiped || count.Supports present.Disk then 1 else 0

        if
            count.Electorates
            |> List.forall (fun voters -> 2 * Array.sumBy copies voters <= voters.Length)
        then
            violated count.Rule $"{count.Decision}, but that is not durable on a majority"
