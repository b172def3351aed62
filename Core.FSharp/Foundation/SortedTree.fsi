// The persistent sorted tree that the whole store is built on. It has wide nodes, edits nodes in place within
// a batch and shares structure between versions. Independent of keys, rows and revisions.
namespace Kv.Core

/// An immutable sorted set of items, each of which contains its key. Without a token, an edit returns a new
/// tree and leaves this one unchanged. With a token, an edit changes nodes created under the same token in
/// place: use only its result, not the tree it was called on. Trees that existed before the token remain
/// valid. Dropping the token freezes the result.
[<Struct; NoEquality; NoComparison>]
type internal SortedTree<'Probe, 'Key, 'Item, 'Order
    when 'Order: struct and 'Order :> ITreeOrder<'Probe, 'Key, 'Item>> =

    val private root: TreeNode<'Key, 'Item>

    static member Empty: SortedTree<'Probe, 'Key, 'Item, 'Order>

    member IsEmpty: bool

    /// Sum of the weights of all items.
    member Weight: int

    member TryFind: probe: 'Probe * item: byref<'Item> -> bool

    /// The last item not after the probe.
    member TryFloor: probe: 'Probe * item: byref<'Item> -> bool

    /// The first item not before the probe.
    member TryCeiling: probe: 'Probe * item: byref<'Item> -> bool

    member TryLast: item: byref<'Item> -> bool

    /// The first item whose cumulative weight is above `weight`. If all items weigh 1, this is the item with
    /// that zero-based position.
    member TryAt: weight: int * item: byref<'Item> -> bool

    /// Weight of the items before the probe, in logarithmic time.
    member WeightBelow: probe: 'Probe -> int

    /// Visits all items in order. With `weightedOnly` (here and below), skips subtrees of weight 0, but not
    /// single items. Returns false if the visitor stopped the scan.
    member ScanAll<'Visitor when 'Visitor: struct and 'Visitor :> ITreeVisitor<'Item>> :
        weightedOnly: bool * visitor: byref<'Visitor> -> bool

    /// Visits the items not before `lower` in order. Returns false if the visitor stopped the scan.
    member ScanFrom<'Visitor when 'Visitor: struct and 'Visitor :> ITreeVisitor<'Item>> :
        lower: 'Probe * weightedOnly: bool * visitor: byref<'Visitor> -> bool

    /// Visits the items in [lower, upper) in order. Returns false if the visitor stopped the scan.
    member ScanBetween<'Visitor when 'Visitor: struct and 'Visitor :> ITreeVisitor<'Item>> :
        lower: 'Probe * upper: 'Probe * weightedOnly: bool * visitor: byref<'Visitor> -> bool

    /// Like `ScanFrom`, from the last item to the first.
    member ScanBackFrom<'Visitor when 'Visitor: struct and 'Visitor :> ITreeVisitor<'Item>> :
        lower: 'Probe * weightedOnly: bool * visitor: byref<'Visitor> -> bool

    /// Like `ScanBetween`, from the last item to the first.
    member ScanBackBetween<'Visitor when 'Visitor: struct and 'Visitor :> ITreeVisitor<'Item>> :
        lower: 'Probe * upper: 'Probe * weightedOnly: bool * visitor: byref<'Visitor> -> bool

    /// All items in order. Each must have weight 1.
    member ToArray: unit -> 'Item[]

    /// Inserts or replaces the item with the probe's key, as `edit` decides, in one descent.
    member Update<'Edit when 'Edit: struct and 'Edit :> ITreeEdit<'Item>> :
        token: EditToken * probe: 'Probe * edit: byref<'Edit> ->
            SortedTree<'Probe, 'Key, 'Item, 'Order>

    /// Inserts the item, or replaces the one with the same key.
    member Put:
        token: EditToken * probe: 'Probe * item: 'Item -> SortedTree<'Probe, 'Key, 'Item, 'Order>

    /// Inserts or replaces many items, faster than `Update` for each.
    member Merge:
        token: EditToken * changes: ITreeChanges<'Probe, 'Item> ->
            SortedTree<'Probe, 'Key, 'Item, 'Order>

    /// Removes the item with the probe's key, if there is one.
    member Remove: token: EditToken * probe: 'Probe -> SortedTree<'Probe, 'Key, 'Item, 'Order>

    /// The same items, in new nodes where the tree has changed: from the cursor on, as far as its credit goes.
    /// `copy` must return an equal item.
    member Copy:
        token: EditToken * cursor: CopyCursor * copy: ('Item -> 'Item) ->
            SortedTree<'Probe, 'Key, 'Item, 'Order>

    /// The tree with the builder's items.
    static member Build:
        builder: TreeBuilder<'Probe, 'Key, 'Item, 'Order> -> SortedTree<'Probe, 'Key, 'Item, 'Order>

    /// Builds a tree from items in strictly ascending order, in linear time.
    static member Build: items: 'Item[] * count: int -> SortedTree<'Probe, 'Key, 'Item, 'Order>

    /// Checks the structure of the whole tree and throws if it is invalid. For tests.
    member CheckStructure: unit -> unit
