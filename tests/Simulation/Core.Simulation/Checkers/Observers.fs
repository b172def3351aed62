// All checkers of a run. The host reports its observations to them.
namespace Kv.Core.Simulation.Checkers

open Kv.Core
open Kv.Core.Raft
open Kv.Core.Simulation

/// `find` returns a member by its id, or null if it never existed. `initial` is the first configuration of
/// the cluster.
[<Sealed>]
type Observers(options: SimOptions, find: NodeId -> IObserved, initial: Configuration) =
    let history = CommitHistory()
    let votes = VoteOnce()
    let isStrict = options.DuplicatePermille = 0

    member val Stats = Stats()
    member val Elections = ElectionSafety()
    member _.Votes = votes
    member val Quorums = ElectionQuorum votes
    member val Logs = LogMatching()
    member val Batches = BatchDiscipline()
    member _.History = history
    member val Durability = CommitDurability find
    member val Acceptances = AcceptanceHonesty find
    member val Configurations = ConfigurationDurability()
    member val States = StateMachineSafety(history, initial)
    member val Monotonicity = Monotonicity()
    member val Reads = ReadLinearizability history
    member val Proposals = ProposalHonesty isStrict

    member this.OnSend(sender: IObserved, message: Message) =
        this.Votes.OnSend(sender, message)
        this.Acceptances.OnSend(sender, message)
        this.Configurations.OnSend(sender, message)
        this.Proposals.OnSend message
