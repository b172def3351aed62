// Requests to the key space, in etcd's terms. An empty RangeEnd selects the single key; "\0" selects
// everything from Key on.
namespace Kv.Core.Mvcc

open System
open Kv.Core

type SortOrder =
    | None = 0
    | Ascend = 1
    | Descend = 2

type SortTarget =
    | Key = 0
    | Version = 1
    | Create = 2
    | Mod = 3
    | Value = 4

/// Reads a key interval at a revision (0 or less: the newest).
[<Sealed; AllowNullLiteral>]
type RangeRequest(key: ReadOnlyMemory<byte>, rangeEnd: ReadOnlyMemory<byte>) =
    member _.Key = key
    member _.RangeEnd = rangeEnd
    /// Maximum number of rows to return; 0 means no limit.
    member val Limit = 0L with get, set
    member val Revision: Revision = 0L with get, set
    member val SortOrder = SortOrder.None with get, set
    member val SortTarget = SortTarget.Key with get, set
    /// The caller omits the values from its response. The returned rows still contain them.
    member val KeysOnly = false with get, set
    member val CountOnly = false with get, set
    /// Inclusive revision filters; 0 means unset.
    member val MinModRevision: Revision = 0L with get, set
    member val MaxModRevision: Revision = 0L with get, set
    member val MinCreateRevision: Revision = 0L with get, set
    member val MaxCreateRevision: Revision = 0L with get, set

    /// Reads all keys with a prefix; all keys if it is empty.
    static member OfPrefix(prefix: ReadOnlyMemory<byte>) : RangeRequest =
        let everything = ReadOnlyMemory<byte> [| 0uy |]
        let last = prefix.Span.LastIndexOfAnyExcept 255uy

        if prefix.IsEmpty then
            RangeRequest(everything, everything)
        elif last < 0 then
            RangeRequest(prefix, everything)
        else
            let after = prefix.Slice(0, last + 1).ToArray()
            after[last] <- after[last] + 1uy
            RangeRequest(prefix, after)

[<Sealed; AllowNullLiteral>]
type PutRequest(key: ReadOnlyMemory<byte>, value: ReadOnlyMemory<byte>, lease: LeaseId) =
    member _.Key = key
    member _.Value = value
    member _.Lease = lease
    /// Return the replaced row.
    member val PreviousWanted = false with get, set
    /// Keep the key's current value.
    member val IgnoreValue = false with get, set
    /// Keep the key's current lease.
    member val IgnoreLease = false with get, set

[<Sealed; AllowNullLiteral>]
type DeleteRequest(key: ReadOnlyMemory<byte>, rangeEnd: ReadOnlyMemory<byte>) =
    member _.Key = key
    member _.RangeEnd = rangeEnd
    /// Return the deleted rows.
    member val PreviousWanted = false with get, set

type CompareResult =
    | Equal = 0
    | Greater = 1
    | Less = 2
    | NotEqual = 3

type CompareTarget =
    | Version = 0
    | Create = 1
    | Mod = 2
    | Value = 3
    | Lease = 4

/// A comparison in a transaction. With a RangeEnd, it must hold for every key of the interval.
[<Sealed; AllowNullLiteral>]
type Compare
    (
        result: CompareResult,
        target: CompareTarget,
        key: ReadOnlyMemory<byte>,
        rangeEnd: ReadOnlyMemory<byte>,
        number: int64,
        value: ReadOnlyMemory<byte>
    ) =
    member _.Result = result
    member _.Target = target
    member _.Key = key
    member _.RangeEnd = rangeEnd
    /// The number to compare the version, revision or lease with.
    member _.Number = number
    member _.Value = value

[<RequireQualifiedAccess; NoComparison; ReferenceEquality>]
type Operation =
    | Range of Range: RangeRequest
    | Put of Put: PutRequest
    | Delete of Delete: DeleteRequest
    | Txn of Txn: TxnRequest

and [<Sealed; AllowNullLiteral>] TxnRequest
    (compares: Compare[], success: Operation[], failure: Operation[]) =
    member _.Compares = compares
    /// Runs if every comparison holds.
    member _.Success = success
    /// Runs otherwise.
    member _.Failure = failure

    /// True if a comparison matches, including those of nested transactions in both branches.
    member internal _.HasCompare(matches: Compare -> bool) : bool =
        let has operation =
            match operation with
            | Operation.Txn nested -> nested.HasCompare matches
            | Operation.Range _
            | Operation.Put _
            | Operation.Delete _ -> false

        Array.exists matches compares
        || Array.exists has success
        || Array.exists has failure

    member this.ComparesValues: bool =
        this.HasCompare(fun guard -> guard.Target = CompareTarget.Value)

    /// An etcd member proposed this transaction. The other members may execute it without its reads.
    member val IsOfEtcd = false with get, set
