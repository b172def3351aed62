// Evaluates a transaction before it changes anything: selects the branches (all comparisons, including nested
// ones, use the state before any write) and checks that every operation in them can succeed. After that,
// applying the transaction cannot fail.
namespace Kv.Core.Apply

open System.Collections.Generic
open Kv.Core
open Kv.Core.Mvcc

/// The selected branches of a transaction and its nested transactions, in execution order. Reusable.
[<Sealed>]
type internal TxnPlan(values: ComparedValues) =
    let branches = List<bool>()
    let mutable at = 0

    let rec choose (view: KeyspaceView) (request: TxnRequest) : unit =
        let succeeded = CompareEval.allHold view values request.Compares
        branches.Add succeeded

        for operation in (if succeeded then request.Success else request.Failure) do
            match operation with
            | Operation.Txn nested -> choose view nested
            | Operation.Range _
            | Operation.Put _
            | Operation.Delete _ -> ()

    member _.Decide(view: KeyspaceView, request: TxnRequest) : unit =
        branches.Clear()
        at <- 0
        choose view request

    /// Returns to the first transaction.
    member _.Rewind() : unit = at <- 0

    /// True if the next transaction takes its success branch.
    member _.Next() : bool =
        at <- at + 1
        branches[at - 1]

    /// The operations of the next transaction's selected branch.
    member this.NextOperations(request: TxnRequest) : Operation[] =
        if this.Next() then request.Success else request.Failure

[<RequireQualifiedAccess>]
module internal TxnCheck =
    let rec private firstError
        (plan: TxnPlan)
        (request: TxnRequest)
        (test: Operation -> StoreError)
        : StoreError =
        let operations = plan.NextOperations request
        let mutable error = StoreError.None
        let mutable i = 0

        while error = StoreError.None && i < operations.Length do
            error <-
                match operations[i] with
                | Operation.Txn nested -> firstError plan nested test
                | Operation.Range _
                | Operation.Put _
                | Operation.Delete _ -> test operations[i]

            i <- i + 1

        error

    /// In a transaction, a negative revision counts as compacted, not as the newest. The exception is -1
    /// while nothing has been compacted.
    let private checkRange (view: KeyspaceView) (request: RangeRequest) : StoreError =
        if request.Revision = 0L then
            StoreError.None
        elif request.Revision > view.Revision then
            StoreError.FutureRevision
        elif request.Revision < view.CompactRevision then
            StoreError.Compacted
        else
            StoreError.None

    /// True unless the put keeps the value or lease of a key that does not exist.
    let private findsKey (view: KeyspaceView) (request: PutRequest) : bool =
        not (request.IgnoreValue || request.IgnoreLease)
        || not (isNull (view.Newest(KeySlice.Of request.Key)))

    let private findsLease (leases: LeaseTree) (request: PutRequest) : bool =
        request.Lease = 0L || Leases.contains leases request.Lease

    let private checkPut
        (view: KeyspaceView)
        (leases: LeaseTree)
        (request: PutRequest)
        : StoreError =
        if not (findsKey view request) then
            StoreError.KeyNotFound
        elif not (findsLease leases request) then
            StoreError.LeaseNotFound
        else
            StoreError.None

    /// For a put outside a transaction, etcd reports the missing lease first if both errors apply.
    let checkPutAlone (view: KeyspaceView) (leases: LeaseTree) (request: PutRequest) : StoreError =
        if not (findsLease leases request) then
            StoreError.LeaseNotFound
        elif not (findsKey view request) then
            StoreError.KeyNotFound
        else
            StoreError.None

    /// The first error of a put among these operations.
    let writes (view: KeyspaceView) (leases: LeaseTree) (operations: Operation[]) : StoreError =
        let mutable error = StoreError.None

        for operation in operations do
            match operation with
            | Operation.Put put when error = StoreError.None -> error <- checkPut view leases put
            | _ -> ()

        error

    /// The first error of a range in the selected branches.
    let ranges (view: KeyspaceView) (plan: TxnPlan) (request: TxnRequest) : StoreError =
        plan.Rewind()

        firstError plan request (fun operation ->
            match operation with
            | Operation.Range range -> checkRange view range
            | Operation.Put _
            | Operation.Delete _
            | Operation.Txn _ -> StoreError.None)

    /// The first error of a put in the selected branches.
    let puts (view: KeyspaceView) (leases: LeaseTree) (plan: TxnPlan) (request: TxnRequest) =
        plan.Rewind()

        firstError plan request (fun operation ->
            match operation with
            | Operation.Put put -> checkPut view leases put
            | Operation.Range _
            | Operation.Delete _
            | Operation.Txn _ -> StoreError.None)

    /// The first error of any operation in the selected branches.
    let inOrder (view: KeyspaceView) (leases: LeaseTree) (plan: TxnPlan) (request: TxnRequest) =
        plan.Rewind()

        firstError plan request (fun operation ->
            match operation with
            | Operation.Put put -> checkPut view leases put
            | Operation.Range range -> checkRange view range
            | Operation.Delete _
            | Operation.Txn _ -> StoreError.None)

    let rec private anyPut (isDeep: bool) (operations: Operation[]) : bool =
        Array.exists
            (fun operation ->
                match operation with
                | Operation.Put _ -> true
                | Operation.Range _
                | Operation.Delete _ -> false
                | Operation.Txn nested -> isDeep && hasPuts isDeep nested)
            operations

    /// True if either branch contains a put; with `isDeep`, also in nested transactions.
    and hasPuts (isDeep: bool) (request: TxnRequest) : bool =
        anyPut isDeep request.Success || anyPut isDeep request.Failure

/// Transactions that only read.
[<RequireQualifiedAccess>]
module internal TxnRead =
    let rec private run (view: KeyspaceView) (plan: TxnPlan) (request: TxnRequest) : TxnReply =
        let succeeded = plan.Next()
        let operations = if succeeded then request.Success else request.Failure
        let replies = Array.zeroCreate<Reply> operations.Length

        for i in 0 .. operations.Length - 1 do
            replies[i] <-
                match operations[i] with
                | Operation.Range range -> RangeRead.readInTxn view range :> Reply
                | Operation.Txn nested -> run view plan nested :> Reply
                | Operation.Put _
                | Operation.Delete _ -> broken "txn.read" "a write in a read-only transaction"

        TxnReply(view.Revision, succeeded, replies)

    /// Evaluates a transaction without writes. On an error, the reply is null.
    let evaluate
        (view: KeyspaceView)
        (values: ComparedValues)
        (request: TxnRequest)
        : struct (StoreError * TxnReply) =
        let plan = TxnPlan values
        plan.Decide(view, request)
        let error = TxnCheck.ranges view plan request

        if error <> StoreError.None then
            struct (error, null)
        else
            plan.Rewind()
            struct (StoreError.None, run view plan request)
