// What the members' clocks prove. Any one clock may be wrong, so only a majority of the voters can confirm
// that something is old enough to be deleted. Times are milliseconds since 1970.
namespace Kv.Core.Rules

open Kv.Core

/// What a member's clock shows now. The delay of the network makes that a range.
[<Struct; NoComparison>]
type ClockReading = {
    Member: NodeId
    IsVoter: bool
    EarliestMs: int64
    LatestMs: int64
}

/// A clock that differs from the clock of `Other`, or from those of a majority if `Other` is 0.
[<Struct; NoComparison>]
type ClockDifference = {
    Member: NodeId
    Other: NodeId
    /// Negative if the clock is behind.
    AheadMs: int64
}

/// `readings` has the clocks that are known, including the caller's. `voters` also counts the unknown ones.
[<AbstractClass; Sealed>]
type ClockRules private () =
    /// The highest value that a majority of the voters has reached.
    static let reachedByMajority (voters: int) (values: int64[]) : int64 option =
        values |> Array.sortDescending |> Array.tryItem (voters / 2)

    static let ofVoters (value: ClockReading -> int64) (readings: ClockReading[]) : int64[] =
        readings |> Array.filter _.IsVoter |> Array.map value

    static let passed (readings: ClockReading[]) (voters: int) : int64 option =
        readings |> ofVoters _.EarliestMs |> reachedByMajority voters

    /// The earliest time that has not passed for a majority.
    static let notPassed (readings: ClockReading[]) (voters: int) : int64 option =
        readings
        |> ofVoters (fun reading -> -reading.LatestMs)
        |> reachedByMajority voters
        |> Option.map (~-)

    /// Clocks that differ by no more than this count as synchronized.
    static member ToleranceMs: int64 = 5_000L

    /// The latest time that has passed for a majority. Without a majority it is 0, at which nothing is old.
    static member ConfirmedMs(readings: ClockReading[], voters: int) : int64 =
        passed readings voters |> Option.defaultValue 0L

    /// How far a clock is ahead of a majority, or behind it if negative. 0 unless a majority contradicts it.
    static member ErrorMs(clock: ClockReading, readings: ClockReading[], voters: int) : int64 =
        match passed readings voters, notPassed readings voters with
        | Some time, _ when time - clock.LatestMs > ClockRules.ToleranceMs -> clock.LatestMs - time
        | _, Some time when clock.EarliestMs - time > ClockRules.ToleranceMs ->
            clock.EarliestMs - time
        | _ -> 0L

    /// The clocks that a majority contradicts, and the pairs of other clocks that contradict each other.
    static member Differences(readings: ClockReading[], voters: int) : ClockDifference[] =
        let errorOf (clock: ClockReading) : int64 =
            ClockRules.ErrorMs(clock, readings, voters)

        let wrong, others = readings |> Array.partition (fun clock -> errorOf clock <> 0L)

        [|
            for clock in wrong do
                {
                    Member = clock.Member
                    Other = 0UL<node>
                    AheadMs = errorOf clock
                }

            for clock, other in Array.allPairs others others do
                if clock.EarliestMs - other.LatestMs > ClockRules.ToleranceMs then
                    {
                        Member = clock.Member
                        Other = other.Member
                        AheadMs = clock.EarliestMs - other.LatestMs
                    }
        |]

    /// The latest revision that is older than the retention for a majority; None if too few voters responded.
    /// Agreement on the time is not enough, because a clock may have been behind when it dated a revision.
    /// `reported`: the latest such revision by each voter's own clock and records, including the leader's.
    /// `inferred`: the same for voters that cannot report one, by their clocks and the leader's records.
    /// Those records may be the wrong ones, so such a voter confirms only what all reports confirm.
    static member ExpiredRevision
        (reported: int64[], inferred: int64[], voters: int)
        : int64 option =
        inferred
        |> Array.map (fun revision -> Array.fold min revision reported)
        |> Array.append reported
        |> reachedByMajority voters
