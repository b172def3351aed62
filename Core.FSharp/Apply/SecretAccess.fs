// Keeps a caller whose roles exclude secrets from changing one. Unlike those of `Access`, these checks depend
// on which keys are secrets at the moment.
namespace Kv.Core.Apply

open System
open Kv.Core
open Kv.Core.Mvcc
open Kv.Core.Auth
open Kv.Core.Secrets

/// The checks for one caller and one state.
[<Sealed>]
type internal SecretAccess(auth: AuthState, view: KeyspaceView, leases: LeaseTree, caller: Caller) =
    let checkKey (key: ReadOnlyMemory<byte>) : StoreError =
        auth.CheckSecretWrite(caller, key, ReadOnlyMemory<byte>.Empty)

    let checkRow (row: Row) : StoreError =
        if SecretReference.IdIn row = Guid.Empty then
            StoreError.None
        else
            checkKey row.Key

    /// A put that keeps the value could still let the secret expire.
    let checkPut (request: PutRequest) : StoreError =
        if SecretReference.IdIn request.Value.Span = Guid.Empty then
            checkRow (view.Newest(KeySlice.Of request.Key))
        else
            checkKey request.Key

    let checkDelete (request: DeleteRequest) : StoreError =
        Access.firstOf (RangeRead.living view (KeyRange.Of(request.Key, request.RangeEnd))) checkRow

    let rec checkTxn (request: TxnRequest) : StoreError =
        let checkOperation (operation: Operation) =
            match operation with
            | Operation.Put put -> checkPut put
            | Operation.Delete delete -> checkDelete delete
            | Operation.Txn nested -> checkTxn nested
            | Operation.Range _ -> StoreError.None

        Access.firstOf request.Success checkOperation
        |> Access.andThen (fun () -> Access.firstOf request.Failure checkOperation)

    /// False if these checks cannot fail.
    static member IsNeeded(auth: AuthState, table: SecretTable, caller: Caller) : bool =
        table.IsEnabled && auth.ExcludesSecrets caller

    /// Renewing or revoking a lease decides when its secrets are removed.
    member _.CheckLease(id: LeaseId) : StoreError =
        Access.firstOf (Leases.keys leases id) (fun key ->
            checkRow (view.Newest(KeySlice key.Array)))

    /// Checks a command that `Access` has allowed.
    member this.Check(command: Command) : StoreError =
        match command with
        | Command.Put request -> checkPut request
        | Command.DeleteRange request -> checkDelete request
        | Command.Txn request -> checkTxn request
        | Command.Change request -> checkTxn request.Txn
        | Command.LeaseRevoke id -> this.CheckLease id
        | _ -> StoreError.None
