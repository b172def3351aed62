// Decides which writes may touch a secret, and which of its versions remain.
namespace Kv.Core.Apply

open System
open Kv.Core
open Kv.Core.Mvcc
open Kv.Core.Auth
open Kv.Core.Secrets

[<RequireQualifiedAccess>]
module internal SecretRules =
    let private nothing = ReadOnlyMemory<byte>.Empty

    let private currentId (view: KeyspaceView) (key: ReadOnlyMemory<byte>) : Guid =
        SecretReference.IdIn(view.Newest(KeySlice.Of key))

    /// Searches both branches, because the value of a put reaches the log whichever branch runs.
    let rec private findInTxn (matches: PutRequest -> bool) (request: TxnRequest) =
        let find (operation: Operation) =
            match operation with
            | Operation.Put put when matches put -> Some put
            | Operation.Txn nested -> findInTxn matches nested
            | Operation.Put _
            | Operation.Range _
            | Operation.Delete _ -> None

        match Array.tryPick find request.Success with
        | None -> Array.tryPick find request.Failure
        | found -> found

    let inline private findPut ([<InlineIfLambda>] matches: PutRequest -> bool) (command: Command) =
        match command with
        | Command.Put put when matches put -> Some put
        | Command.Txn request -> findInTxn matches request
        | Command.Change request -> findInTxn matches request.Txn
        | _ -> None

    let private isTouching (table: SecretTable) (put: PutRequest) : bool =
        SecretReference.IdIn put.Value.Span <> Guid.Empty
        || (table.IsEnabled && table.Keys.ContainsKey put.Key)

    let rec private comparesOf (request: TxnRequest) : Compare seq =
        seq {
            yield! request.Compares

            for operation in Seq.append request.Success request.Failure do
                match operation with
                | Operation.Txn nested -> yield! comparesOf nested
                | _ -> ()
        }

    /// The comparisons of a command with a plain value.
    let private comparesWithText (table: SecretTable) (command: Command) : Compare list =
        let isText (compare: Compare) =
            compare.Target = CompareTarget.Value
            && not compare.Value.IsEmpty
            && SecretReference.IdIn compare.Value.Span = Guid.Empty

        let inTxn (request: TxnRequest) =
            if table.IsEnabled && request.ComparesValues then
                comparesOf request |> Seq.filter isText |> List.ofSeq
            else
                []

        match command with
        | Command.Txn request -> inTxn request
        | Command.Change request -> inTxn request.Txn
        | _ -> []

    /// The single keys that hold versions, and that the command compares with a plain value.
    let private comparedWithText (table: SecretTable) (command: Command) =
        comparesWithText table command
        |> List.filter (fun compare ->
            compare.RangeEnd.IsEmpty && table.Keys.ContainsKey compare.Key)
        |> List.map _.Key

    /// True if the command compares an interval with a plain value, and needs `findComparedInInterval`.
    let comparesInterval (table: SecretTable) (command: Command) : bool =
        comparesWithText table command
        |> List.exists (fun compare -> not compare.RangeEnd.IsEmpty)

    /// A secret in an interval that the command compares with a plain value. Members check this only before
    /// they propose: the log of Kv 0.8.0 can contain such commands, which have succeeded.
    let findComparedInInterval (table: SecretTable) (view: KeyspaceView) (command: Command) =
        comparesWithText table command
        |> Seq.collect (fun compare -> SecretTable.keysIn compare.Key compare.RangeEnd table)
        |> Seq.tryFind (fun key -> currentId view key <> Guid.Empty)

    /// True if the command writes a reference, or writes or compares a key that holds versions. Only
    /// those commands need `check`.
    let touches (table: SecretTable) (command: Command) : bool =
        (findPut (fun put -> isTouching table put) command).IsSome
        || (table.IsEnabled && not (comparedWithText table command).IsEmpty)

    /// A secret never gets a plain value, and is never compared with one: that would be false, and put
    /// the text into the log. A key gets only a version that it holds, or a copy of a secret that the
    /// caller can read. Returns the error and its key.
    let check (auth: AuthState) (table: SecretTable) (view: KeyspaceView) caller command =
        let isReadableAt (id: Guid) (key: ReadOnlyMemory<byte>) =
            currentId view key = id
            && auth.CheckSecretRead(caller, key, nothing) = StoreError.None

        let mayGet (id: Guid) (key: ReadOnlyMemory<byte>) =
            match table.Versions.TryGetValue id with
            | true, held -> held.Holders.Contains key || Seq.exists (isReadableAt id) held.Holders
            | _ -> false

        let errorOf (put: PutRequest) =
            let id = SecretReference.IdIn put.Value.Span

            if put.IgnoreValue || not (isTouching table put) then
                StoreError.None
            elif id = Guid.Empty && currentId view put.Key <> Guid.Empty then
                StoreError.IsSecret
            elif id <> Guid.Empty && not (mayGet id put.Key) then
                StoreError.SecretUnavailable
            else
                StoreError.None

        let compared =
            comparedWithText table command
            |> List.tryFind (fun key -> currentId view key <> Guid.Empty)

        match findPut (fun put -> errorOf put <> StoreError.None) command, compared with
        | Some put, _ -> struct (errorOf put, put.Key)
        | None, Some key -> struct (StoreError.IsSecret, key)
        | None, None -> struct (StoreError.None, nothing)

    /// Notes a put that `check` has allowed.
    let afterPut (put: PutRequest) (revision: Revision) (table: SecretTable) : SecretTable =
        let id = SecretReference.IdIn put.Value.Span

        if id <> Guid.Empty && not put.IgnoreValue then
            SecretTable.hold put.Key id revision table
        else
            table

    /// Notes a row that no rule has checked, because etcd may have written it.
    let afterImport (row: Row) (table: SecretTable) : SecretTable =
        let id = SecretReference.IdIn row

        if id <> Guid.Empty && table.Versions.ContainsKey id then
            SecretTable.hold row.Key id row.ModRevision table
        else
            table

    /// Releases the versions that are no longer in the history of their keys.
    let afterCompaction (view: KeyspaceView) (table: SecretTable) : SecretTable =
        let mutable rest = table

        for entry in table.Keys do
            let oldest =
                SecretReference.IdIn(view.At(KeySlice.Of entry.Key, view.CompactRevision))

            for version in entry.Value do
                if version.Value <= view.CompactRevision && version.Key <> oldest then
                    rest <- SecretTable.release entry.Key version.Key rest

        rest

    /// Applies a command whose permissions have been checked.
    let apply auth (view: KeyspaceView) caller (change: SecretChange) (table: SecretTable) =
        let succeeded (next: SecretTable) =
            struct (StoreError.None, EmptyReply view.Revision :> Reply, next)

        let isOutdated (version: SecretVersion) =
            version.DataKey = 0UL || version.DataKey <> table.DataKey

        // The put comes at the next revision or later, so a compaction up to now keeps the version.
        let add (next: SecretTable) (key: ReadOnlyMemory<byte>) (version: SecretVersion) =
            SecretTable.set version next
            |> SecretTable.hold key version.Id (view.Revision + 1L)

        let replace (next: SecretTable) (version: SecretVersion) =
            if next.Versions.ContainsKey version.Id then
                SecretTable.set (version.With(next.Versions[version.Id].Version.Facts)) next
            else
                next

        let cleared (clearing: SecretClearing) (next: SecretTable) =
            let destroyed = table.Versions.Count - next.Versions.Count

            struct (StoreError.None,
                    ClearReply(view.Revision, clearing.KeyCount, destroyed) :> Reply,
                    next)

        match change with
        | SecretChange.UseKey dataKey ->
            succeeded {
                table with
                    IsEnabled = true
                    DataKey = dataKey
            }
        | SecretChange.Add(_, versions)
        | SecretChange.Encrypt versions when Array.exists isOutdated versions ->
            struct (StoreError.DataKeyChanged, null, table)
        | SecretChange.Add(keys, versions) -> succeeded (Array.fold2 add table keys versions)
        | SecretChange.Encrypt versions -> succeeded (Array.fold replace table versions)
        | SecretChange.NoteReader(reader, ids) ->
            succeeded (
                Array.fold (SecretTable.changeFacts (fun facts -> facts.With reader)) table ids
            )
        | SecretChange.Clear(key, rangeEnd) ->
            let clearing = SecretClearing(auth, view, table, caller, key, rangeEnd)
            cleared clearing clearing.Released
        | SecretChange.Destroy(key, rangeEnd) ->
            let clearing = SecretClearing(auth, view, table, caller, key, rangeEnd)

            match clearing.FindObstacle() with
            | Some _ -> struct (StoreError.SecretSurvives, null, table)
            | None -> cleared clearing (clearing.Destroy())
