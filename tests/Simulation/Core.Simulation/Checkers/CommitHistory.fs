// The single history of committed entries, and leader completeness: an entry committed in one term is in the
// log of every leader of a later term.
namespace Kv.Core.Simulation.Checkers

open System.Collections.Generic
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Simulation

/// A committed entry, and the term of the first leader seen to know of its commit.
[<Struct; NoComparison; NoEquality>]
type Committed = {
    Term: Term
    Fingerprint: uint64
    CommittedIn: Term
}

[<Sealed>]
type CommitHistory() =
    let entries = List<Committed>()

    let compare (node: NodeId) (entry: Entry) =
        let known = entries[int entry.Index - 1]

        if known.Term <> entry.Term || known.Fingerprint <> Payload.fingerprint entry then
            violated
                "one-history"
                $"member {node} has {entry.Index}@{entry.Term} committed, others have @{known.Term}"

    let checkLeader (leader: IObserved) (index: LogIndex) =
        let known = entries[int index - 1]

        if not (leader.Log.Holds(index, known.Term)) then
            let leads = $"leader {leader.Id} of term {leader.Status.Term}"
            violated "leader-completeness" $"{leads} lacks committed {index}@{known.Term}"

    /// The highest index that any member has ever known to be committed.
    member _.LastIndex = LogIndex entries.Count

    /// The committed entry at an index in [1, LastIndex].
    member _.Item
        with get (index: LogIndex) = entries[int index - 1]

    /// The member learned from a leader of `term` that everything up to `last` is committed. `first` is the
    /// first index it did not know before.
    member _.OnCommit(node: IObserved, first: LogIndex, last: LogIndex, term: Term) =
        if last > node.Log.LastIndex then
            violated "one-history" $"member {node.Id} committed {last} beyond its log"

        if node.Log.BaseIndex > LogIndex entries.Count then
            violated "one-history" $"member {node.Id}'s snapshot covers uncommitted entries"

        for index in max first (node.Log.BaseIndex + 1UL<index>) .. 1UL<index> .. last do
            let entry = node.Log[index]

            if index <= LogIndex entries.Count then
                compare node.Id entry
            else
                entries.Add {
                    Term = entry.Term
                    Fingerprint = Payload.fingerprint entry
                    CommittedIn = term
                }

    /// The member restarted with this commit index.
    member this.OnRestart(node: IObserved, commit: LogIndex) =
        if commit > LogIndex entries.Count then
            violated "one-history" $"member {node.Id} restarted with commit {commit}"

        this.OnCommit(node, 1UL<index>, commit, 0UL<term>)

    member _.OnElected(leader: IObserved) =
        for index in leader.Log.BaseIndex + 1UL<index> .. 1UL<index> .. LogIndex entries.Count do
            if entries[int index - 1].CommittedIn < leader.Status.Term then
                checkLeader leader index
