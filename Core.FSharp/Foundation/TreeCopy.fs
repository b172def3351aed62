// Replaces the nodes of a `SortedTree` by copies, one twig at a time. A twig is a branch whose children are
// leaves. Copies have no owner, like those of `TreeBuilder`, so a twig with an owner has changed since.
namespace Kv.Core

/// How far the copying of a tree has come.
[<Sealed>]
type internal CopyCursor() =
    /// The path to the next twig: one digit of `TreeNode.WidthBits` per branch above it. After nodes were
    /// split or merged, it leads to a twig nearby, so one round may miss some.
    member val Path = 0L with get, set

    /// The number of items that may still be copied; negative after a twig that had more.
    member val Credit = 0L with get, set

[<AbstractClass; Sealed>]
type internal TreeCopy<'Probe, 'Key, 'Item, 'Order
    when 'Order: struct and 'Order :> ITreeOrder<'Probe, 'Key, 'Item>> =

    /// Creates the keys first, because they outlive the leaves.
    static member private Twig
        (twig: TreeBranch<'Key, 'Item>, cursor: CopyCursor, copy: 'Item -> 'Item)
        : TreeNode<'Key, 'Item> =
        let leaves =
            Array.init twig.Length (fun i -> twig.Children[i] :?> TreeLeaf<'Key, 'Item>)

        let keys =
            leaves
            |> Array.map (fun leaf -> Unchecked.defaultof<'Order>.KeyOf leaf.Items[0])

        let copyLeaf (leaf: TreeLeaf<'Key, 'Item>) : TreeNode<'Key, 'Item> =
            let items = Array.zeroCreate<'Item> leaf.Length
            cursor.Credit <- cursor.Credit - int64 leaf.Length

            for i in 0 .. items.Length - 1 do
                items[i] <- copy leaf.Items[i]

            TreeLeaf(null, items, leaf.Length, leaf.Weight)

        TreeBranch(null, keys, Array.map copyLeaf leaves, twig.Length, twig.Weight)

    /// Advances the cursor past one twig, and copies that if it has changed. `levels`: the number of branches
    /// from this one down to the twig, without the twig.
    static member private Step
        (
            branch: TreeBranch<'Key, 'Item>,
            levels: int,
            token: EditToken,
            cursor: CopyCursor,
            copy: 'Item -> 'Item
        ) : TreeNode<'Key, 'Item> =
        let shift = levels * TreeNode.WidthBits

        let at =
            int (((cursor.Path <<< TreeNode.WidthBits) >>> shift) % int64 TreeNode.WidthMax)

        if isNull branch.Owner || at >= branch.Length then
            cursor.Path <- ((cursor.Path >>> shift) + 1L) <<< shift
            branch
        elif levels = 0 then
            cursor.Path <- cursor.Path + 1L
            TreeCopy<'Probe, 'Key, 'Item, 'Order>.Twig(branch, cursor, copy)
        else
            let child = branch.Children[at] :?> TreeBranch<'Key, 'Item>

            let next =
                TreeCopy<'Probe, 'Key, 'Item, 'Order>.Step(child, levels - 1, token, cursor, copy)

            if obj.ReferenceEquals(next, child) then
                branch
            else
                let target = TreeNode.ownBranch branch token 0
                target.Children[at] <- next
                target

    static member private Height(node: TreeNode<'Key, 'Item>) : int =
        match node with
        | :? TreeBranch<'Key, 'Item> as branch ->
            1 + TreeCopy<'Probe, 'Key, 'Item, 'Order>.Height branch.Children[0]
        | _ -> 0

    /// Copies twigs until the cursor's credit is used up, and returns the new root. After the last twig, it
    /// continues with the first.
    static member Continue
        (root: TreeNode<'Key, 'Item>, token: EditToken, cursor: CopyCursor, copy: 'Item -> 'Item)
        : TreeNode<'Key, 'Item> =
        let levels = TreeCopy<'Probe, 'Key, 'Item, 'Order>.Height root - 1
        let mutable node = root

        while cursor.Credit > 0L do
            // Looking at a twig costs about as much as copying a leaf.
            cursor.Credit <- cursor.Credit - int64 TreeNode.WidthMax

            if levels >= 0 then
                let branch = node :?> TreeBranch<'Key, 'Item>
                cursor.Path <- cursor.Path % (1L <<< (levels * TreeNode.WidthBits))

                node <-
                    TreeCopy<'Probe, 'Key, 'Item, 'Order>.Step(branch, levels, token, cursor, copy)

        node
