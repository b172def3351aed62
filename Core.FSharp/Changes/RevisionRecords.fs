// The time, author and comment of each revision that still has a row.
namespace Kv.Core.Changes

open System
open System.Collections.Generic
open Kv.Core

/// Immutable, and a struct so that adding a record does not allocate.
[<Struct; NoEquality; NoComparison>]
type internal RevisionRecords = {
    Full: RecordPageTree
    /// Receives the next run. Its length is 0 if there are no records.
    Open: PageUse
    /// The newest run.
    Last: RecordRun
    /// The pages have the records from this revision on. It follows the sweep of a compaction.
    Floor: Revision
    /// The memory for the comments in the pages. The overhead of a row covers all else.
    PageCommentBytes: int64
    /// The records of the rows before `Floor`.
    Kept: KeptRuns
} with

    member this.CommentBytes: int64 = this.PageCommentBytes + this.Kept.Bytes

[<RequireQualifiedAccess>]
module internal RevisionRecords =
    let empty: RevisionRecords = {
        Full = RecordPageTree.Empty
        Open = PageUse()
        Last = RecordRuns.none
        Floor = 0L
        PageCommentBytes = 0L
        Kept = KeptRuns.empty
    }

    let private inNewPage (run: RecordRun) (records: RevisionRecords) : RevisionRecords =
        let page = RecordPage()

        {
            records with
                Open = PageUse(page, page.TryAppend(0, RecordRuns.none, run), run.First)
                Full =
                    if records.Open.Length = 0 then
                        records.Full
                    else
                        records.Full.Put(EditToken(), records.Open.First, records.Open)
        }

    /// Adds the record of the revisions from `run.First` on, which must be after all earlier runs.
    let add (run: RecordRun) (records: RevisionRecords) : RevisionRecords =
        let last = records.Last

        if RecordRuns.isSame run last then
            records
        else
            let current = records.Open

            let length =
                if current.Length = 0 then
                    0
                else
                    current.Page.TryAppend(current.Length, last, run)

            let added = {
                records with
                    Last = run
                    PageCommentBytes = records.PageCommentBytes + RecordRuns.commentBytes run
            }

            if length = 0 then
                inNewPage run added
            else
                {
                    added with
                        Open = PageUse(current.Page, length, current.First)
                }

    /// Adds the record of a new revision.
    let note (revision: Revision) (user: string) (stamp: Stamp) (records: RevisionRecords) =
        let author =
            if stamp.Names(user, records.Last.Author) then
                records.Last.Author
            elif records.Open.Length = 0 then
                stamp.ToAuthor user
            else
                records.Open.Page.AuthorOf(user, stamp)

        let run = {
            First = revision
            Time = stamp.Time
            Author = author
        }

        add run records

    /// Ends the newest run, so that the revisions from this one on have no record.
    let endBefore (revision: Revision) (records: RevisionRecords) : RevisionRecords =
        add
            {
                RecordRuns.none with
                    First = revision
            }
            records

    /// The page at a position from 0 to the number of full pages.
    let private pageAt (position: int) (records: RevisionRecords) : PageUse =
        let mutable page = PageUse()

        if records.Full.TryAt(position, &page) then
            page
        else
            records.Open

    /// The page with the run of a revision; an empty one if the revision is before all runs.
    let pageOf (revision: Revision) (records: RevisionRecords) : PageUse =
        let mutable page = PageUse()

        if revision >= records.Open.First then records.Open
        elif records.Full.TryFloor(revision, &page) then page
        else PageUse()

    /// The last revision of the newest selected run that has a comment; 0 if there is none. The search
    /// ends in the page of the revision `oldest`.
    let endOfLast (isSelected: RecordRun -> bool) (oldest: Revision) (records: RevisionRecords) =
        let mutable position = records.Full.Weight
        let mutable next = Int64.MaxValue
        let mutable last: Revision = 0L

        while last = 0L && position >= 0 && next > oldest do
            let page = pageAt position records

            if page.Length > 0 && page.Page.HasComments then
                let runs = page.Runs()
                let at = runs.FindLastIndex(fun run -> isSelected run)

                if at >= 0 then
                    last <- (if at + 1 < runs.Count then runs[at + 1].First else next) - 1L

            next <- page.First
            position <- position - 1

        last

    /// The comment bytes of the runs in the oldest page that a compaction at `target` removes. `next`
    /// is the revision at which the page's last run ends.
    let private freedBytes (page: PageUse) (next: Revision) (floor: Revision) (target: Revision) =
        let mutable bytes = 0L

        if page.Length > 0 && page.Page.HasComments then
            let runs = page.Runs()

            for i in 0 .. runs.Count - 1 do
                let stop = if i + 1 < runs.Count then runs[i + 1].First else next

                if stop > floor && stop <= target then
                    bytes <- bytes + RecordRuns.commentBytes runs[i]

        bytes

    /// Removes the records of the revisions before `target` from the pages.
    let compact (target: Revision) (records: RevisionRecords) : RevisionRecords =
        let token = EditToken()
        let mutable rest = records
        let mutable freed = 0L
        let mutable isDone = target <= records.Floor

        while not isDone do
            let oldest = pageAt 0 rest

            let next =
                if rest.Full.IsEmpty then
                    Int64.MaxValue
                else
                    (pageAt 1 rest).First

            freed <- freed + freedBytes oldest next records.Floor target
            isDone <- next > target

            if not isDone then
                rest <- {
                    rest with
                        Full = rest.Full.Remove(token, oldest.First)
                }

        {
            rest with
                Floor = max target records.Floor
                PageCommentBytes = records.PageCommentBytes - freed
        }

    /// The first revision of the page after that of a revision; the largest number if there is none.
    let pageAfter (revision: Revision) (records: RevisionRecords) : Revision =
        let mutable page = PageUse()

        if records.Full.TryCeiling(revision + 1L, &page) then
            page.First
        elif records.Open.First > revision then
            records.Open.First
        else
            Int64.MaxValue

    /// The remaining runs, oldest first. They do not depend on how the pages are divided.
    let all (records: RevisionRecords) : RecordRun seq =
        seq {
            yield! records.Kept.Runs.ToArray()
            let mutable atFloor = RecordRuns.none

            for run in (pageOf records.Floor records).Runs() do
                if run.First <= records.Floor then
                    atFloor <- run

            if not (RecordRuns.isSame atFloor (KeptRuns.last records.Kept)) then
                yield { atFloor with First = records.Floor }

            for position in 0 .. records.Full.Weight do
                for run in (pageAt position records).Runs() do
                    if run.First > records.Floor then
                        yield run
        }

/// Finds the records of revisions. It is fastest if they are close together. Not thread-safe.
[<Sealed>]
type RecordFinder internal (records: RevisionRecords) =
    let runs = List<RecordRun>()
    let mutable page = PageUse()

    let load (wanted: PageUse) : unit =
        if not (Object.ReferenceEquals(wanted.Page, page.Page)) then
            page <- wanted
            runs.Clear()

            if wanted.Length > 0 then
                wanted.Page.ReadRuns(wanted.Length, runs)

    /// The number of runs in the page that start at or before a revision.
    let countAt (revision: Revision) : int =
        let mutable low = 0
        let mutable high = runs.Count

        while low < high do
            let middle = (low + high) >>> 1

            if runs[middle].First <= revision then
                low <- middle + 1
            else
                high <- middle

        low

    let inPages (revision: Revision) : struct (RecordRun * Revision) =
        load (RevisionRecords.pageOf revision records)
        let count = countAt revision
        let run = if count > 0 then runs[count - 1] else RecordRuns.none

        let next =
            if count < runs.Count then
                runs[count].First
            else
                RevisionRecords.pageAfter revision records

        let first = max run.First records.Floor
        struct ({ run with First = first }, next)

    /// The run of a revision that has a row, and the revision at which the next run starts.
    member internal _.FindRun(revision: Revision) : struct (RecordRun * Revision) =
        if revision < records.Floor then
            let next = KeptRuns.startAfter revision records.Kept
            struct (KeptRuns.at revision records.Kept, min next records.Floor)
        else
            inPages revision

    /// The record of a revision that has a row; its time is 0 and its texts are empty if there is none.
    member this.Find(revision: Revision) : RecordRun =
        let struct (run, _) = this.FindRun revision
        run

/// The revisions of the command that has made one revision.
[<Sealed; AllowNullLiteral>]
type internal WholeChange(records: RevisionRecords, compacted: Revision, revision: Revision) =
    let finder = RecordFinder records

    /// A compacted revision is incomplete, so it links nothing, even if its record is kept.
    let authorOf (candidate: Revision) : Author =
        if candidate < compacted then
            RecordRuns.none.Author
        else
            (finder.Find candidate).Author

    let author = authorOf revision
    let first = ChangeLinks.firstOf revision author

    /// Any client can claim to continue a revision, so the author must be the same.
    let belongs (candidate: Revision) (other: Author) : bool =
        other.User = author.User
        && other.Principal = author.Principal
        && ChangeLinks.firstOf candidate other = first

    member _.First = first

    /// No later revision belongs to the command.
    member _.FindLast() : Revision =
        let continues (run: RecordRun) = belongs 0L run.Author
        max revision (RevisionRecords.endOfLast continues first records)

    member _.Contains(candidate: Revision) : bool = belongs candidate (authorOf candidate)
