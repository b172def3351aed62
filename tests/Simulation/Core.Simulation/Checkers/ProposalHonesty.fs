// Every log entry was proposed, and a refused proposal never appears in a log. A proposal forwarded to the
// leader of one term is never accepted in another: by then its client may have given up, and another client
// may have written.
namespace Kv.Core.Simulation.Checkers

open System.Collections.Generic
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Simulation

/// `isStrict`: the network duplicates nothing, so a refusal at the proposer is final.
[<Sealed>]
type ProposalHonesty(isStrict: bool) =
    let rule = "proposal-honesty"
    let proposers = Dictionary<uint64, NodeId>()
    let refused = HashSet<uint64>()
    let appended = HashSet<uint64>()
    let passedOn = Dictionary<uint64, Term>()

    let payloadOf (entry: Entry) =
        match entry.Kind with
        | EntryKind.Configuration ->
            let mutable change = null

            if ConfigurationCodec.TryDecode(entry.Data, &change) then
                Payload.id change.Context
            else
                violated rule $"entry {entry.Index} is no membership change"
        | _ -> Payload.id entry.Data

    /// The member proposes this payload or change.
    member _.OnProposed(node: NodeId, id: uint64) = proposers.Add(id, node)

    /// The member learns that this payload or change is not in the log and never will be.
    member _.OnRefused(node: NodeId, id: uint64) =
        if not (proposers.ContainsKey id) then
            violated rule $"refused proposal {id} was never proposed"

        if isStrict && proposers[id] = node then
            refused.Add id |> ignore

            if appended.Contains id then
                violated rule $"proposal {id} was refused at member {node} but is in a log"

    /// Records forwarded proposals.
    member _.OnSend(message: Message) =
        match message.Body with
        | MessageBody.Propose(EntryKind.Normal, payloads, _) ->
            for payload in payloads do
                passedOn[Payload.id payload] <- message.Term
        | _ -> ()

    /// An entry was appended to a log.
    member _.OnAppended(entry: Entry) =
        let id = payloadOf entry

        if id <> 0UL then
            if not (proposers.ContainsKey id) then
                violated rule $"entry {entry.Index} holds {id}, which was never proposed"

            if refused.Contains id then
                violated rule $"entry {entry.Index} holds {id}, which was refused"

            match passedOn.TryGetValue id with
            | true, term when term <> entry.Term ->
                violated rule $"proposal {id} was for term {term} but is in a log in {entry.Term}"
            | _ -> ()

            appended.Add id |> ignore
