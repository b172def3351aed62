// Starts members and runs their actions. Like a node, this host leaves the decisions to the core.
[<RequireQualifiedAccess>]
module Kv.Core.Exhaustive.Host

open System
open Kv.Core
open Kv.Core.Apply
open Kv.Core.Mvcc
open Kv.Core.Raft
open Kv.Core.Rules
open Kv.Core.Exhaustive

let private boot (options: RaftOptions) (disk: Disk) (lastContext: uint64) : Member =
    let entries = [| for entry in disk.Entries -> entry.Value |]

    {
        IsWaiting = false
        Raft =
            Keyed.state (RaftMachine.Restore(options, disk.Hard, disk.Snapshot.Mark.Value, entries))
        Disk = disk
        Unsynced = []
        ToWrite = []
        Store = disk.Snapshot
        ToApply = []
        Round = ReadRound.After lastContext
        NextReaders = []
        RoundReaders = []
        Confirmed = []
        Authority = LeaseAuthority.Create 1000L
        Countdown = None
        LastLeaseChange = 0UL<index>
        Expiry = Unchecked.defaultof<LeaseExpiry>
        Clearings = []
        Sending = []
        CatchUps = []
    }

let create (scenario: Scenario) (id: int) : Member =
    // With one entry per append, a follower can stop at every index.
    let options =
        RaftOptions(
            NodeId id,
            10,
            1,
            uint64 id,
            PreVote = scenario.PreVote,
            StallTicks = 10,
            LateTicks = 3,
            AppendBytesMax = 1
        )

    if scenario.TrimsLog then
        options.TailEntriesMax <- 0

    let founders = Array.map NodeId [| 1 .. scenario.Voters + scenario.Learners |]

    let configuration =
        if id <= founders.Length then
            Configuration(Array.take scenario.Voters founders, Array.skip scenario.Voters founders)
        else
            Membership.empty

    let store = {
        Mark = Keyed.mark (SnapshotMark(0UL<index>, 0UL<term>, configuration))
        Lease = None
    }

    boot
        options
        {
            Hard = Unchecked.defaultof<HardState>
            Snapshot = store
            Base = 0UL<index>
            Entries = []
        }
        0UL

/// A member that stays down is one that takes no further step.
let private crash (turn: Turn) (surviving: int) =
    let pending = Storage.pending turn.Self
    turn.Note $"Crash and restart, with {surviving} of {pending.Length} pending records on disk"
    let disk = List.take surviving pending |> List.fold Disk.write turn.Self.Disk
    turn.Set(boot turn.Raft.Node.Options disk turn.Self.Round.Context)
    // The first step, whatever its input, releases the committed entries.
    turn.Step(Input.Applied disk.Snapshot.Index)

let private startEmpty (turn: Turn) =
    turn.Note "Restart without data"
    turn.Facts.Add(Fact.Lost turn.Id)

    turn.Set {
        create turn.Scenario (Machine.nextId turn.Id) with
            IsWaiting = true
    }

let private tick (turn: Turn) (raft: RaftState) =
    turn.Set {
        turn.Self with
            Raft = Keyed.state raft
    }

    turn.Step Input.Tick
    Readers.tick turn

let private start (turn: Turn) (action: Action) =
    match action with
    | Receive {
                  From = from
                  Content = Content.Join message
              } -> Joins.receive turn from message
    | Wipe -> startEmpty turn
    | Crash _ when turn.Self.IsWaiting -> startEmpty turn
    | _ when turn.Self.IsWaiting -> ()
    | Receive {
                  Content = Content.Message message | Content.Snapshot(message, _)
              } when message.Value.To <> turn.Id -> ()
    | Receive { Content = Content.Message message } -> turn.Step(Input.Received message.Value)
    | Receive {
                  Content = Content.Snapshot(message, store)
              } -> turn.Step(Input.Received message.Value, store)
    | Receive {
                  From = peer
                  Content = Content.Position(index, term)
              } -> Transfers.positionReceived turn (NodeId peer) index term
    | Persist batches -> Storage.persist turn batches
    | Apply -> Storage.apply turn
    | EndSnapshot succeeded -> Transfers.endSnapshot turn succeeded
    | RevokeLease -> Leases.revoke turn
    | Heartbeat -> tick turn turn.Raft
    | Timeout ->
        turn.Note "The election timeout ends"
        tick turn (Merging.beforeTimeout turn.Raft)
    | Stalled(part, attempt) ->
        turn.Note $"{part} has stalled"
        Merging.afterStall part attempt turn.Raft |> Option.iter (tick turn)
    | Blocked ->
        turn.Note "Nothing was committed for a long time"
        Merging.afterBlock turn.Raft |> Option.iter (tick turn)
    | Crash surviving -> crash turn surviving
    | Join id -> Joins.decide turn (NodeId id) null
    | RequestPromotion -> Joins.requestPromotion turn
    | Disconnect peer -> turn.Step(Input.PeerUnreachable(NodeId peer))
    | Write key ->
        turn.Propose(
            Command.Put(PutRequest(ReadOnlyMemory [| byte key |], ReadOnlyMemory.Empty, 0L))
        )
    | Read -> Readers.read turn
    | GiveUp -> Readers.giveUp turn
    | Change(operation, node) ->
        turn.Step(
            Input.ConfigurationProposed(
                ConfigurationChange(operation, NodeId node, ReadOnlyMemory.Empty)
            )
        )
    | Transfer target -> turn.Step(Input.TransferRequested(NodeId target))
    | ComparePriorities -> Priorities.check turn
    | TakeSnapshot -> Storage.takeSnapshot turn
    | ReportPosition -> Transfers.reportPosition turn
    | GrantLease -> Leases.grant turn
    | RenewLease -> Leases.renew turn
    | StoreLease -> Leases.store turn
    | CheckLease -> Leases.beginExpiry turn

let rec private settle (turn: Turn) =
    let before, scenario = turn.Self, turn.Scenario
    let isIn = List.contains (Machine.ofId turn.Id)
    Readers.advance turn
    Leases.advance turn
    Transfers.advance turn

    if not (turn.Self.ToWrite.IsEmpty || isIn scenario.SlowDisks || isIn scenario.HungDisks) then
        Storage.persist turn turn.Self.ToWrite.Length

    if not (turn.Self.ToApply.IsEmpty || isIn scenario.SlowStores) then
        Storage.apply turn

    if not (obj.ReferenceEquals(before, turn.Self)) then
        settle turn

/// Runs an action and the work that follows without delay. Raises `Violation` if a rule is broken.
let run (turn: Turn) (action: Action) =
    try
        start turn action
        settle turn
    with :? InvariantException as broken ->
        violated broken.Id broken.Message

/// The actions with which a member finishes pending work.
let work (scenario: Scenario) (id: int) (self: Member) : Action list = [
    if not (List.contains id scenario.HungDisks) then
        yield! List.map Persist [ 1 .. self.ToWrite.Length ]
    if not self.ToApply.IsEmpty then
        Apply
    if not self.Sending.IsEmpty then
        EndSnapshot true
        EndSnapshot false
    if self.Expiry.Step = ExpiryStep.Revoke then
        RevokeLease
]

let variants (self: Member) (action: Action) : Action list =
    match action with
    | Crash _ -> List.map Crash [ 0 .. (Storage.pending self).Length ]
    | Stalled _ -> List.allPairs [ Stall.Log; Stall.Store ] [ 0; 1 ] |> List.map Stalled
    | _ -> [ action ]
