// Detects a log or store that makes no progress. Heartbeats need neither, so without these rules a member
// with a hung disk would lead forever.
namespace Kv.Core.Raft

open System
open Kv.Core

/// The part of a member that has work, but makes no progress.
type Stall =
    | None = 0
    | Log = 1
    | Store = 2

[<RequireQualifiedAccess>]
module internal Stalls =
    /// The store may take this many times as long as the log, because one command can be expensive.
    let private storeFactor = 3

    /// Ticks of grace for each tick of a slow operation.
    let private graceFactor = 8

    /// Maximum grace, as a multiple of `StallTicks`.
    let private graceMax = 10

    /// A healthy member writes at least this many bytes within `StallTicks`.
    let private bytesPerStall = 16L <<< 20

    let private advance (wait: Wait) (reached: uint64<'unit>) (goal: uint64<'unit>) : Wait = {
        Reached = uint64 reached
        Ticks =
            if reached >= goal then 0
            elif uint64 reached <> wait.Reached then 1
            else min wait.Ticks (Int32.MaxValue - 1) + 1
    }

    let private ownTicks (waits: Waits) =
        max waits.Writing.Ticks (waits.Applying.Ticks / storeFactor)

    /// The waits after a tick. Slowness earns grace if another leader would probably be as slow: a quorum was
    /// slow to commit, a command was slow to apply, or this member was slow before it was elected.
    let tick (state: NodeState) : Waits =
        let before = state.Waits
        let isLeader = NodeState.isLeader state
        let appended = if isLeader then state.Log.LastIndex else state.Commit

        let waits = {
            before with
                Writing = advance before.Writing state.Durability.Completed state.Durability.Issued
                Applying = advance before.Applying state.Applied state.Released
                Committing = advance before.Committing state.Commit appended
                Uncommitted = advance before.Uncommitted state.Commit state.Log.LastIndex
                Resignations =
                    if before.Uncommitted.Reached = uint64 state.Commit then
                        before.Resignations
                    else
                        0
        }

        let slowTicks =
            if not isLeader then
                ownTicks waits
            elif waits.Applying.Ticks < before.Applying.Ticks then
                max waits.Committing.Ticks (before.Applying.Ticks / storeFactor)
            else
                waits.Committing.Ticks

        // The first tick of a wait may come right after its start.
        let limit = graceMax * state.Options.StallTicks
        let earned = min limit (graceFactor * min limit (slowTicks - 1))

        {
            waits with
                Grace = max 0 (max (before.Grace - 1) earned)
        }

    /// The size of the large entries in a part of the log. Parts that are too small for one are skipped.
    let rec private largeBytes (log: LogWindow) (first: LogIndex) (last: LogIndex) : int64 =
        let bytes = log.BytesBetween(first, last)

        if bytes < Limits.largeEntryBytes then
            0L
        elif first = last then
            bytes
        else
            let middle = first + (last - first) / 2UL
            largeBytes log first middle + largeBytes log (middle + 1UL<index>) last

    /// The ticks of a wait that large entries explain. The host reports no progress within an entry, so a
    /// healthy member would otherwise look stalled and give up its leadership.
    let private workTicks (state: NodeState) : int =
        let log = state.Log
        let first = max log.FirstIndex (state.Applied + 1UL<index>)
        let stallTicks = int64 state.Options.StallTicks
        let ticks = largeBytes log first log.LastIndex * stallTicks / bytesPerStall
        int (min ticks (int64 graceMax * stallTicks))

    let private isBusyFor (ticks: int) (state: NodeState) =
        state.Options.StallTicks > 0 && ownTicks state.Waits >= ticks

    let private hasWaited (ticks: int) (state: NodeState) =
        isBusyFor ticks state && isBusyFor (ticks + workTicks state) state

    let current (state: NodeState) : Stall =
        if not (hasWaited state.Options.StallTicks state) then
            Stall.None
        elif state.Waits.Writing.Ticks >= state.Options.StallTicks + workTicks state then
            Stall.Log
        else
            Stall.Store

    /// True if this member must not campaign. Half a stall is enough: a leader must not hand over to a member
    /// that stalled a moment later for the same reason.
    let isUnfit (state: NodeState) =
        hasWaited (state.Options.StallTicks / 2 + 1) state

    /// True if the log or the store has been stalled for longer than slowness explains.
    let isHung (state: NodeState) =
        hasWaited (graceMax * state.Options.StallTicks) state

    /// True if this member makes no progress and has no room for further entries. Large entries earn no
    /// time here, because this rule bounds the memory.
    let isFull (state: NodeState) =
        isBusyFor state.Options.StallTicks state
        && (state.Durability.Issued - state.Durability.Completed >= Limits.stalledWritesMax
            || state.Log.BytesBetween(state.Applied + 1UL<index>, state.Log.LastIndex)
               >= Limits.stalledBytesMax)

    /// The member that a stalled leader hands over to. No value unless the others can do better.
    let successor (state: NodeState) (leadership: Leadership) : NodeId voption =
        let options = state.Options

        if
            hasWaited (options.StallTicks + state.Waits.Grace) state
            && state.Waits.Committing.Ticks < options.StallTicks
        then
            let voters = (NodeState.configuration state).Voters

            let active =
                leadership.Peers
                |> Array.filter (fun peer -> peer.IsActive && NodeSet.contains peer.Node voters)

            let ready = active |> Array.filter (fun peer -> peer.Match >= state.Commit)
            let ownVote = if current state = Stall.Log then 0 else 1

            if ready.Length > 0 && active.Length + ownVote >= Quorum.majority voters.Length then
                // A successor that is unfit ignores the request, so each attempt takes the next one.
                let ticks = max state.Waits.Writing.Ticks state.Waits.Applying.Ticks
                ValueSome ready[ticks / options.ElectionTicks % ready.Length].Node
            else
                ValueNone
        else
            ValueNone
