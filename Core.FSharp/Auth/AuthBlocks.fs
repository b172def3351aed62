// Users and roles in snapshots: blocks of records in the order one Head, any Roles by name, any Users by
// name, any Ended tokens.
namespace Kv.Core.Auth

open System
open System.Collections.Generic
open Kv.Core

[<RequireQualifiedAccess>]
module internal AuthBlocks =
    [<Literal>]
    let Kind = 50uy

    [<Literal>]
    let Head = 1uy

    [<Literal>]
    let Role = 2uy

    [<Literal>]
    let User = 3uy

    [<Literal>]
    let Ended = 4uy

    /// Takes the place of `Role`.
    [<Literal>]
    let RoleWithOptions = 5uy

    let private writeRole (writer: FieldWriter) (role: Role) : unit =
        let hasOptions = role.Options <> RoleOptions.None
        writer.Byte(if hasOptions then RoleWithOptions else Role)
        AuthCodec.writeRole writer role

        if hasOptions then
            writer.Byte(byte role.Options)

    let private writeHead (writer: FieldWriter) (state: AuthState) : unit =
        writer.Byte Head
        writer.Flag state.IsEnabled
        writer.Varint state.Revision

    /// The records of a state, each as a function that writes it.
    let records (state: AuthState) : seq<FieldWriter -> unit> =
        seq {
            yield fun writer -> writeHead writer state

            for entry in state.Tables.Roles.Values do
                yield fun writer -> writeRole writer entry.Role

            for user in state.Tables.Users.Values do
                yield
                    fun writer ->
                        writer.Byte User
                        AuthCodec.writeUser writer user

            for token in EndedTokens.all state.Tables.Ended do
                yield
                    fun writer ->
                        writer.Byte Ended
                        AuthCodec.writeEnded writer token
        }

/// Restores the state. Checks everything that the reducer relies on.
[<Sealed; AllowNullLiteral>]
type internal AuthBlockReader() =
    let mutable isEnabled = false
    let mutable revision = 0UL
    let mutable roles: Map<string, Role> = Map.empty
    let users = List<User>()
    let mutable ended: EndedTokens = Map.empty
    let mutable kind = 0uy
    let mutable last = ""

    let isAscending (names: string[]) =
        Array.pairwise names
        |> Array.forall (fun (a, b) -> String.CompareOrdinal(a, b) < 0)

    /// True if the record is in order: names of one kind ascend and are not empty.
    let follows (next: byte) (name: string) =
        let isNext = next > kind || (next = kind && String.CompareOrdinal(name, last) > 0)
        kind <- next
        last <- name
        isNext && name.Length > 0

    let readHead (reader: byref<FieldReader>) =
        if kind <> 0uy then
            reader.Fail()

        kind <- AuthBlocks.Head
        isEnabled <- reader.Flag()
        revision <- reader.Varint()

        if revision = 0UL then
            reader.Fail()

    let readRole (reader: byref<FieldReader>) (hasOptions: bool) =
        let mutable role = AuthCodec.readRole &reader

        if hasOptions then
            role <- Role(role.Name, role.Permissions, AuthCodec.readOptions &reader)

        if reader.IsFailed || not (follows AuthBlocks.Role role.Name) then
            reader.Fail()
        else
            roles <- Map.add role.Name role roles

    let readUser (reader: byref<FieldReader>) =
        let user = AuthCodec.readUser &reader

        if
            reader.IsFailed
            || not (follows AuthBlocks.User user.Name)
            || not (isAscending user.Roles)
        then
            reader.Fail()
        else
            users.Add user

    let readEnded (reader: byref<FieldReader>) =
        let token = AuthCodec.readEnded &reader
        kind <- AuthBlocks.Ended

        if not reader.IsFailed then
            ended <- EndedTokens.add ended token

    member _.Read(reader: byref<FieldReader>) : unit =
        while reader.Left > 0 do
            match reader.Byte() with
            | AuthBlocks.Head -> readHead &reader
            | AuthBlocks.Role when kind <> 0uy -> readRole &reader false
            | AuthBlocks.RoleWithOptions when kind <> 0uy -> readRole &reader true
            | AuthBlocks.User when kind <> 0uy -> readUser &reader
            | AuthBlocks.Ended when kind <> 0uy -> readEnded &reader
            | _ -> reader.Fail()

    member _.Complete() : AuthState =
        AuthEdit.create isEnabled revision users roles |> AuthEdit.withEnded ended
