// Reads a `SortedTree`: find, floor, ceiling, weight below a key, and scans in both directions. Nothing here
// allocates memory or changes a node.
namespace Kv.Core

/// Processes the items of a scan. It is a struct that keeps its own results.
type internal ITreeVisitor<'Item> =
    /// Returns false to stop the scan.
    abstract Visit: item: 'Item -> bool

[<AbstractClass; Sealed>]
type internal TreeSearch<'Probe, 'Key, 'Item, 'Order
    when 'Order: struct and 'Order :> ITreeOrder<'Probe, 'Key, 'Item>> =

    static member WeightOf(items: 'Item[], start: int, count: int) : int =
        let mutable weight = 0

        for i in start .. start + count - 1 do
            weight <- weight + Unchecked.defaultof<'Order>.Weight(items[i])

        weight

    /// Position of the probe's item in the leaf, or the complement of its insertion point.
    static member FindInLeaf(leaf: TreeLeaf<'Key, 'Item>, probe: 'Probe) : int =
        let items = leaf.Items
        let mutable low = 0
        let mutable high = leaf.Length - 1
        let mutable found = -1
        let guess = Unchecked.defaultof<'Order>.Guess(probe, items, leaf.Length)
        let mutable middle = if guess >= 0 then guess else high >>> 1

        while low <= high do
            let order = Unchecked.defaultof<'Order>.CompareItem(probe, items[middle])

            if order = 0 then
                found <- middle
                high <- low - 1
            elif order < 0 then
                high <- middle - 1
            else
                low <- middle + 1

            middle <- (low + high) >>> 1

        if found >= 0 then found else ~~~low

    /// Position of the first item in the leaf that is not before the probe.
    static member CeilingInLeaf(leaf: TreeLeaf<'Key, 'Item>, probe: 'Probe) : int =
        let at = TreeSearch<'Probe, 'Key, 'Item, 'Order>.FindInLeaf(leaf, probe)
        if at >= 0 then at else ~~~at

    /// Position of the child whose key range contains the probe.
    static member ChildOf(branch: TreeBranch<'Key, 'Item>, probe: 'Probe) : int =
        let keys = branch.Keys
        let mutable low = 1
        let mutable high = branch.Length - 1

        while low <= high do
            let middle = (low + high) >>> 1

            if Unchecked.defaultof<'Order>.Compare(probe, keys[middle]) >= 0 then
                low <- middle + 1
            else
                high <- middle - 1

        high

    static member TryFind(root: TreeNode<'Key, 'Item>, probe: 'Probe, item: byref<'Item>) : bool =
        let mutable node = root
        let mutable found = false

        while not (isNull node) do
            match node with
            | :? TreeLeaf<'Key, 'Item> as leaf ->
                let at = TreeSearch<'Probe, 'Key, 'Item, 'Order>.FindInLeaf(leaf, probe)

                if at >= 0 then
                    item <- leaf.Items[at]
                    found <- true

                node <- null
            | _ ->
                let branch = node :?> TreeBranch<'Key, 'Item>

                node <-
                    branch.Children[TreeSearch<'Probe, 'Key, 'Item, 'Order>.ChildOf(branch, probe)]

        found

    /// The last item not after the probe.
    static member TryFloor(node: TreeNode<'Key, 'Item>, probe: 'Probe, item: byref<'Item>) : bool =
        match node with
        | :? TreeLeaf<'Key, 'Item> as leaf ->
            let at = TreeSearch<'Probe, 'Key, 'Item, 'Order>.FindInLeaf(leaf, probe)
            let at = if at >= 0 then at else ~~~at - 1

            if at >= 0 then
                item <- leaf.Items[at]

            at >= 0
        | _ ->
            let branch = node :?> TreeBranch<'Key, 'Item>
            let mutable at = TreeSearch<'Probe, 'Key, 'Item, 'Order>.ChildOf(branch, probe)
            let mutable found = false

            // One step to the left is enough: no node except an empty root is empty.
            while not found && at >= 0 do
                found <-
                    TreeSearch<'Probe, 'Key, 'Item, 'Order>
                        .TryFloor(branch.Children[at], probe, &item)

                at <- at - 1

            found

    /// The first item not before the probe.
    static member TryCeiling
        (node: TreeNode<'Key, 'Item>, probe: 'Probe, item: byref<'Item>)
        : bool =
        match node with
        | :? TreeLeaf<'Key, 'Item> as leaf ->
            let at = TreeSearch<'Probe, 'Key, 'Item, 'Order>.CeilingInLeaf(leaf, probe)

            if at < leaf.Length then
                item <- leaf.Items[at]

            at < leaf.Length
        | _ ->
            let branch = node :?> TreeBranch<'Key, 'Item>
            let mutable at = TreeSearch<'Probe, 'Key, 'Item, 'Order>.ChildOf(branch, probe)
            let mutable found = false

            while not found && at < branch.Length do
                found <-
                    TreeSearch<'Probe, 'Key, 'Item, 'Order>
                        .TryCeiling(branch.Children[at], probe, &item)

                at <- at + 1

            found

    /// Weight of the items before the probe.
    static member WeightBelow(root: TreeNode<'Key, 'Item>, probe: 'Probe) : int =
        let mutable node = root
        let mutable weight = 0

        while not (isNull node) do
            match node with
            | :? TreeLeaf<'Key, 'Item> as leaf ->
                let stop = TreeSearch<'Probe, 'Key, 'Item, 'Order>.CeilingInLeaf(leaf, probe)

                let below =
                    // Add up the weights only if the items differ in weight.
                    if leaf.Weight = leaf.Length then
                        stop
                    else
                        TreeSearch<'Probe, 'Key, 'Item, 'Order>.WeightOf(leaf.Items, 0, stop)

                weight <- weight + below
                node <- null
            | _ ->
                let branch = node :?> TreeBranch<'Key, 'Item>
                let at = TreeSearch<'Probe, 'Key, 'Item, 'Order>.ChildOf(branch, probe)
                weight <- weight + TreeNode.weightOf branch.Children 0 at
                node <- branch.Children[at]

        weight

    /// The first item whose cumulative weight is above `weight`; there must be one.
    static member TryAt(root: TreeNode<'Key, 'Item>, weight: int, item: byref<'Item>) : bool =
        let mutable node = root
        let mutable left = weight
        let mutable found = false

        while not found do
            match node with
            | :? TreeLeaf<'Key, 'Item> as leaf ->
                let mutable at = 0

                while left >= Unchecked.defaultof<'Order>.Weight(leaf.Items[at]) do
                    left <- left - Unchecked.defaultof<'Order>.Weight(leaf.Items[at])
                    at <- at + 1

                item <- leaf.Items[at]
                found <- true
            | _ ->
                let branch = node :?> TreeBranch<'Key, 'Item>
                let mutable at = 0

                while left >= branch.Children[at].Weight do
                    left <- left - branch.Children[at].Weight
                    at <- at + 1

                node <- branch.Children[at]

        found

    /// Visits the items from `lower` to before `upper` (if these bounds apply), in ascending or descending
    /// order; optionally skips subtrees of weight 0. Returns false if the visitor stopped the scan.
    static member Scan<'Visitor when 'Visitor: struct and 'Visitor :> ITreeVisitor<'Item>>
        (
            node: TreeNode<'Key, 'Item>,
            lower: 'Probe,
            hasLower: bool,
            upper: 'Probe,
            hasUpper: bool,
            isBackward: bool,
            weightedOnly: bool,
            visitor: byref<'Visitor>
        ) : bool =
        let step = if isBackward then -1 else 1
        let mutable goOn = true

        match node with
        | :? TreeLeaf<'Key, 'Item> as leaf ->
            let first =
                if hasLower then
                    TreeSearch<'Probe, 'Key, 'Item, 'Order>.CeilingInLeaf(leaf, lower)
                else
                    0

            let stop =
                if hasUpper then
                    TreeSearch<'Probe, 'Key, 'Item, 'Order>.CeilingInLeaf(leaf, upper)
                else
                    leaf.Length

            let mutable at = if isBackward then stop - 1 else first
            let mutable left = stop - first

            while goOn && left > 0 do
                goOn <- visitor.Visit(leaf.Items[at])
                at <- at + step
                left <- left - 1
        | _ ->
            let branch = node :?> TreeBranch<'Key, 'Item>

            let first =
                if hasLower then
                    TreeSearch<'Probe, 'Key, 'Item, 'Order>.ChildOf(branch, lower)
                else
                    0

            let last =
                if hasUpper then
                    TreeSearch<'Probe, 'Key, 'Item, 'Order>.ChildOf(branch, upper)
                else
                    branch.Length - 1

            let mutable at = if isBackward then last else first

            while goOn && first <= at && at <= last do
                let child = branch.Children[at]

                if child.Weight > 0 || not weightedOnly then
                    goOn <-
                        TreeSearch<'Probe, 'Key, 'Item, 'Order>
                            .Scan<'Visitor>(
                                child,
                                lower,
                                (hasLower && at = first),
                                upper,
                                (hasUpper && at = last),
                                isBackward,
                                weightedOnly,
                                &visitor
                            )

                at <- at + step

        goOn
