// The records of revisions, and the lists of changes that show them.
module Kv.Core.Tests.Changes.RecordTests

open System
open System.Collections.Generic
open Xunit
open FsCheck.Xunit
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Mvcc
open Kv.Core.Auth
open Kv.Core.Changes
open Kv.Core.Apply
open Kv.Core.Rules
open Kv.Core.Tests
open Kv.Core.Tests.Reference

let private enabled () =
    let store = TestStore()
    store.Run Command.EnableChanges
    store

let private run (store: TestStore) (time: int64) (caller: Caller) (command: Command) : unit =
    let outcomes =
        store.ApplyEntry(EntryKind.Normal, CommandCodec.Encode(1UL, command, caller, time))

    Assert.Equal(StoreError.None, outcomes.Head.Error)

let private textOf (run: RecordRun) =
    $"{run.Time} {run.Author.User} {run.Author.Principal} {run.Author.Comment}".Trim()

let private recordsOf (state: StoreState) (key: string) (rangeEnd: string) =
    let page = state.ListChanges(ListRequest(Text.bytes key, Text.bytes rangeEnd))
    [ for run in page.Records -> run.First, textOf run ]

let private put (key: string) = Command.Put(Ask.put key "v")

[<Fact>]
let ``every kind of write has a record and earlier revisions have none`` () =
    let store = TestStore()
    run store 0L (Caller.User("early", 1UL)) (put "a")
    store.Run Command.EnableChanges
    let anna = Caller.User("anna", 1UL, "anna@EXAMPLE")
    run store 10L (anna.WithComment "für dich") (put "a")
    run store 9L anna (Command.DeleteRange(Ask.delete "a" ""))

    for lease in [ 1L; 2L ] do
        run store 0L anna (Command.LeaseGrant(lease, 60L))
        run store 20L Caller.Nobody (Command.Put(Ask.leased $"l{lease}" "v" lease))

    run store 30L anna (Command.LeaseRevoke 1L)
    run store 40L Caller.Node (Command.LeaseExpire [| 2L |])
    run store 0L anna (put "unstamped")

    let expected = [
        9L, "0 anna"
        8L, "40 lease expired"
        7L, "30 anna anna@EXAMPLE"
        6L, "20"
        5L, "20"
        4L, "9 anna anna@EXAMPLE"
        3L, "10 anna anna@EXAMPLE für dich"
        2L, "0"
    ]

    Assert.Equal<(int64 * string) list>(expected, recordsOf store.State "a" "\000")

[<Theory>]
[<InlineData(0)>]
[<InlineData(3_000)>]
let ``a whole change has the linked revisions of the same author`` (others: int) =
    let store = enabled ()
    let anna = Caller.User("anna", 1UL)

    let write (caller: Caller) (key: string) =
        run store store.State.Revision caller (put key)
        store.State.Revision

    let writeOthers () =
        for number in 1..others do
            write (anna.WithComment "other") $"other{number}" |> ignore

    writeOthers ()
    let first = write anna "a"
    let comment = ChangeLinks.attach "why" $"continues={first}"
    writeOthers ()
    let second = write (anna.WithComment comment) "b"
    write (Caller.User("eve", 1UL).WithComment comment) "c" |> ignore
    let third = write (anna.WithComment comment) "a"
    writeOthers ()

    for revision in [ first; second; third ] do
        let all = Text.bytes "\000"
        let page = store.State.ListChanges(ListRequest(all, all, WholeChange = revision))
        Assert.Equal<int64 list>([ third; second; first ], [ for run in page.Records -> run.First ])

[<Fact>]
let ``records do not affect the hash that etcd compares`` () =
    let plain, recorded = TestStore(), enabled ()
    plain.Put("a", "v") |> ignore
    run recorded 5L (Caller.User("anna", 1UL)) (put "a")
    Assert.Equal(plain.State.HashKv 0L, recorded.State.HashKv 0L)

[<Fact>]
let ``two states that continue the same one keep their own records`` () =
    let first = enabled ()
    run first 1L Caller.Nobody (put "a")
    let second = TestStore first.State
    run first 2L (Caller.User("first", 1UL)) (put "a")
    run second 3L (Caller.User("second", 1UL)) (put "a")
    Assert.Equal<(int64 * string) list>([ 3L, "2 first"; 2L, "1" ], recordsOf first.State "a" "")
    Assert.Equal<(int64 * string) list>([ 3L, "3 second"; 2L, "1" ], recordsOf second.State "a" "")

[<Fact>]
let ``the record of a put takes a few bytes and no object`` () =
    let count = 10_000

    let callers = [|
        for name in [ "anna"; "bert" ] -> Caller.User(name, 1UL, name + "@EXAMPLE")
    |]

    let allocated (start: StoreState) =
        let entries =
            Array.init count (fun i ->
                let time =
                    if start.HasChanges then
                        1_800_000_000_000L + int64 i
                    else
                        0L

                let bytes = CommandCodec.Encode(1UL, put $"k{i}", callers[i % 2], time)
                let index = start.AppliedIndex + LogIndex(i + 1)
                Entry(index, 3UL<term>, EntryKind.Normal, ReadOnlyMemory bytes))

        Allocations.ofAction (fun () -> StoreMachine.Apply(start, entries, List count) |> ignore)

    let added = allocated (enabled().State) - allocated (TestStore().State)
    Assert.InRange(added, 1L, 6L * int64 count)

/// A listed change as text: revision, key, value, previous value and record.
type private Listed = int64 * string * string * string * string

let private valueOf (row: Row) =
    if isNull row || row.IsTombstone then
        "-"
    else
        Text.ofBytes row.Value

/// Reads all pages, and checks their limit of revisions.
let private listAll (state: StoreState) (request: ListRequest) : Listed list =
    let listed = List<Listed>()
    let mutable isDone = false

    while not isDone do
        let page = state.ListChanges request
        let records = dict [ for run in page.Records -> run.First, textOf run ]

        for change in page.Changes do
            let revision, key = change.Row.ModRevision, Text.ofBytes change.Row.Key

            listed.Add(
                revision,
                key,
                valueOf change.Row,
                valueOf change.Previous,
                records[revision]
            )

        isDone <- isNull page.Next

        if not isDone then
            request.MaxRevision <- page.Next.ModRevision
            request.FromKey <- page.Next.Key

    List.ofSeq listed

/// A history with random writes, and the changes that a list of all keys must have without compaction.
let private randomHistory (random: Random) (store: TestStore) keyCount (timeOf: int -> int) =
    let values = Dictionary<string, string>()
    let expected = List<Listed>()

    for step in 1..400 do
        let size =
            if random.Next 20 = 0 then
                keyCount / 2
            else
                random.Next(1, 4)

        let keys =
            Array.init size (fun _ -> $"k%04d{random.Next keyCount}") |> Array.distinct

        let writes = [
            for key in keys ->
                key,
                (if values.ContainsKey key && random.Next 3 = 0 then
                     "-"
                 else
                     $"v{step}")
        ]

        let operations = [
            for key, value in writes ->
                if value = "-" then
                    Operation.Delete(Ask.delete key "")
                else
                    Operation.Put(Ask.put key value)
        ]

        let user, time = $"u{random.Next 2}", 1_000L + int64 (timeOf step)
        let comment = if random.Next 2 = 0 then "" else $"c{step / 2}"
        let caller = Caller.User(user, 1UL).WithComment comment
        run store time caller (Command.Txn(Ask.txn [] operations []))

        for key, value in writes do
            let record = $"{time} {user}  {comment}".Trim()

            expected.Add(
                store.State.Revision,
                key,
                value,
                values.GetValueOrDefault(key, "-"),
                record
            )

            if value = "-" then
                values.Remove key |> ignore
            else
                values[key] <- value

    expected

/// With many keys, large ranges are read from the history, and small ones from the keys.
[<Property(MaxTest = 12)>]
[<Trait("Tier", "extended")>]
let ``pages of changes match a model before and after compactions and snapshots`` (seed: int) =
    let random = Random seed
    let store = enabled ()
    let keyCount = if seed % 2 = 0 then 2_000 else 20

    let history =
        randomHistory random store keyCount (fun step -> step / 3 - random.Next 2)

    for compacted in [ 0L; int64 (random.Next(2, 200)); int64 (random.Next(200, 402)) ] do
        if compacted > 0L then
            store.Compact compacted

        let restored = Snapshot.read (Snapshot.blocks store.State)
        let unswept = store.State
        store.Sweep()
        Assert.Equal(unswept.StateHash(), restored.StateHash())
        Assert.Equal(store.State.SizeBytes, restored.SizeBytes)

        for state in [ unswept; store.State; restored ] do
            let low = $"k%04d{random.Next(keyCount / 4)}"
            let high = $"k%04d{random.Next(keyCount / 8, 2 * keyCount)}"
            let oldest, newest = int64 (random.Next 300), int64 (random.Next(250, 450))

            let expected = [
                for revision, key, value, previous, record in history do
                    if
                        low <= key
                        && key < high
                        && max oldest compacted <= revision
                        && revision <= newest
                    then
                        revision,
                        key,
                        value,
                        (if revision = compacted then "-" else previous),
                        record
            ]

            let request = ListRequest(Text.bytes low, Text.bytes high)
            request.MinRevision <- oldest
            request.MaxRevision <- newest
            request.BytesMax <- int64 (random.Next(keyCount, 40 * keyCount))

            Assert.Equal<Listed list>(
                expected |> List.sortBy (fun (revision, key, _, _, _) -> -revision, key),
                listAll state request
            )

[<Property(MaxTest = 6)>]
let ``the history fits into its budget at the revision found and at no earlier one`` (seed: int) =
    let random = Random seed
    let store = enabled ()
    randomHistory random store 20 id |> ignore
    run store 1L Caller.Nobody (put "last")
    // The compacted rows stay in memory, and must not count.
    store.Compact(int64 (random.Next(2, 100)))

    let sizeAt (revision: Revision) : int64 =
        let copy = TestStore store.State

        if revision > copy.State.CompactRevision then
            copy.Compact revision

        copy.Sweep()
        copy.State.SizeBytes

    let historyAt (revision: Revision) =
        sizeAt revision - sizeAt store.State.Revision

    let whole = historyAt 0L
    Assert.Equal(0L, HistoryBudget.RevisionToFit(store.State, whole))

    for budget in whole - 1L :: [ for _ in 1..10 -> random.NextInt64(5_000L, whole) ] do
        let revision = HistoryBudget.RevisionToFit(store.State, budget)
        Assert.InRange(budget, historyAt revision, historyAt (revision - 1L) - 1L)

[<Fact>]
let ``the comments of current values do not count toward the budget of the history`` () =
    let store = enabled ()
    let caller = Caller.Nobody.WithComment(String('c', 1_000))

    for number in 1..100 do
        run store (int64 number) caller (put $"k{number}")

    store.Compact 50L
    store.Sweep()
    Assert.Equal(0L, HistoryBudget.RevisionToFit(store.State, 1_000L))
    run store 200L Caller.Nobody (put "k1")
    Assert.Equal(store.State.Revision, HistoryBudget.RevisionToFit(store.State, 1_000L))

/// Stores a state as a backup does, with its rows apart from the rest.
let private throughBackup (state: StoreState) : StoreState =
    let import, rows = StateImport(), List<Row>()
    state.ReadRows(null, Int32.MaxValue, rows)
    Assert.All(rows, (fun row -> Assert.True(import.AddRow row)))
    import.AddTo(Snapshot.read (Snapshot.blocks (StateImport.WithoutRows state)))

/// Few different records make runs repeat, so they merge when the run between them ends.
[<Property(MaxTest = 20)>]
[<Trait("Tier", "extended")>]
let ``each row keeps its record, and only rows keep records`` (seed: int) =
    let random = Random seed
    let store = enabled ()
    let written = Dictionary<Revision, string>()
    let keys = [| for number in 1..30 -> $"k{number}" |]

    let assertRecords (state: StoreState) =
        for key in keys do
            let listed = recordsOf state key ""
            Assert.All(listed, (fun (revision, text) -> Assert.Equal(written[revision], text)))

            match state.Get(Text.bytes key, 0L) with
            | null -> ()
            | row -> Assert.Equal(row.ModRevision, fst listed.Head)

    for step in 1..900 do
        let time, comment = random.GetItems([| 0L, ""; 1L, ""; 1L, "why"; 2L, "" |], 1)[0]

        let operations = [
            for key in Array.distinct (random.GetItems(keys, random.Next(1, 3))) ->
                if random.Next 5 = 0 then
                    Operation.Delete(Ask.delete key "")
                else
                    Operation.Put(Ask.put key "v")
        ]

        let command = Command.Txn(Ask.txn [] operations [])
        run store time (Caller.Nobody.WithComment comment) command
        written.TryAdd(store.State.Revision, $"{time}   {comment}".Trim()) |> ignore

        if
            step > 400
            && random.Next 25 = 0
            && store.State.CompactRevision < store.State.Revision
        then
            let state = store.State
            store.Compact(random.NextInt64(state.CompactRevision, state.Revision) + 1L)
            let partly = StoreMachine.CompactSlice(store.State, random.Next(1, 100))
            let swept = TestStore partly
            swept.Sweep()
            let blocks = Snapshot.blocks swept.State

            for copy in [ Snapshot.read blocks; throughBackup store.State ] do
                Assert.Equal(swept.State.MemoryBytes, copy.MemoryBytes)
                assertRecords copy

            for unfinished in [ store.State; partly; swept.State ] do
                Assert.Equal<byte[][]>(blocks, Snapshot.blocks unfinished)
                assertRecords unfinished

            if random.Next 3 > 0 then
                store.Sweep()

    let members = Array.ofSeq store.State.Members
    assertRecords (Snapshot.read (Snapshot.blocks (store.State.InNewCluster(2UL, members, 1_000L))))
    run store 0L Caller.Nobody (Command.DeleteRange(Ask.delete "k" "l"))
    run store 0L Caller.Nobody (put "other")
    store.Compact store.State.Revision
    store.Sweep()
    Assert.Equal(store.State.LiveBytes, store.State.SizeBytes)
    Assert.True(store.State.Data.Records.Kept.Runs.IsEmpty)

[<Fact>]
let ``a member that has dropped the records of compacted revisions has the same hash`` () =
    let store = enabled ()

    for time, key in List.indexed [ "a"; "b"; "c" ] do
        run store (int64 time + 1L) Caller.Nobody (put key)

    store.Compact 4L
    let dropped = Snapshot.read (Snapshot.blocks (store.State.WithoutKeptRecords()))
    Assert.Equal<(int64 * string) list>([ 2L, "0" ], recordsOf dropped "a" "")
    Assert.Equal(store.State.StateHash(), dropped.StateHash())

[<Fact>]
let ``a raised revision keeps the records, and never falls`` () =
    let store = enabled ()
    run store 1L Caller.Nobody (put "a")
    store.Run(Command.RaiseRevision 1_000L)

    for revision in [ 1_000L; Int64.MaxValue ] do
        Assert.Equal(StoreError.Malformed, store.Fail(Command.RaiseRevision revision))

    store.Compact 1_000L
    run store 2L Caller.Nobody (put "a")
    let restored = Snapshot.read (Snapshot.blocks store.State)
    Assert.Equal<(int64 * string) list>([ 1_001L, "2"; 2L, "1" ], recordsOf restored "a" "")

[<Fact>]
let ``the history of a single key includes its version from before the compaction`` () =
    let store = enabled ()

    for time, key in List.indexed [ "a"; "a"; "b"; "b" ] do
        run store (int64 time + 1L) Caller.Nobody (put key)

    run store 5L Caller.Nobody (Command.DeleteRange(Ask.delete "a" ""))
    store.Compact 5L
    Assert.Equal<(int64 * string) list>([ 6L, "5"; 3L, "2" ], recordsOf store.State "a" "")
    Assert.Equal<(int64 * string) list>([ 6L, "5" ], recordsOf store.State "a" "b")

/// Every visited key or row is added to a list, so allocations show how many were visited.
[<Fact>]
let ``a list does not cost more because other keys have a long history`` () =
    let cost (others: int) =
        let store = enabled ()
        store.Put("a/1", "v") |> ignore

        store.Txn [] [ for i in 1..others -> Operation.Put(Ask.put $"b/{i}" "v") ] []
        |> ignore

        store.Put("b/0", "v") |> ignore

        let list (key: string) (rangeEnd: string) =
            let request = ListRequest(Text.bytes key, Text.bytes rangeEnd, RevisionsMax = 1L)
            request.MinRevision <- if key = "b/" then 4L else 0L
            Assert.Single(store.State.ListChanges(request).Changes) |> ignore

        Allocations.ofAction (fun () ->
            list "a/" "a0"
            list "b/" "b0")

    Assert.InRange(cost 50_000, 0L, cost 5_000 + 1_000L)
