// The public API of the Raft reducer: the opaque state, and `Step`, which dispatches each input.
namespace Kv.Core.Raft

open System
open Kv.Core

/// The opaque, immutable state of one member.
[<Sealed; AllowNullLiteral>]
type RaftState internal (node: NodeState) =
    member internal _.Node = node

    /// The last entry that this member knows to be committed.
    member _.Commit: LogIndex = node.Commit

    /// True if a store that has applied this index may serve a linearizable read without a quorum check.
    /// A leader that is the only voter cannot be replaced, so once it has committed an entry of its term, no
    /// member knows a higher commit index. A store that has reached that index therefore has every write that
    /// any member has acknowledged or shown.
    member _.MayReadAlone(applied: LogIndex) : bool =
        let voters = (NodeState.configuration node).Voters

        NodeState.isLeader node
        && voters.Length = 1
        && voters[0] = node.Options.Id
        && applied >= node.Commit
        && NodeState.hasCommittedInTerm node

    /// True if this member may append what it decided as the leader of that term.
    member _.LeadsIn(term: Term) : bool =
        NodeState.isLeader node && node.Term = term

    member _.Stall: Stall = Stalls.current node

    /// For how many ticks the stalled part has made no progress.
    member this.StalledTicks: int =
        match this.Stall with
        | Stall.Log -> node.Waits.Writing.Ticks
        | Stall.Store -> node.Waits.Applying.Ticks
        | _ -> 0

    /// For how many ticks the log has had uncommitted entries, while none was committed.
    member _.UncommittedTicks: int = node.Waits.Uncommitted.Ticks

    /// How often this member has stepped down because it was blocked, since the last commit.
    member _.Resignations: int = node.Waits.Resignations

    /// The message that a follower sends after a tick to show its progress; null for none. `isReceiving` means that
    /// parts of a message or of a snapshot are arriving. etcd's leaders must not get it.
    member _.ProgressReport(isReceiving: bool) : Message =
        ValueOption.toObj (BlockedLeader.report isReceiving node)

    /// True if the message proves that this member has lost entries that it had confirmed. A heartbeat commits only those.
    member _.HasLostEntries(message: Message) : bool =
        match message.Body with
        | MessageBody.Heartbeat(commit, _) ->
            message.Term >= node.Term && commit > node.Log.LastIndex
        | _ -> false

    /// The first entry that the log has or will have. Earlier entries are covered by a snapshot.
    member _.FirstIndex: LogIndex = node.Log.FirstIndex

    /// The last entry that is both applied and durable on this member.
    member _.LastSettled: LogIndex =
        max node.Log.BaseIndex (min node.Applied node.Durability.Durable)

    /// The term of an entry in memory or of the one before them; 0 for any other.
    member _.TermAt(index: LogIndex) : Term = node.Log.TermAt index

    /// The configuration entries in the log after an index.
    member _.ChangesAfter(index: LogIndex) : Entry[] =
        let last = node.Membership.LastEntry

        if last > index then
            node.Log.Slice(max (index + 1UL<index>) node.Log.FirstIndex, last)
            |> Configuring.entriesIn
        else
            [||]

    /// The status for health checks and metrics.
    member _.Status: RaftStatus =
        let configuration = NodeState.configuration node

        let followers =
            match node.Leadership with
            | ValueNone -> [||]
            | ValueSome leadership ->
                leadership.Peers
                |> Array.map (fun peer -> {
                    Node = peer.Node
                    Match = peer.Match
                    Next = peer.Next
                    IsLearner = Membership.isLearner peer.Node configuration
                    IsRecentlyActive = peer.IsActive
                    IsInSnapshot = (peer.Mode = ProgressMode.Snapshot)
                })

        RaftStatus(
            node.Role,
            node.Term,
            node.Leader,
            node.Commit,
            node.Applied,
            node.Log.FirstIndex,
            node.Log.LastIndex,
            configuration,
            followers
        )

/// The Raft reducer. Accepts every input in every state.
[<AbstractClass; Sealed>]
type RaftMachine private () =
    /// Only the host can pass null, so null is checked only here.
    static let demandContent (input: Input) =
        match input with
        | Input.Received message -> ArgumentNullException.ThrowIfNull message
        | Input.Proposed payloads -> ArgumentNullException.ThrowIfNull payloads
        | Input.ConfigurationProposed change -> ArgumentNullException.ThrowIfNull change
        | Input.Tick
        | Input.ReadRequested _
        | Input.Persisted _
        | Input.Applied _
        | Input.TransferRequested _
        | Input.SnapshotSent _
        | Input.PeerUnreachable _
        | Input.CampaignRequested -> ()

    static let decide (step: StepContext) (input: Input) =
        match input with
        | Input.Tick -> Election.tick step
        | Input.Received message -> Inbox.receive step message
        | Input.Proposed payloads -> Proposing.commands step ProposalOrigin.Own payloads
        | Input.ConfigurationProposed change -> Proposing.change step ProposalOrigin.Own change
        | Input.ReadRequested context -> Reads.request step { Node = 0UL<node>; Context = context }
        | Input.Persisted sequence -> Reports.persisted step sequence
        | Input.Applied index -> Reports.applied step index
        | Input.TransferRequested target -> Reports.transfer step target
        | Input.SnapshotSent(peer, index, succeeded) ->
            Reports.snapshotSent step peer index succeeded
        | Input.PeerUnreachable peer -> Reports.unreachable step peer
        | Input.CampaignRequested -> Election.campaign step

    /// Restores a member from its log at startup. `mark` is the newest snapshot, and `entries` are the
    /// durable entries after it. At bootstrap, `mark` has index 0 and the initial configuration. A member
    /// that joins a cluster starts with an empty configuration and receives a snapshot.
    static member Restore
        (options: RaftOptions, hardState: HardState, mark: SnapshotMark, entries: Entry[])
        : RaftState =
        ArgumentNullException.ThrowIfNull options
        ArgumentNullException.ThrowIfNull mark
        ArgumentNullException.ThrowIfNull entries
        Restoring.validate options mark
        RaftState(Restoring.restore options hardState mark entries)

    /// Returns the state after one input, and adds the effects to `output`.
    static member Step(state: RaftState, input: Input, output: StepOutput) : RaftState =
        ArgumentNullException.ThrowIfNull state
        ArgumentNullException.ThrowIfNull input
        ArgumentNullException.ThrowIfNull output
        demandContent input
        let step = StepContext(state.Node, output)
        decide step input
        StepContext.finish step input.IsTick

        if Object.ReferenceEquals(step.State, state.Node) then
            state
        else
            RaftState step.State
