// One member: the Raft core, its disk, and a minimal host that implements the effects exactly as specified.
// Where a mutant deviates from this, a checker must detect it.
namespace Kv.Core.Simulation

open System
open System.Collections.Generic
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Simulation.Checkers

/// The objects that all members of a run share.
[<NoComparison; NoEquality>]
type Surroundings = {
    Options: SimOptions
    Queue: EventQueue
    Network: VirtualNetwork
    Trace: Trace
    Observers: Observers
}

/// A member that starts with the data on `disk`. `rng` is used only by this member.
[<Sealed>]
type Member(id: NodeId, disk: VirtualDisk, rng: SplitMix, around: Surroundings) =
    let options = around.Options
    let observers = around.Observers
    let trace = around.Trace
    let log = MemberLog()
    let notes = BatchNotes()
    let inbox = Queue<Input>()
    let mutable output = StepOutput()
    let contact = LeaderContact(options, id)
    let mutable raft: RaftState = null
    let mutable status: RaftStatus = null
    let mutable leadership = struct (Role.Follower, 0UL<term>, 0UL<node>)
    let mutable applier: Applier voption = ValueNone
    let mutable written = disk.HardState
    let mutable sequence = 0UL
    let mutable incarnation = 0
    let mutable isLoopScheduled = false
    let mutable pausedUntil = 0L

    let event (kind: TraceKind) (a: uint64<'a>) (b: uint64<'b>) (c: uint64<'c>) =
        trace.Event(around.Queue.Now, id, kind, a, b, c)

    let raftOptions () =
        let o = RaftOptions(id, options.ElectionTicks, options.HeartbeatTicks, rng.Next())
        o.PreVote <- options.PreVote
        o.CheckQuorum <- options.CheckQuorum
        o.StallTicks <- options.ElectionTicks
        o.AppendBytesMax <- options.AppendBytesMax
        o.InflightCountMax <- options.InflightCountMax
        o.InflightBytesMax <- options.InflightBytesMax
        o.UncommittedBytesMax <- options.UncommittedBytesMax
        o.TailEntriesMax <- options.TailEntriesMax
        o.TailBytesMax <- options.TailBytesMax
        o

    let schedule (delay: int) (next: SimEvent) = around.Queue.After(int64 delay, next)

    /// Available only while the member is up.
    member _.Applier: Applier = applier.Value
    member _.Incarnation = incarnation
    member _.IsUp = not (isNull raft)
    member _.Id = id
    member _.Disk = disk
    member _.Log = log
    member _.Status = status

    interface IObserved with
        member _.Id = id
        member _.Log = log
        member _.Disk = disk
        member _.Status = status

    /// Starts the member from its disk.
    member this.Start() =
        let recovered = disk.Recover()
        let snapshot = recovered.Snapshot
        let entries = recovered.Entries
        raft <- RaftMachine.Restore(raftOptions (), recovered.HardState, snapshot.Mark, entries)
        status <- raft.Status
        leadership <- struct (status.Role, status.Term, status.Leader)
        written <- recovered.HardState
        sequence <- 0UL
        log.Reset(snapshot.Index, snapshot.Term)
        log.Append(entries, entries.Length)
        applier <- ValueSome(Applier(options, rng.Fork(), this, observers, snapshot))
        notes.Begin status
        event TraceKind.Start (uint64 incarnation) log.LastIndex status.Commit
        observers.Monotonicity.OnRestart(this, recovered, status)
        observers.States.OnRestored(this, snapshot)
        observers.History.OnRestart(this, status.Commit)

        let period =
            int Time.unitsPerTick
            + (if options.TickSkewed then int (id % 3UL<node>) - 1 else 0)

        schedule (1 + rng.Below period) (SimEvent.Tick(id, incarnation))

    /// Stops immediately; data that was not durable may be lost.
    member _.Crash() =
        disk.Crash()
        incarnation <- incarnation + 1
        isLoopScheduled <- false
        inbox.Clear()
        output <- StepOutput()
        raft <- null
        status <- null
        applier <- ValueNone
        event TraceKind.Crash (uint64 incarnation) disk.Log.LastIndex disk.HardState.Term

    /// Adds an input to the inbox, which the event loop processes soon.
    member _.Enqueue(input: Input) =
        inbox.Enqueue input

        if not isLoopScheduled then
            isLoopScheduled <- true
            schedule (rng.Between(0, options.LoopUnitsMax)) (SimEvent.RunLoop(id, incarnation))

    member this.OnTick() =
        let skew = if options.TickSkewed then int (id % 3UL<node>) - 1 else 0
        schedule (int Time.unitsPerTick + skew) (SimEvent.Tick(id, incarnation))

        if around.Queue.Now >= pausedUntil then
            this.Enqueue Input.Tick

    /// The member gets no ticks until the given time, so a leader does not notice that it lacks a quorum.
    member _.StopTicks(until: int64) = pausedUntil <- until

    member this.OnReceived(message: Message) =
        event TraceKind.Receive message.From (uint64 (Body.tag message.Body)) message.Term
        trace.Note message
        contact.OnReceived message.From
        this.Enqueue(Input.Received message)

    /// Processes the whole inbox, then executes the effects.
    member this.OnRunLoop() =
        isLoopScheduled <- false

        while inbox.Count > 0 do
            this.Step(inbox.Dequeue())

            if options.DrainsEachStep then
                this.HandOut()

        this.HandOut()

    /// The disk finished all batches up to this sequence number.
    member this.OnDiskDone(upTo: uint64) =
        let mutable batch = disk.Complete upTo

        while not (isNull batch) do
            event TraceKind.Durable batch.Sequence disk.Log.LastIndex disk.HardState.Term
            observers.Votes.OnDurable this

            if options.HostMutant <> HostMutant.SendBeforeDurable then
                for message in batch.Messages do
                    this.Post message

            this.Enqueue(Input.Persisted batch.Sequence)
            batch <- disk.Complete upTo

    /// The applier finished a unit of work.
    member this.OnApplyDone() =
        let applier = this.Applier
        applier.RunOne()
        this.Enqueue(Input.Applied applier.State.Index)

    /// A snapshot stream from a peer is now durable here.
    member this.OnSnapshotReceived(message: Message, state: AppliedState) =
        disk.Receive state
        this.OnReceived message

    /// Starts to write a snapshot of the applied state.
    member this.TakeSnapshot() =
        let state = this.Applier.State

        if state.Index > disk.Snapshot.Index then
            let delay = 1 + rng.Below options.SnapshotUnitsMax
            schedule delay (SimEvent.SnapshotWritten(id, incarnation, state))

    /// The snapshot of the member's own state is durable.
    member _.OnSnapshotWritten(state: AppliedState) =
        event TraceKind.Snapshot state.Index state.Term 0UL
        observers.Stats.LocalSnapshots <- observers.Stats.LocalSnapshots + 1L
        disk.AddSnapshot state

    /// A client reads through this member.
    member this.Read(context: uint64) =
        event TraceKind.Read context observers.History.LastIndex 0UL
        observers.Reads.OnRequested(id, context)

        if options.HostMutant = HostMutant.ServeReadsLocally then
            observers.Reads.OnReleased(id, context, this.Applier.State.Index, status.Commit)
        else
            this.Enqueue(Input.ReadRequested context)

    /// A client proposes through this member. `firstId` is the id of the first payload.
    member this.Propose(payloads: ReadOnlyMemory<byte>[], firstId: uint64) =
        event TraceKind.Propose firstId (uint64 payloads.Length) 0UL

        for payload in payloads do
            observers.Proposals.OnProposed(id, Payload.id payload)

        if options.HostMutant = HostMutant.LieAboutRefusals && rng.Chance 50 then
            observers.Proposals.OnRefused(id, firstId)

        this.Enqueue(Input.Proposed payloads)

    /// An operator changes the membership through this member.
    member this.Change(change: ConfigurationChange) =
        let changeId = Payload.id change.Context
        event TraceKind.Change changeId (uint64 change.Operation) change.Node
        observers.Proposals.OnProposed(id, changeId)
        this.Enqueue(Input.ConfigurationProposed change)

    member private this.Step(input: Input) =
        let before = status
        raft <- RaftMachine.Step(raft, input, output)
        status <- raft.Status
        notes.OnStep(before, status)
        observers.Monotonicity.OnStep(this, before, status)

        if status.Role = Role.Leader then
            observers.Elections.OnLeader(id, status.Term)

        if input.IsTick then
            contact.OnTick status

    member private this.HandOut() =
        let applier = this.Applier
        output.Drain this

        if applier.Close() then
            schedule (rng.Between(0, options.ApplyUnitsMax)) (SimEvent.ApplyDone(id, incarnation))

        this.Observe()
        notes.Begin status

    member private this.Observe() =
        if log.LastIndex <> status.LastIndex then
            violated
                "batch-discipline"
                $"member {id}'s log ends at {status.LastIndex}, persisted to {log.LastIndex}"

        observers.Monotonicity.OnAnnounced(this, status, leadership)

        for note in notes.Commits do
            observers.History.OnCommit(this, note.First, note.Last, note.Term)

            if note.IsLeader then
                observers.Durability.OnLeaderCommit(
                    this,
                    note.Last,
                    note.Term,
                    notes.Configurations
                )

        if status.Role = Role.Leader && notes.LeaderTerm <> status.Term then
            observers.Quorums.OnElected(this, notes.Configurations)
            observers.History.OnElected this

    member private this.Post(message: Message) =
        observers.OnSend(this, message)
        event TraceKind.Send message.To (uint64 (Body.tag message.Body)) message.Term
        trace.Note message
        around.Network.Send message

    member private this.PersistBatch(batch: PersistBatch) =
        observers.Batches.OnPersist(this, batch, sequence, written)
        observers.Batches.OnReplace(this, batch, notes.CommittedBefore)

        if notes.LeaderTerm <> 0UL<term> then
            observers.Batches.OnLeaderPersist(this, batch)

        sequence <- batch.Sequence
        written <- ValueOption.defaultValue written batch.HardState

        if not (isNull batch.Snapshot) then
            log.Reset(batch.Snapshot.Index, batch.Snapshot.Term)

        log.Append(batch.Entries, batch.Entries.Length)
        observers.Logs.OnAppended(this, batch.Entries)

        for entry in batch.Entries do
            observers.Proposals.OnAppended entry

    member private _.StreamSnapshot(peer: NodeId, term: Term) =
        let state = applier.Value.State
        observers.Stats.SnapshotsSent <- observers.Stats.SnapshotsSent + 1L

        match around.Network.SnapshotDelay(id, peer) with
        | ValueSome delay when state.Index > 0UL<index> ->
            let body = MessageBody.InstallSnapshot state.Mark
            let message = Message(id, peer, term, body)
            around.Queue.After(delay, SimEvent.SnapshotArrived(message, state, incarnation))
        | ValueSome _
        | ValueNone ->
            schedule 10 (SimEvent.SnapshotReported(id, incarnation, peer, state.Index, false))

    interface IEffectSink with
        member this.Persist batch =
            let first =
                if batch.Entries.Length > 0 then
                    batch.Entries[0].Index
                else
                    0UL<index>

            event TraceKind.Persist batch.Sequence first (uint64 batch.Entries.Length)
            this.PersistBatch batch
            let delay = disk.Enqueue(batch, around.Queue.Now)
            around.Queue.After(delay, SimEvent.DiskDone(id, incarnation, batch.Sequence))

            if options.HostMutant = HostMutant.SendBeforeDurable then
                for message in batch.Messages do
                    this.Post message

        member this.Send message = this.Post message

        member _.Apply entries =
            event TraceKind.Apply entries[0].Index entries[entries.Length - 1].Index 0UL
            applier.Value.Release entries

        member _.ReleaseRead(context, index) =
            event TraceKind.ReadDone context index 0UL
            observers.Reads.OnReleased(id, context, index, status.Commit)
            applier.Value.ServeAt(context, index)

        member _.RefuseRead(context, reason) =
            event TraceKind.Refuse context (uint64 reason) 0UL
            observers.Reads.OnRefused(id, context)
            observers.Stats.ReadsRefused <- observers.Stats.ReadsRefused + 1L

        member _.RefuseProposals(payloads, reason) =
            observers.Stats.Refusals <- observers.Stats.Refusals + int64 payloads.Length

            for payload in payloads do
                event TraceKind.Refuse (Payload.id payload) (uint64 reason) 1UL
                observers.Proposals.OnRefused(id, Payload.id payload)

        member _.RefuseConfiguration(change, reason) =
            event TraceKind.Refuse (Payload.id change.Context) (uint64 reason) 2UL
            observers.Proposals.OnRefused(id, Payload.id change.Context)

        member this.SendSnapshot(peer, term) =
            event TraceKind.SnapshotSent peer applier.Value.State.Index term
            this.StreamSnapshot(peer, term)

        member _.RestoreSnapshot mark =
            event TraceKind.Restore mark.Index mark.Term 0UL
            observers.Stats.SnapshotsRestored <- observers.Stats.SnapshotsRestored + 1L
            applier.Value.Restore(disk.Received mark)

        member _.LeadershipChanged(role, term, leader) =
            event TraceKind.State (uint64 role) term leader
            leadership <- struct (role, term, leader)

        member _.ConfigurationChanged configuration = applier.Value.Configured configuration
