// Removes the differences between states that cannot affect safety. `MergingTests` checks that.
//
// Instead of counting ticks, a search lets any timeout end at any time. A member that is not the leader always
// responds to candidates; one that ignores them because it has just heard its leader is like a lost message.
[<RequireQualifiedAccess>]
module Kv.Core.Exhaustive.Merging

open Kv.Core
open Kv.Core.Raft

/// Batches are numbered from the last completed one.
let private renumber (durability: Durability) =
    let shift (sequence: uint64) =
        sequence - min sequence durability.Completed

    {
        durability with
            Issued = shift durability.Issued
            Completed = 0UL
            SyncIssued = shift durability.SyncIssued
            HardIssued = shift durability.HardIssued
            CommitNotDurableIssued = shift durability.CommitNotDurableIssued
            Writes =
                durability.Writes.ToArray()
                |> Array.map (fun write -> {
                    write with
                        Sequence = shift write.Sequence
                })
                |> Fifo<PendingWrite>.OfArray
    }

let private noWaits = Waits.None

let private normalizeRaft (state: NodeState) =
    let isLeader, ticks = NodeState.isLeader state, state.Options.ElectionTicks

    {
        state with
            Timers = {
                Election = (if isLeader then 0 else ticks)
                Heartbeat = 0
                Timeout = 2 * ticks - 1
                Seed = 0UL
            }
            Waits = noWaits
            Durability = renumber state.Durability
            Reads =
                if ReadQueue.isIdle state.Reads then
                    {
                        state.Reads with
                            Index = 0UL<index>
                            Token = (if isLeader then state.Reads.Token else 0UL)
                    }
                else
                    state.Reads
    }

let normalize (self: Member) : Member = {
    self with
        Raft = Keyed.state (RaftState(normalizeRaft self.Raft.Value.Node))
        Round =
            (if self.Round.IsInFlight then
                 self.Round
             else
                 self.Round.Abandon())
}

/// The state just before the election timeout ends.
let beforeTimeout (raft: RaftState) =
    RaftState {
        raft.Node with
            Timers = {
                raft.Node.Timers with
                    Election = 1000
            }
    }

/// The state after a long wait for pending work; None if there is no such work.
let afterStall (part: Stall) (attempt: int) (raft: RaftState) : RaftState option =
    let state =
        (if NodeState.isLeader raft.Node then
             raft
         else
             beforeTimeout raft)
            .Node

    let wait (reached: uint64) : Wait = {
        Reached = reached
        Ticks = (4 + attempt) * state.Options.ElectionTicks
    }

    if part = Stall.Log && state.Durability.Issued > state.Durability.Completed then
        Some(
            RaftState {
                state with
                    Waits = {
                        noWaits with
                            Writing = wait state.Durability.Completed
                    }
            }
        )
    elif part = Stall.Store && state.Released > state.Applied then
        Some(
            RaftState {
                state with
                    Waits = {
                        noWaits with
                            Applying = wait (uint64 state.Applied)
                    }
            }
        )
    else
        None

/// The state just before a leader's patience with uncommitted entries ends; None if it has none.
let afterBlock (raft: RaftState) : RaftState option =
    let state = (beforeTimeout raft).Node

    let waits = {
        noWaits with
            Committing = {
                Reached = uint64 state.Commit
                Ticks = 2 * state.Options.ElectionTicks
            }
            BlockedChecks = 1
    }

    if NodeState.isLeader state && state.Log.LastIndex > state.Commit then
        Some(RaftState { state with Waits = waits })
    else
        None

let never: Term = Limits.countMax * 1UL<term>

/// A recipient that has a later term on its disk should ignore the packet, also after a restart. `ignoresAll`
/// checks that.
let lastTermOf (packet: Packet) : Term =
    match packet.Content with
    | Content.Message message ->
        match message.Value.Body with
        | MessageBody.PreVoteResponse _
        | MessageBody.VoteResponse _
        | MessageBody.AppendAccepted _
        | MessageBody.AppendRejected _
        | MessageBody.HeartbeatResponse _
        | MessageBody.ReadIndexResponse _ -> message.Value.Term
        | _ -> never
    | Content.Snapshot _
    | Content.Join _
    | Content.Position _ -> never

/// True if no packet that counts as outdated has any effect on the member.
let ignoresAll (packets: Packet[]) (self: Member) =
    let raft = self.Raft.Value

    packets
    |> Array.forall (fun packet ->
        match packet.Content with
        | Content.Message message when
            message.Value.To = raft.Node.Options.Id
            && self.Disk.Hard.Term > lastTermOf packet
            ->
            let output = StepOutput()

            try
                obj.ReferenceEquals(
                    raft,
                    RaftMachine.Step(raft, Input.Received message.Value, output)
                )
                && Seq.isEmpty output.Effects
            with :? InvariantException ->
                false
        | _ -> true)
