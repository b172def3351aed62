// Log matching: entries with equal index and term are equal, and so are all entries before them. It is
// sufficient to check that every (index, term) has one content and one predecessor.
namespace Kv.Core.Simulation.Checkers

open System.Collections.Generic
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Simulation

[<Sealed>]
type LogMatching() =
    let known = Dictionary<struct (LogIndex * Term), struct (Term * uint64)>()

    let record (node: NodeId) (previous: Term) (entry: Entry) =
        let fingerprint = Payload.fingerprint entry
        let key = struct (entry.Index, entry.Term)

        match known.TryGetValue key with
        | true, struct (otherPrevious, otherFingerprint) ->
            if otherFingerprint <> fingerprint then
                violated
                    "log-matching"
                    $"member {node}'s entry {entry.Index} of term {entry.Term} differs from another's"

            if otherPrevious <> previous then
                violated
                    "log-matching"
                    $"before {entry.Index}@{entry.Term} are terms {otherPrevious} and {previous}"
        | _ -> known.Add(key, struct (previous, fingerprint))

    /// The member has just appended these entries to its log in memory.
    member _.OnAppended(node: IObserved, entries: Entry[]) =
        for entry in entries do
            match node.Log.TermAt(entry.Index - 1UL<index>) with
            | ValueSome previous -> record node.Id previous entry
            | ValueNone -> violated "log-matching" $"entry {entry.Index} has no predecessor"
