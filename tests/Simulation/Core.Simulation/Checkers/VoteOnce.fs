// A member votes once per term, even if it crashes, and sends a vote only after it is durable. Votes are
// compared when they become durable and when they are sent.
namespace Kv.Core.Simulation.Checkers

open System.Collections.Generic
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Simulation

[<Sealed>]
type VoteOnce() =
    let votes = Dictionary<struct (NodeId * Term), NodeId>()

    let record (voter: NodeId) (term: Term) (candidate: NodeId) =
        match votes.TryGetValue(struct (voter, term)) with
        | true, other when other <> candidate ->
            let both = $"{other} and {candidate}"
            violated "vote-once" $"member {voter} voted for {both} in term {term}"
        | true, _ -> ()
        | _ -> votes.Add(struct (voter, term), candidate)

    let checkDurable (voter: IObserved) (term: Term) (candidate: NodeId) =
        let state = voter.Disk.HardState
        let isDurable = state.Term > term || (state.Term = term && state.Vote = candidate)

        if not isDurable then
            violated
                "vote-durable"
                $"member {voter.Id}'s vote for {candidate} in term {term} was not durable when sent"

        record voter.Id term candidate

    /// True if this vote is known to be durable.
    member _.HasVoted(voter: NodeId, term: Term, candidate: NodeId) : bool =
        match votes.TryGetValue(struct (voter, term)) with
        | true, known -> known = candidate
        | _ -> false

    /// The member's hard state became durable.
    member _.OnDurable(voter: IObserved) =
        let state = voter.Disk.HardState

        if state.Vote <> 0UL<node> then
            record voter.Id state.Term state.Vote

    member _.OnSend(sender: IObserved, message: Message) =
        match message.Body with
        | MessageBody.VoteResponse true -> checkDurable sender message.Term message.To
        | MessageBody.VoteRequest _ -> checkDurable sender message.Term sender.Id
        | _ -> ()
