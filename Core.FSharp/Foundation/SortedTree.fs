// The public operations of the tree: search, edits, bulk construction and consistency checks.
namespace Kv.Core

open System

/// Stores an item, replacing any existing one.
[<Struct; NoEquality; NoComparison>]
type private PutEdit<'Item>(item: 'Item) =
    interface ITreeEdit<'Item> with
        member _.Insert() = item
        member _.Replace _ = item

/// Copies the items of a scan.
[<Struct; NoEquality; NoComparison>]
type private ItemCollector<'Item> =
    val Into: 'Item[]
    val mutable Length: int
    new(into) = { Into = into; Length = 0 }

    interface ITreeVisitor<'Item> with
        member this.Visit item =
            this.Into[this.Length] <- item
            this.Length <- this.Length + 1
            true

[<Struct; NoEquality; NoComparison>]
type internal SortedTree<'Probe, 'Key, 'Item, 'Order
    when 'Order: struct and 'Order :> ITreeOrder<'Probe, 'Key, 'Item>> =
    val private root: TreeNode<'Key, 'Item>

    private new(root) = { root = root }

    static member Empty: SortedTree<'Probe, 'Key, 'Item, 'Order> =
        SortedTree<'Probe, 'Key, 'Item, 'Order>(null)

    member this.IsEmpty = isNull this.root

    member this.Weight = if isNull this.root then 0 else this.root.Weight

    member this.TryFind(probe: 'Probe, item: byref<'Item>) : bool =
        TreeSearch<'Probe, 'Key, 'Item, 'Order>.TryFind(this.root, probe, &item)

    member this.TryFloor(probe: 'Probe, item: byref<'Item>) : bool =
        not (isNull this.root)
        && TreeSearch<'Probe, 'Key, 'Item, 'Order>.TryFloor(this.root, probe, &item)

    member this.TryCeiling(probe: 'Probe, item: byref<'Item>) : bool =
        not (isNull this.root)
        && TreeSearch<'Probe, 'Key, 'Item, 'Order>.TryCeiling(this.root, probe, &item)

    member this.TryLast(item: byref<'Item>) : bool =
        let mutable node = this.root

        while not (isNull node) do
            match node with
            | :? TreeLeaf<'Key, 'Item> as leaf ->
                item <- leaf.Items[leaf.Length - 1]
                node <- null
            | _ ->
                let branch = node :?> TreeBranch<'Key, 'Item>
                node <- branch.Children[branch.Length - 1]

        not (isNull this.root)

    member this.TryAt(weight: int, item: byref<'Item>) : bool =
        weight < this.Weight
        && TreeSearch<'Probe, 'Key, 'Item, 'Order>.TryAt(this.root, weight, &item)

    member this.WeightBelow(probe: 'Probe) : int =
        TreeSearch<'Probe, 'Key, 'Item, 'Order>.WeightBelow(this.root, probe)

    member this.ScanAll<'Visitor when 'Visitor: struct and 'Visitor :> ITreeVisitor<'Item>>
        (weightedOnly: bool, visitor: byref<'Visitor>)
        : bool =
        let none = Unchecked.defaultof<'Probe>

        isNull this.root
        || TreeSearch<'Probe, 'Key, 'Item, 'Order>
            .Scan<'Visitor>(this.root, none, false, none, false, false, weightedOnly, &visitor)

    member this.ScanFrom<'Visitor when 'Visitor: struct and 'Visitor :> ITreeVisitor<'Item>>
        (lower: 'Probe, weightedOnly: bool, visitor: byref<'Visitor>)
        : bool =
        isNull this.root
        || TreeSearch<'Probe, 'Key, 'Item, 'Order>
            .Scan<'Visitor>(this.root, lower, true, lower, false, false, weightedOnly, &visitor)

    member this.ScanBetween<'Visitor when 'Visitor: struct and 'Visitor :> ITreeVisitor<'Item>>
        (lower: 'Probe, upper: 'Probe, weightedOnly: bool, visitor: byref<'Visitor>)
        : bool =
        isNull this.root
        || TreeSearch<'Probe, 'Key, 'Item, 'Order>
            .Scan<'Visitor>(this.root, lower, true, upper, true, false, weightedOnly, &visitor)

    member this.ScanBackFrom<'Visitor when 'Visitor: struct and 'Visitor :> ITreeVisitor<'Item>>
        (lower: 'Probe, weightedOnly: bool, visitor: byref<'Visitor>)
        : bool =
        isNull this.root
        || TreeSearch<'Probe, 'Key, 'Item, 'Order>
            .Scan<'Visitor>(this.root, lower, true, lower, false, true, weightedOnly, &visitor)

    member this.ScanBackBetween<'Visitor when 'Visitor: struct and 'Visitor :> ITreeVisitor<'Item>>
        (lower: 'Probe, upper: 'Probe, weightedOnly: bool, visitor: byref<'Visitor>)
        : bool =
        isNull this.root
        || TreeSearch<'Probe, 'Key, 'Item, 'Order>
            .Scan<'Visitor>(this.root, lower, true, upper, true, true, weightedOnly, &visitor)

    member this.ToArray() : 'Item[] =
        let mutable collector = ItemCollector<'Item>(Array.zeroCreate this.Weight)
        this.ScanAll<ItemCollector<'Item>>(false, &collector) |> ignore
        collector.Into

    member this.Update<'Edit when 'Edit: struct and 'Edit :> ITreeEdit<'Item>>
        (token: EditToken, probe: 'Probe, edit: byref<'Edit>)
        : SortedTree<'Probe, 'Key, 'Item, 'Order> =
        SortedTree<'Probe, 'Key, 'Item, 'Order>(
            TreeEdit<'Probe, 'Key, 'Item, 'Order>.Update<'Edit>(this.root, token, probe, &edit)
        )

    member this.Put
        (token: EditToken, probe: 'Probe, item: 'Item)
        : SortedTree<'Probe, 'Key, 'Item, 'Order> =
        let mutable edit = PutEdit<'Item>(item)

        SortedTree<'Probe, 'Key, 'Item, 'Order>(
            TreeEdit<'Probe, 'Key, 'Item, 'Order>
                .Update<PutEdit<'Item>>(this.root, token, probe, &edit)
        )

    member this.Merge
        (token: EditToken, changes: ITreeChanges<'Probe, 'Item>)
        : SortedTree<'Probe, 'Key, 'Item, 'Order> =
        SortedTree<'Probe, 'Key, 'Item, 'Order>(
            TreeMerge<'Probe, 'Key, 'Item, 'Order>(token, changes).Into this.root
        )

    member this.Remove(token: EditToken, probe: 'Probe) : SortedTree<'Probe, 'Key, 'Item, 'Order> =
        let mutable item = Unchecked.defaultof<'Item>

        if TreeSearch<'Probe, 'Key, 'Item, 'Order>.TryFind(this.root, probe, &item) then
            SortedTree<'Probe, 'Key, 'Item, 'Order>(
                TreeRemove<'Probe, 'Key, 'Item, 'Order>.Remove(this.root, token, probe)
            )
        else
            this

    member this.Copy
        (token: EditToken, cursor: CopyCursor, copy: 'Item -> 'Item)
        : SortedTree<'Probe, 'Key, 'Item, 'Order> =
        SortedTree<'Probe, 'Key, 'Item, 'Order>(
            TreeCopy<'Probe, 'Key, 'Item, 'Order>.Continue(this.root, token, cursor, copy)
        )

    static member Build
        (builder: TreeBuilder<'Probe, 'Key, 'Item, 'Order>)
        : SortedTree<'Probe, 'Key, 'Item, 'Order> =
        SortedTree<'Probe, 'Key, 'Item, 'Order>(builder.Finish())

    static member Build(items: 'Item[], count: int) : SortedTree<'Probe, 'Key, 'Item, 'Order> =
        if count = 0 then
            SortedTree<'Probe, 'Key, 'Item, 'Order>(null)
        else
            let builder = TreeBuilder<'Probe, 'Key, 'Item, 'Order>()

            for i in 0 .. count - 1 do
                builder.Add items[i]

            SortedTree<'Probe, 'Key, 'Item, 'Order>(builder.Finish())

    /// Depth of the node's leaves.
    static member private CheckNode(node: TreeNode<'Key, 'Item>) : int =
        check "tree.empty" (node.Length > 0) "an empty node"
        check "tree.width" (node.Length <= TreeNode.WidthMax) "an overfull node"

        match node with
        | :? TreeLeaf<'Key, 'Item> as leaf ->
            let weight =
                TreeSearch<'Probe, 'Key, 'Item, 'Order>.WeightOf(leaf.Items, 0, leaf.Length)

            check "tree.weight" (weight = leaf.Weight) "the weight of a leaf is wrong"
            0
        | _ ->
            let branch = node :?> TreeBranch<'Key, 'Item>

            let weight = TreeNode.weightOf branch.Children 0 branch.Length
            check "tree.weight" (weight = branch.Weight) "the weight of a branch is wrong"
            let depth = SortedTree<'Probe, 'Key, 'Item, 'Order>.CheckNode branch.Children[0]

            for i in 1 .. branch.Length - 1 do
                let other = SortedTree<'Probe, 'Key, 'Item, 'Order>.CheckNode branch.Children[i]
                check "tree.depth" (other = depth) "leaves at different depths"

            depth + 1

    member this.CheckStructure() : unit =
        if not (isNull this.root) then
            SortedTree<'Probe, 'Key, 'Item, 'Order>.CheckNode this.root |> ignore
