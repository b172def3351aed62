// The size of the events that a change sends to watchers.
namespace Kv.Core.Changes

open System
open Kv.Core
open Kv.Core.Mvcc

[<AbstractClass; Sealed>]
type EventSize private () =
    static let field (length: int) : int =
        1 + FieldWriter.VarintSize(uint64 length) + length

    /// The events of one watch response. gRPC clients accept 4 MiB by default, which includes the header.
    static member ResponseBytesMax: int = (4 <<< 20) - 128

    /// The maximum size of an event without its keys and values.
    static member OverheadMax: int = 128

    /// The size of an event in an encoded response. `previous` is null for none.
    static member Of(row: Row, previous: Row) : int =
        let current =
            if row.IsTombstone then
                let revision = 1 + FieldWriter.VarintSize(uint64 row.ModRevision)
                2 + field (StoredRow.ValueLength row + revision)
            else
                field (StoredRow.ValueLength row)

        if isNull previous then
            field current
        else
            field (current + field (StoredRow.ValueLength previous))

[<RequireQualifiedAccess>]
module internal ChangeEvents =
    /// Other writes may be applied first, and a higher revision can take more bytes.
    [<Literal>]
    let private RevisionsAhead = 1_000_000L

    /// The deletion of any key takes at least this many bytes.
    [<Literal>]
    let private DeletionBytesMin = 16L

    let private nothing = ReadOnlyMemory<byte>.Empty

    let private isRangeDelete (operation: Operation) : bool =
        match operation with
        | Operation.Delete delete -> not delete.RangeEnd.IsEmpty
        | Operation.Put _
        | Operation.Range _
        | Operation.Txn _ -> false

    let private putBytes (put: PutRequest) (previous: Row) (revision: Revision) : int =
        if isNull previous then
            EventSize.Of(
                Row(put.Key, put.Value, revision, revision, 0L, 1L, put.Lease, false),
                null
            )
        else
            let lease = if put.IgnoreLease then previous.Lease else put.Lease
            let kept = previous.Next(revision, 0L, lease)

            if put.IgnoreValue then
                EventSize.Of(kept, previous)
            else
                let created, version = kept.CreateRevision, kept.Version

                EventSize.Of(
                    Row(put.Key, put.Value, created, revision, 0L, version, lease, false),
                    previous
                )

    /// True if a watcher of all keys with their previous values would get the change in a response above
    /// `EventSize.ResponseBytesMax`. The work is bounded by that size and the number of operations.
    ///
    /// Deleting only ranges has no limit, as in etcd. A key counts once for each deletion that covers it.
    /// Stored keys count only if `mayRead` holds, because the result would otherwise reveal their sizes.
    let exceedResponse
        (view: KeyspaceView)
        (mayRead: ReadOnlyMemory<byte> -> ReadOnlyMemory<byte> -> bool)
        (operations: Operation[])
        : bool =
        let revision = view.Revision + RevisionsAhead

        let deletionBytes (key: KeySlice) (previous: Row) : int64 =
            int64 (EventSize.Of(Row.Tombstone(key, revision, 0L), previous))

        let bytesOf (operation: Operation) (room: int64) : int64 =
            match operation with
            | Operation.Put put when mayRead put.Key nothing ->
                int64 (putBytes put (view.Newest(KeySlice.Of put.Key)) revision)
            | Operation.Put put -> int64 (putBytes put null revision)
            | Operation.Delete delete when mayRead delete.Key delete.RangeEnd ->
                let range = KeyRange.Of(delete.Key, delete.RangeEnd)
                let minimum = int64 (view.Count range) * DeletionBytesMin

                if minimum > room then
                    minimum
                else
                    RangeRead.living view range
                    |> Array.sumBy (fun row -> deletionBytes row.KeyBytes row)
            | Operation.Delete delete -> deletionBytes (KeySlice.Of delete.Key) null
            | Operation.Range _
            | Operation.Txn _ -> 0L

        let mutable room = int64 EventSize.ResponseBytesMax
        let mutable i = 0

        if not (Array.forall isRangeDelete operations) then
            while room >= 0L && i < operations.Length do
                room <- room - bytesOf operations[i] room
                i <- i + 1

        room < 0L
