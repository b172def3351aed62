// The leader's progress record for each follower, which also limits the appends in flight. Three modes: probe
// (one append at a time, to find where the logs agree), replicate (stream without waiting for responses) and
// snapshot (the entries are gone; wait until the snapshot arrives).
namespace Kv.Core.Raft

open System
open Kv.Core

[<RequireQualifiedAccess; Struct>]
type internal ProgressMode =
    | Probe
    | Replicate
    | Snapshot

/// An append in flight: the index of its last entry and its size.
[<Struct; NoComparison>]
type internal Flight = { Last: LogIndex; Bytes: int64 }

[<NoComparison; ReferenceEquality>]
type internal Progress = {
    Node: NodeId
    Mode: ProgressMode
    /// Highest index known to be durable on the follower.
    Match: LogIndex
    Next: LogIndex
    /// Send no more appends until the follower responds.
    IsPaused: bool
    /// The next heartbeat response allows another append. Limited to once per interval, so that the
    /// heartbeats of read rounds do not each cause an append.
    MayRetry: bool
    /// True if the follower has been heard from since the last quorum check.
    IsActive: bool
    /// The store's applied index when a snapshot was requested, until the follower continues from it; 0:
    /// none.
    SnapshotFrom: LogIndex
    /// The last read round the follower has confirmed.
    Round: uint64
    /// The last commit index sent to the follower.
    CommitSent: LogIndex
    /// Replicate mode: appends without a response yet, oldest first.
    Flights: Fifo<Flight>
    FlightBytes: int64
}

[<RequireQualifiedAccess>]
module internal Progress =
    let create (node: NodeId) (next: LogIndex) (isActive: bool) = {
        Node = node
        Mode = ProgressMode.Probe
        Match = 0UL<index>
        Next = next
        IsPaused = false
        MayRetry = false
        IsActive = isActive
        SnapshotFrom = 0UL<index>
        Round = 0UL
        CommitSent = 0UL<index>
        Flights = Fifo.Empty
        FlightBytes = 0L
    }

    /// Searches for the place where the logs agree, starting at `next`. Keeps `SnapshotFrom` after a snapshot
    /// has arrived, until the follower continues from it.
    let probe (next: LogIndex) (isPaused: bool) (progress: Progress) = {
        progress with
            Mode = ProgressMode.Probe
            Next = max next (progress.Match + 1UL<index>)
            IsPaused = isPaused
            SnapshotFrom =
                (if next > progress.SnapshotFrom then
                     progress.SnapshotFrom
                 else
                     0UL<index>)
            Flights = Fifo.Empty
            FlightBytes = 0L
    }

    let private replicate (progress: Progress) = {
        progress with
            Mode = ProgressMode.Replicate
            Next = progress.Match + 1UL<index>
            IsPaused = false
            SnapshotFrom = 0UL<index>
            Flights = Fifo.Empty
            FlightBytes = 0L
    }

    let snapshot (from: LogIndex) (progress: Progress) = {
        progress with
            Mode = ProgressMode.Snapshot
            IsPaused = true
            SnapshotFrom = from
            Flights = Fifo.Empty
            FlightBytes = 0L
    }

    /// The index after which the leader must keep entries so that this follower can catch up. A follower that
    /// receives no appends needs none; if it returns too late, it gets a snapshot.
    let needed (progress: Progress) : LogIndex =
        if progress.SnapshotFrom > 0UL<index> then
            progress.SnapshotFrom
        elif progress.Mode = ProgressMode.Replicate then
            progress.Match
        else
            UInt64.MaxValue * 1UL<index>

    /// True if no further append with entries may be in flight.
    let isFull (countMax: int) (bytesMax: int64) (progress: Progress) =
        progress.Flights.Count >= countMax || progress.FlightBytes >= bytesMax

    /// Records that an append was sent whose last entry is `last` (`bytes` 0: no entries).
    let sent countMax bytesMax (last: LogIndex) (bytes: int64) (commit: LogIndex) progress =
        match progress.Mode with
        | ProgressMode.Probe -> {
            progress with
                IsPaused = true
                CommitSent = commit
          }
        | ProgressMode.Replicate when bytes = 0L -> {
            progress with
                IsPaused = isFull countMax bytesMax progress
                CommitSent = commit
          }
        | ProgressMode.Replicate ->
            let flights = progress.Flights.Enqueue { Last = last; Bytes = bytes }
            let flightBytes = progress.FlightBytes + bytes

            {
                progress with
                    Next = last + 1UL<index>
                    IsPaused = flights.Count >= countMax || flightBytes >= bytesMax
                    CommitSent = commit
                    Flights = flights
                    FlightBytes = flightBytes
            }
        | ProgressMode.Snapshot -> progress

    /// Removes the appends that a response up to `index` covers.
    let private removeFlights (index: LogIndex) (progress: Progress) =
        let mutable flights = progress.Flights
        let mutable bytes = progress.FlightBytes

        while not flights.IsEmpty && flights.Oldest.Last <= index do
            bytes <- bytes - flights.Oldest.Bytes
            flights <- flights.Dequeue()

        struct (flights, bytes)

    /// Records that the follower has all entries up to `index`. `firstIndex` is the start of the leader's
    /// log: a follower in snapshot mode resumes replication once it can continue from there.
    let matched (firstIndex: LogIndex) (index: LogIndex) (progress: Progress) =
        let reached = max index progress.Match

        match progress.Mode with
        | ProgressMode.Probe ->
            replicate {
                progress with
                    Match = reached
                    IsActive = true
            }
        | ProgressMode.Snapshot ->
            let progress = {
                progress with
                    Match = reached
                    Next = max progress.Next (reached + 1UL<index>)
                    IsActive = true
            }

            if reached + 1UL<index> >= firstIndex then
                replicate progress
            else
                progress
        | ProgressMode.Replicate ->
            let struct (flights, bytes) = removeFlights reached progress

            {
                progress with
                    Match = reached
                    Next = max progress.Next (reached + 1UL<index>)
                    IsActive = true
                    IsPaused = false
                    Flights = flights
                    FlightBytes = bytes
            }

    let heard (progress: Progress) = { progress with IsActive = true }

    let nextInterval (progress: Progress) =
        if progress.MayRetry then
            progress
        else
            { progress with MayRetry = true }

    /// The follower responded to a heartbeat. Once per interval it may get another append, even if the
    /// responses to earlier ones were lost.
    let answered (round: uint64) (progress: Progress) = {
        progress with
            IsActive = true
            MayRetry = false
            IsPaused =
                progress.Mode = ProgressMode.Snapshot
                || (progress.IsPaused && not progress.MayRetry)
            Round = max round progress.Round
    }
