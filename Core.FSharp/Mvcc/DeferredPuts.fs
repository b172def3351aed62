// Puts that have their revisions, but are not in the trees yet. In a large store, nearly every step of a put
// is a cache miss. In key order, a put finds most of its path in the cache.
namespace Kv.Core.Mvcc

open System
open System.Collections.Generic
open System.Runtime.CompilerServices
open Kv.Core

[<Sealed; AllowNullLiteral>]
type internal DeferredPuts() =
    /// Number of puts that are prefetched together.
    [<Literal>]
    static let GroupSize = 64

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

    /// True if further puts would need too much memory next to a store with this many rows. Each needs about as
    /// much as two small rows.
    member _.IsFull(rowCount: int) : bool = keys.Count >= max 4_096 (rowCount / 8)

    member _.Add(request: PutRequest, at: RevisionKey) : unit =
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

    [<MethodImpl(MethodImplOptions.NoInlining)>]
    static member private Prefetch(rows: RowRef[], ranks: ReadOnlySpan<int>) : int64 =
        let mutable sum = 0L

        for rank in ranks do
            sum <- sum + rows[rank].ModRevision

        sum

    /// Calls `write` for all puts in key order, then `record` with its results in revision order.
    member this.Run
        (write: Func<PutRequest, RevisionKey, RowRef>, record: Action<RevisionKey, RowRef>)
        : unit =
        let order = KeySort.order keys
        // In key order: after stores all over the array, each garbage collection would scan all of it.
        let rows = Array.zeroCreate<RowRef> order.Length
        let ranks = Array.zeroCreate<int> order.Length

        for i in 0 .. order.Length - 1 do
            if i % GroupSize = 0 then
                this.Prefetch(ReadOnlySpan(order, i, min GroupSize (order.Length - i)))
                |> ignore

            let key = keys[order[i]]
            let struct (value, at) = rest[order[i]]

            let request =
                PutRequest(ReadOnlyMemory(key.Array, key.Offset, key.Length), value, 0L)

            rows[i] <- write.Invoke(request, at)
            ranks[order[i]] <- i

        for i in 0 .. ranks.Length - 1 do
            if i % GroupSize = 0 then
                DeferredPuts.Prefetch(
                    rows,
                    ReadOnlySpan(ranks, i, min GroupSize (ranks.Length - i))
                )
                |> ignore

            let struct (_, at) = rest[i]
            record.Invoke(at, rows[ranks[i]])
