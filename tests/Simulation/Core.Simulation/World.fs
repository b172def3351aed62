// A cluster in one thread: the members, the links between them, and the event loop. Faults and requests are
// chosen in `Faults` and `Workload`.
namespace Kv.Core.Simulation

open System
open System.Collections.Generic
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Simulation.Checkers

[<Sealed>]
type World(options: SimOptions, trace: Trace) =
    let rng = SplitMix options.Seed
    let diskRng = rng.Fork()
    let memberRng = rng.Fork()
    let networkRng = rng.Fork()
    let queue = EventQueue()
    let members = List<Member>()
    let destroyed = HashSet<NodeId>()
    let network = VirtualNetwork(options, networkRng, queue, trace)

    let find (id: NodeId) : Member = members[int id - 1]

    let observe (id: NodeId) : IObserved =
        if id >= 1UL<node> && id <= NodeId members.Count then
            find id
        else
            null

    let initial =
        let voters = [| for id in 1 .. options.Voters -> NodeId id |]
        let learners = [| for id in 1 .. options.Learners -> NodeId(options.Voters + id) |]
        Configuration(voters, learners)

    let observers = Observers(options, observe, initial)

    let around = {
        Options = options
        Queue = queue
        Network = network
        Trace = trace
        Observers = observers
    }

    let add (known: Configuration) =
        let id = NodeId(members.Count + 1)
        let state = AppliedState(0UL<index>, 0UL<term>, 0UL, known)
        let disk = VirtualDisk(options, diskRng.Fork(), state)
        let created = Member(id, disk, memberRng.Fork(), around)
        members.Add created
        created.Start()
        created

    do
        for _ in 1 .. options.Voters + options.Learners do
            add initial |> ignore

        queue.After(1L, SimEvent.World)

    /// Passes an event to a member, unless the member has restarted since the event was scheduled.
    let inLife (id: NodeId) (incarnation: int) (act: Member -> unit) =
        let found = find id

        if found.IsUp && found.Incarnation = incarnation then
            act found

    /// Encodes and decodes a message.
    let recode (message: Message) : Message =
        let writer = FieldWriter 64
        MessageCodec.Encode(message, writer)
        let mutable decoded: Message = null

        if not (MessageCodec.TryDecode(ReadOnlyMemory(writer.Detach()), &decoded)) then
            violated "codec" $"{Describe.Message message} changes when encoded and decoded"

        decoded

    /// True for operator requests that are still in progress when the cluster heals. A membership change
    /// could add members that are gone, and a transfer would end a leadership that must last.
    let isLateWish (message: Message) =
        match message.Body with
        | MessageBody.Propose(EntryKind.Configuration, _, _)
        | MessageBody.TransferRequest _
        | MessageBody.TimeoutNow -> network.IsHealed
        | _ -> false

    let deliver (message: Message) =
        let target = find message.To

        if isLateWish message then
            ()
        elif target.IsUp then
            target.OnReceived(if options.EncodesMessages then recode message else message)
        else
            network.TargetDown message

    let arrive (message: Message) (state: AppliedState) (incarnation: int) =
        let target = find message.To
        let isOpen = target.IsUp && not (network.IsBlocked(message.From, message.To))

        if isOpen then
            target.OnSnapshotReceived(message, state)

        let isReported = isOpen && not (networkRng.Chance(options.SnapshotFailPermille / 4))

        queue.After(
            1L,
            SimEvent.SnapshotReported(
                message.From,
                incarnation,
                message.To,
                state.Index,
                isReported
            )
        )

    let handle (event: SimEvent) =
        match event with
        | SimEvent.Tick(id, incarnation) -> inLife id incarnation (fun found -> found.OnTick())
        | SimEvent.RunLoop(id, incarnation) ->
            inLife id incarnation (fun found -> found.OnRunLoop())
        | SimEvent.Deliver message -> deliver message
        | SimEvent.DiskDone(id, incarnation, sequence) ->
            inLife id incarnation (fun found -> found.OnDiskDone sequence)
        | SimEvent.ApplyDone(id, incarnation) ->
            inLife id incarnation (fun found -> found.OnApplyDone())
        | SimEvent.SnapshotWritten(id, incarnation, state) ->
            inLife id incarnation (fun found -> found.OnSnapshotWritten state)
        | SimEvent.SnapshotArrived(message, state, incarnation) -> arrive message state incarnation
        | SimEvent.SnapshotReported(id, incarnation, peer, index, succeeded) ->
            inLife id incarnation (fun found ->
                found.Enqueue(Input.SnapshotSent(peer, index, succeeded)))
        | SimEvent.Restart(id, incarnation) ->
            let found = find id

            if not found.IsUp && found.Incarnation = incarnation && not (destroyed.Contains id) then
                observers.Stats.Restarts <- observers.Stats.Restarts + 1L
                found.Start()
        | SimEvent.World -> ()

    member _.Options = options
    member _.Queue = queue
    member _.Network = network
    member _.Observers = observers
    member _.Trace = trace
    /// A random generator for another subsystem. Call it in a fixed order.
    member _.Fork() : SplitMix = rng.Fork()
    /// All members that ever existed, in ascending order of id, starting with 1.
    member _.Members: IReadOnlyList<Member> = members
    /// The member with this id, which must exist.
    member _.Find(id: NodeId) : Member = find id

    /// All members except those removed permanently.
    member _.Remaining() : Member[] =
        members.FindAll(fun found -> not (destroyed.Contains found.Id)).ToArray()

    member _.Running() : Member[] =
        members.FindAll(fun found -> found.IsUp).ToArray()

    /// Adds a new, empty member that waits until the leader contacts it.
    member _.Join() : Member = add ConfigurationModel.empty

    /// Crashes a member. It restarts after `ticks` (0: not automatically).
    member _.Crash(target: Member, ticks: int) =
        target.Crash()

        if ticks > 0 then
            let delay = int64 ticks * Time.unitsPerTick
            queue.After(delay, SimEvent.Restart(target.Id, target.Incarnation))

    /// Removes a member permanently.
    member this.Destroy(target: Member) =
        destroyed.Add target.Id |> ignore
        trace.Event(queue.Now, target.Id, TraceKind.Fault, 3UL, 0UL, 0UL)

        if target.IsUp then
            this.Crash(target, 0)

    /// Restarts a crashed member now.
    member _.Revive(target: Member) =
        handle (SimEvent.Restart(target.Id, target.Incarnation))

    /// The configuration after the highest index applied by any member.
    member _.LatestConfiguration() : Configuration =
        observers.States.ConfigurationAt observers.States.LastIndex

    /// Processes all events until the next full tick.
    member _.RunTick() =
        let mutable isOver = false

        while not isOver do
            match queue.Take() with
            | SimEvent.World -> isOver <- true
            | event -> handle event

        queue.After(Time.unitsPerTick, SimEvent.World)

        for struct (source, peer) in network.TakeUnreachable() do
            let found = find source

            if found.IsUp then
                found.Enqueue(Input.PeerUnreachable peer)
