// A denied case for every check in Access.fs. Each case passes all other checks, so it fails if its own check
// is missing.
module Kv.Core.Tests.Auth.AccessTests

open System
open Microsoft.FSharp.Reflection
open Xunit
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Mvcc
open Kv.Core.Auth
open Kv.Core.Changes
open Kv.Core.Secrets
open Kv.Core.Apply
open Kv.Core.Tests.Reference

/// The leases that have a key which anna may read and write, only read, and only write.
let private ownLease, readLease, writeLease = 1L, 2L, 3L

/// The leases with several keys, of which anna may not use the middle, the last, and the first one.
let private gapLease, lastLease, firstLease = 4L, 5L, 6L

/// The lease whose last key is the first one after an interval that anna may write.
let private edgeLease = 7L

/// Anna may read and write [a, b), [e, f) and [y, z), only read [b, c), and only write [c, d) and [f, g).
let private secured: StoreState =
    let store = TestStore()
    store.Run Command.EnableChanges
    store.Run(Command.Secret(SecretChange.UseKey 1UL))

    for lease, keys in
        [
            ownLease, [ "a1" ]
            readLease, [ "b2" ]
            writeLease, [ "c3" ]
            gapLease, [ "a4"; "m4"; "y4" ]
            lastLease, [ "a5"; "z5" ]
            firstLease, [ "m6"; "y6" ]
            edgeLease, [ "a7"; "b" ]
        ] do
        Assert.Equal(StoreError.None, store.Do(Command.LeaseGrant(lease, 60L)).Error)

        for key in keys do
            store.Get<PutReply>(Command.Put(Ask.leased key "v" lease)) |> ignore

    let grant kind (first: string) (last: string) =
        let bytes (text: string) = Text.bytes(text).ToArray()
        AuthChange.RoleGrant("r", Permission(kind, bytes first, bytes last))

    for change in
        [
            AuthChange.UserAdd("root", "h")
            AuthChange.UserGrant("root", "root")
            AuthChange.RoleAdd "r"
            grant PermissionKind.ReadWrite "a" "b"
            grant PermissionKind.Read "b" "c"
            grant PermissionKind.Write "c" "d"
            grant PermissionKind.ReadWrite "e" "f"
            grant PermissionKind.Write "f" "g"
            grant PermissionKind.ReadWrite "y" "z"
            AuthChange.UserAdd("anna", "h")
            AuthChange.UserGrant("anna", "r")
            AuthChange.Enable
        ] do
        Assert.Equal(StoreError.None, store.Do(Command.Auth change).Error)

    store.State

let private anna = Caller.User("anna", secured.Auth.Revision)
let private root = Caller.User("root", secured.Auth.Revision)

let private put (key: string) = Operation.Put(Ask.put key "v")
let private leased (key: string) (lease: LeaseId) = Operation.Put(Ask.leased key "v" lease)

let private delete (key: string) (rangeEnd: string) =
    Operation.Delete(Ask.delete key rangeEnd)

let private range (key: string) (rangeEnd: string) = Operation.Range(Ask.range key rangeEnd)

let private putAndRead (key: string) =
    let request = Ask.put key "v"
    request.PreviousWanted <- true
    Operation.Put request

let private deleteAndRead (key: string) (rangeEnd: string) =
    let request = Ask.delete key rangeEnd
    request.PreviousWanted <- true
    Operation.Delete request

let private guard (key: string) (rangeEnd: string) =
    let first, last = Text.bytes key, Text.bytes rangeEnd
    Compare(CompareResult.Equal, CompareTarget.Version, first, last, 0L, Text.bytes "")

let private txn guards success failure =
    Command.Txn(Ask.txn guards success failure)

let private change guards (counts: (string * string) list) success failure =
    let counted = [|
        for key, rangeEnd in counts -> KeyCount(Text.bytes key, Text.bytes rangeEnd, 0L)
    |]

    Command.Change(ChangeRequest(Ask.txn guards success failure, counted, Guid.Empty, 0L))

/// A check, a request that anna may make, and a similar one that she may not make.
type private Case<'Request> = string * 'Request * 'Request

let private writes: Case<Operation> list = [
    "the key of a put", put "c", put "b"
    "the key of a leased put", leased "c" ownLease, leased "b" ownLease
    "the lease of a put", leased "a" writeLease, leased "a" readLease
    "the key of a delete", delete "c" "", delete "b" ""
    "the end of a delete", delete "a" "b", delete "a" "c"
]

let private previousValues: Case<Operation> list = [
    "the previous value of a put", putAndRead "a", putAndRead "c"
    "the previous value of a delete", deleteAndRead "a" "", deleteAndRead "c" ""
    "the last previous value of a delete", deleteAndRead "e" "f", deleteAndRead "e" "g"
]

let private reads: Case<Operation> list = [
    "the key of a range", range "b" "", range "c" ""
    "the end of a range", range "a" "c", range "a" "d"
]

let private guards: Case<Compare> list = [
    "the key of a comparison", guard "b" "", guard "c" ""
    "the end of a comparison", guard "a" "c", guard "a" "d"
]

let private counts: Case<string * string> list = [
    "the key of a count", ("b", ""), ("c", "")
    "the end of a count", ("a", "c"), ("a", "d")
]

let private placed (place: string) (build: 'Part -> Command) (cases: Case<'Part> list) = [
    for name, allowed, denied in cases -> $"{name} {place}", build allowed, build denied
]

let private alone (operation: Operation) : Command =
    match operation with
    | Operation.Put request -> Command.Put request
    | Operation.Delete request -> Command.DeleteRange request
    | Operation.Range _
    | Operation.Txn _ -> invalidArg (nameof operation) "only a put or a delete is a command"

let private nested guards success failure =
    Operation.Txn(Ask.txn guards success failure)

let private operations = writes @ previousValues @ reads

/// The commands that etcd also has. The denied part is never the first in its list.
let private etcdCases: Case<Command> list = [
    yield! placed "alone" alone (writes @ previousValues)
    yield! placed "in a success branch" (fun one -> txn [] [ put "y"; one ] []) operations
    yield! placed "in a failure branch" (fun one -> txn [] [] [ put "y"; one ]) operations
    yield!
        placed "in a nested transaction" (fun one -> txn [] [ nested [] [] [ one ] ] []) operations
    yield! placed "in a transaction" (fun one -> txn [ guard "y" ""; one ] [] []) guards
    yield! placed "in a nested transaction" (fun one -> txn [] [] [ nested [ one ] [] [] ]) guards
    yield!
        placed "of a revoked lease" Command.LeaseRevoke [
            "the only key", writeLease, readLease
            "the first key", ownLease, firstLease
            "the middle key", ownLease, gapLease
            "the last key", ownLease, lastLease
            "the key at the end of a permission", ownLease, edgeLease
        ]
]

let private changeCases: Case<Command> list = [
    yield! placed "in a change" (fun one -> change [] [] [ put "y"; one ] []) writes
    yield!
        placed "after a leased put" (fun one -> change [] [] [ leased "y" ownLease; one ] []) writes
    yield! placed "in a change" (fun one -> change [] [] [] [ range "y" ""; one ]) reads
    yield! placed "in a change" (fun one -> change [ guard "y" ""; one ] [] [] []) guards
    yield! placed "in a change" (fun one -> change [] [ "y", ""; one ] [] []) counts
]

let private addSecrets (last: string) =
    let version (number: int) =
        SecretVersion(Guid(number, 0s, 0s, Array.zeroCreate<byte> 8), 1UL, [||])

    let keys = [| Text.bytes "y"; Text.bytes last |]
    Command.Secret(SecretChange.Add(keys, [| version 1; version 2 |]))

let private clearSecrets (key: string) (rangeEnd: string) =
    Command.Secret(SecretChange.Destroy(Text.bytes key, Text.bytes rangeEnd))

let private secretCases: Case<Command> list = [
    "the key of a new secret", addSecrets "c", addSecrets "b"
    "the key of cleared secrets", clearSecrets "c" "", clearSecrets "b" ""
    "the end of cleared secrets", clearSecrets "a" "b", clearSecrets "a" "c"
]

let private forUsers = [
    txn [] [] []
    change [] [] [] []
    Command.LeaseGrant(9L, 60L)
    Command.LeaseRevoke 9L
]

let private forRoot = [
    Command.Compact 2L
    Command.MemberAdd(Member(8UL<node>, "", [| "http://b:2380" |], [||], true))
    Command.MemberRemove 7UL<node>
    Command.MemberPromote 7UL<node>
    Command.MemberUpdate(7UL<node>, [| "http://b:2380" |])
    Command.AlarmRaise(7UL<node>, AlarmKind.NoSpace)
    Command.AlarmClear(7UL<node>, AlarmKind.NoSpace)
    Command.Downgrade "3.5.0"
    Command.Auth AuthChange.Disable
    Command.Secret(SecretChange.UseKey 2UL)
    Command.Secret(SecretChange.Encrypt [||])
    Command.Secret(SecretChange.NoteReader({ User = "anna"; Principal = "" }, [||]))
    Command.Auth(AuthChange.RoleSet("r", false, RoleOptions.Audits, RoleOptions.None))
]

/// Only members propose these commands.
let private unchecked = [
    "LeaseCheckpoint"
    "LeaseExpire"
    "MemberPublish"
    "MemberReleases"
    "ClusterVersion"
    "V2Write"
    "V2Expire"
    "TokenIssue"
    "TokenEnd"
    "Nothing"
    "FollowEtcd"
    "LeaveEtcd"
    "EnableChanges"
    "RaiseRevision"
]

/// Applies a command to the secured state, as every member does.
let private apply (caller: Caller) (command: Command) : StoreError =
    let store = TestStore secured
    let data = CommandCodec.Encode(1UL, command, caller)
    let error = store.ApplyEntry(EntryKind.Normal, data).Head.Error

    if error <> StoreError.None then
        Assert.Equal(secured.StateHash(), store.State.StateHash())

    error

let private checkAsEtcd (caller: Caller) (command: Command) : StoreError =
    EtcdAccess.check (EtcdRules.Of("3.6.14", 2L)) secured.Auth secured.Data.Leases caller command

let private assertCases (run: Caller -> Command -> StoreError) (cases: Case<Command> list) =
    Assert.Empty [
        for name, allowed, denied in cases do
            match run anna allowed, run anna denied, run root denied with
            | StoreError.None, StoreError.PermissionDenied, StoreError.None -> ()
            | errors -> $"{name}: {errors}"
    ]

[<Fact>]
let ``a write or a transaction is denied for each missing permission`` () =
    assertCases apply etcdCases

[<Fact>]
let ``a change is denied for each missing permission`` () = assertCases apply changeCases

[<Fact>]
let ``storing or clearing a secret needs write permission`` () = assertCases apply secretCases

[<Fact>]
let ``the rules of a recent etcd deny each missing permission`` () =
    assertCases checkAsEtcd etcdCases
    Assert.Equal(StoreError.PermissionDenied, checkAsEtcd anna (Command.Auth AuthChange.Disable))

[<Fact>]
let ``an old etcd checks the key of a put in a transaction and the login of root`` () =
    let check =
        EtcdAccess.check (EtcdRules.Of("3.5.9", 2L)) secured.Auth secured.Data.Leases

    let outdated = Caller.User("root", secured.Auth.Revision - 1UL)
    Assert.Equal(StoreError.PermissionDenied, check anna (txn [] [ put "b" ] []))
    Assert.Equal(StoreError.AuthOldRevision, check outdated (Command.LeaseRevoke ownLease))

[<Fact>]
let ``a command without keys still needs a user`` () =
    for command in forUsers do
        Assert.Equal(StoreError.None, secured.Check(anna, command))
        Assert.Equal(StoreError.UserEmpty, secured.Check(Caller.Nobody, command))

[<Fact>]
let ``only root may administer the cluster`` () =
    for command in forRoot do
        Assert.Equal(StoreError.None, secured.Check(root, command))
        Assert.Equal(StoreError.PermissionDenied, secured.Check(anna, command))

[<Fact>]
let ``a change cannot hide a read or a transaction among its writes`` () =
    for operation in [ range "c" ""; nested [] [ put "b" ] [] ] do
        Assert.Equal(StoreError.Malformed, secured.Check(anna, change [] [] [ operation ] []))

[<Fact>]
let ``renewing a lease needs write permission and listing its keys needs read permission`` () =
    Assert.Equal(StoreError.None, secured.CheckLeaseRenewal(anna, writeLease))
    Assert.Equal(StoreError.PermissionDenied, secured.CheckLeaseRenewal(anna, readLease))
    Assert.Equal(StoreError.None, secured.CheckLeaseKeys(anna, readLease))
    Assert.Equal(StoreError.PermissionDenied, secured.CheckLeaseKeys(anna, writeLease))

[<Fact>]
let ``every command has a denied case or is proposed only by members`` () =
    let nameOf (command: Command) =
        (fst (FSharpValue.GetUnionFields(command, typeof<Command>))).Name

    let denied = [ for _, _, command in etcdCases @ changeCases -> command ]

    Assert.Equal<Set<string>>(
        set [ for case in FSharpType.GetUnionCases typeof<Command> -> case.Name ],
        set (unchecked @ List.map nameOf (denied @ forUsers @ forRoot))
    )
