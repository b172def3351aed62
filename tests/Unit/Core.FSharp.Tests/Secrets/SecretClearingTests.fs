// Clearing destroys all earlier values of a secret, or fails and names the obstacle.
module Kv.Core.Tests.Secrets.SecretClearingTests

open Xunit
open Kv.Core.Mvcc
open Kv.Core.Auth
open Kv.Core.Secrets
open Kv.Core.Apply
open Kv.Core.Tests.Reference
open Kv.Core.Tests.Secrets.SecretSetup

let private obstacleOf (store: TestStore) (key: string) : string =
    match store.State.FindClearObstacle(Caller.Node, Text.bytes key, Text.bytes "") with
    | Some(ClearObstacle.InUse other) -> $"in use at {Text.ofBytes other}"
    | Some(ClearObstacle.PlainValue(other, revision)) ->
        $"plain at {Text.ofBytes other} before {revision}"
    | Some ClearObstacle.Shared -> "shared"
    | None -> "none"

/// The keys "a" and "b" have both had version 2, and now have the versions 3 and 4.
let private copiedAndRotated () =
    let store = rotated ()
    store.Get<PutReply>(set "b" 2) |> ignore
    write store "a" 3
    write store "b" 4
    store

[<Fact>]
let ``clearing destroys all versions except the current one`` () =
    let store = rotated ()
    write store "b" 3
    write store "b" 4
    let reply = store.Get<ClearReply>(clear "a" "")
    Assert.Equal((1, 1), (reply.Keys, reply.Destroyed))
    Assert.Equal<int>([ 2; 3; 4 ], versionsIn store)
    Assert.Equal(StoreError.SecretUnavailable, store.Fail(set "a" 1))

    store.Delete("a", "c") |> ignore
    Assert.Equal(3, store.Get<ClearReply>(clear "a" "\000").Destroyed)
    Assert.Equal(0L, store.State.Secrets.Bytes)

[<Fact>]
let ``a cleared version cannot return under the former name of a renamed secret`` () =
    let store = rotated ()

    let rename = [
        Operation.Put(Ask.put "b" (referenceOf 2))
        Operation.Delete(Ask.delete "a" "")
    ]

    store.Txn [] rename [] |> ignore
    write store "b" 3
    store.Get<ClearReply>(clear "b" "") |> ignore
    Assert.Equal(StoreError.SecretUnavailable, store.Fail(set "a" 2))
    Assert.Equal(StoreError.SecretUnavailable, store.Fail(set "a" 1))

[<Fact>]
let ``a cleared version also leaves the history of a copy`` () =
    let store = copiedAndRotated ()
    Assert.Equal(2, store.Get<ClearReply>(clear "a" "").Destroyed)
    Assert.Equal<int>([ 3; 4 ], versionsIn store)
    Assert.Equal(StoreError.SecretUnavailable, store.Fail(set "b" 2))

[<Fact>]
let ``clearing fails while an earlier version is the value of a copy`` () =
    let store = rotated ()
    store.Get<PutReply>(set "b" 2) |> ignore
    write store "a" 3
    Assert.Equal("in use at b", obstacleOf store "a")
    Assert.Equal(StoreError.SecretSurvives, store.Fail(clear "a" ""))
    Assert.Equal<int>([ 1; 2; 3 ], versionsIn store)

[<Fact>]
let ``clearing fails if a key that the user may not write has had the version`` () =
    let store = copiedAndRotated ()
    Assert.Equal(StoreError.SecretSurvives, asAnna store PermissionKind.Read (clear "b" ""))
    Assert.Equal<int>([ 1; 2; 3; 4 ], versionsIn store)

[<Fact>]
let ``clearing fails until a compaction has deleted the plain value before the secret`` () =
    let store = rotated ()
    store.Put("b", "password") |> ignore
    write store "b" 3
    Assert.Equal("plain at b before 5", obstacleOf store "b")
    Assert.Equal(StoreError.SecretSurvives, store.Fail(clear "b" ""))
    store.Compact 5L
    Assert.Equal(1, store.Get<ClearReply>(clear "b" "").Keys)

[<Fact>]
let ``an entry of the previous release keeps its result`` () =
    let store = copiedAndRotated ()

    store.Get<ClearReply>(Command.Secret(SecretChange.Clear(Text.bytes "a", Text.bytes "")))
    |> ignore

    Assert.Equal<int>([ 2; 3; 4 ], versionsIn store)
    store.Get<PutReply>(set "b" 2) |> ignore
