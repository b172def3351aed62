// How much of the log on disk must be kept.
namespace Kv.Core.Rules

open Kv.Core

/// A reader that needs the log after an index. `Bytes` is the disk space of that part.
[<RequireQualifiedAccess; NoComparison; NoEquality>]
type LogClaim =
    /// `IsComplete`: the log still has the follower's next entry.
    | Follower of After: LogIndex * Bytes: int64 * FreeBytes: int64 * IsComplete: bool
    | Backup of After: LogIndex * Bytes: int64 * BytesMax: int64

[<AbstractClass; Sealed>]
type LogRetention private () =
    /// The index up to which the log may be deleted. A start needs the log after the oldest snapshot. Other
    /// readers can continue from a snapshot, so their claims end before they fill the disk.
    static member ReleaseIndex
        (oldestSnapshot: LogIndex, claims: LogClaim[], isDiskFull: bool)
        : LogIndex =
        let honor (index: LogIndex) claim =
            match claim with
            | LogClaim.Follower(after, bytes, freeBytes, true) when bytes <= freeBytes ->
                min index after
            | LogClaim.Backup(after, bytes, bytesMax) when bytes <= bytesMax -> min index after
            | LogClaim.Follower _
            | LogClaim.Backup _ -> index

        if isDiskFull then
            oldestSnapshot
        else
            Array.fold honor oldestSnapshot claims
