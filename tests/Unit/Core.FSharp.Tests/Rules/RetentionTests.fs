// The decision of the automatic retention.
module Kv.Core.Tests.Rules.RetentionTests

open Xunit
open Kv.Core.Rules

/// Revision 20 is 30 days old, one step may reach revision 40, and revision 90 is 24 hours old.
let private facts = {
    Next = 10L
    ToFit = 0L
    BeforeLongest = 20L
    BeforeStep = 40L
    BeforeShortest = 90L
}

[<Theory>]
[<InlineData(0L, 20L)>]
[<InlineData(15L, 20L)>]
[<InlineData(30L, 30L)>]
[<InlineData(95L, 40L)>]
let ``a step removes the expired history and the excess up to a tenth`` toFit (target: int64) =
    Assert.Equal(target, HistoryRetention.Target { facts with ToFit = toFit })

[<Theory>]
[<InlineData(0L)>]
[<InlineData(99L)>]
let ``a wrong age neither suspends the budget nor costs the last 24 hours`` beforeStep =
    let exceeded = { facts with ToFit = 95L }

    Assert.Equal(
        90L,
        HistoryRetention.Target {
            exceeded with
                BeforeStep = beforeStep
        }
    )

[<Theory>]
[<InlineData(0L, 67_108_864L)>]
[<InlineData(2_000_000_000L, 67_108_864L)>]
[<InlineData(10_000L, 1_000L)>]
let ``the budget is at most 64 MiB and a tenth of the limit`` limit (budget: int64) =
    Assert.Equal(budget, HistoryBudget.For limit)
