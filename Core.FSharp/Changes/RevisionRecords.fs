// The time, author and comment of each revision that has not been compacted.
namespace Kv.Core.Changes

open System
open Kv.Core

/// Immutable, and a struct so that adding a record does not allocate.
[<Struct; NoEquality; NoComparison>]
type internal RevisionRecords = {
    Full: RecordPageTree
    /// Receives the next run. Its length is 0 if there are no records.
    Open: PageUse
    /// The newest run.
    Last: RecordRun
    /// The records of earlier revisions have been compacted.
    Floor: Revision
    /// The memory for the comments of the remaining runs. The overhead of a row covers all else.
    CommentBytes: int64
}

[<RequireQualifiedAccess>]
module internal RevisionRecords =
    let private noRun = {
        First = 0L
        Time = 0L
        Author = {
            User = ""
            Principal = ""
            Comment = ""
        }
    }

    let private isSame (run: RecordRun) (other: RecordRun) : bool =
        run.Time = other.Time
        && (Object.ReferenceEquals(run.Author, other.Author) || run.Author = other.Author)

    let empty: RevisionRecords = {
        Full = RecordPageTree.Empty
        Open = PageUse()
        Last = noRun
        Floor = 0L
        CommentBytes = 0L
    }

    /// The memory for the objects of an author.
    [<Literal>]
    let private AuthorBytes = 128L

    let private bytesOf (run: RecordRun) : int64 =
        match run.Author.Comment.Length with
        | 0 -> 0L
        | length -> AuthorBytes + int64 (sizeof<char> * length)

    let private inNewPage (run: RecordRun) (records: RevisionRecords) : RevisionRecords =
        let page = RecordPage()

        {
            records with
                Open = PageUse(page, page.TryAppend(0, noRun, run), run.First)
                Full =
                    if records.Open.Length = 0 then
                        records.Full
                    else
                        records.Full.Put(EditToken(), records.Open.First, records.Open)
        }

    /// Adds the record of the revisions from `run.First` on, which must be after all earlier runs.
    let add (run: RecordRun) (records: RevisionRecords) : RevisionRecords =
        let last = records.Last

        if isSame run last then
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
                    CommentBytes = records.CommentBytes + bytesOf run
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
        add { noRun with First = revision } records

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
                    bytes <- bytes + bytesOf runs[i]

        bytes

    /// Removes the records of the revisions before `target`.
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
                CommentBytes = records.CommentBytes - freed
        }

    /// The bytes of each comment, newest first, with the lowest compact revision that frees them.
    let comments (records: RevisionRecords) : struct (Revision * int64) seq =
        seq {
            let mutable next = Int64.MaxValue

            for position in records.Full.Weight .. -1 .. 0 do
                let page = pageAt position records

                if page.Length > 0 && page.Page.HasComments then
                    for run in Seq.rev (page.Runs()) do
                        yield struct (next, bytesOf run)
                        next <- run.First

                next <- page.First
        }

    /// The remaining runs, oldest first. They do not depend on how the pages are divided.
    let all (records: RevisionRecords) : RecordRun seq =
        seq {
            let mutable atFloor = noRun

            for position in 0 .. records.Full.Weight do
                for run in (pageAt position records).Runs() do
                    if run.First <= records.Floor then
                        atFloor <- run
                    else
                        if not (isSame atFloor noRun) then
                            yield { atFloor with First = records.Floor }
                            atFloor <- noRun

                        yield run

            if not (isSame atFloor noRun) then
                yield { atFloor with First = records.Floor }
        }

/// Finds the records of revisions. It is fastest if they are close together. Not thread-safe.
[<Sealed>]
type RecordFinder internal (records: RevisionRecords) =
    let mutable page = PageUse()
    let mutable runs = page.Runs()

    /// The record of a revision; its time is 0 and its texts are empty if there is none.
    member _.Find(revision: Revision) : RecordRun =
        let wanted = RevisionRecords.pageOf revision records

        if not (Object.ReferenceEquals(wanted.Page, page.Page)) then
            page <- wanted
            runs <- wanted.Runs()

        match runs.FindLastIndex(fun run -> run.First <= revision) with
        | at when at >= 0 && revision >= records.Floor -> runs[at]
        | _ -> RevisionRecords.empty.Last

/// The revisions of the command that has made one revision.
[<Sealed; AllowNullLiteral>]
type internal WholeChange(records: RevisionRecords, revision: Revision) =
    let finder = RecordFinder records
    let author = (finder.Find revision).Author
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

    member _.Contains(candidate: Revision) : bool =
        belongs candidate (finder.Find candidate).Author
