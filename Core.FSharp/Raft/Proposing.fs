// Proposals: which ones a leader accepts, and how other members forward them. Only the leader of the term in
// which a proposal was forwarded may accept it. Otherwise a delayed proposal could reach a later leader and
// undo writes that this leader has since acknowledged.
namespace Kv.Core.Raft

open System
open Kv.Core

/// The source of a proposal. Only this member's own proposals get a refusal. Refused proposals of peers are
/// dropped, as if the message had been lost.
[<RequireQualifiedAccess; Struct>]
type internal ProposalOrigin =
    | Own
    | Peer

[<RequireQualifiedAccess>]
module internal Proposing =
    let private refuse (step: StepContext) origin (payloads: ReadOnlyMemory<byte>[]) reason =
        match origin with
        | ProposalOrigin.Own -> step.Emit(Effect.RefuseProposals(payloads, reason))
        | ProposalOrigin.Peer -> ()

    let private refuseChange (step: StepContext) origin (change: ConfigurationChange) reason =
        match origin with
        | ProposalOrigin.Own -> step.Emit(Effect.RefuseConfiguration(change, reason))
        | ProposalOrigin.Peer -> ()

    /// If nothing is uncommitted, one batch of any size is accepted. Empty payloads do not count.
    let private isOverloaded (state: NodeState) (leadership: Leadership) payloads =
        let bytes = Array.sumBy (fun (p: ReadOnlyMemory<byte>) -> int64 p.Length) payloads
        let uncommitted = leadership.UncommittedBytes

        bytes > 0L
        && uncommitted > 0L
        && uncommitted + bytes > int64 state.Options.UncommittedBytesMax

    let private propose (step: StepContext) origin (leadership: Leadership) payloads =
        if leadership.TransferTarget <> 0UL<node> then
            refuse step origin payloads Refusal.Transferring
        elif isOverloaded step.State leadership payloads || Stalls.isFull step.State then
            refuse step origin payloads Refusal.Overloaded
        else
            Replication.append step EntryKind.Normal payloads
            Replication.feedAll step

    /// True for a change that an etcd follower forwarded and that every member will refuse when it applies it.
    /// It must still be appended, because the follower responds to its client only when it applies the entry.
    let private isRefusedOnApply (origin: ProposalOrigin) (change: ConfigurationChange) =
        origin = ProposalOrigin.Peer
        && change.Operation = ConfigurationOperation.Update
        && change.Node = 0UL<node>

    let private proposeChange (step: StepContext) origin (leadership: Leadership) change =
        if leadership.TransferTarget <> 0UL<node> then
            refuseChange step origin change Refusal.Transferring
        else
            match Configuring.refusal step.State change with
            | ValueSome reason when
                reason <> Refusal.InvalidChange || not (isRefusedOnApply origin change)
                ->
                refuseChange step origin change reason
            | ValueSome _
            | ValueNone ->
                Replication.appendConfiguration step change
                Replication.feedAll step

    /// The reason for a refusal when no leader is known.
    let private leaderless (state: NodeState) =
        let configuration = NodeState.configuration state

        if
            configuration.Voters.Length > 0
            && not (Membership.isMember state.Options.Id configuration)
        then
            Refusal.Removed
        else
            Refusal.NoLeader

    /// Forwards one of this member's own proposals. Returns false if there is no leader to forward it to.
    let private pass (step: StepContext) origin (kind: EntryKind) payloads : bool =
        let leader = step.State.Leader

        match origin with
        | ProposalOrigin.Own when leader <> 0UL<node> ->
            step.Send(leader, MessageBody.Propose(kind, payloads, [||]))
            true
        | ProposalOrigin.Own
        | ProposalOrigin.Peer -> false

    let commands (step: StepContext) (origin: ProposalOrigin) (payloads: ReadOnlyMemory<byte>[]) =
        match step.State.Leadership with
        | _ when payloads.Length = 0 -> ()
        | ValueSome leadership -> propose step origin leadership payloads
        | ValueNone ->
            if not (pass step origin EntryKind.Normal payloads) then
                refuse step origin payloads (leaderless step.State)

    let change (step: StepContext) (origin: ProposalOrigin) (change: ConfigurationChange) =
        match step.State.Leadership with
        | ValueSome leadership -> proposeChange step origin leadership change
        | ValueNone ->
            let bytes = ReadOnlyMemory(ConfigurationCodec.Encode change)

            if not (pass step origin EntryKind.Configuration [| bytes |]) then
                refuseChange step origin change (leaderless step.State)

    /// Handles proposals that a peer forwarded. etcd sends term 0.
    let passedOn (step: StepContext) (message: Message) (kind: EntryKind) payloads =
        let origin = ProposalOrigin.Peer
        let isForThis = message.Term = step.State.Term || message.Term = 0UL<term>

        if not isForThis then
            ()
        elif kind = EntryKind.Configuration then
            for payload in payloads do
                let mutable decoded: ConfigurationChange = null

                if ConfigurationCodec.TryDecode(payload, &decoded) then
                    change step origin decoded
        else
            commands step origin payloads
