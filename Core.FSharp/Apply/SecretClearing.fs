// Destroys the earlier versions of secrets.
namespace Kv.Core.Apply

open System
open System.Collections.Generic
open Kv.Core
open Kv.Core.Mvcc
open Kv.Core.Auth
open Kv.Core.Secrets

/// Clears the keys of an interval for a caller who may write its secrets.
[<Sealed>]
type internal SecretClearing
    (
        auth: AuthState,
        view: KeyspaceView,
        table: SecretTable,
        caller: Caller,
        key: ReadOnlyMemory<byte>,
        rangeEnd: ReadOnlyMemory<byte>
    ) =
    let nothing = ReadOnlyMemory<byte>.Empty
    let selected = Array.ofSeq (SecretTable.keysIn key rangeEnd table)
    let cleared = List<ReadOnlyMemory<byte>>()

    let currentId (holder: ReadOnlyMemory<byte>) : Guid =
        SecretReference.IdIn(view.Newest(KeySlice.Of holder))

    let mayWrite (holder: ReadOnlyMemory<byte>) : bool =
        auth.CheckSecretWrite(caller, holder, nothing) = StoreError.None

    /// A renamed secret could return under its former name. So removed keys that share a version also lose
    /// their versions, as far as the caller may write them.
    let released: SecretTable =
        let waiting = Queue selected
        let seen = HashSet<Guid>()
        let mutable rest = table

        let isFormerName (holder: ReadOnlyMemory<byte>) =
            currentId holder = Guid.Empty && mayWrite holder

        while waiting.Count > 0 do
            let holder = waiting.Dequeue()
            let versions = SecretTable.versionsOf holder rest

            if not versions.IsEmpty then
                cleared.Add holder

            for id in versions.Keys do
                if seen.Add id then
                    table.Versions[id].Holders
                    |> Seq.filter isFormerName
                    |> Seq.iter waiting.Enqueue

                if currentId holder <> id then
                    rest <- SecretTable.release holder id rest

        rest

    /// The earlier versions of the selected keys that other keys still hold, with those keys.
    let shared: (ReadOnlyMemory<byte> * Guid)[] =
        let current = HashSet(Seq.map currentId selected)

        selected
        |> Seq.collect (fun holder -> (SecretTable.versionsOf holder table).Keys)
        |> Seq.distinct
        |> Seq.filter (fun id -> not (current.Contains id) && released.Versions.ContainsKey id)
        |> Seq.collect (fun id -> released.Versions[id].Holders |> Seq.map (fun other -> other, id))
        |> Array.ofSeq

    let obstacleAt (holder: ReadOnlyMemory<byte>, id: Guid) : ClearObstacle option =
        if currentId holder = id then
            let mayRead = auth.CheckRead(caller, holder, nothing) = StoreError.None
            Some(ClearObstacle.InUse(if mayRead then holder else nothing))
        elif mayWrite holder then
            None
        else
            Some ClearObstacle.Shared

    /// A key that was turned into a secret has usually kept its password.
    let findPlainValue (holder: ReadOnlyMemory<byte>) : ClearObstacle option =
        let rows = List<RowRef>()
        let mutable entry = Unchecked.defaultof<KeyEntry>

        if view.Keys.TryFind(KeySlice.Of holder, &entry) then
            Versions.copyTo
                rows
                Int32.MaxValue
                (Versions.deadCount entry view.CompactRevision)
                entry

        let isSecret (row: Row) = SecretReference.IdIn row <> Guid.Empty

        rows
        |> Seq.rev
        |> Seq.map (fun row -> row.Read())
        |> Seq.skipWhile (isSecret >> not)
        |> Seq.pairwise
        |> Seq.tryFind (fun (_, earlier) -> earlier.ValueLength > 0 && not (isSecret earlier))
        |> Option.map (fun (later, _) -> ClearObstacle.PlainValue(holder, later.ModRevision))

    /// The table after `SecretChange.Clear`.
    member _.Released: SecretTable = released

    /// The number of keys in the interval that hold versions.
    member _.KeyCount: int = selected.Length

    member _.FindObstacle() : ClearObstacle option =
        Array.tryPick obstacleAt shared
        |> Option.orElseWith (fun () -> Seq.tryPick findPlainValue cleared)

    /// The table after `SecretChange.Destroy`, if there is no obstacle.
    member _.Destroy() : SecretTable =
        Array.fold (fun rest (holder, id) -> SecretTable.release holder id rest) released shared
