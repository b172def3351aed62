// The records of the values that have outlasted a compaction. They end in any order, so they are in a
// tree and not in pages. Each run starts at a row, and differs from the run before it.
namespace Kv.Core.Changes

open System
open Kv.Core

[<Struct; NoEquality; NoComparison>]
type internal RecordRunOrder =
    interface ITreeOrder<Revision, Revision, RecordRun> with
        member _.KeyOf run = run.First
        member _.Compare(probe, key) = probe.CompareTo key
        member _.CompareItem(probe, run) = probe.CompareTo run.First
        member _.Guess(_, _, _) = -1
        member _.Weight _ = 1

type internal RecordRunTree = SortedTree<Revision, Revision, RecordRun, RecordRunOrder>

[<Struct; NoEquality; NoComparison>]
type internal KeptRuns = {
    Runs: RecordRunTree
    /// The memory for the comments of the runs.
    Bytes: int64
}

[<RequireQualifiedAccess>]
module internal KeptRuns =
    /// The memory for a run in the tree, without its author.
    [<Literal>]
    let RunBytes = 32L

    let empty: KeptRuns = {
        Runs = RecordRunTree.Empty
        Bytes = 0L
    }

    /// The last run that starts at or before a revision.
    let at (revision: Revision) (kept: KeptRuns) : RecordRun =
        let mutable run = RecordRuns.none

        if kept.Runs.TryFloor(revision, &run) then
            run
        else
            RecordRuns.none

    let last (kept: KeptRuns) : RecordRun = at Int64.MaxValue kept

    /// The start of the first run after a revision; the largest number if there is none.
    let startAfter (revision: Revision) (kept: KeptRuns) : Revision =
        let mutable run = RecordRuns.none

        if kept.Runs.TryCeiling(revision + 1L, &run) then
            run.First
        else
            Int64.MaxValue

    let private put (token: EditToken) (run: RecordRun) (kept: KeptRuns) : KeptRuns = {
        Runs = kept.Runs.Put(token, run.First, run)
        Bytes = kept.Bytes + RecordRuns.commentBytes run
    }

    let private remove (token: EditToken) (run: RecordRun) (kept: KeptRuns) : KeptRuns = {
        Runs = kept.Runs.Remove(token, run.First)
        Bytes = kept.Bytes - RecordRuns.commentBytes run
    }

    /// Adds a run that starts after all others.
    let append (token: EditToken) (run: RecordRun) (kept: KeptRuns) : KeptRuns =
        let previous = last kept

        if RecordRuns.isSame run previous then
            kept
        elif run.Author = previous.Author then
            // Each page has its own copy of an author.
            put token { run with Author = previous.Author } kept
        else
            put token run kept

    /// Updates the runs after a row of this revision was removed. `nextRow` returns the first revision
    /// from its argument on that still has a row, or the largest number.
    let release
        (token: EditToken)
        (nextRow: Revision -> Revision)
        (revision: Revision)
        (kept: KeptRuns)
        : KeptRuns =
        let run = at revision kept

        if run.First <> revision then
            kept
        else
            let first = nextRow revision
            let next = startAfter revision kept
            let rest = remove token run kept

            if first < next then
                put token { run with First = first } rest
            elif next < Int64.MaxValue && RecordRuns.isSame (at next rest) (at revision rest) then
                remove token (at next rest) rest
            else
                rest
