// Applies changes to users and roles.
namespace Kv.Core.Auth

open System
open Kv.Core.Mvcc

/// How some etcd releases differ when they grant a permission to a role.
[<Struct; NoEquality; NoComparison>]
type internal GrantRules = {
    /// The permission may cover a range without keys.
    AnyRange: bool
    /// The permission replaces an existing one for the same keys only if that is the role's first from this
    /// key on. Otherwise the role keeps both.
    ReplacesFirst: bool
}

[<RequireQualifiedAccess>]
module internal AuthEdit =
    /// The number of revisions for which a state knows the users that may have lost a permission.
    [<Literal>]
    let private RestrictedRevisions = 64

    let create
        (isEnabled: bool)
        (revision: uint64)
        (users: seq<User>)
        (roles: Map<string, Role>)
        : AuthState =
        let tables =
            Map.foldBack AuthTables.setRole roles AuthTables.empty
            |> Seq.foldBack (fun (user: User) -> AuthTables.setUser user.Name user) users

        AuthState(isEnabled, revision, tables, [])

    let private refused (error: StoreError) (state: AuthState) : struct (StoreError * AuthState) =
        struct (error, state)

    /// The state after a change that increases the revision. The users in `restricted` may have lost a
    /// permission or their logins.
    let private changed
        (state: AuthState)
        (restricted: Set<string>)
        (edit: AuthTables -> AuthTables)
        : struct (StoreError * AuthState) =
        let latest = List.truncate RestrictedRevisions (restricted :: state.Restricted)

        struct (StoreError.None,
                AuthState(state.IsEnabled, state.Revision + 1UL, edit state.Tables, latest))

    let private enable (state: AuthState) =
        let root = state.FindUser Names.RootUser

        if state.IsEnabled then
            refused StoreError.None state
        elif isNull root then
            refused StoreError.RootUserMissing state
        elif not (Array.contains Names.RootRole root.Roles) then
            refused StoreError.RootRoleMissing state
        else
            // As in etcd, this change alone does not increase the revision.
            struct (StoreError.None, AuthState(true, state.Revision, state.Tables, []))

    let private disable (state: AuthState) =
        if not state.IsEnabled then
            refused StoreError.None state
        else
            struct (StoreError.None, AuthState(false, state.Revision + 1UL, state.Tables, []))

    let private withUser (state: AuthState) (user: User) =
        changed state Set.empty (AuthTables.setUser user.Name user)

    let private userAdd (state: AuthState) (name: string) (hash: string) =
        if name.Length = 0 then
            refused StoreError.UserEmpty state
        elif not (isNull (state.FindUser name)) then
            refused StoreError.UserExists state
        else
            withUser state (User(name, hash, [||]))

    let private userDelete (state: AuthState) (name: string) =
        if state.IsEnabled && name = Names.RootUser then
            refused StoreError.InvalidAuthManagement state
        elif isNull (state.FindUser name) then
            refused StoreError.UserNotFound state
        else
            changed state (Set.singleton name) (AuthTables.setUser name null)

    /// A user without a password remains without one, but the change still increases the revision.
    let private userPassword (state: AuthState) (name: string) (hash: string) =
        match state.FindUser name with
        | null -> refused StoreError.UserNotFound state
        | user ->
            let hash = if user.HasPassword then hash else ""
            let next = User(user.Name, hash, user.Roles)
            changed state (Set.singleton name) (AuthTables.setUser name next)

    let private userOwnPassword (state: AuthState) (name: string) (oldHash: string) (hash: string) =
        match state.FindUser name with
        | null -> refused StoreError.UserNotFound state
        | user when user.PasswordHash <> oldHash -> refused StoreError.AuthOldRevision state
        | _ -> userPassword state name hash

    let private userGrant (state: AuthState) (name: string) (role: string) =
        match state.FindUser name with
        | null -> refused StoreError.UserNotFound state
        | _ when role <> Names.RootRole && isNull (state.FindRole role) ->
            refused StoreError.RoleNotFound state
        | user when Array.contains role user.Roles -> refused StoreError.None state
        | user ->
            let roles = Array.append user.Roles [| role |]
            Array.Sort(roles, StringComparer.Ordinal)
            withUser state (User(user.Name, user.PasswordHash, roles))

    let private withoutRole (role: string) (user: User) : User =
        User(user.Name, user.PasswordHash, Array.filter (fun held -> held <> role) user.Roles)

    let private userRevoke (state: AuthState) (name: string) (role: string) =
        if state.IsEnabled && name = Names.RootUser && role = Names.RootRole then
            refused StoreError.InvalidAuthManagement state
        else
            match state.FindUser name with
            | null -> refused StoreError.UserNotFound state
            | user when not (Array.contains role user.Roles) ->
                refused StoreError.RoleNotGranted state
            | user ->
                changed state (Set.singleton name) (AuthTables.setUser name (withoutRole role user))

    let private withRole (state: AuthState) (restricted: Set<string>) (role: Role) =
        changed state restricted (AuthTables.setRole role.Name role)

    let private roleAdd (state: AuthState) (name: string) =
        if name.Length = 0 then
            refused StoreError.RoleEmpty state
        elif not (isNull (state.FindRole name)) then
            refused StoreError.RoleExists state
        else
            withRole state Set.empty (Role(name, [||]))

    /// Also revokes the role from its users.
    let private roleDelete (state: AuthState) (name: string) =
        if state.IsEnabled && name = Names.RootRole then
            refused StoreError.InvalidAuthManagement state
        elif isNull (state.FindRole name) then
            refused StoreError.RoleNotFound state
        else
            let holders = AuthTables.holdersOf name state.Tables

            let strip (user: string) (tables: AuthTables) =
                AuthTables.setUser user (withoutRole name tables.Users[user]) tables

            changed state holders (Set.foldBack strip holders >> AuthTables.setRole name null)

    let private isRange (permission: Permission) : bool =
        permission.Key.Length > 0
        && match permission.RangeEnd with
           | [||]
           | [| 0uy |] -> true
           | rangeEnd ->
               MemoryExtensions.SequenceCompareTo(
                   ReadOnlySpan<byte> permission.Key,
                   ReadOnlySpan<byte> rangeEnd
               )
                   <
                   0

    let private isOther (key: byte[]) (rangeEnd: byte[]) (permission: Permission) : bool =
        not (permission.IsAbout(ReadOnlySpan<byte> key, ReadOnlySpan<byte> rangeEnd))

    let private compareKeys (a: byte[]) (b: byte[]) : int =
        MemoryExtensions.SequenceCompareTo(ReadOnlySpan<byte> a, ReadOnlySpan<byte> b)

    /// Adds a permission, which replaces the one for the same keys.
    let private withPermission (permission: Permission) (all: Permission[]) : Permission[] =
        let order (a: Permission) (b: Permission) =
            match compareKeys a.Key b.Key with
            | 0 -> compareKeys a.RangeEnd b.RangeEnd
            | byKey -> byKey

        let others = Array.filter (isOther permission.Key permission.RangeEnd) all
        let next = Array.append others [| permission |]
        Array.sortInPlaceWith order next
        next

    let private withPermissionOfEtcd (permission: Permission) (all: Permission[]) : Permission[] =
        let first =
            all |> Array.tryFindIndex (fun one -> compareKeys one.Key permission.Key >= 0)

        match first with
        | Some at when not (isOther permission.Key permission.RangeEnd all[at]) ->
            Array.updateAt at permission all
        | _ ->
            let before, after =
                all |> Array.partition (fun one -> compareKeys one.Key permission.Key <= 0)

            Array.concat [ before; [| permission |]; after ]

    let private roleGrant (state: AuthState) name (permission: Permission) (rules: GrantRules) =
        if not (rules.AnyRange || isRange permission) then
            refused StoreError.InvalidAuthManagement state
        else
            match state.FindRole name with
            | null -> refused StoreError.RoleNotFound state
            | role ->
                let add =
                    if rules.ReplacesFirst then
                        withPermissionOfEtcd
                    else
                        withPermission

                // The permission may replace one that allowed both reading and writing.
                let restricted =
                    if
                        Array.forall (isOther permission.Key permission.RangeEnd) role.Permissions
                    then
                        Set.empty
                    else
                        AuthTables.holdersOf name state.Tables

                withRole state restricted (role.With(add permission role.Permissions))

    let private roleRevoke (state: AuthState) (name: string) (key: byte[]) (rangeEnd: byte[]) =
        match state.FindRole name with
        | null -> refused StoreError.RoleNotFound state
        | role ->
            let others = Array.filter (isOther key rangeEnd) role.Permissions

            if others.Length = role.Permissions.Length then
                refused StoreError.PermissionNotGranted state
            else
                withRole state (AuthTables.holdersOf name state.Tables) (role.With others)

    let private roleSet (state: AuthState) name isNew (enable: RoleOptions) (disable: RoleOptions) =
        let set (permissions: Permission[]) (options: RoleOptions) =
            let next = (options ||| enable) &&& (RoleOptions.All ^^^ disable)
            withRole state Set.empty (Role(name, permissions, next))

        match state.FindRole name with
        | _ when name = "" -> refused StoreError.RoleEmpty state
        | _ when name = Names.RootRole -> refused StoreError.InvalidAuthManagement state
        | null when isNew -> set [||] RoleOptions.None
        | null -> refused StoreError.RoleNotFound state
        | _ when isNew -> refused StoreError.RoleExists state
        | role -> set role.Permissions role.Options

    /// Keeps the revision, because a new one would end the signed tokens of all users.
    let withEnded (ended: EndedTokens) (state: AuthState) : AuthState =
        let tables = { state.Tables with Ended = ended }
        AuthState(state.IsEnabled, state.Revision, tables, state.Restricted)

    /// Lists a token as ended. A full list refuses it, because dropping another would make that valid again.
    let endToken (state: AuthState) (token: EndedToken) (now: int64) =
        let ended = EndedTokens.withoutExpired now state.Tables.Ended

        if not state.IsEnabled then
            refused StoreError.AuthNotEnabled state
        elif state.IsTokenEnded(token.User, token.Digest) then
            refused StoreError.None state
        elif EndedTokens.hasSpace token.User ended then
            struct (StoreError.None, withEnded (EndedTokens.add ended token) state)
        else
            refused StoreError.InvalidAuthManagement state

    /// The state after a change. Returns the same object if the change had no effect or was refused.
    let apply (state: AuthState) (change: AuthChange) (rules: GrantRules) =
        match change with
        | AuthChange.Enable -> enable state
        | AuthChange.Disable -> disable state
        | AuthChange.UserAdd(name, hash) -> userAdd state name hash
        | AuthChange.UserDelete name -> userDelete state name
        | AuthChange.UserPassword(name, hash) -> userPassword state name hash
        | AuthChange.UserOwnPassword(name, oldHash, hash) -> userOwnPassword state name oldHash hash
        | AuthChange.UserGrant(name, role) -> userGrant state name role
        | AuthChange.UserRevoke(name, role) -> userRevoke state name role
        | AuthChange.RoleAdd name -> roleAdd state name
        | AuthChange.RoleDelete name -> roleDelete state name
        | AuthChange.RoleGrant(name, permission) -> roleGrant state name permission rules
        | AuthChange.RoleRevoke(name, key, rangeEnd) -> roleRevoke state name key rangeEnd
        | AuthChange.RoleSet(name, isNew, enable, disable) ->
            roleSet state name isNew enable disable
