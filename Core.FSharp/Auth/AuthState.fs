// Replicated users and roles, and permission checks.
namespace Kv.Core.Auth

open System
open System.Collections.Generic
open Kv.Core
open Kv.Core.Mvcc

/// The permissions of a user, computed on first use.
[<NoEquality; NoComparison>]
type internal Grants = {
    IsRoot: bool
    Read: KeyCover
    Write: KeyCover
}

[<NoEquality; NoComparison>]
type internal UserEntry = { User: User; Grants: Lazy<Grants> }

[<RequireQualifiedAccess>]
module internal Grants =
    /// The next key in byte order.
    let private successor (key: byte[]) : byte[] = Array.append key [| 0uy |]

    let private interval (permission: Permission) : KeyInterval =
        match permission.RangeEnd with
        | [||] -> KeyInterval(permission.Key, successor permission.Key)
        | [| 0uy |] -> KeyInterval(permission.Key, null)
        | rangeEnd -> KeyInterval(permission.Key, rangeEnd)

    let private cover (permissions: Permission[]) (other: PermissionKind) : KeyCover =
        permissions
        // Some etcd releases allow permissions for the empty key, which grant nothing.
        |> Seq.filter (fun permission -> permission.Kind <> other && permission.Key.Length > 0)
        |> Seq.map interval
        |> KeyCover.Of

    let ofUser (roles: Map<string, Role>) (user: User) : Grants =
        let permissions =
            user.Roles
            |> Array.collect (fun name ->
                match Map.tryFind name roles with
                | Some role -> role.Permissions
                | None -> [||])

        {
            IsRoot = Array.contains Names.RootRole user.Roles
            Read = cover permissions PermissionKind.Write
            Write = cover permissions PermissionKind.Read
        }

/// The users, the roles, and whether authentication is enabled. Immutable; belongs to one applied index.
[<Sealed; AllowNullLiteral>]
type AuthState
    internal
    (isEnabled: bool, revision: uint64, users: Map<string, UserEntry>, roles: Map<string, Role>) =

    /// Authentication is disabled, and there are no users or roles.
    static member val Empty = AuthState(false, 1UL, Map.empty, Map.empty)

    /// Callers must authenticate, and their roles determine their permissions.
    member _.IsEnabled = isEnabled
    /// Increases with each change; initially 1.
    member _.Revision = revision

    member internal _.Entries = users
    member internal _.RoleMap = roles

    /// Sorted by name.
    member _.Users: IReadOnlyList<User> = [| for entry in users.Values -> entry.User |]

    /// Sorted by name.
    member _.Roles: IReadOnlyList<Role> = Array.ofSeq roles.Values

    /// True if nothing was ever changed.
    member internal _.IsUntouched =
        not isEnabled && revision = 1UL && users.IsEmpty && roles.IsEmpty

    /// The user, or null.
    member _.FindUser(name: string) : User =
        match Map.tryFind name users with
        | Some entry -> entry.User
        | None -> null

    /// The role, or null.
    member _.FindRole(name: string) : Role =
        match Map.tryFind name roles with
        | Some role -> role
        | None -> null

    /// Checks the current permissions of the caller, whenever it authenticated.
    member private _.Demand(caller: Caller, allows: Grants -> bool) : StoreError =
        if not isEnabled || caller.IsNode then
            StoreError.None
        elif caller.Name.Length = 0 then
            StoreError.UserEmpty
        else
            match Map.tryFind caller.Name users with
            | Some entry when entry.Grants.Value.IsRoot || allows entry.Grants.Value ->
                StoreError.None
            | Some _
            | None -> StoreError.PermissionDenied

    /// Like `Demand`, but refuses a caller that authenticated before the last change: its name may now belong
    /// to a different user.
    member private this.DemandNow(caller: Caller, allows: Grants -> bool) : StoreError =
        if isEnabled && caller.Name.Length > 0 && caller.Revision < revision then
            StoreError.AuthOldRevision
        else
            this.Demand(caller, allows)

    /// Checks only that the caller is an existing user.
    member this.CheckUser(caller: Caller) : StoreError = this.Demand(caller, (fun _ -> true))

    /// Checks that the caller has the root role.
    member this.CheckRoot(caller: Caller) : StoreError = this.Demand(caller, _.IsRoot)

    /// Checks that the caller may read the whole interval.
    member this.CheckRead
        (caller: Caller, key: ReadOnlyMemory<byte>, rangeEnd: ReadOnlyMemory<byte>)
        =
        this.DemandNow(caller, (fun grants -> grants.Read.Covers(key.Span, rangeEnd.Span)))

    /// The same for an open stream, whose caller was checked when it began.
    member this.CheckStillReads
        (caller: Caller, key: ReadOnlyMemory<byte>, rangeEnd: ReadOnlyMemory<byte>)
        =
        this.Demand(caller, (fun grants -> grants.Read.Covers(key.Span, rangeEnd.Span)))

    /// The parts of an interval that the caller may read, in key order; all in etcd's notation, with a range end.
    member this.ReadableParts
        (caller: Caller, key: ReadOnlyMemory<byte>, rangeEnd: ReadOnlyMemory<byte>)
        : struct (StoreError * struct (ReadOnlyMemory<byte> * ReadOnlyMemory<byte>)[]) =
        match this.CheckRead(caller, key, rangeEnd) with
        | StoreError.None -> struct (StoreError.None, [| struct (key, rangeEnd) |])
        | StoreError.PermissionDenied ->
            match Map.tryFind caller.Name users with
            | Some entry ->
                match entry.Grants.Value.Read.PartsOf(key, rangeEnd) with
                | [||] -> struct (StoreError.PermissionDenied, [||])
                | parts -> struct (StoreError.None, parts)
            | None -> struct (StoreError.PermissionDenied, [||])
        | error -> struct (error, [||])

    /// Checks that the caller may write the whole interval.
    member this.CheckWrite
        (caller: Caller, key: ReadOnlyMemory<byte>, rangeEnd: ReadOnlyMemory<byte>)
        =
        this.DemandNow(caller, (fun grants -> grants.Write.Covers(key.Span, rangeEnd.Span)))

    /// Users may read their own entry; root may read all.
    member this.CheckUserRead(caller: Caller, name: string) : StoreError =
        if caller.Name = name then
            this.CheckUser caller
        else
            this.CheckRoot caller

    /// Users may read the roles they have; root may read all.
    member this.CheckRoleRead(caller: Caller, name: string) : StoreError =
        let user = this.FindUser caller.Name

        if not (isNull user) && Array.contains name user.Roles then
            this.CheckUser caller
        else
            this.CheckRoot caller
