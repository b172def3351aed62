// Restores a member's state from disk, including a log that a crash has truncated.
namespace Kv.Core.Raft

open System
open Kv.Core

[<RequireQualifiedAccess>]
module internal Restoring =
    /// The commit index that the data on disk proves. The saved one may be outdated, because it is not
    /// synced.
    let private provenCommit (mark: SnapshotMark) (commit: LogIndex) (log: LogWindow) changes =
        max (max mark.Index (Configuring.provenCommit changes)) (min commit log.LastIndex)

    let private membership (mark: SnapshotMark) (commit: LogIndex) (changes: Entry[]) =
        let mutable configuration = mark.Configuration
        let announced = ResizeArray<SnapshotMark>()

        for entry in changes do
            if entry.Index <= commit then
                configuration <- Configuring.after configuration entry
                announced.Add(SnapshotMark(entry.Index, entry.Term, configuration))

        {
            Configuration = configuration
            LastEntry =
                (if changes.Length = 0 then
                     0UL<index>
                 else
                     (Array.last changes).Index)
            Unannounced = announced.ToArray()
        }

    let restore (options: RaftOptions) (hard: HardState) (mark: SnapshotMark) entries : NodeState =
        let entries =
            entries |> Array.filter (fun (entry: Entry) -> entry.Index > mark.Index)

        let log = LogWindow.Empty(mark.Index, mark.Term).Append entries
        let changes = Configuring.entriesIn entries
        let commit = provenCommit mark hard.Commit log changes
        // Entries can survive a torn write that lost their term. No vote was given in that term.
        let lostTerm = log.LastTerm > hard.Term

        let saved: HardState = {
            Term = max hard.Term log.LastTerm
            Vote = (if lostTerm then 0UL<node> else hard.Vote)
            Commit = commit
        }

        let state = {
            Options = options
            Term = saved.Term
            Vote = saved.Vote
            Role = Role.Follower
            Leader = 0UL<node>
            Log = log
            Commit = commit
            Released = mark.Index
            Applied = mark.Index
            Membership = membership mark commit changes
            Durability = {
                Issued = 0UL
                Completed = 0UL
                SyncIssued = 0UL
                HardIssued = 0UL
                Saved = (if lostTerm then hard else saved)
                Durable = log.LastIndex
                Writes = Fifo.Empty
                CommitNotDurable = 0UL<index>
                CommitNotDurableIssued = 0UL
            }
            Timers = {
                Election = 0
                Heartbeat = 0
                Timeout = 0
                Seed = options.Seed
            }
            Reads = ReadQueue.empty
            Ballot = ValueNone
            Leadership = ValueNone
            Waits = Waits.None
        }

        Evolve.next state (Event.RoleChanged(Role.Follower, 0UL<node>))

    let validate (options: RaftOptions) (mark: SnapshotMark) =
        let demand holds (name: string) (message: string) =
            if not holds then
                raise (ArgumentException(message, name))

        demand (options.Id <> 0UL<node>) "options" "A member's id cannot be 0."
        demand (options.HeartbeatTicks > 0) "options" "HeartbeatTicks must be positive."

        demand
            (options.ElectionTicks > options.HeartbeatTicks)
            "options"
            "ElectionTicks must be greater than HeartbeatTicks."

        demand (options.InflightCountMax > 0) "options" "InflightCountMax must be positive."
        demand (options.InflightBytesMax > 0) "options" "InflightBytesMax must be positive."
        demand (options.TailEntriesMax >= 0) "options" "TailEntriesMax must not be negative."
        demand (options.TailBytesMax >= 0) "options" "TailBytesMax must not be negative."

        demand
            (not (isNull mark.Configuration) && Membership.isWellFormed mark.Configuration)
            "mark"
            "The mark's configuration is not well-formed."
