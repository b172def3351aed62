// Tests the memory of users and roles, and the work that a change causes.
module Kv.Core.Tests.Auth.AuthCostTests

open System
open FsCheck.Xunit
open Xunit
open Kv.Core.Mvcc
open Kv.Core.Auth
open Kv.Core.Tests.Reference

let private apply (state: AuthState) (change: AuthChange) : struct (StoreError * AuthState) =
    AuthEdit.apply state change {
        AnyRange = false
        ReplacesFirst = false
    }

let private read (key: string) =
    Permission(PermissionKind.Read, Text.bytes(key).ToArray(), [||])

let private mayRead (state: AuthState) (user: string) (key: string) : bool =
    state.CheckStillReads(Caller.User(user, 0UL), Text.bytes key, Text.bytes "") = StoreError.None

/// Each user has a role of its own and the role "all".
let private withUsers (count: int) : AuthState =
    let users = [ for i in 1..count -> User($"u{i}", "hash", [| "all"; $"r{i}" |]) ]
    let names = "all" :: [ for i in 1..count -> $"r{i}" ]
    AuthEdit.create true 1UL users (Map [ for name in names -> name, Role(name, [| read name |]) ])

/// The bytes that a change and the next permission check allocate.
let private allocatedBy (state: AuthState) (change: AuthChange) : int64 =
    let before = GC.GetAllocatedBytesForCurrentThread()
    let struct (error, next) = apply state change
    mayRead next "u7" "all" |> ignore
    let bytes = GC.GetAllocatedBytesForCurrentThread() - before
    Assert.Equal(StoreError.None, error)
    bytes

[<Fact>]
let ``a change costs less than twice as much with ten times as many users`` () =
    let few, many = withUsers 1_000, withUsers 10_000

    for change in
        [
            AuthChange.RoleGrant("r7", read "k")
            AuthChange.RoleGrant("all", read "k")
            AuthChange.RoleRevoke("r7", "r7"B, [||])
            AuthChange.RoleRevoke("all", "all"B, [||])
            AuthChange.RoleAdd "new"
            AuthChange.RoleDelete "r7"
            AuthChange.UserAdd("new", "hash")
            AuthChange.UserPassword("u7", "other")
            AuthChange.UserGrant("u7", "r8")
            AuthChange.UserRevoke("u7", "all")
            AuthChange.UserDelete "u8"
            AuthChange.Disable
        ] do
        // The first run also initializes types.
        allocatedBy few change |> ignore
        Assert.InRange(allocatedBy many change, 0L, 2L * allocatedBy few change)

let private users = [ "a"; "b"; "c" ]
let private keys = [ "x"; "y" ]

let private randomChange (random: Random) : AuthChange =
    let pick (names: string list) = names[random.Next names.Length]
    let user, role, key = pick users, pick [ "p"; "q" ], Text.bytes(pick keys).ToArray()

    match random.Next 14 with
    | 0 -> AuthChange.UserDelete user
    | 1 -> AuthChange.RoleDelete role
    | 2 -> AuthChange.UserRevoke(user, role)
    | 3 -> AuthChange.RoleRevoke(role, key, [||])
    | 4 -> AuthChange.UserPassword(user, String('h', random.Next 9))
    | 5
    | 6 -> AuthChange.UserAdd(user, "hash")
    | 7
    | 8 -> AuthChange.RoleAdd role
    | 9
    | 10 -> AuthChange.UserGrant(user, role)
    | _ -> AuthChange.RoleGrant(role, Permission(enum<PermissionKind>(random.Next 3), key, [||]))

/// Calls `check` with the state before each of 200 random changes, the change, and the state after it.
let private forChanges (seed: int) (check: AuthState -> AuthChange -> AuthState -> unit) : unit =
    let random = Random seed
    let mutable state = AuthEdit.create true 1UL [] Map.empty

    for _ in 1..200 do
        let change = randomChange random
        let struct (_, next) = apply state change
        check state change next
        state <- next

[<Property(MaxTest = 30)>]
let ``the size and the index of holders follow every change`` (seed: int) =
    forChanges seed (fun before change after ->
        Assert.Equal(
            Seq.sumBy AuthBytes.ofUser after.Users + Seq.sumBy AuthBytes.ofRole after.Roles,
            after.Bytes
        )

        if after.Bytes > before.Bytes then
            Assert.Equal(after.Bytes - before.Bytes, before.GrowthOf change)

        let holders =
            [
                for user in after.Users do
                    for role in user.Roles -> role, user.Name
            ]
            |> List.groupBy fst
            |> List.map (fun (role, pairs) -> role, Set(List.map snd pairs))

        Assert.Equal<Map<string, Set<string>>>(Map holders, after.Tables.Holders)
        Assert.All(holders, fun (role, _) -> Assert.NotNull(after.FindRole role)))

[<Property(MaxTest = 30)>]
let ``every user that loses a permission is reported as restricted`` (seed: int) =
    let states = ResizeArray<AuthState>()

    forChanges seed (fun before _ after ->
        states.Add before

        for older in [ before; states[max 0 (states.Count - 20)] ] do
            for user, key in List.allPairs users keys do
                if mayRead older user key && not (mayRead after user key) then
                    Assert.Contains(user, after.RestrictedSince older))

[<Fact>]
let ``anybody may be restricted after authentication was off, and after a snapshot`` () =
    let start = withUsers 1
    let struct (_, next) = apply start (AuthChange.UserAdd("root", "hash"))
    let struct (_, next) = apply next (AuthChange.UserGrant("root", "root"))
    let struct (_, off) = apply next AuthChange.Disable
    let struct (_, on) = apply off AuthChange.Enable

    Assert.Empty(next.RestrictedSince start)
    Assert.Null(on.RestrictedSince off)
    Assert.Null(on.RestrictedSince next)
    Assert.Null((AuthEdit.create true 2UL [] Map.empty).RestrictedSince start)
