// Replicated users and roles, and permission checks.
namespace Kv.Core.Auth

open System
open System.Collections.Concurrent
open System.Collections.Generic
open Kv.Core
open Kv.Core.Mvcc

/// The permissions of a user: the covers of each of its roles.
[<NoEquality; NoComparison>]
type internal Grants = {
    IsRoot: bool
    Read: KeyCover[]
    Write: KeyCover[]
    /// The same for the roles that do not exclude secrets.
    ReadSecrets: KeyCover[]
    WriteSecrets: KeyCover[]
    IsAuditor: bool
}

/// The users, the roles, and whether authentication is enabled. Immutable; belongs to one applied index.
/// `restricted` has the users that may have lost a permission in each of the latest revisions, newest first.
/// That list is not replicated.
[<Sealed; AllowNullLiteral>]
type AuthState
    internal (isEnabled: bool, revision: uint64, tables: AuthTables, restricted: Set<string> list) =

    let users = tables.Users
    let roles = tables.Roles

    // Filled on first use, so that a change costs nothing for users that send no requests.
    let resolved = ConcurrentDictionary<string, Grants>()

    let resolve (user: User) : Grants =
        let held = user.Roles |> Array.choose roles.TryFind
        let withSecrets = held |> Array.filter (fun one -> not one.Role.ExcludesSecrets)

        {
            IsRoot = Array.contains Names.RootRole user.Roles
            Read = held |> Array.map _.Read
            Write = held |> Array.map _.Write
            ReadSecrets = withSecrets |> Array.map _.Read
            WriteSecrets = withSecrets |> Array.map _.Write
            IsAuditor = held |> Array.exists _.Role.Audits
        }

    let grantsOf (name: string) : Grants voption =
        match resolved.TryGetValue name with
        | true, grants -> ValueSome grants
        | false, _ ->
            match Map.tryFind name users with
            | Some user -> ValueSome(resolved.GetOrAdd(user.Name, resolve user))
            | None -> ValueNone

    /// Authentication is disabled, and there are no users or roles.
    static member val Empty = AuthState(false, 1UL, AuthTables.empty, [])

    /// Callers must authenticate, and their roles determine their permissions.
    member _.IsEnabled = isEnabled
    /// Increases with each change; initially 1.
    member _.Revision = revision

    member internal _.Tables: AuthTables = tables
    member internal _.Restricted: Set<string> list = restricted

    /// The memory that the users and roles need.
    member _.Bytes: int64 = tables.Bytes

    /// Sorted by name.
    member _.Users: IReadOnlyList<User> = Array.ofSeq users.Values

    /// Sorted by name.
    member _.Roles: IReadOnlyList<Role> = [| for entry in roles.Values -> entry.Role |]

    /// True if nothing was ever changed.
    member internal _.IsUntouched =
        not isEnabled && revision = 1UL && users.IsEmpty && roles.IsEmpty

    /// The user, or null.
    member _.FindUser(name: string) : User = Option.toObj (Map.tryFind name users)

    /// The role, or null.
    member _.FindRole(name: string) : Role =
        match Map.tryFind name roles with
        | Some entry -> entry.Role
        | None -> null

    /// True if any token of this user is listed as ended.
    member _.HasEndedTokens(user: string) : bool = tables.Ended.ContainsKey user

    /// True if the user has signed out with the token that has this digest.
    member _.IsTokenEnded(user: string, digest: string) : bool =
        Map.tryFind user tables.Ended |> Option.exists (Map.containsKey digest)

    /// The users that may have lost a permission or a login since an older state; null if that can be
    /// any user.
    member _.RestrictedSince(older: AuthState) : string seq =
        let changes = revision - older.Revision

        // A sign-out does not increase the revision.
        let signedOut: string seq =
            if obj.ReferenceEquals(tables.Ended, older.Tables.Ended) then
                Seq.empty
            else
                tables.Ended.Keys

        if older.IsEnabled && changes <= uint64 restricted.Length then
            Seq.concat (List.take (int changes) restricted) |> Seq.append signedOut
        else
            null

    /// The most that a change adds to `Bytes`; 0 if the change adds nothing.
    member this.GrowthOf(change: AuthChange) : int64 =
        match change with
        | AuthChange.UserAdd(name, hash) -> AuthBytes.ofUser (User(name, hash, [||]))
        | AuthChange.UserPassword(name, hash)
        | AuthChange.UserOwnPassword(name, _, hash) ->
            match this.FindUser name with
            | null -> 0L
            | user ->
                max 0L (AuthBytes.ofUser (User(name, hash, user.Roles)) - AuthBytes.ofUser user)
        | AuthChange.UserGrant(_, role) -> AuthBytes.ofHeldRole role
        | AuthChange.RoleAdd name
        | AuthChange.RoleSet(name, true, _, _) -> AuthBytes.ofRole (Role(name, [||]))
        | AuthChange.RoleGrant(_, permission) -> AuthBytes.ofPermission permission
        | AuthChange.Enable
        | AuthChange.Disable
        | AuthChange.UserDelete _
        | AuthChange.UserRevoke _
        | AuthChange.RoleDelete _
        | AuthChange.RoleSet _
        | AuthChange.RoleRevoke _ -> 0L

    /// Checks the current permissions of the caller, whenever it authenticated.
    member private _.Demand(caller: Caller, allows: Grants -> bool) : StoreError =
        if not isEnabled || caller.IsNode then
            StoreError.None
        elif caller.Name.Length = 0 then
            StoreError.UserEmpty
        else
            match grantsOf caller.Name with
            | ValueSome grants when grants.IsRoot || allows grants -> StoreError.None
            | ValueSome _
            | ValueNone -> StoreError.PermissionDenied

    /// Like `Demand`, but refuses a caller that authenticated before the last change: its name may now belong
    /// to a different user.
    member private this.DemandNow(caller: Caller, allows: Grants -> bool) : StoreError =
        if isEnabled && caller.Name.Length > 0 && caller.Revision < revision then
            StoreError.AuthOldRevision
        else
            this.Demand(caller, allows)

    /// Checks that a signed token belongs to this revision. A token of a later revision was issued before a
    /// restore. Members check this before they propose, so the result of a log entry does not depend on it.
    member _.CheckSignedToken(caller: Caller) : StoreError =
        if caller.Revision = revision then
            StoreError.None
        else
            StoreError.AuthOldRevision

    /// Checks only that the caller is an existing user.
    member this.CheckUser(caller: Caller) : StoreError = this.Demand(caller, (fun _ -> true))

    /// Checks that the caller has the root role.
    member this.CheckRoot(caller: Caller) : StoreError = this.Demand(caller, _.IsRoot)

    /// Checks that the caller has the root role, or is an auditor.
    member this.CheckAudit(caller: Caller) : StoreError = this.Demand(caller, _.IsAuditor)

    /// True if the caller has a role with the option `Audits`. The root role does not count.
    member _.IsAuditor(caller: Caller) : bool =
        grantsOf caller.Name |> ValueOption.exists _.IsAuditor

    /// False if the caller's permissions for secrets are the same as for other keys.
    member _.ExcludesSecrets(caller: Caller) : bool =
        match if isEnabled then grantsOf caller.Name else ValueNone with
        | ValueSome grants -> not grants.IsRoot && grants.ReadSecrets.Length < grants.Read.Length
        | ValueNone -> false

    /// Checks that the caller may read the text of the secrets in an interval.
    member this.CheckSecretRead
        (caller: Caller, key: ReadOnlyMemory<byte>, rangeEnd: ReadOnlyMemory<byte>)
        =
        this.DemandNow(
            caller,
            (fun grants -> KeyCover.Covers(grants.ReadSecrets, key.Span, rangeEnd.Span))
        )

    /// Checks that the caller may write, remove and clear the secrets in an interval.
    member this.CheckSecretWrite
        (caller: Caller, key: ReadOnlyMemory<byte>, rangeEnd: ReadOnlyMemory<byte>)
        =
        this.DemandNow(
            caller,
            (fun grants -> KeyCover.Covers(grants.WriteSecrets, key.Span, rangeEnd.Span))
        )

    /// Checks that the caller may learn which keys an interval has, but not their values.
    member this.CheckList
        (caller: Caller, key: ReadOnlyMemory<byte>, rangeEnd: ReadOnlyMemory<byte>)
        =
        this.DemandNow(
            caller,
            (fun grants ->
                grants.IsAuditor || KeyCover.Covers(grants.Read, key.Span, rangeEnd.Span))
        )

    /// Checks that the caller may read the whole interval.
    member this.CheckRead
        (caller: Caller, key: ReadOnlyMemory<byte>, rangeEnd: ReadOnlyMemory<byte>)
        =
        this.DemandNow(
            caller,
            (fun grants -> KeyCover.Covers(grants.Read, key.Span, rangeEnd.Span))
        )

    /// The same for an open stream, whose caller was checked when it began.
    member this.CheckStillReads
        (caller: Caller, key: ReadOnlyMemory<byte>, rangeEnd: ReadOnlyMemory<byte>)
        =
        this.Demand(caller, (fun grants -> KeyCover.Covers(grants.Read, key.Span, rangeEnd.Span)))

    /// The parts of an interval that the caller may read, in key order; all in etcd's notation, with a range end.
    member this.ReadableParts
        (caller: Caller, key: ReadOnlyMemory<byte>, rangeEnd: ReadOnlyMemory<byte>)
        : struct (StoreError * struct (ReadOnlyMemory<byte> * ReadOnlyMemory<byte>)[]) =
        match this.CheckRead(caller, key, rangeEnd) with
        | StoreError.None -> struct (StoreError.None, [| struct (key, rangeEnd) |])
        | StoreError.PermissionDenied ->
            match grantsOf caller.Name with
            | ValueSome grants ->
                match KeyCover.Union(grants.Read).PartsOf(key, rangeEnd) with
                | [||] -> struct (StoreError.PermissionDenied, [||])
                | parts -> struct (StoreError.None, parts)
            | ValueNone -> struct (StoreError.PermissionDenied, [||])
        | error -> struct (error, [||])

    /// Checks that the caller may write the whole interval.
    member this.CheckWrite
        (caller: Caller, key: ReadOnlyMemory<byte>, rangeEnd: ReadOnlyMemory<byte>)
        =
        this.DemandNow(
            caller,
            (fun grants -> KeyCover.Covers(grants.Write, key.Span, rangeEnd.Span))
        )

    /// Users may read their own entry; root and auditors may read all.
    member this.CheckUserRead(caller: Caller, name: string) : StoreError =
        if caller.Name = name then
            this.CheckUser caller
        else
            this.CheckAudit caller

    /// Users may read the roles they have; root and auditors may read all.
    member this.CheckRoleRead(caller: Caller, name: string) : StoreError =
        let user = this.FindUser caller.Name

        if not (isNull user) && Array.contains name user.Roles then
            this.CheckUser caller
        else
            this.CheckAudit caller
