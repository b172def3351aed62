// When a linearizable read may be served. Readers share rounds: a reader joins the next round that starts,
// because the index of an earlier one may precede writes that it must see. See also `RaftState.MayReadAlone`.
namespace Kv.Core.Rules

open Kv.Core

type internal ReadPhase =
    | Closed = 0
    | Requested = 1
    | Refused = 2
    | Confirmed = 3

/// One request for a read index.
[<Struct; NoComparison>]
type ReadRound = internal {
    Number: uint64
    Phase: ReadPhase
    Index: LogIndex
} with

    /// In a struct, `this` is a reference, which a record expression does not accept.
    member private this.Copy: ReadRound = this

    /// The state before the first round. Contexts must not repeat after a restart, or a late response to the
    /// old process could release a new reader at an old index.
    static member After(context: uint64) = {
        Number = context
        Phase = ReadPhase.Closed
        Index = 0UL<index>
    }

    /// The argument for `Input.ReadRequested`.
    member this.Context = this.Number

    /// True while new readers have to wait for the next round.
    member this.IsInFlight = this.Phase = ReadPhase.Requested || this.MustRepeat

    /// Only a refused request is repeated. Raft repeats lost messages itself, and a new request would discard
    /// the response that is on its way.
    member this.MustRepeat: bool = this.Phase = ReadPhase.Refused

    /// Starts or repeats a round. The context is new, so that a late response cannot release newer readers.
    member this.Request() = {
        ReadRound.After(this.Number + 1UL) with
            Phase = ReadPhase.Requested
    }

    member this.Confirm(context: uint64, index: LogIndex) =
        if this.IsInFlight && context = this.Number then
            {
                this.Copy with
                    Phase = ReadPhase.Confirmed
                    Index = index
            }
        else
            this

    member this.Refuse(context: uint64) =
        if this.IsInFlight && context = this.Number then
            {
                this.Copy with
                    Phase = ReadPhase.Refused
            }
        else
            this

    /// Ends a round whose readers have timed out.
    member this.Abandon() = ReadRound.After this.Number

    /// True if the readers of this round may read a store that has applied this index.
    member this.MayServe(applied: LogIndex) =
        this.Phase = ReadPhase.Confirmed && applied >= this.Index
