// Builds the nodes of a `SortedTree` from items in ascending order, without comparing them.
namespace Kv.Core

open System.Collections.Generic

[<Sealed>]
type internal TreeBuilder<'Probe, 'Key, 'Item, 'Order
    when 'Order: struct and 'Order :> ITreeOrder<'Probe, 'Key, 'Item>>() =
    let items = Array.zeroCreate<'Item> TreeNode.WidthMax
    let leaves = List<TreeNode<'Key, 'Item>>()
    let firstKeys = List<'Key>()
    let mutable count = 0

    let closeLeaf () =
        leaves.Add(TreeEdit<'Probe, 'Key, 'Item, 'Order>.LeafOf(null, items, 0, count))
        firstKeys.Add(Unchecked.defaultof<'Order>.KeyOf items[0])
        count <- 0

    /// Adds an item, which must sort after all others.
    member _.Add(item: 'Item) : unit =
        if count = items.Length then
            closeLeaf ()

        items[count] <- item
        count <- count + 1

    member private _.Close() : List<TreeNode<'Key, 'Item>> * List<'Key> =
        if count > 0 then
            closeLeaf ()

        leaves, firstKeys

    /// Adds the items of another builder, which must sort after all others. Do not use that afterwards.
    member this.Append(other: TreeBuilder<'Probe, 'Key, 'Item, 'Order>) : unit =
        let (leaves, keys), (moreLeaves, moreKeys) = this.Close(), other.Close()
        leaves.AddRange moreLeaves
        keys.AddRange moreKeys

    /// Returns the root; null without items. Do not use the builder afterwards.
    member this.Finish() : TreeNode<'Key, 'Item> =
        let leaves, firstKeys = this.Close()
        let mutable nodes = leaves.ToArray()
        let mutable keys = firstKeys.ToArray()

        while nodes.Length > 1 do
            let parts = (nodes.Length + TreeNode.WidthMax - 1) / TreeNode.WidthMax
            let above = Array.zeroCreate<TreeNode<'Key, 'Item>> parts
            let aboveKeys = Array.zeroCreate<'Key> parts

            for i in 0 .. parts - 1 do
                let start = i * TreeNode.WidthMax
                let width = min TreeNode.WidthMax (nodes.Length - start)
                above[i] <- TreeNode.branchOf null keys nodes start width
                aboveKeys[i] <- keys[start]

            nodes <- above
            keys <- aboveKeys

        if nodes.Length = 0 then null else nodes[0]
