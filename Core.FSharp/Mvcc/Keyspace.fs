// The immutable key space: keys with their versions, the same rows in revision order, and the progress of
// compaction.
namespace Kv.Core.Mvcc

open Kv.Core

/// Sorts keys by their bytes. A live key has weight 1 and a deleted one 0, so that scans and counts of live
/// keys can skip deleted ones.
[<Struct; NoEquality; NoComparison>]
type internal KeyEntryOrder =
    interface ITreeOrder<KeySlice, KeyBytes, KeyEntry> with
        // A slice would keep its page in memory.
        member _.KeyOf entry =
            KeyBytes((Versions.newest entry).Key.Span.ToArray())

        member _.Compare(probe, key) = KeyOrder.compare probe key

        member _.CompareItem(probe, entry) =
            KeyOrder.compareSlices probe (Versions.newest entry).Key

        // A comparison reads up to three objects per entry, which are rarely in the processor's cache.
        member _.Guess(probe, entries, count) =
            let hash = KeyEntry.HashOf probe
            let mutable at = count - 1

            while at >= 0 && entries[at].Hash <> hash do
                at <- at - 1

            at

        member _.Weight entry =
            if (Versions.newest entry).IsTombstone then 0 else 1

type internal KeyTree = SortedTree<KeySlice, KeyBytes, KeyEntry, KeyEntryOrder>

[<RequireQualifiedAccess>]
module internal KeyEntries =
    /// The key that a row of the history belongs to.
    let ofChange (keys: KeyTree) (row: RowRef) : KeyEntry =
        let mutable entry = Unchecked.defaultof<KeyEntry>
        let isKnown = keys.TryFind(row.Key, &entry)
        check "history.key" isKnown "a change in the history of a key that does not exist"
        entry

/// All keys and all retained revisions.
[<NoEquality; NoComparison>]
type internal Keyspace = {
    Keys: KeyTree
    History: HistoryTree
    Pages: Pages
    Revision: Revision
    /// The newest compacted revision. It is -1 before the first compaction, so that compacting at revision 0
    /// succeeds once, as in etcd.
    CompactRevision: Revision
    /// Unreachable rows have been removed up to this position. Removal is complete when it is past
    /// `CompactRevision`.
    SweepFrom: RevisionKey
    /// Bytes of all rows, including unreachable ones not yet removed.
    SizeBytes: int64
    /// The memory that these rows need, without large values.
    MemoryBytes: int64
    /// Bytes of the newest rows of live keys.
    LiveBytes: int64
    /// Bytes of all keys and values put since this member started, either empty or from a snapshot.
    PutBytes: int64
} with

    static member Empty: Keyspace = {
        Keys = KeyTree.Empty
        History = HistoryTree.Empty
        Pages = Pages.Empty
        Revision = 1L
        CompactRevision = -1L
        SweepFrom = RevisionKey(1L, 0L)
        SizeBytes = 0L
        MemoryBytes = 0L
        LiveBytes = 0L
        PutBytes = 0L
    }

    /// True if all unreachable rows have been removed.
    member this.IsSwept = this.SweepFrom.Main > this.CompactRevision

/// The data that a read needs: the keys, their changes, the newest visible revision and the oldest readable one.
[<Struct; NoEquality; NoComparison>]
type internal KeyspaceView =
    val Keys: KeyTree
    val History: HistoryTree
    val Revision: Revision
    val CompactRevision: Revision

    new(keys, history, revision, compactRevision) =
        {
            Keys = keys
            History = history
            Revision = revision
            CompactRevision = compactRevision
        }

    new(keyspace: Keyspace) =
        {
            Keys = keyspace.Keys
            History = keyspace.History
            Revision = keyspace.Revision
            CompactRevision = keyspace.CompactRevision
        }

    /// The key's newest row; null if the key does not exist.
    member this.Newest(key: KeySlice) : Row =
        let mutable entry = Unchecked.defaultof<KeyEntry>

        if this.Keys.TryFind(key, &entry) then
            (Versions.newest entry).ReadLive()
        else
            null

    /// The key's row at a revision; null if the key did not exist then.
    member this.At(key: KeySlice, revision: Revision) : Row =
        let mutable entry = Unchecked.defaultof<KeyEntry>

        if this.Keys.TryFind(key, &entry) then
            (Versions.at entry revision).ReadLive()
        else
            null

    /// Number of live keys in the interval, in logarithmic time.
    member this.Count(range: KeyRange) : int =
        if range.IsSingle then
            if isNull (this.Newest range.Lower) then 0 else 1
        elif range.IsBounded then
            max 0 (this.Keys.WeightBelow range.Upper - this.Keys.WeightBelow range.Lower)
        else
            this.Keys.Weight - this.Keys.WeightBelow range.Lower
