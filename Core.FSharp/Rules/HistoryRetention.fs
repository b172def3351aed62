// How much history the automatic retention keeps. Settings change rarely, so their history is small,
// and last week's mistake can be undone without a backup.
namespace Kv.Core.Rules

open System
open Kv.Core

/// The facts for one step of the automatic retention. An age counts only if a majority confirms it.
[<NoComparison>]
type RetentionFacts = {
    /// The oldest revision to which a compaction would remove anything.
    Next: Revision
    /// See `HistoryBudget.RevisionToFit`.
    ToFit: Revision
    /// The latest revision that is older than `HistoryRetention.Longest`; 0 if there is none.
    BeforeLongest: Revision
    /// The same for `HistoryRetention.Shortest`.
    BeforeShortest: Revision
    /// The same for `HistoryRetention.AfterStep`.
    BeforeStep: Revision
}

[<AbstractClass; Sealed>]
type HistoryRetention private () =
    static member Shortest = TimeSpan.FromHours 24.0
    static member Longest = TimeSpan.FromDays 30.0

    /// The period that one step leaves of a history with this age. The history of quiet weeks is so small
    /// that the budget alone would remove all of it in the first hour of a busy writer.
    static member AfterStep(age: TimeSpan) : TimeSpan =
        max HistoryRetention.Shortest (age * 0.9)

    /// The revision to compact to. A result below `facts.Next` means that nothing is due.
    static member Target(facts: RetentionFacts) : Revision =
        // Only the leader has measured the age for the step. If the majority finds no revision of that
        // age, the leader's clock is wrong, and that must not suspend the budget.
        let allowed =
            if facts.BeforeStep >= facts.Next then
                min facts.BeforeStep facts.BeforeShortest
            else
                facts.BeforeShortest

        max facts.BeforeLongest (min facts.ToFit allowed)
