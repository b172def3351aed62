// With check-quorum, a leader steps down if it does not hear from a quorum for two election timeouts (four
// during a leadership transfer). Otherwise clients would depend on a leader that cannot serve them.
namespace Kv.Core.Simulation.Checkers

open Kv.Core
open Kv.Core.Raft
open Kv.Core.Simulation

/// Observes one member. Ticks are the member's own.
[<Sealed>]
type LeaderContact(options: SimOptions, id: NodeId) =
    let heard = Array.zeroCreate<int64> VirtualNetwork.NodesMax
    let mutable ticks = 0L
    let mutable configuration: Configuration = null
    let mutable term = 0UL<term>

    member _.OnReceived(from: NodeId) = heard[int from] <- ticks

    /// Called after the member handled a tick.
    member _.OnTick(status: RaftStatus) =
        ticks <- ticks + 1L

        let isNew =
            status.Term <> term
            || not (obj.ReferenceEquals(status.Configuration, configuration))

        if status.Role <> Role.Leader then
            term <- 0UL<term>
        elif isNew then
            term <- status.Term
            configuration <- status.Configuration
            System.Array.Fill(heard, ticks)
        elif options.CheckQuorum then
            // A transfer gets an election timeout of its own, between two quorum checks.
            let timeouts = if options.TransferPermille > 0 then 4 else 2
            let limit = int64 (timeouts * options.ElectionTicks + 3)

            let isNear (node: NodeId) =
                node = id || ticks - heard[int node] <= limit

            if not (ConfigurationModel.hasQuorum configuration isNear) then
                violated "leader-contact" $"leader {id} of term {term} leads without a quorum"
