// A change of many keys in one revision, which etcd does not have.
namespace Kv.Core.Changes

open System
open Kv.Core
open Kv.Core.Mvcc

/// A condition: the interval has exactly this many keys. A comparison cannot notice deleted keys.
[<Sealed; AllowNullLiteral>]
type KeyCount(key: ReadOnlyMemory<byte>, rangeEnd: ReadOnlyMemory<byte>, count: int64) =
    member _.Key = key
    member _.RangeEnd = rangeEnd
    member _.Count = count

/// A transaction whose success branch has only puts and deletes, and whose failure branch only ranges.
[<Sealed; AllowNullLiteral>]
type ChangeRequest(txn: TxnRequest, counts: KeyCount[], id: Guid, afterRevision: Revision) =
    member _.Txn = txn
    /// Conditions in addition to the comparisons.
    member _.Counts = counts
    /// A change with the id of an applied one is not applied again. Empty for no id.
    member _.Id = id
    /// A revision from before the first attempt; 0 if the client has none.
    member _.AfterRevision = afterRevision

    /// True if both branches have only the operations that a change allows.
    member internal _.IsWellFormed: bool =
        txn.Success
        |> Array.forall (fun operation -> operation.IsPut || operation.IsDelete)
        && txn.Failure |> Array.forall _.IsRange

/// The result of a change whose conditions held. Otherwise the result is a `TxnReply`.
[<Sealed; AllowNullLiteral>]
type ChangeReply(revision: Revision, puts: int, deletes: int) =
    inherit Reply(revision)
    /// The number of operations that ran; 0 for a repeated change.
    member _.Puts = puts
    member _.Deletes = deletes
