// The users and roles with their indexes and their size. A change touches only the entries that it concerns.
namespace Kv.Core.Auth

/// A role and the keys that it covers. All users of the role share these covers.
[<Sealed>]
type internal RoleEntry(role: Role) =
    static let interval (permission: Permission) : KeyInterval =
        match permission.RangeEnd with
        // The next key in byte order ends the interval of a single key.
        | [||] -> KeyInterval(permission.Key, Array.append permission.Key [| 0uy |])
        | [| 0uy |] -> KeyInterval(permission.Key, null)
        | rangeEnd -> KeyInterval(permission.Key, rangeEnd)

    let cover (other: PermissionKind) : KeyCover =
        role.Permissions
        // Some etcd releases allow permissions for the empty key, which grant nothing.
        |> Seq.filter (fun permission -> permission.Kind <> other && permission.Key.Length > 0)
        |> Seq.map interval
        |> KeyCover.Of

    let covers = lazy (cover PermissionKind.Write, cover PermissionKind.Read)

    member _.Role: Role = role
    member _.Read: KeyCover = fst covers.Value
    member _.Write: KeyCover = snd covers.Value

/// The memory that users and roles need, including their indexes and cached permissions.
[<RequireQualifiedAccess>]
module internal AuthBytes =
    let private ofText (text: string) : int64 = 2L * int64 text.Length

    let ofHeldRole (role: string) : int64 = 128L + ofText role

    /// A role's covers can contain two more copies of the key.
    let ofPermission (permission: Permission) : int64 =
        192L + 3L * permission.Key.LongLength + permission.RangeEnd.LongLength

    let ofUser (user: User) : int64 =
        384L
        + ofText user.Name
        + ofText user.PasswordHash
        + Array.sumBy ofHeldRole user.Roles

    let ofRole (role: Role) : int64 =
        512L + ofText role.Name + Array.sumBy ofPermission role.Permissions

[<NoEquality; NoComparison>]
type internal AuthTables = {
    Users: Map<string, User>
    Roles: Map<string, RoleEntry>
    /// The names of the users that have each role. The role itself need not exist.
    Holders: Map<string, Set<string>>
    /// Has a fixed maximum size, and is not part of `Bytes`.
    Ended: EndedTokens
    /// The sum of `AuthBytes`.
    Bytes: int64
}

[<RequireQualifiedAccess>]
module internal AuthTables =
    let empty: AuthTables = {
        Users = Map.empty
        Roles = Map.empty
        Holders = Map.empty
        Ended = Map.empty
        Bytes = 0L
    }

    let holdersOf (role: string) (tables: AuthTables) : Set<string> =
        defaultArg (Map.tryFind role tables.Holders) Set.empty

    let private changeHolders
        (change: Set<string> -> Set<string>)
        (tables: AuthTables)
        (role: string)
        : AuthTables =
        let users = change (holdersOf role tables)

        {
            tables with
                Holders =
                    if users.IsEmpty then
                        Map.remove role tables.Holders
                    else
                        Map.add role users tables.Holders
        }

    /// Replaces the user of this name; null removes the user.
    let setUser (name: string) (user: User) (tables: AuthTables) : AuthTables =
        let before = Option.toObj (Map.tryFind name tables.Users)

        let rolesOf (user: User) =
            if isNull user then [||] else user.Roles

        let bytesOf (user: User) =
            if isNull user then 0L else AuthBytes.ofUser user

        let revoked = Array.except (rolesOf user) (rolesOf before)
        let granted = Array.except (rolesOf before) (rolesOf user)
        let tables = Array.fold (changeHolders (Set.remove name)) tables revoked

        {
            Array.fold (changeHolders (Set.add name)) tables granted with
                Users = Map.change name (fun _ -> Option.ofObj user) tables.Users
                Bytes = tables.Bytes + bytesOf user - bytesOf before
        }

    /// Replaces the role of this name; null removes the role, but not from its users.
    let setRole (name: string) (role: Role) (tables: AuthTables) : AuthTables =
        let before = Map.tryFind name tables.Roles
        let after = Option.ofObj role |> Option.map RoleEntry

        let bytesOf (entry: RoleEntry option) =
            match entry with
            | Some entry -> AuthBytes.ofRole entry.Role
            | None -> 0L

        {
            tables with
                Roles = Map.change name (fun _ -> after) tables.Roles
                Bytes = tables.Bytes + bytesOf after - bytesOf before
        }
