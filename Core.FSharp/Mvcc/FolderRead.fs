// Lists an interval like a file manager: keys with a common prefix up to the separator form one folder.
// Skipping a folder takes one lookup, however many keys it has.
namespace Kv.Core.Mvcc

open System
open System.Collections.Generic
open Kv.Core

/// The interval to list, in etcd's notation. The first `PrefixLength` bytes of `key` name the folder whose
/// content is listed. Without a separator there are no folders.
[<Sealed; AllowNullLiteral>]
type FolderRequest(key: ReadOnlyMemory<byte>, rangeEnd: ReadOnlyMemory<byte>) =
    member _.Key = key
    member _.RangeEnd = rangeEnd
    member val PrefixLength = 0 with get, set
    member val Separator = ReadOnlyMemory<byte>.Empty with get, set
    /// 0 means the newest.
    member val Revision: Revision = 0L with get, set
    member val Limit = 1000 with get, set

/// A key or a folder.
[<Struct; NoEquality; NoComparison>]
type FolderItem =
    /// The key; null for a folder.
    val Row: Row
    /// The common prefix of the folder's keys, including the separator.
    val Folder: ReadOnlyMemory<byte>
    /// Number of the folder's keys in the interval; -1 if it is unknown, as for past revisions, where it
    /// would require reading all keys.
    val Count: int

    new(row, folder, count) =
        {
            Row = row
            Folder = folder
            Count = count
        }

[<Sealed; AllowNullLiteral>]
type FolderReply(revision: Revision, items: FolderItem[], next: ReadOnlyMemory<byte>) =
    inherit Reply(revision)
    member _.Items = items
    /// The key to continue from; empty at the end.
    member _.Next = next

/// Collects the keys that exist at a revision, up to the first one in a subfolder.
[<Struct; NoEquality; NoComparison>]
type private KeysVisitor =
    val At: Revision
    val Request: FolderRequest
    val Items: List<FolderItem>
    /// The first key that was not collected; null at the end.
    val mutable Next: Row

    new(at, request, items) =
        {
            At = at
            Request = request
            Items = items
            Next = null
        }

    /// Length of the folder's name in the key; 0 if the key is not in a subfolder.
    member this.FolderLength(key: ReadOnlyMemory<byte>) : int =
        if this.Request.Separator.IsEmpty || key.Length < this.Request.PrefixLength then
            0
        else
            let rest = key.Span.Slice this.Request.PrefixLength
            let found = MemoryExtensions.IndexOf(rest, this.Request.Separator.Span)

            if found < 0 then
                0
            else
                this.Request.PrefixLength + found + this.Request.Separator.Length

    interface ITreeVisitor<KeyEntry> with
        member this.Visit entry =
            let row = (Versions.at entry this.At).ReadLive()

            if isNull row then
                true
            elif this.Items.Count < this.Request.Limit && this.FolderLength row.Key = 0 then
                this.Items.Add(FolderItem(row, ReadOnlyMemory<byte>.Empty, 1))
                true
            else
                this.Next <- row
                false

[<RequireQualifiedAccess>]
module internal FolderRead =
    let private isEndless (rangeEnd: ReadOnlyMemory<byte>) : bool =
        rangeEnd.Length = 1 && rangeEnd.Span[0] = 0uy

    /// The lower of two interval ends.
    let private nearer (a: ReadOnlyMemory<byte>) (b: ReadOnlyMemory<byte>) : ReadOnlyMemory<byte> =
        if isEndless a then
            b
        elif isEndless b || MemoryExtensions.SequenceCompareTo(a.Span, b.Span) < 0 then
            a
        else
            b

    let private scan (view: KeyspaceView) (range: KeyRange) (visitor: byref<KeysVisitor>) : unit =
        let isNewest = visitor.At = Int64.MaxValue

        if not range.IsBounded then
            view.Keys.ScanFrom(range.Lower, isNewest, &visitor) |> ignore
        elif MemoryExtensions.SequenceCompareTo(range.Lower.Span, range.Upper.Span) < 0 then
            view.Keys.ScanBetween(range.Lower, range.Upper, isNewest, &visitor) |> ignore

    let private list (view: KeyspaceView) (request: FolderRequest) (at: Revision) : FolderReply =
        let items = List<FolderItem>()
        let mutable next = request.Key
        let mutable isMore = true

        while isMore do
            let mutable visitor = KeysVisitor(at, request, items)
            scan view (KeyRange.Of(next, request.RangeEnd)) &visitor

            if isNull visitor.Next then
                next <- ReadOnlyMemory<byte>.Empty
                isMore <- false
            elif items.Count >= request.Limit then
                next <- visitor.Next.Key
                isMore <- false
            else
                let key = visitor.Next.Key
                let folder = key.Slice(0, visitor.FolderLength key)
                let after = (RangeRequest.OfPrefix folder).RangeEnd

                let count =
                    if at = Int64.MaxValue then
                        view.Count(KeyRange.Of(key, nearer after request.RangeEnd))
                    else
                        -1

                items.Add(FolderItem(null, folder, count))
                next <- after

                if isEndless after then
                    next <- ReadOnlyMemory<byte>.Empty
                    isMore <- false

        FolderReply(view.Revision, items.ToArray(), next)

    /// Lists a folder. On an error, the reply is null.
    let read (view: KeyspaceView) (request: FolderRequest) : struct (StoreError * FolderReply) =
        if request.Revision > view.Revision then
            struct (StoreError.FutureRevision, null)
        elif request.Revision > 0L && request.Revision < view.CompactRevision then
            struct (StoreError.Compacted, null)
        else
            let isNewest = request.Revision <= 0L || request.Revision = view.Revision
            let at = if isNewest then Int64.MaxValue else request.Revision
            struct (StoreError.None, list view request at)
