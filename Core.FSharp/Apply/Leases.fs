// Leases and the keys attached to them. The rows alone determine the keys of a lease: live keys whose newest
// row names it.
namespace Kv.Core.Apply

open System
open Kv.Core

[<Struct; NoEquality; NoComparison>]
type internal LeaseKeyOrder =
    interface ITreeOrder<KeySlice, KeyBytes, KeyBytes> with
        member _.KeyOf key = key
        member _.Compare(probe, key) = KeyOrder.compare probe key
        member _.CompareItem(probe, key) = KeyOrder.compare probe key
        member _.Guess(_, _, _) = -1
        member _.Weight _ = 1

type internal LeaseKeyTree = SortedTree<KeySlice, KeyBytes, KeyBytes, LeaseKeyOrder>

[<Struct; NoEquality; NoComparison>]
type internal LeaseEntry =
    val Lease: Lease
    val Keys: LeaseKeyTree
    new(lease, keys) = { Lease = lease; Keys = keys }

[<Struct; NoEquality; NoComparison>]
type internal LeaseOrder =
    interface ITreeOrder<LeaseId, LeaseId, LeaseEntry> with
        member _.KeyOf entry = entry.Lease.Id
        member _.Compare(probe, key) = probe.CompareTo key
        member _.CompareItem(probe, entry) = probe.CompareTo entry.Lease.Id
        member _.Guess(_, _, _) = -1
        member _.Weight _ = 1

type internal LeaseTree = SortedTree<LeaseId, LeaseId, LeaseEntry, LeaseOrder>

/// Attaches a key to an existing lease, or detaches it.
[<Struct; NoEquality; NoComparison>]
type private AttachEdit(key: KeySlice, isAttach: bool, token: EditToken) =
    interface ITreeEdit<LeaseEntry> with
        member _.Insert() =
            broken "lease.attach" "a key names a lease that does not exist"

        member _.Replace entry =
            let keys =
                if isAttach then
                    entry.Keys.Put(token, key, KeyBytes(key.Span.ToArray()))
                else
                    entry.Keys.Remove(token, key)

            LeaseEntry(entry.Lease, keys)

[<RequireQualifiedAccess>]
module internal Leases =
    /// Maximum time to live in etcd, in seconds.
    [<Literal>]
    let EtcdTtlMax = 9_000_000_000L

    /// The memory of a lease on the leader, which also has a timer for it.
    [<Literal>]
    let Bytes = 320L

    /// The memory of a key in the index of its lease, which has a copy of the key.
    let keyBytes (length: int) : int64 = 48L + int64 length

    /// The sum of `keyBytes` for all attached keys.
    let allKeyBytes (entries: LeaseEntry[]) : int64 =
        entries
        |> Array.sumBy (fun entry ->
            entry.Keys.ToArray() |> Array.sumBy (fun key -> keyBytes key.Array.Length))

    /// The lease, or null.
    let find (leases: LeaseTree) (id: LeaseId) : Lease =
        let mutable entry = Unchecked.defaultof<LeaseEntry>
        if leases.TryFind(id, &entry) then entry.Lease else null

    let contains (leases: LeaseTree) (id: LeaseId) : bool = not (isNull (find leases id))

    /// Moves the key from its old lease to the new one; 0 means no lease.
    let move
        (token: EditToken)
        (key: KeySlice)
        (before: LeaseId)
        (after: LeaseId)
        (leases: LeaseTree)
        =
        let mutable result = leases

        if before <> 0L then
            let mutable detach = AttachEdit(key, false, token)
            result <- result.Update<AttachEdit>(token, before, &detach)

        if after <> 0L then
            let mutable attach = AttachEdit(key, true, token)
            result <- result.Update<AttachEdit>(token, after, &attach)

        result

    /// Replaces the lease with this id and keeps its keys.
    let replace (token: EditToken) (lease: Lease) (leases: LeaseTree) : LeaseTree =
        let mutable entry = Unchecked.defaultof<LeaseEntry>
        leases.TryFind(lease.Id, &entry) |> ignore
        leases.Put(token, lease.Id, LeaseEntry(lease, entry.Keys))

    /// The keys attached to a lease, in key order; empty if there is no such lease.
    let keys (leases: LeaseTree) (id: LeaseId) : KeyBytes[] =
        let mutable entry = Unchecked.defaultof<LeaseEntry>

        if leases.TryFind(id, &entry) then
            entry.Keys.ToArray()
        else
            Array.Empty<KeyBytes>()

    /// The number of keys attached to a lease; 0 if there is no such lease.
    let keyCount (leases: LeaseTree) (id: LeaseId) : int =
        let mutable entry = Unchecked.defaultof<LeaseEntry>
        if leases.TryFind(id, &entry) then entry.Keys.Weight else 0

    /// All leases, sorted by id.
    let all (leases: LeaseTree) : Lease[] = leases.ToArray() |> Array.map _.Lease
