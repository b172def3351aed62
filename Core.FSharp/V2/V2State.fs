// The immutable v2 store: the tree, its expiry index, the latest events and the operation counters. Reads
// need no lock.
namespace Kv.Core.V2

open System
open System.Globalization
open System.Text
open Kv.Core

/// The operations that the replicated store counts. Each member counts its own reads separately.
type V2Counter =
    | SetSuccess = 0
    | SetFail = 1
    | DeleteSuccess = 2
    | DeleteFail = 3
    | UpdateSuccess = 4
    | UpdateFail = 5
    | CreateSuccess = 6
    | CreateFail = 7
    | CompareAndSwapSuccess = 8
    | CompareAndSwapFail = 9
    | CompareAndDeleteSuccess = 10
    | CompareAndDeleteFail = 11
    | Expire = 12

[<RequireQualifiedAccess>]
module internal V2Limits =
    /// Number of events kept for watchers that start in the past, as in etcd.
    [<Literal>]
    let Events = 1_000

    [<Literal>]
    let Counters = 13

[<Struct; NoEquality; NoComparison>]
type internal V2Ending =
    val AtNs: int64
    val Path: byte[]
    new(atNs, path) = { AtNs = atNs; Path = path }

    /// Sorts by time, then by path, so that all members expire nodes in the same order.
    member this.CompareTo(other: V2Ending) : int =
        match this.AtNs.CompareTo other.AtNs with
        | 0 -> KeyOrder.compare (KeySlice this.Path) (KeyBytes other.Path)
        | order -> order

[<Struct; NoEquality; NoComparison>]
type internal V2EndingOrder =
    interface ITreeOrder<V2Ending, V2Ending, V2Ending> with
        member _.KeyOf ending = ending
        member _.Compare(probe, key) = probe.CompareTo key
        member _.CompareItem(probe, ending) = probe.CompareTo ending
        member _.Guess(_, _, _) = -1
        member _.Weight _ = 1

type internal V2EndingTree = SortedTree<V2Ending, V2Ending, V2Ending, V2EndingOrder>

[<Struct; NoEquality; NoComparison>]
type internal V2EventOrder =
    interface ITreeOrder<uint64, uint64, V2Event> with
        member _.KeyOf event = event.Index
        member _.Compare(probe, key) = probe.CompareTo key
        member _.CompareItem(probe, event) = probe.CompareTo event.Index
        member _.Guess(_, _, _) = -1
        member _.Weight _ = 1

type internal V2EventTree = SortedTree<uint64, uint64, V2Event, V2EventOrder>

/// Finds the first event that a watcher of a path must receive.
[<Struct; NoEquality; NoComparison>]
type private V2EventFinder =
    val Path: byte[]
    val IsRecursive: bool
    val mutable Found: V2Event

    new(path, isRecursive) =
        {
            Path = path
            IsRecursive = isRecursive
            Found = null
        }

    /// The removal of a directory matches every watched path that starts with the directory's path. Like
    /// etcd, compares the text without requiring a slash after it.
    static member EndsAbove(event: V2Event, path: byte[]) =
        (event.Action = V2Action.Delete || event.Action = V2Action.Expire)
        && not (isNull event.Previous)
        && event.Previous.IsDirectory
        && path.AsSpan().StartsWith(ReadOnlySpan<byte> event.Previous.PathBytes)

    interface ITreeVisitor<V2Event> with
        member this.Visit event =
            let changed = event.Node.PathBytes

            let isWanted =
                not event.IsRefresh
                && not (V2Reserved.Contains(ReadOnlySpan<byte> changed))
                && (ReadOnlySpan<byte>(changed).SequenceEqual(ReadOnlySpan<byte> this.Path)
                    || (this.IsRecursive && V2Path.IsBelow(changed, this.Path))
                    || V2EventFinder.EndsAbove(event, this.Path))

            if isWanted then
                this.Found <- event

            not isWanted

[<Struct; NoEquality; NoComparison>]
type private V2EventCollector =
    val Into: System.Collections.Generic.List<V2Event>
    new(into) = { Into = into }

    interface ITreeVisitor<V2Event> with
        member this.Visit event =
            this.Into.Add event
            true

/// The v2 store at one store index. Immutable, so any thread may read it.
[<Sealed; AllowNullLiteral>]
type V2State
    internal
    (
        root: V2Node,
        index: uint64,
        endings: V2EndingTree,
        events: V2EventTree,
        counts: uint64[],
        bytes: int64,
        historyBytes: int64
    ) =

    static let empty =
        V2State(
            V2Node.root,
            0UL,
            V2EndingTree.Empty,
            V2EventTree.Empty,
            Array.zeroCreate V2Limits.Counters,
            0L,
            0L
        )

    static member internal Empty = empty
    member internal _.Endings = endings
    member internal _.Events = events
    member internal _.Counts = counts
    member _.Root = root

    /// Index of the last change; the first change has index 1.
    member _.Index = index

    /// The memory that the nodes and their expiry index need.
    member _.Bytes: int64 = bytes

    /// The size of the paths and values in the latest events.
    member _.HistoryBytes: int64 = historyBytes

    /// What a write adds to `Bytes` if it succeeds; 0 if it adds nothing.
    member _.GrowthOf(request: V2Request) : int64 = V2Bytes.growthOf root request

    /// True if no write was ever attempted.
    member internal _.IsUntouched = index = 0UL && Array.forall (fun n -> n = 0UL) counts

    /// When the next node expires, in nanoseconds since 1970; `Int64.MaxValue` for never.
    member _.NextEndNs: int64 =
        let mutable first = Unchecked.defaultof<V2Ending>

        if endings.TryAt(0, &first) then
            first.AtNs
        else
            Int64.MaxValue

    member _.Count(counter: V2Counter) : uint64 = counts[int counter]

    /// The node at a canonical path, or an error if there is none.
    member _.Find(path: byte[]) : struct (V2Error * V2Node) =
        let names = V2Path.Names path
        let mutable node = root
        let mutable error: V2Error = null
        let mutable depth = 0

        while isNull error && depth < names.Length do
            let next = node.Child names[depth]

            if not node.IsDirectory then
                let cause = V2Path.OfNames(names, depth)
                error <- V2Error(V2Code.NotDirectory, ReadOnlyMemory<byte> cause, index)
            elif isNull next then
                let cause = V2Path.OfNames(names, depth + 1)
                error <- V2Error(V2Code.KeyNotFound, ReadOnlyMemory<byte> cause, index)
            else
                node <- next
                depth <- depth + 1

        if isNull error then
            struct (null, node)
        else
            struct (error, null)

    /// The first event from `since` on for a watcher of `path` (and of everything below it, if recursive).
    /// Null if there is none yet; an error if `since` is no longer in the history.
    member _.FindEvent
        (path: byte[], isRecursive: bool, since: uint64)
        : struct (V2Error * V2Event) =
        let oldest = index - uint64 events.Weight + 1UL

        if not events.IsEmpty && since < oldest then
            let cause =
                String.Format(
                    CultureInfo.InvariantCulture,
                    "the requested history has been cleared [{0}/{1}]",
                    oldest,
                    since
                )

            let cause = ReadOnlyMemory<byte>(Encoding.UTF8.GetBytes cause)
            struct (V2Error(V2Code.EventIndexCleared, cause, index), null)
        else
            let mutable finder = V2EventFinder(path, isRecursive)
            events.ScanFrom(since, false, &finder) |> ignore
            struct (null, finder.Found)

    /// The events after an index that are still in the history, in order.
    member _.EventsAfter(after: uint64) : V2Event[] =
        let into = System.Collections.Generic.List<V2Event>()
        let mutable collector = V2EventCollector into
        events.ScanFrom(after + 1UL, false, &collector) |> ignore
        into.ToArray()

    /// The number of further events after which the present ones use at most `bytesMax` of the history.
    member this.EventsToShrinkHistory(bytesMax: int64) : int =
        let known = this.EventsAfter 0UL
        let mutable left = historyBytes
        let mutable dropped = 0

        while left > bytesMax do
            left <- left - V2Bytes.ofEvent known[dropped]
            dropped <- dropped + 1

        if dropped = 0 then
            0
        else
            V2Limits.Events - known.Length + dropped
