// What has happened in the whole cluster, as far as later steps must agree with it.
namespace Kv.Core.Exhaustive

open Kv.Core
open Kv.Core.Raft

/// A broken rule: its name, a colon and the details.
exception Violation of string

[<AutoOpen>]
module Violations =
    let violated (rule: string) (details: string) : unit = raise (Violation $"{rule}: {details}")

/// Something that a step of one member adds to the history.
[<RequireQualifiedAccess>]
type Fact =
    /// `Log` has the entries after `Base`.
    | Elected of Term * Base: LogIndex * Log: Keyed<Entry> list
    | Appended of Keyed<Entry> * PreviousTerm: Term
    /// The leader of the term committed the entry.
    | Committed of Keyed<Entry> * Term
    /// A member treats the entry as committed.
    | Trusted of LogIndex * Term
    /// Clients can see the entry, and its caller may have an acknowledgment.
    | Applied of LogIndex
    /// The holder may rely on the lease until this time.
    | Promised of UntilMs: int64
    | Revoked
    /// No process or disk has this id any longer.
    | Lost of NodeId
    /// A join removes the member.
    | Evicted of NodeId
    | TimePassed of Ms: int64

type History = {
    TermsWithLeader: Set<Term>
    Appended: Map<LogIndex * Term, Keyed<Entry> * Term>
    /// With the term in which each entry was first committed.
    Committed: Map<LogIndex, Keyed<Entry> * Term>
    Visible: LogIndex
    NowMs: int64
    PromisedMs: int64
    RevokedAtMs: int64 option
    Lost: Set<NodeId>
}

[<RequireQualifiedAccess>]
module History =
    let empty = {
        TermsWithLeader = Set.empty
        Appended = Map.empty
        Committed = Map.empty
        Visible = 0UL<index>
        NowMs = 0L
        PromisedMs = 0L
        RevokedAtMs = None
        Lost = Set.empty
    }

    let private elect term first log (history: History) =
        if history.TermsWithLeader.Contains term then
            violated "election-safety" $"term {term} has a second leader"

        for entry, committedIn in history.Committed.Values do
            if committedIn < term && entry.Value.Index > first && not (List.contains entry log) then
                violated
                    "lost-write"
                    $"the leader of term {term} lacks the committed entry {Describe.Entry entry.Value}"

        {
            history with
                TermsWithLeader = history.TermsWithLeader.Add term
        }

    let private append (entry: Keyed<Entry>) previousTerm (history: History) =
        let place = entry.Value.Index, entry.Value.Term

        if history.Appended.TryFind place |> Option.exists ((<>) (entry, previousTerm)) then
            violated "log-matching" $"two logs differ at or before {Describe.Entry entry.Value}"

        {
            history with
                Appended = history.Appended.Add(place, (entry, previousTerm))
        }

    let private commit (entry: Keyed<Entry>) term (history: History) =
        let index = entry.Value.Index
        let first, firstTerm = defaultArg (history.Committed.TryFind index) (entry, term)

        if first <> entry then
            violated
                "lost-write"
                $"another entry replaces the committed entry {Describe.Entry first.Value}"

        {
            history with
                Committed = history.Committed.Add(index, (entry, min term firstTerm))
        }

    let private checkLease (history: History) =
        match history.RevokedAtMs with
        | Some time when time < history.PromisedMs ->
            violated
                "lease-early"
                $"the lease was revoked at {time} ms, but promised until {history.PromisedMs} ms"
        | _ -> ()

        history

    /// Raises `Violation` if the fact contradicts the history.
    let add (history: History) (fact: Fact) : History =
        match fact with
        | Fact.Elected(term, first, log) -> elect term first log history
        | Fact.Appended(entry, previousTerm) -> append entry previousTerm history
        | Fact.Committed(entry, term) -> commit entry term history
        | Fact.Trusted(index, term) ->
            match history.Committed.TryFind index with
            | Some(entry, _) when entry.Value.Term = term -> ()
            | _ -> violated "state-machine-safety" $"no leader has committed entry {index}/{term}"

            history
        | Fact.Applied index -> {
            history with
                Visible = max history.Visible index
          }
        | Fact.Promised time ->
            checkLease {
                history with
                    PromisedMs = max history.PromisedMs time
            }
        | Fact.Revoked ->
            checkLease {
                history with
                    RevokedAtMs = Some(defaultArg history.RevokedAtMs history.NowMs)
            }
        | Fact.Lost id -> {
            history with
                Lost = history.Lost.Add id
          }
        | Fact.Evicted id ->
            if not (history.Lost.Contains id) then
                violated "eviction" $"a join removes member {id}, which has not lost its data"

            history
        | Fact.TimePassed time -> {
            history with
                NowMs = history.NowMs + time
          }
