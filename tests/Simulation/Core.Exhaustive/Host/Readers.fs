// The counterpart of `ReplicatedStore.ReadAsync` and `ReadGate`.
[<RequireQualifiedAccess>]
module Kv.Core.Exhaustive.Readers

open Kv.Core.Raft
open Kv.Core.Rules
open Kv.Core.Exhaustive

let private serve (turn: Turn) (reader: Reader) =
    match reader with
    | Reader.Client visible ->
        turn.Note "The read is served"
        turn.Goals.Add ServedRead

        if turn.Self.Store.Index < visible then
            violated
                "stale-read"
                $"the read sees entry {turn.Self.Store.Index}, but entry {visible} was visible before it began"
    | Reader.Renewal arrivedMs ->
        Leases.heldUpSince turn arrivedMs
        Leases.renewalConfirmed turn arrivedMs
    | Reader.Expiry startedMs ->
        Leases.heldUpSince turn startedMs
        Leases.continueExpiry turn true

let private request (turn: Turn) =
    turn.Set {
        turn.Self with
            Round = turn.Self.Round.Request()
    }

    turn.Step(Input.ReadRequested turn.Self.Round.Context)

let read (turn: Turn) =
    turn.Note "A read arrives"

    turn.Set {
        turn.Self with
            NextReaders = turn.Self.NextReaders @ [ Reader.Client turn.Visible ]
    }

let tick (turn: Turn) =
    if turn.Self.Round.MustRepeat then
        request turn

let giveUp (turn: Turn) =
    turn.Note "Reads and renewals time out"
    let self = turn.Self

    turn.Set {
        self with
            Round = self.Round.Abandon()
            RoundReaders = []
            Confirmed = []
            Clearings = []
    }

    if self.RoundReaders @ List.map snd self.Confirmed |> List.exists _.IsExpiry then
        Leases.continueExpiry turn false

/// Moves some readers one stage on, if possible.
let advance (turn: Turn) =
    let self = turn.Self
    let applied = self.Store.Index

    let ready, waiting =
        self.Confirmed |> List.partition (fun (round, _) -> round.MayServe applied)

    if not ready.IsEmpty then
        turn.Set { self with Confirmed = waiting }
        ready |> List.iter (snd >> serve turn)
    elif not self.RoundReaders.IsEmpty && not self.Round.IsInFlight then
        let early, others =
            self.RoundReaders
            |> List.partition (fun reader ->
                reader.IsRenewal && LeaseAuthority.MayRenewEarly(applied, self.LastLeaseChange))

        turn.Set {
            self with
                RoundReaders = []
                Confirmed = waiting @ [ for reader in others -> self.Round, reader ]
        }

        early |> List.iter (serve turn)
    elif not self.NextReaders.IsEmpty && turn.Raft.MayReadAlone applied then
        turn.Set { self with NextReaders = [] }
        self.NextReaders |> List.iter (serve turn)
    elif not self.NextReaders.IsEmpty && not self.Round.IsInFlight then
        turn.Set {
            self with
                NextReaders = []
                RoundReaders = self.NextReaders
        }

        request turn
