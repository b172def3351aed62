// The network between members, with loss, duplication, delay, reordering, partitions (also one-way) and
// clogged links. Unless reordering is enabled, a link preserves the order of messages, like a stream.
namespace Kv.Core.Simulation

open System.Collections.Generic
open Kv.Core
open Kv.Core.Raft

/// The links between all members. Ids are small numbers, below `VirtualNetwork.NodesMax`.
[<Sealed>]
type VirtualNetwork(options: SimOptions, rng: SplitMix, queue: EventQueue, trace: Trace) =
    static let nodesMax = 64
    let blocked = Array2D.create nodesMax nodesMax false
    let clogged = Array2D.create nodesMax nodesMax 0L
    let lastArrival = Array2D.create nodesMax nodesMax 0L
    let unreachable = Queue<struct (NodeId * NodeId)>()
    let mutable isHealed = false

    let at (node: NodeId) = int node

    let fill (links: 'a[,]) (value: 'a) =
        for source in 0 .. nodesMax - 1 do
            for target in 0 .. nodesMax - 1 do
                links[source, target] <- value

    let drop (message: Message) (why: uint64) =
        let tag = uint64 (Body.tag message.Body)
        trace.Event(queue.Now, message.From, TraceKind.Drop, message.To, tag, why)

        if rng.Chance options.UnreachablePermille then
            unreachable.Enqueue(struct (message.From, message.To))

    let schedule (message: Message) (extra: int) =
        let source, target = at message.From, at message.To

        let unitsMax =
            if isHealed then
                min options.DelayUnitsMax 5
            else
                options.DelayUnitsMax

        let delay = 1 + rng.Below unitsMax + extra
        let free = max (queue.Now + int64 delay) clogged[source, target]
        let isOrdered = options.ReorderPermille = 0

        let time =
            if isOrdered then
                max free lastArrival[source, target]
            else
                free

        lastArrival[source, target] <- time
        queue.After(time - queue.Now, SimEvent.Deliver message)

    /// Applies the active mutant to a lost message.
    let forgeLost (message: Message) =
        match options.HostMutant, message.Body with
        | HostMutant.ForgeAcceptances, MessageBody.Append(previous, _, entries, _) ->
            let last = previous + LogIndex entries.Length
            let body = MessageBody.AppendAccepted last
            schedule (Message(message.To, message.From, message.Term, body)) 0
        | _ -> ()

    /// Applies the active mutant to a message in transit.
    let forge (message: Message) =
        match options.HostMutant, message.Body with
        | HostMutant.ForgeVotes, MessageBody.VoteResponse false ->
            Message(message.From, message.To, message.Term, MessageBody.VoteResponse true)
        | HostMutant.CorruptEntries, MessageBody.Append(index, term, entries, commit) when
            entries.Length > 0 && rng.Chance 20
            ->
            let last = entries[entries.Length - 1]
            let changed = Payload.create (Payload.id last.Data) (last.Data.Length + 1)
            let entry = Entry(last.Index, last.Term, last.Kind, changed)
            let entries = Array.append entries[.. entries.Length - 2] [| entry |]
            let body = MessageBody.Append(index, term, entries, commit)
            Message(message.From, message.To, message.Term, body)
        | _ -> message

    /// The unreachable peers that senders noticed since the last call: (sender, peer).
    member _.TakeUnreachable() : struct (NodeId * NodeId)[] =
        let all = unreachable.ToArray()
        unreachable.Clear()
        all

    /// True if no messages pass from `source` to `target`.
    member _.IsBlocked(source: NodeId, target: NodeId) = blocked[at source, at target]

    /// Blocks or opens one direction of a link.
    member _.SetBlocked(source: NodeId, target: NodeId, value: bool) =
        blocked[at source, at target] <- value

    /// Delays all messages sent on this link until the given time.
    member _.Clog(source: NodeId, target: NodeId, until: int64) =
        clogged[at source, at target] <- max until clogged[at source, at target]

    /// Opens all links permanently. From now on, messages are not lost, duplicated, delayed or reordered.
    member _.Heal() =
        if options.HostMutant <> HostMutant.NeverHeal then
            isHealed <- true
            fill blocked false
            fill clogged 0L

    /// True during the second phase of the run.
    member _.IsHealed = isHealed

    /// Drops a message whose target is down.
    member _.TargetDown(message: Message) = drop message 2UL

    /// Sends a message. It may arrive late, twice or never.
    member this.Send(message: Message) =
        if blocked[at message.From, at message.To] then
            drop message 1UL
            forgeLost message
        elif not isHealed && rng.Chance options.LossPermille then
            drop message 0UL
            forgeLost message
        else
            this.Deliver(forge message)

    /// The duration of a snapshot transfer in time units; no value if it fails.
    member _.SnapshotDelay(source: NodeId, target: NodeId) : int64 voption =
        let delay = int64 (1 + rng.Below options.SnapshotUnitsMax)
        let isLost = not isHealed && rng.Chance options.SnapshotFailPermille

        if blocked[at source, at target] || isLost then
            ValueNone
        else
            ValueSome delay

    member private _.Deliver(message: Message) =
        if isHealed then
            schedule message 0
        else
            let isLate = rng.Chance options.ReorderPermille
            schedule message (if isLate then rng.Below options.ReorderUnitsMax else 0)

            if rng.Chance options.DuplicatePermille then
                schedule message (rng.Below options.ReorderUnitsMax)

    /// Maximum number of members in a run.
    static member NodesMax = nodesMax
