// Tests what a majority of clocks proves. Clocks are given in seconds, in the order of their members' ids.
namespace Kv.Core.Tests.Rules

open Kv.Core
open Kv.Core.Rules
open Xunit

type ClockRuleTests() =
    let readingsOf (seconds: string) : ClockReading[] =
        seconds.Split ' '
        |> Array.mapi (fun place second -> {
            Member = uint64 (place + 1) * 1UL<node>
            IsVoter = true
            EarliestMs = int64 second * 1000L
            LatestMs = int64 second * 1000L
        })

    let differencesOf (readings: ClockReading[]) (voters: int) : (int * int * int64) list = [
        for found in ClockRules.Differences(readings, voters) ->
            int found.Member, int found.Other, found.AheadMs
    ]

    [<Theory>]
    [<InlineData(1, "900", 900)>]
    [<InlineData(2, "900", 0)>]
    [<InlineData(2, "900 100", 100)>]
    [<InlineData(3, "900 100", 100)>]
    [<InlineData(3, "900 100 101", 101)>]
    [<InlineData(3, "1 100 101", 100)>]
    [<InlineData(4, "900 900 100 100", 100)>]
    [<InlineData(5, "900 900", 0)>]
    member _.``A time is confirmed once it has passed for a majority``
        (voters: int, clocks: string, confirmed: int)
        =
        Assert.Equal(int64 confirmed * 1000L, ClockRules.ConfirmedMs(readingsOf clocks, voters))

    [<Theory>]
    [<InlineData(3, "900 100 101", 799)>]
    [<InlineData(3, "1 100 101", -99)>]
    [<InlineData(3, "105 100 100", 0)>]
    [<InlineData(3, "95 100 100", 0)>]
    [<InlineData(3, "100 1 900", 0)>]
    [<InlineData(3, "900 100", 0)>]
    [<InlineData(2, "1 100", 0)>]
    member _.``A clock is wrong only if a majority contradicts it``
        (voters: int, clocks: string, error: int)
        =
        let readings = readingsOf clocks
        Assert.Equal(int64 error * 1000L, ClockRules.ErrorMs(readings[0], readings, voters))

    [<Fact>]
    member _.``A learner confirms no time, but its clock is compared``() =
        let readings = readingsOf "100 900"
        readings[1] <- { readings[1] with IsVoter = false }
        Assert.Equal(100_000L, ClockRules.ConfirmedMs(readings, 1))
        Assert.Equal<_ list>([ 2, 0, 800_000L ], differencesOf readings 1)

    [<Fact>]
    member _.``A slow response is no difference, and confirms only its earliest time``() =
        let readings = readingsOf "100 90 90"

        for peer in 1..2 do
            readings[peer] <- {
                readings[peer] with
                    LatestMs = 110_000L
            }

        Assert.Empty(differencesOf readings 3)
        Assert.Equal(90_000L, ClockRules.ConfirmedMs(readings, 3))

    [<Fact>]
    member _.``Without a majority for either clock, a difference names both members``() =
        Assert.Equal<_ list>([ 2, 1, 6_000L ], differencesOf (readingsOf "100 106") 3)
        Assert.Empty(differencesOf (readingsOf "100 105") 3)
        Assert.Equal<_ list>([ 2, 0, 6_000L ], differencesOf (readingsOf "100 106 100") 3)

    [<Fact>]
    member _.``A revision expires once a majority reports that it is old``() =
        let expired (voters: int) (reported: int64[]) : int64 option =
            ClockRules.ExpiredRevision(reported, [||], voters)

        Assert.Equal(Some 90L, expired 1 [| 90L |])
        Assert.Equal(None, expired 2 [| 90L |])
        Assert.Equal(Some 10L, expired 2 [| 90L; 10L |])
        Assert.Equal(Some 11L, expired 3 [| 90L; 10L; 11L |])
        Assert.Equal(Some 10L, expired 3 [| 0L; 10L; 11L |])

    [<Fact>]
    member _.``A voter that cannot report confirms only what its clock and all reports confirm``() =
        Assert.Equal(Some 10L, ClockRules.ExpiredRevision([| 90L |], [| 10L; 10L |], 3))
        Assert.Equal(Some 10L, ClockRules.ExpiredRevision([| 10L |], [| 90L; 90L |], 3))
        Assert.Equal(Some 10L, ClockRules.ExpiredRevision([| 90L; 10L |], [| 90L |], 3))
