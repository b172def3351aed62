// When a member may renew and expire leases. Both need a round of ReadIndex first: a deposed leader must not
// promise time that its successor does not know about, and a leader that cannot renew must not expire.
namespace Kv.Core.Rules

open System.Collections.Generic
open Kv.Core
open Kv.Core.Apply
open Kv.Core.Raft

/// What the host does next in an attempt to expire leases.
type ExpiryStep =
    | Stop = 0
    /// Wait for the renewals that wait for the log.
    | AwaitRenewals = 1
    /// Make a linearizable read, which waits for everything that a renewal can wait for.
    | Confirm = 2
    /// From `NotBeforeMs` on, revoke the leases that are still due at `DueMs`.
    | Revoke = 3

[<Struct; NoComparison>]
type LeaseExpiry = {
    Step: ExpiryStep
    DueMs: int64
    NotBeforeMs: int64
}

[<NoComparison>]
type LeaseAuthority = internal {
    ElectionMs: int64
    LeaderTerm: Term
    HasTakenOver: bool
    /// Renewals that were held up have until this time to arrive.
    PostponedUntilMs: int64
} with

    static member Create(electionTimeoutMs: int64) = {
        ElectionMs = electionTimeoutMs
        LeaderTerm = 0UL<term>
        HasTakenOver = false
        PostponedUntilMs = 0L
    }

    /// The term in which this member leads; 0 if it does not. Its revocations and checkpoints may be appended
    /// only in this term (`RaftState.LeadsIn`).
    member this.Term = this.LeaderTerm

    /// True while this member tracks the time of leases. Otherwise its countdowns are void.
    member this.IsTiming = this.HasTakenOver

    member this.LeadershipChanged(role: Role, term: Term) =
        let leaderTerm = if role = Role.Leader then term else 0UL<term>

        if leaderTerm = this.LeaderTerm then
            this
        else
            {
                this with
                    LeaderTerm = leaderTerm
                    HasTakenOver = false
            }

    /// Entries of the previous leader may arrive until one of this term is applied.
    member this.MustTakeOver(appliedTerm: Term) =
        not this.HasTakenOver
        && this.LeaderTerm <> 0UL<term>
        && appliedTerm >= this.LeaderTerm

    member this.TakeOver() = { this with HasTakenOver = true }

    /// A new leader does not know the last renewal. It grants the full TTL or the time of the last checkpoint,
    /// and an election timeout in which the holder can find it.
    member this.Inherit(lease: Lease, nowMs: int64) : LeaseCountdown =
        let isStored = lease.RemainingTtl > 0L
        let seconds = if isStored then lease.RemainingTtl else lease.Ttl

        {
            LeaseCountdown.Grant(lease.Ttl, nowMs) with
                Deadline = nowMs + seconds * 1000L + this.ElectionMs
                Stored = (if isStored then 1 else 0)
        }

    /// Postpones expiry by as long as renewals have just been held up, but at most by two election timeouts.
    member this.HeldUp(forMs: int64, nowMs: int64) = {
        this with
            PostponedUntilMs = max this.PostponedUntilMs (nowMs + min forMs (2L * this.ElectionMs))
    }

    member this.BeginExpiry(nowMs: int64) : LeaseExpiry =
        let first = ExpiryStep.AwaitRenewals

        {
            Step = (if this.HasTakenOver then first else ExpiryStep.Stop)
            DueMs = nowMs
            NotBeforeMs = nowMs
        }

    /// The attempt after its current step.
    member this.Continue(expiry: LeaseExpiry, hasSucceeded: bool) : LeaseExpiry =
        match expiry.Step with
        | ExpiryStep.AwaitRenewals when this.HasTakenOver -> {
            expiry with
                Step = ExpiryStep.Confirm
          }
        | ExpiryStep.Confirm when this.HasTakenOver && hasSucceeded -> {
            expiry with
                Step = ExpiryStep.Revoke
                NotBeforeMs = this.PostponedUntilMs
          }
        | _ -> Unchecked.defaultof<LeaseExpiry>

    /// The last entry that may grant or end a lease, after a leader has appended these.
    static member LastChange(previous: LogIndex, appended: Entry[]) : LogIndex =
        let mutable i = appended.Length - 1

        while i >= 0 && not (CommandCodec.MayChangeLeases appended[i].Data) do
            i <- i - 1

        if i >= 0 then appended[i].Index else previous

    /// True if unapplied entries end one of these leases and grant its id again. An expiry or a checkpoint names
    /// only the id, so after these entries it would hit the new lease.
    static member IsGrantedAgain(raft: RaftState, ids: LeaseId[]) : bool =
        let log = raft.Node.Log
        let ended = HashSet<LeaseId>()

        let grantsAgain (entry: Entry) =
            match CommandCodec.TryDecode entry.Data with
            | true, _, command, _ ->
                match command with
                | Command.LeaseRevoke id ->
                    ended.Add id |> ignore
                    false
                | Command.LeaseExpire expired ->
                    ended.UnionWith expired
                    false
                | Command.LeaseGrant(id, _) -> ended.Contains id && Array.contains id ids
                | _ -> false
            | _ -> false

        log.Slice(raft.Node.Applied + 1UL<index>, log.LastIndex)
        |> Array.exists (fun entry ->
            entry.Kind = EntryKind.Normal
            && CommandCodec.MayChangeLeases entry.Data
            && grantsAgain entry)

    /// True if a confirmed renewal need not wait for its read index, because only writes of keys are unapplied.
    static member MayRenewEarly(applied: LogIndex, lastChange: LogIndex) : bool =
        applied >= lastChange
