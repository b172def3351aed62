// Users, roles and permissions, as in etcd.
namespace Kv.Core.Auth

open System

type PermissionKind =
    | Read = 0
    | Write = 1
    | ReadWrite = 2

/// Permission to read or write keys. An empty `RangeEnd` means the key alone; "\0" means everything from the
/// key on.
[<Sealed; AllowNullLiteral>]
type Permission(kind: PermissionKind, key: byte[], rangeEnd: byte[]) =
    member _.Kind = kind
    member _.Key = key
    member _.RangeEnd = rangeEnd

    /// True if the permission has exactly this key and range end.
    member this.IsAbout(key: ReadOnlySpan<byte>, rangeEnd: ReadOnlySpan<byte>) : bool =
        key.SequenceEqual(ReadOnlySpan<byte> this.Key)
        && rangeEnd.SequenceEqual(ReadOnlySpan<byte> this.RangeEnd)

/// What a role has besides permissions for keys. etcd has none of these.
[<Flags>]
type RoleOptions =
    | None = 0uy
    /// The permissions of the role do not apply to secrets.
    | ExcludesSecrets = 1uy
    /// The role may review users, settings, the audit log and the readers of secrets.
    | Audits = 2uy
    | All = 3uy

[<Sealed; AllowNullLiteral>]
type Role(name: string, permissions: Permission[], options: RoleOptions) =
    new(name: string, permissions: Permission[]) = Role(name, permissions, RoleOptions.None)
    member _.Name = name
    /// Sorted by key.
    member _.Permissions = permissions
    member _.Options = options
    member _.ExcludesSecrets = options.HasFlag RoleOptions.ExcludesSecrets
    member _.Audits = options.HasFlag RoleOptions.Audits
    member internal _.With(others: Permission[]) = Role(name, others, options)

[<Sealed; AllowNullLiteral>]
type User(name: string, passwordHash: string, roles: string[]) =
    member _.Name = name
    /// The bcrypt hash; empty for a user without a password, who can authenticate only by certificate.
    member _.PasswordHash = passwordHash
    member _.HasPassword = passwordHash.Length > 0
    /// Sorted.
    member _.Roles = roles

/// Names with a special meaning.
[<RequireQualifiedAccess>]
module Names =
    /// This user must exist before authentication can be enabled.
    [<Literal>]
    let RootUser = "root"

    /// Users with this role may do everything. It can be granted even if it does not exist.
    [<Literal>]
    let RootRole = "root"

/// The identity that runs a command.
[<Sealed; AllowNullLiteral>]
type Caller private (kind: byte, name: string, revision: uint64, principal: string, comment: string)
    =
    /// A member that acts on its own behalf. It may do everything.
    static member val Node = Caller(2uy, "", 0UL, "", "")

    /// An unauthenticated caller.
    static member val Nobody = Caller(0uy, "", 0UL, "", "")

    /// A user that authenticated when the users were at `revision`. If they have changed since, the caller
    /// may have to authenticate again.
    static member User(name: string, revision: uint64) = Caller(1uy, name, revision, "", "")

    /// The same for a user that a domain account or an identity token has logged in as.
    static member User(name: string, revision: uint64, principal: string) =
        Caller(1uy, name, revision, principal, "")

    member _.IsNode = kind = 2uy
    member _.IsNobody = kind = 0uy
    /// Empty unless the caller is a user.
    member _.Name = name
    member _.Revision = revision
    /// For the record of a revision; it does not affect permissions. Empty if there is none.
    member _.Principal = principal
    /// Why the caller makes this change; empty if it gave no reason.
    member _.Comment = comment

    member _.WithComment(text: string) =
        Caller(kind, name, revision, principal, text)
