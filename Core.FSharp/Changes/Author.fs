// Who made a revision, when, and why.
namespace Kv.Core.Changes

open System
open System.Text
open Kv.Core

/// The texts in the record of a revision. Each is empty if unknown.
[<NoComparison>]
type Author = {
    User: string
    /// The domain account or the token's subject, because many people can share one user.
    Principal: string
    Comment: string
}

/// The record of the revisions from `First` until the next run begins.
[<Struct; NoEquality; NoComparison>]
type RecordRun = {
    First: Revision
    /// Milliseconds since 1970; 0 if unknown.
    Time: int64
    Author: Author
}

[<RequireQualifiedAccess>]
module internal RecordRuns =
    /// The memory for the objects of an author.
    [<Literal>]
    let private AuthorBytes = 128L

    /// The run of revisions that have no record.
    let none: RecordRun = {
        First = 0L
        Time = 0L
        Author = {
            User = ""
            Principal = ""
            Comment = ""
        }
    }

    let isSame (run: RecordRun) (other: RecordRun) : bool =
        run.Time = other.Time
        && (Object.ReferenceEquals(run.Author, other.Author) || run.Author = other.Author)

    /// The memory for the comment of a run.
    let commentBytes (run: RecordRun) : int64 =
        match run.Author.Comment.Length with
        | 0 -> 0L
        | length -> AuthorBytes + int64 (sizeof<char> * length)

/// What the proposing member has added to a command for its record. The texts are slices of the log
/// entry in UTF-8, so that applying a put does not allocate for them.
[<Struct; NoEquality; NoComparison>]
type internal Stamp(time: int64, principal: ReadOnlyMemory<byte>, comment: ReadOnlyMemory<byte>) =
    static member private IsSame(text: string, bytes: ReadOnlySpan<byte>) : bool =
        Ascii.Equals(bytes, text.AsSpan())
        || (not (Ascii.IsValid bytes) && Encoding.UTF8.GetString bytes = text)

    /// Milliseconds since 1970; 0 if the command has no stamp.
    member _.Time = time

    member _.Names(user: string, author: Author) : bool =
        author.User = user
        && Stamp.IsSame(author.Principal, principal.Span)
        && Stamp.IsSame(author.Comment, comment.Span)

    member _.ToAuthor(user: string) : Author = {
        User = user
        Principal = Encoding.UTF8.GetString principal.Span
        Comment = Encoding.UTF8.GetString comment.Span
    }
