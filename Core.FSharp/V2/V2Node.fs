// The immutable files and directories of the v2 tree. A node contains its name but not its path, so a change
// copies one node per level and shares the rest.
namespace Kv.Core.V2

open System
open Kv.Core

/// A file or a directory of the v2 tree.
[<Sealed; AllowNullLiteral>]
type V2Node
    internal
    (
        name: byte[],
        value: ReadOnlyMemory<byte>,
        children: V2ChildTree,
        isDirectory: bool,
        createdIndex: uint64,
        modifiedIndex: uint64,
        expiresNs: int64
    ) =
    member internal _.NameBytes = name
    member internal _.ChildTree = children
    /// The last component of its path; empty for the root.
    member _.Name: ReadOnlyMemory<byte> = ReadOnlyMemory<byte> name
    member _.IsDirectory = isDirectory
    /// Empty for a directory.
    member _.Value = value
    /// Store index of its creation; 0 for the root.
    member _.CreatedIndex = createdIndex
    /// Store index of its last change; 0 for the root.
    member _.ModifiedIndex = modifiedIndex
    /// Expiry time in nanoseconds since 1970; 0 for never.
    member _.ExpiresNs = expiresNs
    /// Hidden nodes are omitted from listings.
    member _.IsHidden = name.Length > 0 && name[0] = byte '_'
    /// Number of direct children, including hidden ones.
    member _.ChildCount: int = children.Weight

    /// The direct children, including hidden ones, sorted by the bytes of their names.
    member _.Children() : V2Node[] = children.ToArray()

    /// The child with this name, or null.
    member internal _.Child(childName: byte[]) : V2Node =
        let mutable child: V2Node = null
        children.TryFind(KeySlice childName, &child) |> ignore
        child

    /// The node at a canonical path relative to this one, or null.
    member this.Descendant(path: byte[]) : V2Node =
        let names = V2Path.Names path
        let mutable node = this
        let mutable depth = 0

        while depth < names.Length && not (isNull node) do
            node <- node.Child names[depth]
            depth <- depth + 1

        node

and [<Struct; NoEquality; NoComparison>] internal V2NameOrder =
    interface ITreeOrder<KeySlice, KeyBytes, V2Node> with
        member _.KeyOf node = KeyBytes node.NameBytes
        member _.Compare(probe, key) = KeyOrder.compare probe key

        member _.CompareItem(probe, node) =
            KeyOrder.compare probe (KeyBytes node.NameBytes)

        member _.Guess(_, _, _) = -1
        member _.Weight _ = 1

and internal V2ChildTree = SortedTree<KeySlice, KeyBytes, V2Node, V2NameOrder>

[<RequireQualifiedAccess>]
module internal V2Node =
    let root =
        V2Node(Array.Empty<byte>(), ReadOnlyMemory.Empty, V2ChildTree.Empty, true, 0UL, 0UL, 0L)

    let file (name: byte[]) (value: ReadOnlyMemory<byte>) (index: uint64) (expiresNs: int64) =
        V2Node(name, value, V2ChildTree.Empty, false, index, index, expiresNs)

    let directory (name: byte[]) (index: uint64) (expiresNs: int64) =
        V2Node(name, ReadOnlyMemory.Empty, V2ChildTree.Empty, true, index, index, expiresNs)

    /// The same directory with other children.
    let withChildren (children: V2ChildTree) (node: V2Node) =
        V2Node(
            node.NameBytes,
            node.Value,
            children,
            true,
            node.CreatedIndex,
            node.ModifiedIndex,
            node.ExpiresNs
        )

    /// The same node with a new value (if it is a file) and a new expiry time.
    let changed (value: ReadOnlyMemory<byte>) (index: uint64) (expiresNs: int64) (node: V2Node) =
        V2Node(
            node.NameBytes,
            value,
            node.ChildTree,
            node.IsDirectory,
            node.CreatedIndex,
            index,
            expiresNs
        )
