// The requests of clients and operators, once per tick and through any member: proposals, reads, membership
// changes (including invalid ones) and leadership transfers.
namespace Kv.Core.Simulation

open System
open System.Collections.Generic
open Kv.Core
open Kv.Core.Raft

[<Sealed>]
type Workload(world: World) =
    let options = world.Options
    let rng = world.Fork()
    let askedAt = Dictionary<NodeId, int64>()
    let mutable lastId = 0UL

    let nextId () =
        lastId <- lastId + 1UL
        lastId

    /// A member that has not joined the cluster yet; creates one if necessary. 0: no room.
    let joiner () : NodeId =
        let remaining = world.Remaining()

        let isFresh (found: Member) =
            found.IsUp
            && found.Log.LastIndex = 0UL<index>
            && not (world.Observers.States.HasBeenMember found.Id)

        match Array.tryFind isFresh remaining with
        | Some found -> found.Id
        | None when
            remaining.Length < options.MembersMax
            && world.Members.Count < VirtualNetwork.NodesMax - 1
            ->
            world.Join().Id
        | None -> 0UL<node>

    let drawChange (configuration: Configuration) : struct (ConfigurationOperation * NodeId) =
        let pick (nodes: NodeId[]) =
            if nodes.Length = 0 then 0UL<node> else rng.Pick nodes

        match rng.Below 9 with
        | 0
        | 1 -> struct (ConfigurationOperation.AddVoter, joiner ())
        | 2
        | 3 -> struct (ConfigurationOperation.AddLearner, joiner ())
        | 4 -> struct (ConfigurationOperation.AddVoter, pick configuration.Learners)
        | 5 -> struct (ConfigurationOperation.AddLearner, pick configuration.Voters)
        | 6 -> struct (ConfigurationOperation.Remove, pick configuration.Voters)
        | 7 -> struct (ConfigurationOperation.Update, pick configuration.Voters)
        | _ ->
            let all = Array.append configuration.Voters configuration.Learners
            struct (ConfigurationOperation.Remove, pick all)

    let change (through: Member) =
        let struct (operation, node) = drawChange (world.LatestConfiguration())

        if node <> 0UL<node> || rng.Chance 100 then
            askedAt[node] <- world.Queue.Now
            through.Change(ConfigurationChange(operation, node, Payload.create (nextId ()) 8))

    /// Proposes payloads through a member in one batch.
    let propose (through: Member) (count: int) =
        let first = lastId + 1UL

        let payloads =
            Array.init count (fun _ ->
                Payload.create (nextId ()) (1 + rng.Below options.PayloadBytesMax))

        through.Propose(payloads, first)

    let transfer (through: Member) =
        let target = rng.Pick(world.Remaining()).Id
        world.Trace.Event(world.Queue.Now, through.Id, TraceKind.Transfer, target, 0UL, 0UL)
        world.Observers.Stats.Transfers <- world.Observers.Stats.Transfers + 1L
        through.Enqueue(Input.TransferRequested target)

    /// True if a change that names the member may still be in progress.
    let isAskedFor (id: NodeId) : bool =
        match askedAt.TryGetValue id with
        | true, time -> world.Queue.Now - time < 100L * Time.unitsPerTick
        | _ -> false

    /// True if all members of a configuration without `target` durably know that it is committed. Only then
    /// would an operator shut the member down permanently.
    let isRetired (target: Member) : bool =
        let latest = world.LatestConfiguration()

        let knows (id: NodeId) =
            let disk = world.Find(id).Disk
            let known = world.Observers.States.ConfigurationAt disk.HardState.Commit
            not (ConfigurationModel.contains known target.Id)

        not (isAskedFor target.Id)
        && not (ConfigurationModel.contains latest target.Id)
        && world.Observers.States.HasBeenMember target.Id
        && Array.forall knows (Array.append latest.Voters latest.Learners)

    /// Shuts down removed members once this is safe.
    member _.Retire() =
        for target in world.Remaining() do
            if isRetired target then
                world.Destroy target

    /// A new id, greater than all previous ones; shared by proposals and reads.
    member _.NextId() : uint64 = nextId ()

    /// Proposes one payload and returns its id.
    member _.ProposeOne(through: Member) : uint64 =
        propose through 1
        lastId

    /// Starts one read and returns its context.
    member _.ReadOne(through: Member) : uint64 =
        let context = nextId ()
        through.Read context
        context

    /// Sends the requests of one tick.
    member this.Tick() =
        let running = world.Running()

        if running.Length > 0 then
            if rng.Chance options.ProposePermille then
                propose (rng.Pick running) (1 + rng.Below options.ProposeBurstMax)

            if rng.Chance options.ReadPermille then
                this.ReadOne(rng.Pick running) |> ignore

            if rng.Chance options.ChangePermille then
                change (rng.Pick running)

            if rng.Chance options.TransferPermille then
                transfer (rng.Pick running)

            if rng.Chance options.CampaignPermille then
                (rng.Pick running).Enqueue Input.CampaignRequested

            if options.ChangePermille > 0 && rng.Chance 50 then
                this.Retire()
