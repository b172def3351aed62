// The clock of a run. Events are sorted by time, and by scheduling order if their times are equal, so the
// order depends only on the seed.
namespace Kv.Core.Simulation

open System.Collections.Generic
open Kv.Core
open Kv.Core.Raft

/// A future event. Events of a member contain its incarnation: those scheduled before a crash are dropped
/// after the restart.
[<RequireQualifiedAccess; NoComparison; ReferenceEquality>]
type SimEvent =
    | Tick of Node: NodeId * Incarnation: int
    /// The member processes its inbox.
    | RunLoop of Node: NodeId * Incarnation: int
    | Deliver of Message: Message
    /// The disk finished all batches up to this sequence number.
    | DiskDone of Node: NodeId * Incarnation: int * Sequence: uint64
    /// The applier finished the oldest unit of its queue.
    | ApplyDone of Node: NodeId * Incarnation: int
    /// The snapshot that the member wrote of its own state is durable.
    | SnapshotWritten of Node: NodeId * Incarnation: int * State: AppliedState
    /// A snapshot stream reached the peer and is now durable there.
    | SnapshotArrived of Message: Message * State: AppliedState * Incarnation: int
    /// The sender learns whether its snapshot stream succeeded.
    | SnapshotReported of
        Node: NodeId *
        Incarnation: int *
        Peer: NodeId *
        Index: LogIndex *
        Succeeded: bool
    | Restart of Node: NodeId * Incarnation: int
    /// Occurs once per tick and triggers faults and the workload.
    | World

[<Sealed>]
type EventQueue() =
    let queue = PriorityQueue<SimEvent, uint64>()
    let mutable scheduled = 0UL
    let mutable now = 0L

    /// The time of the last event taken.
    member _.Now = now

    /// Schedules an event `delay` units from now.
    member _.After(delay: int64, event: SimEvent) =
        scheduled <- scheduled + 1UL
        queue.Enqueue(event, (uint64 (now + delay) <<< 32) ||| scheduled)

    /// Takes the next event and advances the time to it. The queue must not be empty.
    member _.Take() : SimEvent =
        let mutable event = Unchecked.defaultof<SimEvent>
        let mutable priority = 0UL
        queue.TryDequeue(&event, &priority) |> ignore
        now <- int64 (priority >>> 32)
        event
