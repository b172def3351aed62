// Recognizes work that takes only microseconds, however large the store is. The host does such work on
// the thread that it is on, because waking another one would cost more. Results never depend on this.
namespace Kv.Core.Apply

open Kv.Core
open Kv.Core.Raft
open Kv.Core.Mvcc
open Kv.Core.Auth

[<AbstractClass; Sealed>]
type Effort private () =
    /// The keys that a read may visit. The queue of a lock rarely has more.
    [<Literal>]
    static let KeysMax = 256

    /// The comparisons and operations of a transaction, in both branches together.
    [<Literal>]
    static let OperationsMax = 16

    /// A larger entry is not worth decoding twice.
    [<Literal>]
    static let EntryBytesMax = 4_096

    /// Values may be in files, so comparing them is not brief.
    static let isBriefCompare (guard: Compare) : bool =
        guard.RangeEnd.IsEmpty && guard.Target <> CompareTarget.Value

    /// True for a read of one key, or of the first of a few current keys in some order.
    static member IsBrief(state: StoreState, request: RangeRequest) : bool =
        let view = KeyspaceView state.Data.Space

        request.RangeEnd.IsEmpty
        || (request.Limit = 1L
            && request.Revision = 0L
            && request.SortTarget <> SortTarget.Value
            && view.Count(KeyRange.Of(request.Key, request.RangeEnd)) <= KeysMax)

    static member private IsBrief(state: StoreState, request: TxnRequest) : bool =
        let isBrief (operation: Operation) =
            match operation with
            | Operation.Put _ -> true
            | Operation.Delete delete -> delete.RangeEnd.IsEmpty
            | Operation.Range range -> Effort.IsBrief(state, range)
            | Operation.Txn _ -> false

        request.Compares.Length + request.Success.Length + request.Failure.Length
        <= OperationsMax
        && Array.forall isBriefCompare request.Compares
        && Array.forall isBrief request.Success
        && Array.forall isBrief request.Failure

    static member private IsBrief(state: StoreState, command: Command) : bool =
        match command with
        | Command.DeleteRange request -> request.RangeEnd.IsEmpty
        | Command.Txn request -> Effort.IsBrief(state, request)
        | _ -> false

    /// True for a put, the deletion of one key, and a small transaction of those and brief reads.
    static member IsBrief(state: StoreState, entry: Entry) : bool =
        let mutable requestId = 0UL
        let mutable command = Unchecked.defaultof<Command>
        let mutable caller = Unchecked.defaultof<Caller>

        entry.Kind = EntryKind.Normal
        && (CommandCodec.IsPut entry.Data
            || (entry.Data.Length <= EntryBytesMax
                && CommandCodec.TryDecode(entry.Data, &requestId, &command, &caller)
                && Effort.IsBrief(state, command)))

    /// The number of changes after a revision that are in memory. Counting does not visit them.
    static member ChangesAfter(state: StoreState, revision: Revision) : int =
        let history = state.Data.Space.History
        history.Weight - history.WeightBelow(RevisionKey.EndOf revision)
