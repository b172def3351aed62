// Counts the events of a run. A simulator without elections, commits or crashes would find no errors, so the
// tests assert that they occur.
namespace Kv.Core.Simulation.Checkers

/// Counters of one run, or the sum of several.
[<Sealed>]
type Stats() =
    member val Steps = 0L with get, set
    member val Elections = 0L with get, set
    member val Commits = 0L with get, set
    member val Restarts = 0L with get, set
    member val SnapshotsSent = 0L with get, set
    member val SnapshotsRestored = 0L with get, set
    member val LocalSnapshots = 0L with get, set
    member val Changes = 0L with get, set
    member val Transfers = 0L with get, set
    member val Reads = 0L with get, set
    member val ReadsRefused = 0L with get, set
    member val Refusals = 0L with get, set
    member val HealTicks = 0L with get, set

    /// Adds another run's counters.
    member this.Add(other: Stats) =
        this.Steps <- this.Steps + other.Steps
        this.Elections <- this.Elections + other.Elections
        this.Commits <- this.Commits + other.Commits
        this.Restarts <- this.Restarts + other.Restarts
        this.SnapshotsSent <- this.SnapshotsSent + other.SnapshotsSent
        this.SnapshotsRestored <- this.SnapshotsRestored + other.SnapshotsRestored
        this.LocalSnapshots <- this.LocalSnapshots + other.LocalSnapshots
        this.Changes <- this.Changes + other.Changes
        this.Transfers <- this.Transfers + other.Transfers
        this.Reads <- this.Reads + other.Reads
        this.ReadsRefused <- this.ReadsRefused + other.ReadsRefused
        this.Refusals <- this.Refusals + other.Refusals
        this.HealTicks <- this.HealTicks + other.HealTicks

    /// All counters in one line.
    member this.Describe() : string =
        $"steps {this.Steps}, elections {this.Elections}, commits {this.Commits}, "
        + $"restarts {this.Restarts}, snapshots sent {this.SnapshotsSent} "
        + $"restored {this.SnapshotsRestored} local {this.LocalSnapshots}, "
        + $"changes {this.Changes}, transfers {this.Transfers}, "
        + $"reads {this.Reads} refused {this.ReadsRefused}, refusals {this.Refusals}, "
        + $"heal ticks {this.HealTicks}"
