// Runs of records, packed into bytes. A run takes about four bytes, and a page has each author once.
namespace Kv.Core.Changes

open System
open System.Collections.Generic
open System.Threading
open Kv.Core

/// An append-only array of runs. States share a page, and each knows how much of it is its own.
[<Sealed; AllowNullLiteral>]
type internal RecordPage() =
    [<Literal>]
    static let PageBytes = 1_024

    /// Two varints and the position of the author.
    [<Literal>]
    static let RunBytesMax = 21

    /// An author is found by a linear search.
    [<Literal>]
    static let AuthorsMax = 128

    let bytes = Array.zeroCreate<byte> PageBytes
    let mutable authors = Array.zeroCreate<Author> 2
    let mutable authorCount = 0
    let mutable hasComments = false
    // The bytes in use; -1 during an append.
    let mutable used = 0

    let positionOf (author: Author) : int =
        let mutable at = authorCount - 1

        while at >= 0 && not (Object.ReferenceEquals(authors[at], author)) do
            at <- at - 1

        if at >= 0 then
            at
        else
            if authorCount = authors.Length then
                Array.Resize(&authors, 2 * authorCount)

            authors[authorCount] <- author
            hasComments <- hasComments || author.Comment.Length > 0
            Volatile.Write(&authorCount, authorCount + 1)
            authorCount - 1

    member _.HasComments = hasComments

    /// The author of this page that a stamp names, or a new one.
    member _.AuthorOf(user: string, stamp: Stamp) : Author =
        let mutable at = Volatile.Read &authorCount - 1

        while at >= 0 && not (stamp.Names(user, authors[at])) do
            at <- at - 1

        if at >= 0 then authors[at] else stamp.ToAuthor user

    /// Appends a run after the first `length` bytes, and returns the new length. Returns 0 if the page
    /// is full, or if another state has already appended there.
    member _.TryAppend(length: int, previous: RecordRun, run: RecordRun) : int =
        if
            length + RunBytesMax > PageBytes
            || authorCount = AuthorsMax
            || Interlocked.CompareExchange(&used, -1, length) <> length
        then
            0
        else
            // The clocks of members differ, so times can also decrease.
            let elapsed = FieldWriter.ToZigzag(run.Time - previous.Time)
            let mutable at = length

            at <-
                at
                + FieldWriter.WriteVarint(bytes.AsSpan at, uint64 (run.First - previous.First))

            at <- at + FieldWriter.WriteVarint(bytes.AsSpan at, elapsed)
            bytes[at] <- byte (positionOf run.Author)
            Volatile.Write(&used, at + 1)
            at + 1

    /// Adds the runs in the first `length` bytes to `into`.
    member _.ReadRuns(length: int, into: List<RecordRun>) : unit =
        let mutable reader = FieldReader(ReadOnlyMemory(bytes, 0, length))
        let mutable first = 0L
        let mutable time = 0L

        while reader.Left > 0 do
            first <- first + reader.Signed()
            time <- time + reader.Zigzag()

            into.Add {
                First = first
                Time = time
                Author = authors[int (reader.Byte())]
            }

/// The part of a page that belongs to a state.
[<Struct; NoEquality; NoComparison>]
type internal PageUse(page: RecordPage, length: int, first: Revision) =
    member _.Page = page
    member _.Length = length
    /// The first revision of the first run.
    member _.First = first

    member _.Runs() : List<RecordRun> =
        let runs = List<RecordRun>()

        if length > 0 then
            page.ReadRuns(length, runs)

        runs

[<Struct; NoEquality; NoComparison>]
type internal PageUseOrder =
    interface ITreeOrder<Revision, Revision, PageUse> with
        member _.KeyOf page = page.First
        member _.Compare(probe, key) = probe.CompareTo key
        member _.CompareItem(probe, page) = probe.CompareTo page.First
        member _.Guess(_, _, _) = -1
        member _.Weight _ = 1

type internal RecordPageTree = SortedTree<Revision, Revision, PageUse, PageUseOrder>
