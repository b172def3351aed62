// Applies events to a member's state. Nothing else writes the state. This file makes no decisions; events
// record decisions already made.
namespace Kv.Core.Raft

open System
open Kv.Core

[<RequireQualifiedAccess>]
module internal Evolve =
    let private drawTimeout (options: RaftOptions) (seed: uint64) : Timers =
        let ticks = options.ElectionTicks
        let struct (timeout, seed) = SplitMix.between ticks (2 * ticks) seed

        {
            Election = 0
            Heartbeat = 0
            Timeout = timeout
            Seed = seed
        }

    let private withPeer (node: NodeId) (change: Progress -> Progress) (state: NodeState) =
        match state.Leadership with
        | ValueNone -> broken "peer-without-leadership" "only a leader tracks follower progress"
        | ValueSome leadership ->
            let peers = Array.copy leadership.Peers

            for i in 0 .. peers.Length - 1 do
                if peers[i].Node = node then
                    peers[i] <- change peers[i]

            {
                state with
                    Leadership = ValueSome { leadership with Peers = peers }
            }

    let private withLeadership (change: Leadership -> Leadership) (state: NodeState) = {
        state with
            Leadership = ValueOption.map change state.Leadership
    }

    /// The progress of all other members. Members already known keep theirs.
    let private peersOf (state: NodeState) (known: Progress[]) (isActive: bool) =
        Membership.members (NodeState.configuration state)
        |> Array.filter (fun node -> node <> state.Options.Id)
        |> Array.map (fun node ->
            match Array.tryFind (fun (peer: Progress) -> peer.Node = node) known with
            | Some peer -> peer
            | None -> Progress.create node (state.Log.LastIndex + 1UL<index>) isActive)

    let private changeRole (role: Role) (leader: NodeId) (state: NodeState) =
        let leads = (role = Role.Leader)
        let runs = (role = Role.Candidate || role = Role.PreCandidate)

        {
            state with
                Role = role
                Leader = leader
                Timers = drawTimeout state.Options state.Timers.Seed
                Waits = {
                    SlowLeader.forget state.Waits with
                        Working = [||]
                        BlockedChecks = 0
                }
                Reads = ReadQueue.empty
                Ballot =
                    if runs then
                        ValueSome { Granted = [||]; Rejected = [||] }
                    else
                        ValueNone
                Leadership =
                    if leads then
                        ValueSome {
                            Peers = peersOf state [||] false
                            UncommittedBytes =
                                state.Log.DataBytesBetween(
                                    state.Commit + 1UL<index>,
                                    state.Log.LastIndex
                                )
                            TransferTarget = 0UL<node>
                        }
                    else
                        ValueNone
        }

    let private countVote (voter: NodeId) (granted: bool) (state: NodeState) =
        let count (ballot: Ballot) =
            if granted then
                {
                    ballot with
                        Granted = NodeSet.add voter ballot.Granted
                }
            else
                {
                    ballot with
                        Rejected = NodeSet.add voter ballot.Rejected
                }

        {
            state with
                Ballot = ValueOption.map count state.Ballot
        }

    /// The last configuration entry at or below an index that is not yet applied.
    let private lastConfigurationEntry (log: LogWindow) (applied: LogIndex) (index: LogIndex) =
        let mutable index = index

        while index > applied && log[index].Kind <> EntryKind.Configuration do
            index <- index - 1UL<index>

        if index > applied then index else 0UL<index>

    let private append (entries: Entry[]) (state: NodeState) =
        let first = entries[0].Index
        check "append-committed" (first > state.Commit) "an append would replace a committed entry"
        let kept = state.Log.TruncateFrom first
        let log = kept.Append entries

        let bytes =
            log.DataBytesBetween(first, log.LastIndex)
            - state.Log.DataBytesBetween(first, state.Log.LastIndex)

        let mutable lastEntry =
            if state.Membership.LastEntry >= first then
                lastConfigurationEntry kept state.Applied (first - 1UL<index>)
            else
                state.Membership.LastEntry

        for entry in entries do
            if entry.Kind = EntryKind.Configuration then
                lastEntry <- entry.Index

        {
            state with
                Log = log
                Membership =
                    if lastEntry = state.Membership.LastEntry then
                        state.Membership
                    else
                        {
                            state.Membership with
                                LastEntry = lastEntry
                        }
                Durability =
                    if state.Durability.Durable < first then
                        state.Durability
                    else
                        {
                            state.Durability with
                                Durable = first - 1UL<index>
                        }
                Leadership =
                    match state.Leadership with
                    | ValueNone -> ValueNone
                    | ValueSome l ->
                        ValueSome {
                            l with
                                UncommittedBytes = l.UncommittedBytes + bytes
                        }
        }

    let private commit (index: LogIndex) (state: NodeState) =
        check "commit-order" (index > state.Commit) "the commit index did not increase"
        check "commit-range" (index <= state.Log.LastIndex) "a missing entry was committed"

        {
            state with
                Commit = index
                Leadership =
                    match state.Leadership with
                    | ValueNone -> ValueNone
                    | ValueSome l ->
                        let bytes = state.Log.DataBytesBetween(state.Commit + 1UL<index>, index)

                        ValueSome {
                            l with
                                UncommittedBytes = l.UncommittedBytes - bytes
                        }
        }

    let private commitConfiguration (index: LogIndex) configuration (state: NodeState) =
        let term = state.Log[index].Term

        let state = {
            state with
                Membership = {
                    state.Membership with
                        Configuration = configuration
                        Unannounced =
                            Array.append state.Membership.Unannounced [|
                                SnapshotMark(index, term, configuration)
                            |]
                }
                Durability = {
                    state.Durability with
                        CommitNotDurable =
                            (if state.Durability.CommitNotDurable = 0UL<index> then
                                 index
                             else
                                 state.Durability.CommitNotDurable)
                        CommitNotDurableIssued = 0UL
                }
        }

        withLeadership
            (fun l -> {
                l with
                    Peers = peersOf state l.Peers true
            })
            state

    let private release (last: LogIndex) (state: NodeState) =
        let membership = state.Membership

        {
            state with
                Released = last
                Membership =
                    if membership.Unannounced.Length = 0 then
                        membership
                    else
                        {
                            membership with
                                Unannounced =
                                    Array.filter
                                        (fun mark -> mark.Index > last)
                                        membership.Unannounced
                        }
        }

    let private resetLog (mark: SnapshotMark) (state: NodeState) = {
        state with
            Log = LogWindow.Empty(mark.Index, mark.Term)
            Commit = mark.Index
            Released = mark.Index
            Applied = mark.Index
            Membership = {
                Configuration = mark.Configuration
                LastEntry = 0UL<index>
                Unannounced = [||]
            }
            Durability = {
                state.Durability with
                    CommitNotDurable = 0UL<index>
                    CommitNotDurableIssued = 0UL
            }
    }

    /// The newest configuration entry that has not been announced.
    let private lastInForce (state: NodeState) : LogIndex =
        match Array.tryLast state.Membership.Unannounced with
        | Some mark -> mark.Index
        | None -> 0UL<index>

    let private issueWrite sequence (first: LogIndex) (hard: HardState) mustSync state =
        let durability = state.Durability
        let saved = durability.Saved

        let writes =
            if first = 0UL<index> then
                durability.Writes
            else
                let write = { Sequence = sequence; First = first }

                if durability.Writes.IsEmpty || durability.Writes.Newest.First <= first then
                    durability.Writes.Enqueue write
                else
                    // This batch rewrites entries that earlier batches are still writing.
                    durability.Writes.ToArray()
                    |> Array.map (fun earlier -> {
                        earlier with
                            First = min earlier.First first
                    })
                    |> Fifo<PendingWrite>.OfArray
                    |> fun earlier -> earlier.Enqueue write

        {
            state with
                Durability = {
                    Issued = sequence
                    Completed = durability.Completed
                    SyncIssued = (if mustSync then sequence else durability.SyncIssued)
                    HardIssued =
                        if hard.Term <> saved.Term || hard.Vote <> saved.Vote then
                            sequence
                        else
                            durability.HardIssued
                    Saved = hard
                    Durable =
                        if first = 0UL<index> then
                            durability.Durable
                        else
                            min durability.Durable (first - 1UL<index>)
                    Writes = writes
                    CommitNotDurable = durability.CommitNotDurable
                    CommitNotDurableIssued =
                        if
                            mustSync
                            && durability.CommitNotDurableIssued = 0UL
                            && hard.Commit >= lastInForce state
                        then
                            sequence
                        else
                            durability.CommitNotDurableIssued
                }
        }

    let private completeWrite (sequence: uint64) (state: NodeState) =
        let durability = state.Durability
        let mutable writes = durability.Writes

        let isDurable =
            durability.CommitNotDurableIssued > 0UL
            && durability.CommitNotDurableIssued <= sequence

        while not writes.IsEmpty && writes.Oldest.Sequence <= sequence do
            writes <- writes.Dequeue()

        {
            state with
                Durability = {
                    state.Durability with
                        Completed = sequence
                        Writes = writes
                        Durable =
                            if writes.IsEmpty then
                                state.Log.LastIndex
                            else
                                writes.Oldest.First - 1UL<index>
                        CommitNotDurable =
                            (if isDurable then
                                 0UL<index>
                             else
                                 durability.CommitNotDurable)
                        CommitNotDurableIssued =
                            (if isDurable then 0UL else durability.CommitNotDurableIssued)
                }
        }

    let private tick (state: NodeState) =
        let timers = state.Timers

        let waits =
            SlowLeader.tick
                state
                (if state.Options.StallTicks > 0 then
                     Stalls.tick state
                 else
                     state.Waits)

        let counts = not (SlowLeader.isExcused state.Options waits)

        {
            state with
                Waits = waits
                Timers = {
                    timers with
                        Election =
                            (if counts && timers.Election < Int32.MaxValue then
                                 timers.Election + 1
                             else
                                 timers.Election)
                        Heartbeat =
                            (if timers.Heartbeat < Int32.MaxValue then
                                 timers.Heartbeat + 1
                             else
                                 timers.Heartbeat)
                }
        }

    let private mapPeers (change: Progress -> Progress) (state: NodeState) =
        withLeadership
            (fun leadership -> {
                leadership with
                    Peers = Array.map change leadership.Peers
            })
            state

    let private startInterval (state: NodeState) =
        {
            state with
                Timers = { state.Timers with Heartbeat = 0 }
        }
        |> mapPeers Progress.nextInterval

    let private checkQuorum (state: NodeState) =
        {
            state with
                Timers = { state.Timers with Election = 0 }
                Waits = BlockedLeader.afterCheck state
        }
        |> mapPeers (fun peer -> { peer with IsActive = false })

    let private matched (node: NodeId) (index: LogIndex) (state: NodeState) =
        let next = withPeer node (Progress.matched state.Log.FirstIndex index) state

        match NodeState.progress node state with
        | ValueSome before when index > before.Match -> BlockedLeader.advanced node next
        | _ -> next

    let private electionReset (state: NodeState) = { state.Timers with Election = 0 }

    /// All transfer targets share one election timeout: a leader that is asked to transfer to one member
    /// after another must still check its quorum.
    let private changeTransfer (target: NodeId) (state: NodeState) =
        let isFirst =
            ValueOption.exists
                (fun leadership -> leadership.TransferTarget = 0UL<node>)
                state.Leadership

        {
            state with
                Timers = (if isFirst then electionReset state else state.Timers)
        }
        |> withLeadership (fun leadership -> {
            leadership with
                TransferTarget = target
        })

    /// The state after an event.
    let next (state: NodeState) (event: Event) : NodeState =
        match event with
        | Event.Ticked -> tick state
        | Event.IntervalStarted -> startInterval state
        | Event.TermAdvanced term -> {
            state with
                Term = term
                Vote = 0UL<node>
                Leader = 0UL<node>
          }
        | Event.VoteGranted candidate -> {
            state with
                Vote = candidate
                Timers = electionReset state
          }
        | Event.VoteCounted(voter, granted) -> countVote voter granted state
        | Event.RoleChanged(role, leader) -> changeRole role leader state
        | Event.LeaderHeard leader -> {
            state with
                Leader = leader
                Timers = electionReset state
                Waits = SlowLeader.heard state.Options state.Waits
          }
        | Event.SlownessForgotten -> {
            state with
                Waits = SlowLeader.forget state.Waits
          }
        | Event.LeaderLost -> {
            state with
                Timers = {
                    state.Timers with
                        Election = max state.Timers.Election state.Options.ElectionTicks
                }
          }
        | Event.EntriesAppended entries -> append entries state
        | Event.CommitAdvanced index -> commit index state
        | Event.ConfigurationCommitted(index, configuration) ->
            commitConfiguration index configuration state
        | Event.EntriesReleased last -> release last state
        | Event.AppliedAdvanced index -> { state with Applied = index }
        | Event.LogTrimmed through -> {
            state with
                Log = state.Log.DropThrough through
          }
        | Event.LogReset mark -> resetLog mark state
        | Event.WriteIssued(sequence, first, hard, mustSync) ->
            issueWrite sequence first hard mustSync state
        | Event.WriteCompleted sequence -> completeWrite sequence state
        | Event.AppendSent(node, last, bytes) ->
            let options = state.Options
            let bytesMax = int64 options.InflightBytesMax

            withPeer
                node
                (Progress.sent
                    options.InflightCountMax
                    bytesMax
                    last
                    bytes
                    (NodeState.publicCommit state))
                state
        | Event.FollowerMatched(node, index) -> matched node index state
        | Event.ProgressReported node -> BlockedLeader.advanced node state
        | Event.Resigned -> {
            state with
                Waits = BlockedLeader.resigned state.Waits
          }
        | Event.FollowerHeard node -> withPeer node Progress.heard state
        | Event.HeartbeatAnswered(node, round) -> withPeer node (Progress.answered round) state
        | Event.ProbeStarted(node, next, paused) -> withPeer node (Progress.probe next paused) state
        | Event.SnapshotStarted node -> withPeer node (Progress.snapshot state.Applied) state
        | Event.QuorumChecked -> checkQuorum state
        | Event.TransferChanged target -> changeTransfer target state
        | Event.ReadQueued(node, context) -> {
            state with
                Reads = ReadQueue.add { Node = node; Context = context } state.Reads
          }
        | Event.ReadRoundStarted(token, index) -> {
            state with
                Reads = ReadQueue.start token index state.Reads
          }
        | Event.ReadRoundFinished _ -> {
            state with
                Reads = ReadQueue.finish state.Reads
          }
