// A small cluster in one thread, which serves as the host in the Raft tests. Each member has a disk that
// loses unwritten data in a crash, and the tests control the network. Every step checks the guarantees that
// any host relies on, and that the events reproduce the state.
namespace Kv.Core.Tests.Raft

open System
open System.Collections.Generic
open System.Text
open Kv.Core
open Kv.Core.Raft
open Xunit

/// The data that survives a restart.
type internal Disk() =
    let mutable hard = Unchecked.defaultof<HardState>

    let entries = ResizeArray<Entry>()
    let mutable mark: SnapshotMark = null

    member _.Hard = hard
    member _.Entries = entries.ToArray()
    member _.Mark = mark

    member _.Format(first: SnapshotMark) = mark <- first

    member _.Holds(index: LogIndex, term: Term) =
        (index = mark.Index && term = mark.Term)
        || entries.Exists(fun entry -> entry.Index = index && entry.Term = term)

    member _.LastIndex =
        if entries.Count = 0 then
            mark.Index
        else
            entries[entries.Count - 1].Index

    member _.Write(batch: PersistBatch) =
        if not (isNull batch.Snapshot) then
            mark <- batch.Snapshot
            entries.Clear()

        if batch.Entries.Length > 0 then
            let first = batch.Entries[0].Index
            entries.RemoveAll(fun entry -> entry.Index >= first) |> ignore
            entries.AddRange batch.Entries

        match batch.HardState with
        | ValueSome state -> hard <- state
        | ValueNone -> ()

    /// Saves a snapshot of the applied state and removes the log before it.
    member _.Compact(snapshot: SnapshotMark) =
        mark <- snapshot
        entries.RemoveAll(fun entry -> entry.Index <= snapshot.Index) |> ignore

/// One member and its host.
type internal Member(options: RaftOptions, first: SnapshotMark) =
    let disk = Disk()
    do disk.Format first

    let restore () =
        RaftMachine.Restore(options, disk.Hard, disk.Mark, disk.Entries)

    member val State = restore () with get, set
    /// The state as computed from the events alone.
    member val Folded = (restore ()).Node with get, set
    member val Output = StepOutput(RecordsEvents = true)
    member val Writes = Queue<PersistBatch>()
    /// The applied entries after the snapshot with which this run started.
    member val Applied = ResizeArray<Entry>()
    member val AppliedIndex = first.Index with get, set
    member val AppliedTerm = first.Term with get, set
    /// The announced configuration at the applied index.
    member val Configuration = first.Configuration with get, set
    member _.Id = options.Id
    member _.Disk = disk

    /// The mark of a snapshot taken now.
    member this.Mark =
        SnapshotMark(this.AppliedIndex, this.AppliedTerm, this.Configuration)

    /// Crashes in the middle of the oldest write: only some of its entries reach the disk.
    member this.Tear() =
        if this.Writes.Count > 0 then
            let batch = this.Writes.Peek()

            if isNull batch.Snapshot && batch.Entries.Length > 0 then
                let some = Array.truncate (1 + batch.Entries.Length / 2) batch.Entries
                disk.Write(PersistBatch(batch.Sequence, ValueNone, some, null, true, [||]))

    /// Crashes and restarts; everything unwritten is lost.
    member this.Restart() =
        this.Writes.Clear()
        this.AppliedIndex <- disk.Mark.Index
        this.AppliedTerm <- disk.Mark.Term
        this.Configuration <- disk.Mark.Configuration
        this.Applied.RemoveAll(fun entry -> entry.Index > disk.Mark.Index) |> ignore
        this.State <- restore ()
        this.Folded <- this.State.Node

/// The members, the messages in flight, and a trace of the run.
type internal Cluster() =
    let members = SortedDictionary<NodeId, Member>()
    let network = ResizeArray<Message>()
    let isolated = HashSet<NodeId>()
    let trace = StringBuilder()
    /// The leader of each term, to detect a second one.
    let leaders = Dictionary<Term, NodeId>()
    /// The committed log as first applied by any member, to detect conflicting entries.
    let committed = SortedDictionary<LogIndex, Entry>()

    /// The reads in progress, with the commit index at their start. A response must not be older.
    let reads = Dictionary<uint64, LogIndex>()

    let mutable steps = 0

    let highestCommit () =
        let mutable highest = 0UL<index>

        for host in members.Values do
            highest <- max highest host.State.Status.Commit

        highest

    member _.Members = members
    member _.Network = network
    member _.Isolated = isolated
    member _.Committed = committed
    /// How many steps pass between comparisons of the events with the state.
    member val StepsPerCheck = 1 with get, set
    member val ShowsEvents = false with get, set
    member val ShowsEffects = true with get, set
    /// Called after every step with the member, whose output is still full, the previous state and the input.
    member val Watcher: (Member -> RaftState -> Input -> unit) = (fun _ _ _ -> ()) with get, set

    member _.Say(line: string) =
        trace.Append(line).Append('\n') |> ignore

    member _.TakeTrace() =
        let text = trace.ToString()
        trace.Clear() |> ignore
        text

    member _.Add(options: RaftOptions, first: SnapshotMark) =
        members[options.Id] <- Member(options, first)

    member private _.CheckSent(sender: Member, message: Message) =
        match message.Body with
        | MessageBody.AppendAccepted index ->
            Assert.True(
                sender.Disk.LastIndex >= index,
                "an acknowledged index is not durable at the sender"
            )
        | MessageBody.VoteResponse true ->
            Assert.True(
                sender.Disk.Hard.Term > message.Term
                || (sender.Disk.Hard.Term = message.Term && sender.Disk.Hard.Vote = message.To),
                "a granted vote is not durable"
            )
        | MessageBody.VoteRequest(lastIndex, lastTerm, _) ->
            Assert.True(
                sender.Disk.Hard.Term = message.Term && sender.Disk.Hard.Vote = sender.Id,
                "votes were requested before the own vote was durable"
            )

            Assert.True(
                sender.Disk.Holds(lastIndex, lastTerm),
                "votes were requested for a log that is not durable"
            )
        | _ -> ()

    member private _.IsCut(message: Message) =
        isolated.Contains message.From || isolated.Contains message.To

    member this.Post(message: Message) =
        this.CheckSent(members[message.From], message)

        // A failed snapshot must be reported to its sender, so it fails only on delivery.
        if message.IsSnapshot || not (this.IsCut message) then
            network.Add message

    member private _.Apply(node: Member, entries: Entry[]) =
        for entry in entries do
            Assert.Equal(node.AppliedIndex + 1UL<index>, entry.Index)
            Assert.True(node.Disk.Holds(entry.Index, entry.Term), "applied before it was durable")

            match committed.TryGetValue entry.Index with
            | true, known ->
                Assert.Equal(known.Term, entry.Term)
                Assert.True(known.Data.Span.SequenceEqual entry.Data.Span, "conflicting commits")
            | false, _ -> committed[entry.Index] <- entry

            node.AppliedIndex <- entry.Index
            node.AppliedTerm <- entry.Term
            node.Applied.Add entry

    member private this.Perform(node: Member, effect: Effect) =
        if this.ShowsEffects then
            this.Say("  " + Describe.Effect effect)

        match effect with
        | Effect.Persist batch -> node.Writes.Enqueue batch
        | Effect.Send message -> this.Post message
        | Effect.Apply entries -> this.Apply(node, entries)
        | Effect.RestoreSnapshot mark ->
            node.AppliedIndex <- mark.Index
            node.AppliedTerm <- mark.Term
            node.Applied.Clear()
        | Effect.LeadershipChanged(Role.Leader, term, _) ->
            Assert.True(leaders.TryAdd(term, node.Id) || leaders[term] = node.Id, "two leaders")
        | Effect.ConfigurationChanged configuration -> node.Configuration <- configuration
        | Effect.SendSnapshot(peer, term) ->
            this.Post(Message(node.Id, peer, term, MessageBody.InstallSnapshot node.Mark))
        | Effect.ReleaseRead(context, index) ->
            Assert.True(index >= reads[context], "a read was released too early")
        | Effect.LeadershipChanged _
        | Effect.RefuseRead _
        | Effect.RefuseProposals _
        | Effect.RefuseConfiguration _ -> ()

    /// Runs one step of a member, and the effects that its host executes immediately.
    member this.Step(id: NodeId, input: Input) =
        let node = members[id]
        let before = node.AppliedIndex

        if this.ShowsEffects then
            this.Say("> " + id.ToString() + " " + Describe.Input input)

        match input with
        | Input.ReadRequested context -> reads[context] <- highestCommit ()
        | _ -> ()

        let start = node.State
        node.State <- RaftMachine.Step(start, input, node.Output)
        this.Watcher node start input

        for event in node.Output.Events do
            node.Folded <- Evolve.next node.Folded event

            if this.ShowsEvents then
                this.Say("  . " + Describe.Event event)

        steps <- steps + 1

        if steps % this.StepsPerCheck = 0 then
            Assert.Equal(Describe.State node.State, Describe.Node node.Folded)

        let effects = node.Output.Effects.ToArray()
        node.Output.Clear()

        for effect in effects do
            this.Perform(node, effect)

        if node.AppliedIndex > before then
            this.Quietly(fun () -> this.Step(id, Input.Applied node.AppliedIndex))

    /// Runs an action without recording a trace.
    member this.Quietly(run: unit -> unit) =
        let shown = this.ShowsEffects
        this.ShowsEffects <- false
        run ()
        this.ShowsEffects <- shown

    /// Writes the oldest batches; returns false if there are none.
    member this.Persist(id: NodeId, count: int) =
        let node = members[id]
        let mutable written = 0

        while written < count && node.Writes.Count > 0 do
            let batch = node.Writes.Dequeue()
            node.Disk.Write batch
            written <- written + 1

            for message in batch.Messages do
                this.Post message

            this.Step(id, Input.Persisted batch.Sequence)

        written > 0

    /// Drops a message. For a snapshot, reports the failure to its sender.
    member this.Drop(message: Message) =
        network.Remove message |> ignore

        match message.Body with
        | MessageBody.InstallSnapshot mark ->
            this.Step(message.From, Input.SnapshotSent(message.To, mark.Index, false))
        | _ -> ()

    /// Delivers a message. For a snapshot, reports the result to its sender.
    member this.Deliver(message: Message) =
        if this.IsCut message then
            this.Drop message
        else
            network.Remove message |> ignore
            this.Step(message.To, Input.Received message)

            match message.Body with
            | MessageBody.InstallSnapshot mark ->
                this.Step(message.From, Input.SnapshotSent(message.To, mark.Index, true))
            | _ -> ()

    /// Disconnects members and drops their messages in flight.
    member this.Isolate(ids: NodeId[]) =
        isolated.UnionWith ids

        for message in network.FindAll(fun m -> this.IsCut m) do
            this.Drop message

    /// Writes and delivers until these members have no more work.
    member this.Stabilize(ids: NodeId[]) =
        let mutable turns = 0
        let mutable goesOn = true

        while goesOn do
            turns <- turns + 1
            Assert.True(turns < 1000, "the members do not become idle")
            goesOn <- false

            for id in ids do
                for message in network.FindAll(fun m -> m.To = id).ToArray() do
                    this.Deliver message
                    goesOn <- true

            for id in ids do
                if this.Persist(id, Int32.MaxValue) then
                    goesOn <- true
