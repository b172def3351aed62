// Puts that have their revisions, but are not in the trees yet. In a large store, nearly every step of a put
// is a cache miss. In key order, a put finds most of its path in the cache.
namespace Kv.Core.Mvcc

open System
open System.Collections.Generic
open System.Runtime.CompilerServices
open Kv.Core

/// `rowCount` is that of the store.
[<Sealed; AllowNullLiteral>]
type internal DeferredPuts(rowCount: int) =
    /// Number of puts that are prefetched together.
    [<Literal>]
    static let GroupSize = 64

    /// Only a start has batches with more puts. Doubling the lists from here on would touch twice the memory.
    [<Literal>]
    static let GrownMax = 262_144

    // Each merge copies most of the key tree, but a waiting put needs as much memory as a small row.
    let countMax = max 4_096 (rowCount / 2)

    // As objects, the requests would have to be moved by the garbage collector.
    let keys = List<KeySlice>()
    let rest = List<struct (ReadOnlyMemory<byte> * RevisionKey)>()

    /// True if neither the success nor the reply of the put depends on keys or leases.
    static member Accepts(request: PutRequest) : bool =
        request.Lease = 0L
        && not (request.PreviousWanted || request.IgnoreValue || request.IgnoreLease)

    /// True if the transaction consists only of such puts.
    static member Accepts(request: TxnRequest) : bool =
        request.Compares.Length = 0
        && request.Failure.Length = 0
        && request.Success
           |> Array.forall (function
               | Operation.Put put -> DeferredPuts.Accepts put
               | _ -> false)

    /// True if further puts would need too much memory.
    member _.IsFull: bool = keys.Count >= countMax

    member _.Add(request: PutRequest, at: RevisionKey) : unit =
        if keys.Count = GrownMax then
            // The last transaction may exceed the maximum.
            rest.Capacity <- keys.EnsureCapacity(countMax + 4_096)

        keys.Add(KeySlice.Of request.Key)
        rest.Add(struct (request.Value, at))

    /// Lets the processor wait for many cache misses at once. The result only keeps the compiler from removing
    /// the reads.
    [<MethodImpl(MethodImplOptions.NoInlining)>]
    member private _.Prefetch(positions: ReadOnlySpan<int>) : int =
        let mutable sum = 0

        for position in positions do
            let key = keys[position]
            let struct (value, _) = rest[position]

            if key.Length > 0 then
                sum <-
                    sum
                    + value.Length
                    + int key.Array[key.Offset]
                    + int key.Array[key.Offset + key.Length - 1]

        sum

    /// Returns the trees with all puts. `write` creates the row for a key, a value, a position, and the row that it
    /// replaces (null if none).
    member this.MergeInto
        (
            token: EditToken,
            keyTree: KeyTree,
            history: HistoryTree,
            write: Func<KeySlice, ReadOnlyMemory<byte>, RevisionKey, Row, RowRef>
        ) : struct (KeyTree * HistoryTree) =
        let order = KeySort.order keys
        // In key order: after stores all over the array, each garbage collection would scan all of it.
        let rows = Array.zeroCreate<RowRef> order.Length
        let ranks = Array.zeroCreate<int> order.Length

        for rank in 0 .. order.Length - 1 do
            ranks[order[rank]] <- rank

        let put (rank: int) (previous: Row) =
            let struct (value, at) = rest[order[rank]]
            rows[rank] <- write.Invoke(keys[order[rank]], value, at, previous)
            rows[rank]

        let byKey = {
            new ITreeChanges<KeySlice, KeyEntry> with
                member _.Count = order.Length
                member _.MayRepeat = true
                member _.Insert rank = KeyEntry(put rank null)

                member _.Replace(rank, entry) =
                    Versions.append token (put rank ((Versions.newest entry).ReadLive())) entry

                member _.Probe rank =
                    if rank % GroupSize = 0 then
                        let count = min GroupSize (order.Length - rank)
                        this.Prefetch(ReadOnlySpan(order, rank, count)) |> ignore

                    keys[order[rank]]
        }

        let byRevision = {
            new ITreeChanges<RevisionKey, RowRef> with
                member _.Count = ranks.Length
                member _.MayRepeat = false
                member _.Insert i = rows[ranks[i]]
                member _.Replace(i, _) = rows[ranks[i]]

                member _.Probe i =
                    let struct (_, at) = rest[i]
                    at
        }

        let merged = keyTree.Merge(token, byKey)
        struct (merged, history.Merge(token, byRevision))
