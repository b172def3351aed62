// The origin and the readers of a version stay with it.
module Kv.Core.Tests.Secrets.SecretReaderTests

open Xunit
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Mvcc
open Kv.Core.Secrets
open Kv.Core.Apply
open Kv.Core.Tests.Reference
open Kv.Core.Tests.Secrets.SecretSetup

let private reader (user: string) (principal: string) = { User = user; Principal = principal }

let private note (user: string) (number: int) =
    Command.Secret(SecretChange.NoteReader(reader user "", [| idOf number |]))

let private factsOf (state: StoreState) = state.Secrets.Find(idOf 3).Facts

let private usersOf (state: StoreState) = [ for one in (factsOf state).Readers -> one.User ]

/// Ben has stored version 3 of the key "b" at the time 10, for a rotation by the time 20. Anna has read it.
let private seen () =
    let store = rotated ()
    let stored = (version 3 7UL).With(SecretFacts.OfNew(reader "ben" "", 10L, 20L))
    store.Run(Command.Secret(SecretChange.Add([| Text.bytes "b" |], [| stored |])))
    store.Get<PutReply>(set "b" 3) |> ignore
    store.Run(note "anna" 3)
    store

[<Fact>]
let ``a reader is recorded without a new revision`` () =
    let store = seen ()
    Assert.Equal<string>([ "anna"; "ben" ], usersOf store.State)
    Assert.True((factsOf store.State).IsComplete)
    Assert.Equal(4L, store.State.Revision)

[<Fact>]
let ``the facts of a version survive a rename, a new data key and a snapshot`` () =
    let store = seen ()
    let before = factsOf store.State
    store.Get<PutReply>(set "c" 3) |> ignore
    store.Compact(store.Delete("b", "").Revision)
    store.Run(Command.Secret(SecretChange.UseKey 8UL))
    store.Run(Command.Secret(SecretChange.Encrypt [| version 3 8UL |]))
    Assert.Equal(before, factsOf (Snapshot.read (Snapshot.blocks store.State)))

[<Fact>]
let ``the readers of a version from the previous release are never complete`` () =
    let store = rotated ()
    store.Run(note "anna" 2)
    let facts = Snapshot.read(Snapshot.blocks store.State).Secrets.Find(idOf 2).Facts
    Assert.Equal((false, 1), (facts.IsComplete, facts.Readers.Count))

[<Fact>]
let ``a repair keeps the readers, and marks them as incomplete`` () =
    let store = seen ()
    store.Run(Command.RaiseRevision 1_000L)
    Assert.Equal<string>([ "anna"; "ben" ], usersOf store.State)
    Assert.False((factsOf store.State).IsComplete)

[<Fact>]
let ``a reader is recorded while the store is full`` () =
    let store = seen ()
    store.Do(Command.AlarmRaise(7UL<node>, AlarmKind.NoSpace)) |> ignore
    Assert.Equal(StoreError.NoSpace, store.Fail(add "b" 4 7UL))
    store.Run(note "carl" 3)
    Assert.Contains("carl", usersOf store.State)

[<Fact>]
let ``beyond the limit only further users are recorded`` () =
    let mutable facts = SecretFacts.OfNew(reader "ben" "", 10L, 0L)

    for run in 1..1_000 do
        facts <- facts.With(reader "ci" $"run {run}")

    facts <- facts.With(reader "anna" "anna@example.org")
    Assert.Equal((true, SecretFacts.ReadersMax + 2), (facts.OmitsPrincipals, facts.Readers.Count))
    Assert.Contains(reader "anna" "", facts.Readers)

[<Fact>]
let ``only current versions count as due`` () =
    let store = seen ()
    Assert.Equal((0, 1), (store.State.CountSecretsDue 19L, store.State.CountSecretsDue 20L))
    write store "b" 4
    Assert.Equal(0, store.State.CountSecretsDue 20L)
