// Writes to a working copy of the key space, which lives for one batch of commands. All changes until the
// next commit form one transaction with one main revision.
namespace Kv.Core.Mvcc

open System
open Kv.Core

/// Adds a put to the key's entry, and keeps the results that the caller needs.
[<Struct; NoEquality; NoComparison>]
type private PutEdit =
    val Key: KeySlice
    val Request: PutRequest
    val At: RevisionKey
    val Token: EditToken
    val Pages: PageWriter
    /// The replaced row; null if the key did not exist.
    val mutable Previous: Row
    val mutable Written: Row
    val mutable Packed: RowRef

    new(key, request, at, token, pages) =
        {
            Key = key
            Request = request
            At = at
            Token = token
            Pages = pages
            Previous = null
            Written = null
            Packed = RowRef.None
        }

    member this.Write(previous: Row) : RowRef =
        let request = this.Request
        let main = this.At.Main
        let sub = this.At.Sub
        this.Previous <- previous

        this.Written <-
            if isNull previous then
                Row(this.Key, request.Value, main, main, sub, 1L, request.Lease)
            else
                let lease =
                    if request.IgnoreLease then
                        previous.Lease
                    else
                        request.Lease

                if request.IgnoreValue then
                    previous.Next(main, sub, lease)
                else
                    let version = previous.Version + 1L
                    Row(this.Key, request.Value, previous.CreateRevision, main, sub, version, lease)

        this.Packed <- this.Pages.Add this.Written
        this.Packed

    interface ITreeEdit<KeyEntry> with
        member this.Insert() = KeyEntry(this.Write null)

        member this.Replace entry =
            Versions.append this.Token (this.Write((Versions.newest entry).ReadLive())) entry

/// Appends a row to the versions of an existing key.
[<Struct; NoEquality; NoComparison>]
type private AppendEdit(row: RowRef, token: EditToken) =
    interface ITreeEdit<KeyEntry> with
        member _.Insert() = KeyEntry row
        member _.Replace entry = Versions.append token row entry

/// A working copy of the key space. Use it for one batch, on one thread.
[<Sealed>]
type internal KeyspaceEditor(start: Keyspace, token: EditToken) =
    let pages = PageWriter start.Pages
    let mutable token = token
    let mutable keys = start.Keys
    let mutable history = start.History
    let mutable revision = start.Revision
    let mutable compactRevision = start.CompactRevision
    let mutable sweepFrom = start.SweepFrom
    let mutable sizeBytes = start.SizeBytes
    let mutable memoryBytes = start.MemoryBytes
    let mutable liveBytes = start.LiveBytes
    let mutable putBytes = start.PutBytes
    // Changes made since the last commit.
    let mutable changes = 0L
    // Null if there are none.
    let mutable deferred: DeferredPuts = null

    let nextPosition () =
        changes <- changes + 1L
        RevisionKey(revision + 1L, changes - 1L)

    let record (at: RevisionKey) (packed: RowRef) =
        history <- history.Put(token, at, packed)

    let count (row: Row) (previous: Row) =
        let bytes = RowBytes.size row
        sizeBytes <- sizeBytes + bytes
        memoryBytes <- memoryBytes + RowBytes.memory row

        if not row.IsTombstone then
            liveBytes <- liveBytes + bytes
            putBytes <- putBytes + int64 row.KeyBytes.Length + int64 row.ValueLength

        if not (isNull previous) then
            liveBytes <- liveBytes - RowBytes.size previous

    /// The revision that operations see and report: the committed one, plus one after a change.
    member _.VisibleRevision = if changes > 0L then revision + 1L else revision

    member _.HasUncommitted = changes > 0L

    member this.View = KeyspaceView(keys, history, this.VisibleRevision, compactRevision)

    /// Reads a checked interval, which later writes do not affect.
    member this.Range(request: RangeRequest) : RangeReply =
        let reply = RangeRead.readInTxn this.View request

        // The reply refers to the current nodes, so stop changing them in place.
        if not reply.IsRead then
            token <- EditToken()

        reply

    /// Puts a key. Returns the new row and sets `previous` to the replaced one (null if none). If the request
    /// keeps the value or lease of a key that does not exist, the new row has none; callers must check for
    /// this.
    member _.Put(request: PutRequest, previous: byref<Row>) : Row =
        let mutable edit =
            PutEdit(KeySlice.Of request.Key, request, nextPosition (), token, pages)

        keys <- keys.Update<PutEdit>(token, edit.Key, &edit)
        count edit.Written edit.Previous
        record edit.At edit.Packed
        previous <- edit.Previous
        edit.Written

    /// Like `Put`, for a request that `DeferredPuts` accepts. Call `Flush` before keys are read or changed in
    /// another way.
    member _.Defer(request: PutRequest) : unit =
        if isNull deferred then
            deferred <- DeferredPuts history.Weight

        deferred.Add(request, nextPosition ())

    member _.HasDeferred = not (isNull deferred)
    member this.NeedsFlush = this.HasDeferred && deferred.IsFull

    /// Writes the deferred puts, and calls `onReplaced` with each row that one of them replaces.
    member _.Flush(onReplaced: Row -> unit) : unit =
        let scratch = Row.Tombstone(KeySlice [||], 0L, 0L)

        let write key value (at: RevisionKey) (previous: Row) =
            let row =
                if isNull previous then
                    scratch.Reuse(key, value, at.Main, at.Main, at.Sub, 1L, 0L)
                else
                    onReplaced previous
                    let version = previous.Version + 1L
                    scratch.Reuse(key, value, previous.CreateRevision, at.Main, at.Sub, version, 0L)

            count row previous
            pages.Add row

        let struct (newKeys, newHistory) = deferred.MergeInto(token, keys, history, write)
        keys <- newKeys
        history <- newHistory
        deferred <- null

    /// Deletes a live key, given its newest row.
    member _.Delete(row: Row) : unit =
        let at = nextPosition ()
        let tombstone = Row.Tombstone(row.KeyBytes, at.Main, at.Sub)
        let packed = pages.Add tombstone
        let mutable edit = AppendEdit(packed, token)
        keys <- keys.Update<AppendEdit>(token, row.KeyBytes, &edit)
        record at packed
        count tombstone row

    /// Turns the changes since the last commit into one revision. Without changes, no revision is created.
    member _.Commit() : unit =
        if changes > 0L then
            revision <- revision + 1L
            changes <- 0L

    /// Continues from a later revision, without a change.
    member _.SkipTo(later: Revision) : unit = revision <- later

    /// Makes revisions below `target` unreadable immediately. Their rows are removed later, in slices.
    member _.Compact(target: Revision) : StoreError =
        if target <= compactRevision then
            StoreError.Compacted
        elif target > revision then
            StoreError.FutureRevision
        else
            // The previous compaction kept tombstones at its revision; this one removes them.
            let again = RevisionKey(compactRevision, 0L)

            if again.CompareTo sweepFrom < 0 then
                sweepFrom <- again

            compactRevision <- target
            StoreError.None

    member _.Seal() : Keyspace = {
        Keys = keys
        History = history
        Pages = pages.Seal()
        Revision = revision
        CompactRevision = compactRevision
        SweepFrom = sweepFrom
        SizeBytes = sizeBytes
        MemoryBytes = memoryBytes
        LiveBytes = liveBytes
        PutBytes = putBytes
    }
