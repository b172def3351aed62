// Writes many items to a `SortedTree` in key order. Unlike single edits, this visits a node once for all of its
// changes, and creates it in its final size. That leaves hardly any garbage between the new nodes, so the
// collector need not move them.
namespace Kv.Core

open System
open System.Collections.Generic

/// Provides the items to store, by their position in ascending key order.
type internal ITreeChanges<'Probe, 'Item> =
    abstract Count: int
    /// False if all keys differ. The new items are then not read, which saves a cache miss for each.
    abstract MayRepeat: bool
    /// Called once for each position, in order.
    abstract Probe: position: int -> 'Probe
    /// Creates the item for a key that does not exist yet.
    abstract Insert: position: int -> 'Item
    /// Returns the item that replaces `existing`, with the same key.
    abstract Replace: position: int * existing: 'Item -> 'Item

/// An item or a child, and where it goes in its node.
[<Struct; NoEquality; NoComparison>]
type private Placed<'T> = { At: int; Value: 'T }

[<Sealed>]
type internal TreeMerge<'Probe, 'Key, 'Item, 'Order
    when 'Order: struct and 'Order :> ITreeOrder<'Probe, 'Key, 'Item>>
    (token: EditToken, changes: ITreeChanges<'Probe, 'Item>) =

    /// Changes per descent from the root. This limits the buffers if all changes go to one leaf.
    [<Literal>]
    let RoundSize = 512

    // The changes of the current leaf, placed by `TreeSearch.FindInLeaf`.
    let items = List<Placed<'Item>>()
    // Nodes that were split off and have no parent yet. Those of lower levels come last.
    let siblings = List<Placed<TreeNode<'Key, 'Item>>>()
    let overfull = TreeLeaf<'Key, 'Item>(token, Array.Empty(), 0, 0)
    let mutable probe = Unchecked.defaultof<'Probe>
    let mutable next = -1
    let mutable roundEnd = 0

    let advance () =
        next <- next + 1

        if next < changes.Count then
            probe <- changes.Probe next

    /// True if the next change belongs to the node that ends before `bound`. The right edge has no bound.
    let continues (bound: 'Key) (isEdge: bool) =
        next < roundEnd
        && (isEdge || Unchecked.defaultof<'Order>.Compare(probe, bound) < 0)

    /// The width of the next part of an overfull node. Appending fills the parts, so that trees that grow in
    /// order have full nodes.
    let partWidth (left: int) (isAppended: bool) =
        if isAppended then
            min left TreeNode.WidthMax
        else
            left / ((left + TreeNode.WidthMax - 1) / TreeNode.WidthMax)

    /// Adds the next change to `items`, and returns the weight that it adds.
    let take (leaf: TreeLeaf<'Key, 'Item>) (isEdge: bool) : int =
        let at = TreeEdit<'Probe, 'Key, 'Item, 'Order>.PlaceInLeaf(leaf, probe, isEdge)
        let last = items.Count - 1

        let isRepeated =
            last >= 0
            && items[last].At = at
            && changes.MayRepeat
            && Unchecked.defaultof<'Order>.CompareItem(probe, items[last].Value) = 0

        let mutable removed = 0

        let item =
            if isRepeated || at >= 0 then
                let existing = if isRepeated then items[last].Value else leaf.Items[at]
                removed <- Unchecked.defaultof<'Order>.Weight existing
                changes.Replace(next, existing)
            else
                changes.Insert next

        if isRepeated then
            items.RemoveAt last

        items.Add { At = at; Value = item }
        advance ()
        Unchecked.defaultof<'Order>.Weight item - removed

    /// Writes `items` to an array that starts with the `length` items of their leaf, and has room for `added` more.
    let spread (target: 'Item[]) (length: int) (added: int) =
        let mutable stop = length
        let mutable shift = added

        for i in items.Count - 1 .. -1 .. 0 do
            let item = items[i]

            if item.At >= 0 then
                target[item.At] <- item.Value
            else
                let at = ~~~item.At

                if at < stop then
                    Array.Copy(target, at, target, at + shift, stop - at)

                shift <- shift - 1
                target[at + shift] <- item.Value
                stop <- at

    let splitLeaf (isAppended: bool) (place: int) : TreeNode<'Key, 'Item> =
        let partFrom start =
            let width = partWidth (overfull.Length - start) isAppended
            TreeEdit<'Probe, 'Key, 'Item, 'Order>.PartOf(token, overfull, start, width, 0)

        let first = partFrom 0
        let mutable start = first.Length

        while start < overfull.Length do
            let part = partFrom start
            siblings.Add { At = place + 1; Value = part }
            start <- start + part.Length

        first

    let mergeLeaf (leaf: TreeLeaf<'Key, 'Item>) (place: int) (bound: 'Key) (isEdge: bool) =
        items.Clear()
        let mutable weight = leaf.Weight + take leaf isEdge

        while continues bound isEdge do
            weight <- weight + take leaf isEdge

        let mutable added = 0

        for i in 0 .. items.Count - 1 do
            if items[i].At < 0 then
                added <- added + 1

        let length = leaf.Length + added

        let target =
            if length <= TreeNode.WidthMax then
                TreeNode.ownLeaf leaf token added
            else
                if overfull.Items.Length < length then
                    overfull.Items <- Array.zeroCreate (length + TreeNode.WidthMax)

                Array.Copy(leaf.Items, overfull.Items, leaf.Length)
                overfull

        spread target.Items leaf.Length added
        target.Length <- length
        target.Weight <- weight

        if length <= TreeNode.WidthMax then
            target :> TreeNode<'Key, 'Item>
        else
            splitLeaf (isEdge && items[0].At = ~~~leaf.Length) place

    /// Moves the siblings from `first` on into a branch of this token, and splits it if they do not fit.
    let adopt (branch: TreeBranch<'Key, 'Item>) (first: int) (place: int) (isEdge: bool) =
        let length = branch.Length + siblings.Count - first
        let isAppended = isEdge && siblings[first].At = branch.Length
        let keys = Array.zeroCreate<'Key> length
        let children = Array.zeroCreate<TreeNode<'Key, 'Item>> length
        let mutable copied = 0

        for i in first .. siblings.Count do
            let stop = if i < siblings.Count then siblings[i].At else branch.Length
            let shift = i - first
            Array.Copy(branch.Keys, copied, keys, copied + shift, stop - copied)
            Array.Copy(branch.Children, copied, children, copied + shift, stop - copied)
            copied <- stop

            if i < siblings.Count then
                let child = siblings[i].Value
                keys[stop + shift] <- TreeEdit<'Probe, 'Key, 'Item, 'Order>.FirstKey child
                children[stop + shift] <- child
                branch.Weight <- branch.Weight + child.Weight

        siblings.RemoveRange(first, siblings.Count - first)

        if length <= TreeNode.WidthMax then
            branch.Keys <- keys
            branch.Children <- children
            branch.Length <- length
            branch
        else
            let left = TreeNode.branchOf token keys children 0 (partWidth length isAppended)
            let mutable start = left.Length

            while start < length do
                let width = partWidth (length - start) isAppended
                let part = TreeNode.branchOf token keys children start width
                siblings.Add { At = place + 1; Value = part }
                start <- start + width

            left

    /// Applies the changes that belong to the child at `place` of a branch, at least one. Returns the new child, and
    /// adds what was split off to `siblings`.
    member private this.Merge
        (node: TreeNode<'Key, 'Item>, place: int, bound: 'Key, isEdge: bool)
        : TreeNode<'Key, 'Item> =
        match node with
        | :? TreeLeaf<'Key, 'Item> as leaf -> mergeLeaf leaf place bound isEdge
        | _ ->
            let branch = TreeNode.ownBranch (node :?> TreeBranch<'Key, 'Item>) token 0
            let first = siblings.Count

            while continues bound isEdge do
                let at = TreeEdit<'Probe, 'Key, 'Item, 'Order>.PlaceInBranch(branch, probe, isEdge)
                let weight = branch.Children[at].Weight

                let child =
                    if at + 1 < branch.Length then
                        this.Merge(branch.Children[at], at, branch.Keys[at + 1], false)
                    else
                        this.Merge(branch.Children[at], at, bound, isEdge)

                branch.Children[at] <- child
                branch.Weight <- branch.Weight + child.Weight - weight

            if siblings.Count = first then
                branch
            else
                adopt branch first place isEdge

    /// Applies all changes and returns the new root. Call it only once.
    member this.Into(start: TreeNode<'Key, 'Item>) : TreeNode<'Key, 'Item> =
        let mutable root = start
        advance ()

        if isNull root && changes.Count > 0 then
            root <-
                TreeEdit<'Probe, 'Key, 'Item, 'Order>.LeafOf(token, [| changes.Insert 0 |], 0, 1)

            advance ()

        while next < changes.Count do
            roundEnd <- min changes.Count (next + RoundSize)
            root <- this.Merge(root, 0, Unchecked.defaultof<'Key>, true)

            while siblings.Count > 0 do
                let key = TreeEdit<'Probe, 'Key, 'Item, 'Order>.FirstKey root
                root <- adopt (TreeNode.branchOf token [| key |] [| root |] 0 1) 0 0 true

        root
