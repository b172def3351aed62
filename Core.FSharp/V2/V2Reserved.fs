// Internal data that members store in the v2 tree next to the clients' keys, as etcd does: users, roles and
// cluster metadata. Clients can neither read nor watch it.
namespace Kv.Core.V2

open System
open System.Globalization
open System.Text

/// The reserved directories of the v2 tree. Their names contain the byte 0xFF, which cannot occur in text,
/// and start with an underscore, which hides them from listings and watches of their parents.
[<AbstractClass; Sealed>]
type V2Reserved private () =
    static let directory (name: string) =
        Array.append [| byte '/'; byte '_'; 0xFFuy |] (Encoding.ASCII.GetBytes name)

    static let cluster = directory "cluster"
    static let security = directory "security"

    static let isIn (path: ReadOnlySpan<byte>) (directory: byte[]) =
        path.StartsWith(ReadOnlySpan<byte> directory)
        && (path.Length = directory.Length || path[directory.Length] = byte '/')

    static member Security = security

    /// True if a path is in a reserved directory. To clients, such a path does not exist.
    static member Contains(path: ReadOnlySpan<byte>) : bool =
        isIn path security || isIn path cluster

    /// A write whose only purpose is its event, which pushes the oldest event out of the history.
    static member Filler(nowNs: int64) : V2Request =
        V2Request(V2Operation.Set, ReadOnlyMemory<byte>(Array.append cluster "/filler"B), nowNs)

    /// The first writes to an empty tree. etcd stores its members and version there before any client writes,
    /// so the first write of a client has index 4 with one member, and 8 with three. Clients rely on this
    /// when they wait for an index from 2 on. These are ordinary writes, so members of every release that
    /// apply them have the same tree.
    static member FirstWrites(members: uint64[], nowNs: int64) : V2Request[] =
        let write operation (name: string) =
            V2Request(
                operation,
                ReadOnlyMemory<byte>(Array.append cluster (Encoding.ASCII.GetBytes name)),
                nowNs
            )

        let ofMembers operation (name: string) =
            members
            |> Array.map (fun id ->
                let id = id.ToString("x", CultureInfo.InvariantCulture)
                write operation $"/members/{id}/{name}")

        Array.concat [
            ofMembers V2Operation.Create "raftAttributes"
            ofMembers V2Operation.Set "attributes"
            [| write V2Operation.Set "/version" |]
        ]
