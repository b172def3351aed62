// Builds the commands and the stores for the tests of secrets.
module Kv.Core.Tests.Secrets.SecretSetup

open System
open Kv.Core.Raft
open Kv.Core.Mvcc
open Kv.Core.Auth
open Kv.Core.Secrets
open Kv.Core.Apply
open Kv.Core.Tests.Reference

let idOf (number: int) =
    Guid(number, 1s, 2s, Array.zeroCreate<byte> 8)

let referenceOf (number: int) =
    Text.ofBytes (ReadOnlyMemory(SecretReference.Of(idOf number)))

let version (number: int) (dataKey: uint64) =
    SecretVersion(idOf number, dataKey, Array.create 1_000 (byte dataKey))

let add (key: string) (number: int) (dataKey: uint64) =
    Command.Secret(SecretChange.Add([| Text.bytes key |], [| version number dataKey |]))

let set (key: string) (number: int) =
    Command.Put(Ask.put key (referenceOf number))

let clear (key: string) (rangeEnd: string) =
    Command.Secret(SecretChange.Destroy(Text.bytes key, Text.bytes rangeEnd))

let write (store: TestStore) (key: string) (number: int) =
    store.Run(add key number store.State.Secrets.DataKey)
    store.Get<PutReply>(set key number) |> ignore

/// The key "a" has had the versions 1 and 2, at the revisions 2 and 3.
let rotated () =
    let store = TestStore()
    store.Run Command.EnableChanges
    store.Run(Command.Secret(SecretChange.UseKey 7UL))
    write store "a" 1
    write store "a" 2
    store

let versionsIn (store: TestStore) = [
    for number in 1..9 do
        if not (isNull (store.State.Secrets.Find(idOf number))) then
            number
]

/// Lets anna read and write [b, c), and gives her this permission for "a".
let asAnna (store: TestStore) (kind: PermissionKind) (command: Command) : StoreError =
    for change in
        [
            AuthChange.UserAdd("root", "h")
            AuthChange.UserGrant("root", "root")
            AuthChange.RoleAdd "r"
            AuthChange.RoleGrant("r", Permission(PermissionKind.ReadWrite, "b"B, "c"B))
            AuthChange.RoleGrant("r", Permission(kind, "a"B, [||]))
            AuthChange.UserAdd("anna", "h")
            AuthChange.UserGrant("anna", "r")
            AuthChange.Enable
        ] do
        store.Do(Command.Auth change) |> ignore

    let anna = Caller.User("anna", store.State.Auth.Revision)
    store.ApplyEntry(EntryKind.Normal, CommandCodec.Encode(1UL, command, anna)).Head.Error
