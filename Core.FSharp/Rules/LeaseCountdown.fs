// The remaining time of one lease, which only the leader tracks. Times are milliseconds of its monotonic clock.
namespace Kv.Core.Rules

/// What a renewal may report once a quorum has confirmed the leader.
type Renewal =
    | Granted = 0
    /// Granted once the lease's checkpoint is cleared in the log. A new leader would otherwise expire it early.
    | AfterClearing = 1
    /// A revocation was proposed, and may be committed even if it has timed out.
    | TooLate = 2

[<Struct; NoComparison>]
type LeaseCountdown = internal {
    Ttl: int64
    Deadline: int64
    /// The number of checkpoints that were proposed or inherited, and how many of them are cleared.
    Stored: int
    Cleared: int
    IsEnding: bool
} with

    /// In a struct, `this` is a reference, which a record expression does not accept.
    member private this.Copy: LeaseCountdown = this

    static member Grant(ttlSeconds: int64, nowMs: int64) = {
        Ttl = ttlSeconds
        Deadline = nowMs + ttlSeconds * 1000L
        Stored = 0
        Cleared = 0
        IsEnding = false
    }

    member this.TtlSeconds = this.Ttl
    member this.DeadlineMs = this.Deadline

    /// Rounded up.
    member this.SecondsLeft(nowMs: int64) =
        (max 0L (this.Deadline - nowMs) + 999L) / 1000L

    member this.IsDue(atMs: int64) = this.Deadline <= atMs

    /// Restores the full TTL. This alone promises nothing to the holder; see `Renewal`.
    member this.Extend(nowMs: int64) =
        if this.IsEnding then
            this
        else
            {
                this.Copy with
                    Deadline = nowMs + this.Ttl * 1000L
            }

    member this.Renewal =
        if this.IsEnding then Renewal.TooLate
        elif this.Stored > this.Cleared then Renewal.AfterClearing
        else Renewal.Granted

    member this.RevocationProposed() = { this.Copy with IsEnding = true }

    /// The revocation was applied without effect, for example during an alarm.
    member this.RevocationRefused() = { this.Copy with IsEnding = false }

    /// True if the lease is live and has less time left than a new leader would grant it by default.
    member this.IsWorthStoring(nowMs: int64) =
        let left = this.SecondsLeft nowMs
        not this.IsEnding && left > 0L && left < this.Ttl

    member this.CheckpointProposed() = {
        this.Copy with
            Stored = this.Stored + 1
    }

    /// `renewed` is the countdown at the time of the renewal. Checkpoints proposed since then remain.
    member this.CheckpointCleared(renewed: LeaseCountdown) = {
        this.Copy with
            Cleared = max this.Cleared renewed.Stored
    }
