// The store's replies. Errors are codes; the host maps them to etcd's messages.
namespace Kv.Core.Mvcc

open System
open Kv.Core

/// Why a command or a read failed.
type StoreError =
    | None = 0
    | KeyNotFound = 1
    | Compacted = 2
    | FutureRevision = 3
    | LeaseNotFound = 4
    | LeaseExists = 5
    | MemberNotFound = 6
    | MemberExists = 7
    | PeerUrlsExist = 8
    | MemberNotLearner = 9
    /// The entry could not be decoded. All members skip it.
    | Malformed = 10
    | NoSpace = 11
    | Corrupt = 12
    /// Authentication is enabled and the caller is unauthenticated, or a new user has no name.
    | UserEmpty = 13
    | PermissionDenied = 14
    /// Users or roles have changed since the caller authenticated.
    | AuthOldRevision = 15
    | UserExists = 16
    | UserNotFound = 17
    | RoleEmpty = 18
    | RoleExists = 19
    | RoleNotFound = 20
    | RoleNotGranted = 21
    | PermissionNotGranted = 22
    | InvalidAuthManagement = 23
    | RootUserMissing = 24
    | RootRoleMissing = 25
    | AuthNotEnabled = 26
    | DowngradeInProcess = 27
    | NoDowngrade = 28
    | LeaseTtlTooLarge = 29
    | TooManyLearners = 30
    /// The change would leave too few started voters for a quorum.
    | NotEnoughStarted = 31
    /// The change would leave too few connected voters for a quorum.
    | Unhealthy = 32
    /// The learner does not have enough of the log to be promoted.
    | LearnerNotReady = 33
    /// A change may have been applied before, but its id is no longer known.
    | OutcomeForgotten = 34
    /// A put has a plain value for a key that is a secret.
    | IsSecret = 35
    /// A put has a reference to a version that is destroyed, or that the caller may not copy.
    | SecretUnavailable = 36
    /// Versions were encrypted with a data key that has been replaced since.
    | DataKeyChanged = 37
    /// An earlier value of a secret cannot be destroyed; see `ClearObstacle`.
    | SecretSurvives = 38

[<AbstractClass; AllowNullLiteral>]
type Reply(revision: Revision) =
    /// The store's revision after the operation. Within a transaction: after this operation.
    member _.Revision = revision

/// A reply with only the revision.
[<Sealed; AllowNullLiteral>]
type EmptyReply(revision: Revision) =
    inherit Reply(revision)

/// What reading an interval will take.
[<Struct; NoEquality; NoComparison; RequireQualifiedAccess>]
type RangeCost = {
    /// Includes the rows that a limit removes after sorting.
    RowCount: int
    /// Size of the values in the result, at most.
    ValueBytes: int64
    /// The part of it that is in files, at least.
    DiskBytes: int64
    SortsValues: bool
}

/// A reply that may be large creates its rows on first use. So the host can reserve memory for them, and members
/// that do not respond never create them. Use it on one thread at a time.
[<Sealed; AllowNullLiteral>]
type RangeReply(revision: Revision, rows: Row[], count: int64, more: bool, sort: ValueSort) =
    inherit Reply(revision)
    let mutable rows = rows
    let mutable count = count
    let mutable more = more
    let mutable sort = sort
    let mutable unread: (Lazy<RangeCost> * (unit -> RangeReply)) option = None
    new(revision, rows, count, more) = RangeReply(revision, rows, count, more, null)

    member internal _.Defer(cost: Lazy<RangeCost>, read: unit -> RangeReply) : unit =
        unread <- Some(cost, read)

    member _.IsRead = unread.IsNone

    /// Only for a reply that has not been read.
    member _.Cost: RangeCost = (fst unread.Value).Value

    /// Creates the rows, and releases the state that they are from.
    member _.Read() : unit =
        match unread with
        | None -> ()
        | Some(_, read) ->
            let result = read ()
            sort <- result.Sort
            rows <- if isNull sort then result.Rows else null
            count <- result.Count
            more <- result.More
            unread <- None

    /// If not null, the host has to complete this sort before it reads `Rows`.
    member this.Sort: ValueSort =
        this.Read()
        sort

    member this.Rows: Row[] = if isNull this.Sort then rows else sort.Result
    /// True if the response omits the values.
    member val KeysOnly = false with get, set

    /// Number of keys in the interval at that revision, regardless of the limit and the revision filters.
    member this.Count: int64 =
        this.Read()
        count

    /// True if the limit removed rows.
    member this.More: bool =
        this.Read()
        more

[<Sealed; AllowNullLiteral>]
type PutReply(revision: Revision, previous: Row) =
    inherit Reply(revision)
    /// The replaced row if requested; null if there was none.
    member _.Previous = previous

[<Sealed; AllowNullLiteral>]
type DeleteReply(revision: Revision, deleted: int64, previous: Row[]) =
    inherit Reply(revision)
    member _.Deleted = deleted
    /// The deleted rows in key order if requested; otherwise empty.
    member _.Previous = previous

[<Sealed; AllowNullLiteral>]
type TxnReply(revision: Revision, succeeded: bool, replies: Reply[]) =
    inherit Reply(revision)
    member _.Succeeded = succeeded
    /// The replies of the selected branch's operations, in order.
    member _.Replies = replies

/// The result of ending leases.
[<Sealed; AllowNullLiteral>]
type LeaseEndReply(revision: Revision, ids: LeaseId[], keysDeleted: int64) =
    inherit Reply(revision)
    /// The leases that existed and have been removed.
    member _.Ids = ids
    /// Number of keys deleted with the leases.
    member _.KeysDeleted = keysDeleted

[<Sealed; AllowNullLiteral>]
type LeaseReply(revision: Revision, id: LeaseId, ttl: int64) =
    inherit Reply(revision)
    member _.Id = id
    /// Granted time to live in seconds.
    member _.Ttl = ttl

/// A token was issued to a user. The log contains only its digest.
[<Sealed; AllowNullLiteral>]
type TokenReply(revision: Revision, user: string, passwordHash: string, digest: byte[]) =
    inherit Reply(revision)
    member _.User = user
    /// The hash of the user's password at that position in the log.
    member _.PasswordHash = passwordHash
    member _.Digest = digest
