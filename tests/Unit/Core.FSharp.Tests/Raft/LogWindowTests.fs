// Compares the log window with an array. No operation on one version may change another.
namespace Kv.Core.Tests.Raft

open System
open Kv.Core
open Kv.Core.Raft
open FsCheck.Xunit
open Xunit

/// The expected window: a position and the entries after it, as an array.
[<NoComparison; NoEquality>]
type internal Model = {
    Base: LogIndex
    BaseTerm: Term
    Entries: Entry[]
}

type LogWindowTests() =
    let entry (index: LogIndex) (term: Term) (size: int) =
        Entry(index, term, EntryKind.Normal, ReadOnlyMemory(Array.zeroCreate<byte> size))

    let size (e: Entry) =
        int64 (e.Data.Length + Limits.entryOverheadBytes)

    let last (model: Model) =
        model.Base + LogIndex model.Entries.Length

    let expectEqual (model: Model) (window: LogWindow) =
        Assert.Equal(model.Base, window.BaseIndex)
        Assert.Equal(model.BaseTerm, window.BaseTerm)
        Assert.Equal(model.Entries.Length, window.Count)
        Assert.Equal(last model, window.LastIndex)
        Assert.Equal(Array.sumBy size model.Entries, window.Bytes)
        let slice = window.Slice(window.FirstIndex, window.LastIndex)
        Assert.Equal(model.Entries.Length, slice.Length)

        for i in 0 .. model.Entries.Length - 1 do
            let index = model.Base + LogIndex(i + 1)
            Assert.Same(model.Entries[i], window[index])
            Assert.Same(model.Entries[i], slice[i])
            Assert.True(window.Holds(index, model.Entries[i].Term))
            Assert.Equal(model.Entries[i].Term, window.TermAt index)

        Assert.Equal(0UL<term>, window.TermAt(last model + 1UL<index>))
        Assert.Equal(model.BaseTerm, window.TermAt model.Base)

    /// Applies one random operation to a random version, which creates a new version.
    let change (random: Random) (model: Model, window: LogWindow) =
        let term =
            if model.Entries.Length = 0 then
                model.BaseTerm
            else
                (Array.last model.Entries).Term

        match random.Next 4 with
        | 0 when model.Entries.Length > 0 ->
            let kept = random.Next model.Entries.Length

            {
                model with
                    Entries = Array.truncate kept model.Entries
            },
            window.TruncateFrom(model.Base + LogIndex(kept + 1))
        | 1 when model.Entries.Length > 0 ->
            let dropped = 1 + random.Next model.Entries.Length

            {
                Base = model.Base + LogIndex dropped
                BaseTerm = model.Entries[dropped - 1].Term
                Entries = Array.skip dropped model.Entries
            },
            window.DropThrough(model.Base + LogIndex dropped)
        | _ ->
            let first = last model + 1UL<index>

            let added =
                Array.init (random.Next 300) (fun i ->
                    entry (first + LogIndex i) (term + Term(i / 50)) (random.Next 20))

            {
                model with
                    Entries = Array.append model.Entries added
            },
            window.Append added

    /// Appends this number of large entries one by one, and keeps only the newest ten.
    let slide (count: int) =
        let seen = Array.zeroCreate<WeakReference> count
        let mutable window = LogWindow.Empty(0UL<index>, 0UL<term>)

        for i in 0 .. count - 1 do
            let added = entry (LogIndex(i + 1)) 1UL<term> (1 <<< 20)
            seen[i] <- WeakReference added
            window <- window.Append [| added |]

            if i >= 10 then
                window <- window.DropThrough(LogIndex(i - 9))

        struct (window, seen)

    [<Property(MaxTest = 40)>]
    member _.``Every version equals its model, whatever happens to the others``(seed: int) =
        let random = Random seed
        let versions = ResizeArray()

        versions.Add(
            ({
                Base = 7UL<index>
                BaseTerm = 2UL<term>
                Entries = [||]
             },
             LogWindow.Empty(7UL<index>, 2UL<term>))
        )

        for _ in 1..25 do
            // Usually continue from the newest version; sometimes branch off from an old one.
            let chosen =
                if random.Next 4 = 0 then
                    random.Next versions.Count
                else
                    versions.Count - 1

            versions.Add(change random versions[chosen])

        for model, window in versions do
            expectEqual model window

    [<Property(MaxTest = 60)>]
    member _.``Questions about parts agree with the model``(seed: int) =
        let random = Random seed

        let entries =
            Array.init (1 + random.Next 400) (fun i ->
                entry (LogIndex(i + 1)) (Term(1 + i / 30)) (random.Next 30))

        let window = (LogWindow.Empty(0UL<index>, 0UL<term>)).Append entries
        let first = 1 + random.Next entries.Length
        let bytesMax = int64 (random.Next 3000)
        let part = window.SliceWithin(LogIndex first, bytesMax)

        let expected =
            let mutable total = 0L

            entries[first - 1 ..]
            |> Array.takeWhile (fun e ->
                total <- total + size e
                total <= bytesMax)

        Assert.Equal(max 1 expected.Length, part.Length)
        Assert.Same(entries[first - 1], part[0])

        let tail = window.TailStart(LogIndex first, bytesMax)
        Assert.True(window.BytesBetween(tail + 1UL<index>, LogIndex first) <= bytesMax)
        Assert.True(tail = 0UL<index> || window.BytesBetween(tail, LogIndex first) > bytesMax)

        let term = Term(random.Next 14)
        let agreed = window.LastNotAbove(LogIndex first, term)
        Assert.True(agreed <= LogIndex first)
        Assert.True(agreed = 0UL<index> || window[agreed].Term <= term)
        Assert.True(agreed = LogIndex first || window[agreed + 1UL<index>].Term > term)

        Assert.Equal(
            entries[first - 1 ..] |> Array.sumBy (fun e -> int64 e.Data.Length),
            window.DataBytesBetween(LogIndex first, window.LastIndex)
        )

    [<Fact>]
    member _.``Entries that do not follow on are a broken invariant``() =
        let window = LogWindow.Empty(5UL<index>, 1UL<term>)

        let error =
            Assert.Throws<InvariantException>(fun () ->
                window.Append [| entry 7UL<index> 1UL<term> 0 |] |> ignore)

        Assert.Equal("log-window-gap", error.Id)

    [<Fact>]
    member _.``What was appended last is handed out without copying``() =
        let entries = Array.init 200 (fun i -> entry (LogIndex(i + 1)) 1UL<term> 3)
        let window = (LogWindow.Empty(0UL<index>, 0UL<term>)).Append entries
        Assert.Same(entries, window.Slice(1UL<index>, 200UL<index>))
        Assert.Same(entries, window.SliceWithin(1UL<index>, 1_000_000L))

    [<Fact>]
    member _.``Large entries that were dropped leave memory, the others stay``() =
        let struct (window, seen) = slide 100
        GC.Collect()
        let alive = seen |> Array.filter _.IsAlive |> Array.length
        Assert.InRange(alive, 10, 30)
        Assert.Equal(10, window.Count)

        for index in window.FirstIndex .. 1UL<index> .. window.LastIndex do
            Assert.Same(seen[int index - 1].Target, window[index])

type FifoTests() =
    [<Property>]
    member _.``A queue is a list``(operations: int list) =
        let mutable queue = Fifo<int>.Empty
        let mutable model: int list = []

        for operation in operations do
            if operation % 3 = 0 && not queue.IsEmpty then
                Assert.Equal(List.head model, queue.Oldest)
                queue <- queue.Dequeue()
                model <- List.tail model
            else
                queue <- queue.Enqueue operation
                model <- model @ [ operation ]
                Assert.Equal(operation, queue.Newest)

            Assert.Equal(model.Length, queue.Count)
            Assert.Equal<int>(List.toArray model, queue.ToArray())
            Assert.Equal<int>(queue.ToArray(), (Fifo<int>.OfArray(queue.ToArray())).ToArray())

    [<Property>]
    member _.``SplitMix stays in range and repeats itself``(seed: uint64) =
        let struct (value, next) = SplitMix.between 10 20 seed
        Assert.InRange(value, 10, 19)
        Assert.Equal(struct (value, next), SplitMix.between 10 20 seed)
        Assert.NotEqual(seed, next)
