// The counterpart of `LeaseManager`, for one lease.
[<RequireQualifiedAccess>]
module Kv.Core.Exhaustive.Leases

open Kv.Core
open Kv.Core.Apply
open Kv.Core.Raft
open Kv.Core.Rules
open Kv.Core.Exhaustive

let private leaseId = 1L
let private ttlSeconds = 3L

let private update (turn: Turn) (change: LeaseCountdown -> LeaseCountdown) =
    turn.Set {
        turn.Self with
            Countdown = Option.map change turn.Self.Countdown
    }

let private join (turn: Turn) (reader: Reader) =
    turn.Set {
        turn.Self with
            NextReaders = turn.Self.NextReaders @ [ reader ]
    }

let private propose (turn: Turn) (command: Command) =
    if turn.Raft.LeadsIn turn.Self.Authority.Term then
        turn.Propose command

let private promise (turn: Turn) (fromMs: int64) =
    turn.Note "The lease is renewed"
    turn.Goals.Add RenewedLease
    turn.Facts.Add(Fact.Promised(fromMs + ttlSeconds * 1000L))

let heldUpSince (turn: Turn) (startMs: int64) =
    turn.Set {
        turn.Self with
            Authority = turn.Self.Authority.HeldUp(turn.NowMs - startMs, turn.NowMs)
    }

let grant (turn: Turn) =
    turn.Propose(Command.LeaseGrant(leaseId, ttlSeconds))
    turn.Facts.Add(Fact.Promised(turn.NowMs + ttlSeconds * 1000L))

let renew (turn: Turn) =
    if turn.Self.Authority.IsTiming then
        turn.Note "A renewal arrives"
        update turn (fun lease -> lease.Extend turn.NowMs)
        join turn (Reader.Renewal turn.NowMs)

let renewalConfirmed (turn: Turn) (arrivedMs: int64) =
    update turn (fun lease -> lease.Extend turn.NowMs)

    match turn.Self.Countdown with
    | Some lease when lease.Renewal = Renewal.Granted -> promise turn arrivedMs
    | Some lease when lease.Renewal = Renewal.AfterClearing ->
        let before = turn.Raft.Node.Log.LastIndex
        propose turn (Command.LeaseCheckpoint([| leaseId |], [| 0L |]))
        let log = turn.Raft.Node.Log

        if log.LastIndex > before then
            let clearing = {
                Entry = log.LastIndex, log.LastTerm
                ArrivedMs = arrivedMs
                Renewed = lease
            }

            turn.Set {
                turn.Self with
                    Clearings = clearing :: turn.Self.Clearings
            }
    | _ -> ()

let store (turn: Turn) =
    match turn.Self.Countdown with
    | Some lease when lease.IsWorthStoring turn.NowMs ->
        update turn (fun lease -> lease.CheckpointProposed())
        propose turn (Command.LeaseCheckpoint([| leaseId |], [| lease.SecondsLeft turn.NowMs |]))
    | _ -> ()

let private isDue (turn: Turn) (atMs: int64) =
    turn.Self.Countdown |> Option.exists (fun lease -> lease.IsDue atMs)

let private enter (turn: Turn) (expiry: LeaseExpiry) =
    turn.Set { turn.Self with Expiry = expiry }

    if expiry.Step = ExpiryStep.Confirm then
        join turn (Reader.Expiry turn.NowMs)

let beginExpiry (turn: Turn) =
    if turn.Self.Expiry.Step = ExpiryStep.Stop && isDue turn turn.NowMs then
        turn.Note "The lease is due"
        enter turn (turn.Self.Authority.BeginExpiry turn.NowMs)

let continueExpiry (turn: Turn) (hasSucceeded: bool) =
    enter turn (turn.Self.Authority.Continue(turn.Self.Expiry, hasSucceeded))

let advance (turn: Turn) =
    if turn.Self.Expiry.Step = ExpiryStep.AwaitRenewals && turn.Self.Clearings.IsEmpty then
        continueExpiry turn true

let revoke (turn: Turn) =
    let self = turn.Self

    if self.Expiry.Step = ExpiryStep.Revoke && turn.NowMs >= self.Expiry.NotBeforeMs then
        if isDue turn self.Expiry.DueMs then
            update turn (fun lease -> lease.RevocationProposed())
            propose turn (Command.LeaseExpire [| leaseId |])
            let readers = self.NextReaders @ self.RoundReaders @ List.map snd self.Confirmed
            let isHeldUp = not self.Clearings.IsEmpty || readers |> List.exists _.IsRenewal

            if isHeldUp && not self.Countdown.Value.IsEnding then
                violated "lease-survives" "the leader revokes the lease while it holds up a renewal"

        continueExpiry turn true

let private execute (turn: Turn) (command: Command) =
    let self = turn.Self

    let set lease countdown =
        turn.Set {
            self with
                Store = { self.Store with Lease = lease }
                Countdown = countdown
        }

    match command with
    | Command.LeaseGrant(_, ttl) ->
        set
            (Some 0L)
            (if self.Authority.IsTiming then
                 Some(LeaseCountdown.Grant(ttl, turn.NowMs))
             else
                 None)
    | Command.LeaseCheckpoint(_, seconds) when self.Store.Lease.IsSome ->
        set (Some seconds[0]) self.Countdown
    | Command.LeaseExpire _ ->
        set None None
        turn.Facts.Add Fact.Revoked
    | _ -> ()

let applied (turn: Turn) (entry: Entry) =
    match CommandCodec.TryDecode entry.Data with
    | true, _, command, _ when entry.Kind = EntryKind.Normal -> execute turn command
    | _ -> ()

    for clearing in turn.Self.Clearings do
        if clearing.Entry = (entry.Index, entry.Term) then
            turn.Set {
                turn.Self with
                    Clearings = List.except [ clearing ] turn.Self.Clearings
            }

            promise turn clearing.ArrivedMs

            if turn.Self.Authority.Term = entry.Term then
                update turn (fun lease -> lease.CheckpointCleared clearing.Renewed)

    let authority = turn.Self.Authority

    if authority.MustTakeOver entry.Term then
        let resume seconds =
            authority.Inherit(Lease(leaseId, ttlSeconds, seconds), turn.NowMs)

        turn.Set {
            turn.Self with
                Authority = authority.TakeOver()
                Countdown = Option.map resume turn.Self.Store.Lease
        }
