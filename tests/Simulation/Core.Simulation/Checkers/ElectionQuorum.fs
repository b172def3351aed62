// A leader was elected by a majority whose votes are durable. Two leaders in one term may need a rare
// coincidence, but this check detects a missing vote immediately.
namespace Kv.Core.Simulation.Checkers

open System.Collections.Generic
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Simulation

[<Sealed>]
type ElectionQuorum(votes: VoteOnce) =
    /// The member was elected while one of `configurations` was in force.
    member _.OnElected(leader: IObserved, configurations: List<Configuration>) =
        let term = leader.Status.Term
        let hasVoted (voter: NodeId) = votes.HasVoted(voter, term, leader.Id)

        let isElected =
            configurations.Exists(fun configuration ->
                ConfigurationModel.hasQuorum configuration hasVoted)

        if not isElected then
            violated
                "election-quorum"
                $"member {leader.Id} leads in term {term} without the votes of a quorum"
