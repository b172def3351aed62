// What a role that excludes secrets and an auditor may change.
module Kv.Core.Tests.Secrets.SecretRoleTests

open System
open Xunit
open Kv.Core.Raft
open Kv.Core.Mvcc
open Kv.Core.Auth
open Kv.Core.Changes
open Kv.Core.Apply
open Kv.Core.Tests.Reference
open Kv.Core.Tests.Secrets.SecretSetup

let private secretLease, plainLease = 1L, 2L

/// The keys "a" and "l" are secrets, and "p" is plain. The user "plain" may use all keys except for secrets,
/// "full" also has an ordinary role for them, and "auditor" has no permission for any key.
let private secured: StoreState =
    let store = rotated ()

    for lease in [ secretLease; plainLease ] do
        store.Do(Command.LeaseGrant(lease, 60L)) |> ignore

    store.Run(add "l" 3 7UL)

    store.Get<PutReply>(Command.Put(Ask.leased "l" (referenceOf 3) secretLease))
    |> ignore

    store.Get<PutReply>(Command.Put(Ask.leased "p" "1" plainLease)) |> ignore
    let everything = Permission(PermissionKind.ReadWrite, [| 0uy |], [| 0uy |])

    for change in
        [
            AuthChange.RoleSet("settings", true, RoleOptions.ExcludesSecrets, RoleOptions.None)
            AuthChange.RoleGrant("settings", everything)
            AuthChange.RoleAdd "all"
            AuthChange.RoleGrant("all", everything)
            AuthChange.RoleSet("audit", true, RoleOptions.Audits, RoleOptions.None)
            for user, roles in
                [
                    "root", [ "root" ]
                    "plain", [ "settings" ]
                    "full", [ "settings"; "all" ]
                    "auditor", [ "audit" ]
                ] do
                AuthChange.UserAdd(user, "h")

                for role in roles do
                    AuthChange.UserGrant(user, role)
            AuthChange.Enable
        ] do
        Assert.Equal(StoreError.None, store.Do(Command.Auth change).Error)

    Snapshot.read (Snapshot.blocks store.State)

let private caller (user: string) =
    Caller.User(user, secured.Auth.Revision)

let private apply (user: string) (command: Command) : StoreError =
    let data = CommandCodec.Encode(1UL, command, caller user)
    TestStore(secured).ApplyEntry(EntryKind.Normal, data).Head.Error

let private keepValue (key: string) =
    let request = Ask.leased key "" plainLease
    request.IgnoreValue <- true
    request

/// Returns the commands that have this operation, in each possible place.
let private placed (operation: Operation) = [
    match operation with
    | Operation.Put request -> Command.Put request
    | Operation.Delete request -> Command.DeleteRange request
    | _ -> ()

    Command.Txn(Ask.txn [] [ operation ] [])
    Command.Txn(Ask.txn [] [] [ operation ])
    Command.Txn(Ask.txn [] [ Operation.Txn(Ask.txn [] [] [ operation ]) ] [])
    Command.Change(ChangeRequest(Ask.txn [] [ operation ] [], [||], Guid.Empty, 0L))
]

let private onSecrets = [
    yield! placed (Operation.Put(Ask.put "a" (referenceOf 1)))
    yield! placed (Operation.Put(Ask.put "copy" (referenceOf 2)))
    yield! placed (Operation.Delete(Ask.delete "a" ""))
    yield! placed (Operation.Delete(Ask.delete "b" "z"))
    Command.Put(keepValue "a")
    Command.LeaseRevoke secretLease
    add "new" 4 7UL
    clear "a" ""
]

let private onSettings = [
    yield! placed (Operation.Put(Ask.put "p" "2"))
    yield! placed (Operation.Delete(Ask.delete "m" "z"))
    Command.Put(keepValue "p")
    Command.LeaseRevoke plainLease
]

let private assertAll (expected: StoreError) (user: string) (commands: Command list) =
    Assert.All(commands, (fun command -> Assert.Equal(expected, apply user command)))

    Assert.All(
        commands,
        (fun command -> Assert.Equal(expected, secured.Check(caller user, command)))
    )

[<Fact>]
let ``a role that excludes secrets cannot change one`` () =
    assertAll StoreError.PermissionDenied "plain" onSecrets

    Assert.Equal(
        StoreError.PermissionDenied,
        secured.CheckLeaseRenewal(caller "plain", secretLease)
    )

[<Fact>]
let ``a role that excludes secrets can change the settings next to them`` () =
    assertAll StoreError.None "plain" onSettings
    Assert.Equal(StoreError.None, secured.CheckLeaseRenewal(caller "plain", plainLease))

[<Fact>]
let ``another role of the same user still includes secrets`` () =
    assertAll StoreError.None "full" (onSecrets @ onSettings)

[<Fact>]
let ``only a role that includes secrets can read one`` () =
    let mayRead (user: string) =
        secured.Auth.CheckSecretRead(caller user, Text.bytes "a", Text.bytes "") = StoreError.None

    Assert.Equal<string>(
        [ "root"; "full" ],
        List.filter mayRead [ "root"; "plain"; "full"; "auditor" ]
    )

[<Fact>]
let ``an auditor changes nothing and reads no value`` () =
    let promotion = Command.Auth(AuthChange.UserGrant("auditor", "all"))
    assertAll StoreError.PermissionDenied "auditor" (promotion :: onSecrets @ onSettings)
    let auth, key, nothing = secured.Auth, Text.bytes "p", Text.bytes ""
    Assert.Equal(StoreError.PermissionDenied, auth.CheckRead(caller "auditor", key, nothing))

[<Fact>]
let ``only root and auditors may review`` () =
    let mayAudit (user: string) =
        secured.Auth.CheckAudit(caller user) = StoreError.None

    Assert.Equal<string>(
        [ "root"; "auditor" ],
        List.filter mayAudit [ "root"; "plain"; "full"; "auditor" ]
    )

[<Fact>]
let ``a change of a role's permissions keeps its options`` () =
    let store = TestStore secured

    for change in
        [
            AuthChange.RoleGrant("settings", Permission(PermissionKind.Read, "x"B, [||]))
            AuthChange.RoleRevoke("settings", "x"B, [||])
        ] do
        let data = CommandCodec.Encode(1UL, Command.Auth change, Caller.Node)
        Assert.Equal(StoreError.None, store.ApplyEntry(EntryKind.Normal, data).Head.Error)

    Assert.True(store.State.Auth.FindRole("settings").ExcludesSecrets)
