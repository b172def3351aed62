// The nodes of `SortedTree` and the operations on a single node. A node may be changed in place only with the
// token it was created with; otherwise it is immutable.
namespace Kv.Core

open System

/// Permits in-place changes to the nodes created with it. Each batch of edits creates a token and drops it at
/// the end; from then on its nodes can no longer change.
[<Sealed; AllowNullLiteral>]
type internal EditToken() = class end

/// The order and weight of the items. Implemented by an empty struct, so that calls are inlined.
type internal ITreeOrder<'Probe, 'Key, 'Item> =
    /// The key for a branch, which may keep it after the item has been removed.
    abstract KeyOf: item: 'Item -> 'Key
    /// Negative if the probe sorts before the key, 0 if they are equal.
    abstract Compare: probe: 'Probe * key: 'Key -> int
    /// Compares the probe with the item's key, without allocating memory.
    abstract CompareItem: probe: 'Probe * item: 'Item -> int
    /// The position of an item that probably has the probe's key, if that is cheaper than a search; otherwise -1.
    abstract Guess: probe: 'Probe * items: 'Item[] * count: int -> int
    /// The item's contribution to the weight of its tree: 0 or 1.
    abstract Weight: item: 'Item -> int

[<AbstractClass; AllowNullLiteral>]
type internal TreeNode<'Key, 'Item> =
    val Owner: EditToken
    /// Number of items in a leaf, or of children in a branch.
    val mutable Length: int
    /// Sum of the weights of all items below.
    val mutable Weight: int

    new(owner, length, weight) =
        {
            Owner = owner
            Length = length
            Weight = weight
        }

[<Sealed; AllowNullLiteral>]
type internal TreeLeaf<'Key, 'Item> =
    inherit TreeNode<'Key, 'Item>
    val mutable Items: 'Item[]

    new(owner, items, length, weight) =
        {
            inherit TreeNode<'Key, 'Item>(owner, length, weight)
            Items = items
        }

/// `Keys[i]` is a lower bound of child i and above everything in child i - 1; `Keys[0]` is unused. The array
/// itself never changes: a put that only replaces a child shares it with the previous version of the branch,
/// which saves nearly a quarter of the copying.
[<Sealed; AllowNullLiteral>]
type internal TreeBranch<'Key, 'Item> =
    inherit TreeNode<'Key, 'Item>
    val mutable Keys: 'Key[]
    val mutable Children: TreeNode<'Key, 'Item>[]

    new(owner, keys, children, length, weight) =
        {
            inherit TreeNode<'Key, 'Item>(owner, length, weight)
            Keys = keys
            Children = children
        }

[<RequireQualifiedAccess>]
module internal TreeNode =
    [<Literal>]
    let WidthBits = 5

    /// Maximum number of items in a leaf, or of children in a branch.
    [<Literal>]
    let WidthMax = 1 <<< WidthBits

    /// A node with less content is merged with a neighbour, or takes some of its content.
    [<Literal>]
    let WidthMin = 10

    /// Arrays that grow within a batch do so in steps of this size, so that a half-full node does not need a
    /// full array.
    [<Literal>]
    let private WidthStep = 8

    let private capacity (length: int) =
        min WidthMax ((length + WidthStep - 1) / WidthStep * WidthStep)

    let private resized (source: 'T[]) (length: int) (size: int) : 'T[] =
        let target = Array.zeroCreate<'T> size
        Array.Copy(source, target, length)
        target

    /// Like `Array.sub`, which copies short arrays item by item.
    let slice (source: 'T[]) (start: int) (count: int) : 'T[] =
        let target = Array.zeroCreate<'T> count
        Array.Copy(source, start, target, 0, count)
        target

    let inline isOwned (node: TreeNode<'Key, 'Item>) (token: EditToken) =
        not (isNull token) && Object.ReferenceEquals(node.Owner, token)

    /// The leaf itself if the token permits changing it, otherwise a copy; with room for `more` items.
    let ownLeaf (leaf: TreeLeaf<'Key, 'Item>) (token: EditToken) (more: int) =
        let needed = leaf.Length + more

        if isOwned leaf token then
            if leaf.Items.Length < needed then
                leaf.Items <- resized leaf.Items leaf.Length (capacity needed)

            leaf
        else
            TreeLeaf(token, resized leaf.Items leaf.Length needed, leaf.Length, leaf.Weight)

    /// The branch itself if the token permits changing it, otherwise a copy; with room for `more` children.
    let ownBranch (branch: TreeBranch<'Key, 'Item>) (token: EditToken) (more: int) =
        let needed = branch.Length + more

        if isOwned branch token then
            if branch.Children.Length < needed then
                branch.Children <- resized branch.Children branch.Length (capacity needed)

            branch
        else
            TreeBranch(
                token,
                branch.Keys,
                resized branch.Children branch.Length needed,
                branch.Length,
                branch.Weight
            )

    /// Inserts a value at `at`. The array must have a free slot.
    let insertAt (array: 'T[]) (length: int) (at: int) (value: 'T) =
        Array.Copy(array, at, array, at + 1, length - at)
        array[at] <- value

    /// Removes the value at `at`, and clears the slot that becomes free.
    let removeAt (array: 'T[]) (length: int) (at: int) =
        Array.Copy(array, at + 1, array, at, length - at - 1)
        array[length - 1] <- Unchecked.defaultof<'T>

    let private joined (left: 'T[]) (leftLength: int) (right: 'T[]) (rightLength: int) : 'T[] =
        let all = Array.zeroCreate<'T>(leftLength + rightLength)
        Array.Copy(left, all, leftLength)
        Array.Copy(right, 0, all, leftLength, rightLength)
        all

    let joinedItems (left: TreeLeaf<'Key, 'Item>) (right: TreeLeaf<'Key, 'Item>) =
        joined left.Items left.Length right.Items right.Length

    let joinedChildren (left: TreeBranch<'Key, 'Item>) (right: TreeBranch<'Key, 'Item>) =
        joined left.Children left.Length right.Children right.Length

    /// `separator` replaces the unused first key of the right node.
    let joinedKeys
        (left: TreeBranch<'Key, 'Item>)
        (separator: 'Key)
        (right: TreeBranch<'Key, 'Item>)
        =
        let all = joined left.Keys left.Length right.Keys right.Length
        all[left.Length] <- separator
        all

    let weightOf (children: TreeNode<'Key, 'Item>[]) (start: int) (count: int) =
        let mutable weight = 0

        for i in start .. start + count - 1 do
            weight <- weight + children[i].Weight

        weight

    /// A branch over part of these children, in new arrays.
    let branchOf
        (token: EditToken)
        (keys: 'Key[])
        (children: TreeNode<'Key, 'Item>[])
        (start: int)
        (count: int)
        =
        TreeBranch(
            token,
            slice keys start count,
            slice children start count,
            count,
            weightOf children start count
        )
