// The encrypted versions of all secrets. A key *holds* a version if it may be set to that version, which
// is the case for its current and earlier values. A version exists as long as some key holds it.
namespace Kv.Core.Secrets

open System
open System.Collections.Generic
open System.Collections.Immutable
open Kv.Core

[<Sealed>]
type private KeyComparer() =
    interface IComparer<ReadOnlyMemory<byte>> with
        member _.Compare(left, right) = left.Span.SequenceCompareTo right.Span

[<NoEquality; NoComparison>]
type internal HeldVersion = {
    Version: SecretVersion
    /// Several keys hold a version after a copy or a rename.
    Holders: ImmutableSortedSet<ReadOnlyMemory<byte>>
}

[<NoEquality; NoComparison>]
type internal SecretTable = {
    /// False until the cluster has created its first data key.
    IsEnabled: bool
    /// The key for new versions; 0 if there is none.
    DataKey: uint64
    Versions: ImmutableSortedDictionary<Guid, HeldVersion>
    /// The versions of each key, with the revision at which the key was last set to them.
    Keys: ImmutableSortedDictionary<ReadOnlyMemory<byte>, Map<Guid, Revision>>
    /// The number of versions that each data key has encrypted.
    KeyUse: Map<uint64, int>
    Bytes: int64
}

[<RequireQualifiedAccess>]
module internal SecretTable =
    /// The approximate memory of the objects for a version, and of those for a holder.
    [<Literal>]
    let EntryBytes = 256L

    let private order = KeyComparer() :> IComparer<ReadOnlyMemory<byte>>
    let private noHolders = ImmutableSortedSet.Create<ReadOnlyMemory<byte>> order

    let empty: SecretTable = {
        IsEnabled = false
        DataKey = 0UL
        Versions = ImmutableSortedDictionary.Create()
        // `SetItem` compares the old value with the new one, by default through all entries of the maps.
        Keys = ImmutableSortedDictionary.Create(order, HashIdentity.Reference)
        KeyUse = Map.empty
        Bytes = 0L
    }

    let sizeOf (version: SecretVersion) : int64 =
        EntryBytes + version.Cipher.LongLength + version.Facts.Bytes

    /// Null if there is no such version.
    let find (id: Guid) (table: SecretTable) : SecretVersion =
        match table.Versions.TryGetValue id with
        | true, held -> held.Version
        | _ -> null

    let versionsOf (key: ReadOnlyMemory<byte>) (table: SecretTable) : Map<Guid, Revision> =
        match table.Keys.TryGetValue key with
        | true, versions -> versions
        | _ -> Map.empty

    /// The keys in an interval that hold versions, in key order.
    let keysIn (key: ReadOnlyMemory<byte>) (rangeEnd: ReadOnlyMemory<byte>) (table: SecretTable) =
        let isBefore (limit: ReadOnlyMemory<byte>) (other: ReadOnlyMemory<byte>) =
            other.Span.SequenceCompareTo limit.Span < 0

        let isOpen = rangeEnd.Length = 1 && rangeEnd.Span[0] = 0uy

        if rangeEnd.IsEmpty then
            Seq.filter table.Keys.ContainsKey [ key ]
        else
            table.Keys.Keys
            |> Seq.skipWhile (isBefore key)
            |> Seq.takeWhile (fun other -> isOpen || isBefore rangeEnd other)

    /// Adds a version to the sums (`sign` 1), or takes it out of them (-1).
    let private count (sign: int) (version: SecretVersion) (table: SecretTable) : SecretTable =
        let uses = sign + defaultArg (table.KeyUse.TryFind version.DataKey) 0

        {
            table with
                Bytes = table.Bytes + int64 sign * sizeOf version
                KeyUse =
                    if uses = 0 then
                        table.KeyUse.Remove version.DataKey
                    else
                        table.KeyUse.Add(version.DataKey, uses)
        }

    /// Adds a version, which a key must hold next, or replaces the bytes of an existing one.
    let set (version: SecretVersion) (table: SecretTable) : SecretTable =
        let rest, holders =
            match table.Versions.TryGetValue version.Id with
            | true, held -> count -1 held.Version table, held.Holders
            | _ -> table, noHolders

        let held = { Version = version; Holders = holders }

        count 1 version {
            rest with
                Versions = rest.Versions.SetItem(version.Id, held)
        }

    /// Changes the facts of a version, if it exists.
    let changeFacts (change: SecretFacts -> SecretFacts) (table: SecretTable) (id: Guid) =
        match find id table with
        | null -> table
        | version -> set (version.With(change version.Facts)) table

    /// Called when later log entries, and with them readers, may have been lost.
    let afterLoss (table: SecretTable) : SecretTable =
        table.Versions.Values
        |> Seq.filter _.Version.Facts.IsComplete
        |> Seq.map _.Version.Id
        |> Seq.fold (changeFacts (fun facts -> { facts with IsComplete = false })) table

    /// Lets a key hold an existing version.
    let hold (key: ReadOnlyMemory<byte>) (id: Guid) (revision: Revision) (table: SecretTable) =
        // A slice would keep its log entry in memory.
        let key = ReadOnlyMemory(key.ToArray())
        let held, versions = table.Versions[id], versionsOf key table

        let added =
            if versions.ContainsKey id then
                0L
            else
                EntryBytes + int64 key.Length

        {
            table with
                Versions =
                    table.Versions.SetItem(
                        id,
                        {
                            held with
                                Holders = held.Holders.Add key
                        }
                    )
                Keys = table.Keys.SetItem(key, versions.Add(id, revision))
                Bytes = table.Bytes + added
        }

    /// Takes a version from a key that holds it, and destroys the version if no other key does.
    let release (key: ReadOnlyMemory<byte>) (id: Guid) (table: SecretTable) : SecretTable =
        let held, versions = table.Versions[id], (versionsOf key table).Remove id
        let holders = held.Holders.Remove key

        let rest = {
            table with
                Keys =
                    if versions.IsEmpty then
                        table.Keys.Remove key
                    else
                        table.Keys.SetItem(key, versions)
                Bytes = table.Bytes - EntryBytes - int64 key.Length
        }

        if holders.IsEmpty then
            count -1 held.Version {
                rest with
                    Versions = rest.Versions.Remove id
            }
        else
            {
                rest with
                    Versions = rest.Versions.SetItem(id, { held with Holders = holders })
            }

    /// Drops the bytes of the versions that need one of these data keys. Their keys remain secrets.
    let without (dataKeys: uint64[]) (table: SecretTable) : SecretTable =
        let isLost (dataKey: uint64) = Array.contains dataKey dataKeys
        let mutable rest = table

        for held in table.Versions.Values do
            if isLost held.Version.DataKey then
                rest <- set (SecretVersion(held.Version.Id, 0UL, [||], held.Version.Facts)) rest

        if isLost table.DataKey then
            { rest with DataKey = 0UL }
        else
            rest

/// The secrets of one state, as the host sees them. Immutable.
[<Struct; NoEquality; NoComparison>]
type SecretState internal (table: SecretTable) =
    /// True once the cluster has created a data key.
    member _.IsEnabled: bool = table.IsEnabled
    /// The key for new versions; 0 if there is none.
    member _.DataKey: uint64 = table.DataKey
    /// The part of the store's size that the versions take.
    member _.Bytes: int64 = table.Bytes
    member _.Versions: SecretVersion seq = table.Versions.Values |> Seq.map _.Version
    /// Null if there is no such version.
    member _.Find(id: Guid) : SecretVersion = SecretTable.find id table

    /// The keys in an interval that are secrets, or still hold earlier versions, in key order.
    member _.KeysIn(key: ReadOnlyMemory<byte>, rangeEnd: ReadOnlyMemory<byte>) =
        SecretTable.keysIn key rangeEnd table

    /// The ids of the current and the earlier versions of a key.
    member _.VersionsOf(key: ReadOnlyMemory<byte>) : Guid seq =
        (SecretTable.versionsOf key table).Keys

    /// The keys that have this version, or had it before.
    member _.HoldersOf(id: Guid) : ReadOnlyMemory<byte> seq =
        match table.Versions.TryGetValue id with
        | true, held -> held.Holders
        | _ -> Seq.empty

    /// The number of versions that an unfinished replacement has left with an earlier data key.
    member _.OutdatedCount: int =
        let current = table.DataKey

        table.KeyUse
        |> Seq.filter (fun uses -> uses.Key <> 0UL && uses.Key <> current)
        |> Seq.sumBy _.Value

    /// The data keys that a member with this state needs.
    member _.NeededKeys: uint64[] =
        Seq.append table.KeyUse.Keys [ table.DataKey ]
        |> Seq.filter ((<>) 0UL)
        |> Seq.distinct
        |> Seq.toArray
