// Checks whether a caller may run a command. The check runs when the entry is applied, so it uses the users
// and roles at that position in the log. A new command does not compile until it is handled here.
namespace Kv.Core.Apply

open System
open System.Collections.Generic
open Kv.Core
open Kv.Core.Mvcc
open Kv.Core.Auth
open Kv.Core.Changes
open Kv.Core.Secrets

[<RequireQualifiedAccess>]
module internal Access =
    let private nothing = ReadOnlyMemory<byte>.Empty

    /// Runs the checks in order and returns the first error.
    let firstOf (items: 'T[]) (check: 'T -> StoreError) : StoreError =
        let mutable error = StoreError.None
        let mutable i = 0

        while error = StoreError.None && i < items.Length do
            error <- check items[i]
            i <- i + 1

        error

    let inline andThen ([<InlineIfLambda>] next: unit -> StoreError) (error: StoreError) =
        if error = StoreError.None then next () else error

    /// Checks the keys at these positions. A lease can have very many keys, but few permissions usually cover
    /// them. So this checks the interval that contains them all, and its halves only if that fails.
    let rec private keysAt (keys: LeaseKeyTree) (first: int) (last: int) check : StoreError =
        let keyAt (position: int) : byte[] =
            let mutable key = Unchecked.defaultof<KeyBytes>
            keys.TryAt(position, &key) |> ignore
            key.Array

        let lowest = ReadOnlyMemory(keyAt first)

        if first = last then
            check lowest nothing
        elif
            check lowest (ReadOnlyMemory(Array.append (keyAt last) [| 0uy |])) = StoreError.None
        then
            StoreError.None
        else
            let middle = (first + last) / 2

            keysAt keys first middle check
            |> andThen (fun () -> keysAt keys (middle + 1) last check)

    let private leaseKeys
        (auth: AuthState)
        (leases: LeaseTree)
        (caller: Caller)
        (id: LeaseId)
        check
        =
        let mutable entry = Unchecked.defaultof<LeaseEntry>

        if
            id = 0L
            || auth.CheckRoot caller = StoreError.None
            || not (leases.TryFind(id, &entry))
            || entry.Keys.Weight = 0
        then
            StoreError.None
        else
            keysAt entry.Keys 0 (entry.Keys.Weight - 1) (fun key rangeEnd ->
                check (caller, key, rangeEnd))

    /// Attaching a key to a lease, renewing the lease or revoking it decides when its keys are deleted, so
    /// the caller needs write permission for those keys.
    let leaseWrite (auth: AuthState) (leases: LeaseTree) (caller: Caller) (id: LeaseId) =
        leaseKeys auth leases caller id auth.CheckWrite

    /// Listing the keys of a lease reveals that they exist, so the caller needs read permission for them.
    let leaseRead (auth: AuthState) (leases: LeaseTree) (caller: Caller) (id: LeaseId) =
        leaseKeys auth leases caller id auth.CheckRead

    let private put (auth: AuthState) (leases: LeaseTree) (caller: Caller) (request: PutRequest) =
        auth.CheckWrite(caller, request.Key, nothing)
        |> andThen (fun () -> leaseWrite auth leases caller request.Lease)
        |> andThen (fun () ->
            if request.PreviousWanted then
                auth.CheckRead(caller, request.Key, nothing)
            else
                StoreError.None)

    let delete (auth: AuthState) (caller: Caller) (request: DeleteRequest) =
        auth.CheckWrite(caller, request.Key, request.RangeEnd)
        |> andThen (fun () ->
            if request.PreviousWanted then
                auth.CheckRead(caller, request.Key, request.RangeEnd)
            else
                StoreError.None)

    /// Checks both branches, including nested ones, whichever will run.
    let rec txn (auth: AuthState) (leases: LeaseTree) (caller: Caller) (request: TxnRequest) =
        let operation (operation: Operation) =
            match operation with
            | Operation.Range range -> auth.CheckRead(caller, range.Key, range.RangeEnd)
            | Operation.Put request -> put auth leases caller request
            | Operation.Delete request -> delete auth caller request
            | Operation.Txn nested -> txn auth leases caller nested

        auth.CheckUser caller
        |> andThen (fun () ->
            firstOf request.Compares (fun guard ->
                auth.CheckRead(caller, guard.Key, guard.RangeEnd)))
        |> andThen (fun () -> firstOf request.Success operation)
        |> andThen (fun () -> firstOf request.Failure operation)

    /// Like `txn`, but checks each lease only once, because a change may have very many puts.
    let private change (auth: AuthState) leases (caller: Caller) (request: ChangeRequest) =
        let seen = HashSet<LeaseId>()

        let write (operation: Operation) =
            match operation with
            | Operation.Put put when put.Lease <> 0L && seen.Add put.Lease ->
                auth.CheckWrite(caller, put.Key, nothing)
                |> andThen (fun () -> leaseWrite auth leases caller put.Lease)
            | Operation.Put put -> auth.CheckWrite(caller, put.Key, nothing)
            | Operation.Delete delete -> auth.CheckWrite(caller, delete.Key, delete.RangeEnd)
            | Operation.Range _
            | Operation.Txn _ -> StoreError.Malformed

        txn auth leases caller (TxnRequest(request.Txn.Compares, [||], request.Txn.Failure))
        |> andThen (fun () ->
            firstOf request.Counts (fun count -> auth.CheckRead(caller, count.Key, count.RangeEnd)))
        |> andThen (fun () -> firstOf request.Txn.Success write)

    /// The permission error for this caller and command. `auth` and `leases` are those before the command.
    let check
        (auth: AuthState)
        (leases: LeaseTree)
        (caller: Caller)
        (command: Command)
        : StoreError =
        if not auth.IsEnabled || caller.IsNode then
            StoreError.None
        else
            match command with
            | Command.Put request -> put auth leases caller request
            | Command.DeleteRange request -> delete auth caller request
            | Command.Txn request -> txn auth leases caller request
            | Command.Change request -> change auth leases caller request
            | Command.LeaseGrant _ -> auth.CheckUser caller
            | Command.LeaseRevoke id ->
                auth.CheckUser caller |> andThen (fun () -> leaseWrite auth leases caller id)
            | Command.Secret(SecretChange.Add(keys, _)) ->
                firstOf keys (fun key -> auth.CheckSecretWrite(caller, key, nothing))
            | Command.Secret(SecretChange.Clear(key, rangeEnd) | SecretChange.Destroy(key, rangeEnd)) ->
                auth.CheckSecretWrite(caller, key, rangeEnd)
            | Command.Auth(AuthChange.UserOwnPassword(name, _, _)) when name = caller.Name ->
                auth.CheckUser caller
            | Command.Secret(SecretChange.UseKey _ | SecretChange.Encrypt _ | SecretChange.NoteReader _)
            | Command.Compact _
            | Command.MemberAdd _
            | Command.MemberRemove _
            | Command.MemberPromote _
            | Command.MemberUpdate _
            | Command.AlarmRaise _
            | Command.AlarmClear _
            | Command.Downgrade _
            | Command.Auth _ -> auth.CheckRoot caller
            // Clients cannot send these commands; members propose them themselves. The v2 API has its own
            // users, which are checked earlier.
            | Command.LeaseCheckpoint _
            | Command.LeaseExpire _
            | Command.MemberPublish _
            | Command.MemberReleases _
            | Command.ClusterVersion _
            | Command.V2Write _
            | Command.V2Expire _
            | Command.TokenIssue _
            | Command.TokenEnd _
            | Command.RaiseRevision _
            | Command.Nothing
            | Command.FollowEtcd _
            | Command.LeaveEtcd
            | Command.EnableChanges -> StoreError.None

/// The checks that etcd makes when it applies an entry. There are fewer, because its members make the others
/// before they propose. Checks missing in some etcd releases are also missing here.
[<RequireQualifiedAccess>]
module internal EtcdAccess =
    let private nothing = ReadOnlyMemory<byte>.Empty

    let private leaseWrite (rules: EtcdRules) (auth: AuthState) leases (caller: Caller) id =
        if auth.CheckRoot caller <> StoreError.None then
            Access.leaseWrite auth leases caller id
        elif
            rules.TrustsRootWithLeases
            || caller.Revision >= auth.Revision
            || Leases.keyCount leases id = 0
        then
            StoreError.None
        else
            StoreError.AuthOldRevision

    let private put (rules: EtcdRules) (auth: AuthState) leases caller (request: PutRequest) =
        auth.CheckWrite(caller, request.Key, nothing)
        |> Access.andThen (fun () -> leaseWrite rules auth leases caller request.Lease)
        |> Access.andThen (fun () ->
            if request.PreviousWanted then
                auth.CheckRead(caller, request.Key, nothing)
            else
                StoreError.None)

    let rec private txn (rules: EtcdRules) (auth: AuthState) leases caller (request: TxnRequest) =
        let operation (operation: Operation) =
            match operation with
            | Operation.Range range -> auth.CheckRead(caller, range.Key, range.RangeEnd)
            | Operation.Put request when rules.ChecksPutsInTxns ->
                put rules auth leases caller request
            | Operation.Put request -> auth.CheckWrite(caller, request.Key, nothing)
            | Operation.Delete request -> Access.delete auth caller request
            | Operation.Txn nested when rules.ChecksNestedTxns ->
                txn rules auth leases caller nested
            | Operation.Txn _ -> StoreError.None

        Access.firstOf request.Compares (fun guard ->
            auth.CheckRead(caller, guard.Key, guard.RangeEnd))
        |> Access.andThen (fun () -> Access.firstOf request.Success operation)
        |> Access.andThen (fun () -> Access.firstOf request.Failure operation)

    let check
        (rules: EtcdRules)
        (auth: AuthState)
        (leases: LeaseTree)
        (caller: Caller)
        (command: Command)
        : StoreError =
        if not auth.IsEnabled || caller.IsNode then
            StoreError.None
        else
            match command with
            | Command.Put request -> put rules auth leases caller request
            | Command.DeleteRange request -> Access.delete auth caller request
            | Command.Txn request -> txn rules auth leases caller request
            | Command.LeaseRevoke id -> leaseWrite rules auth leases caller id
            | Command.Auth _ -> auth.CheckRoot caller
            | _ -> StoreError.None
