// Decides which page a new row goes to, and which pages are too empty to keep.
namespace Kv.Core.Mvcc

open System
open Kv.Core

/// The pages that a state has to remember. All others are reachable only through their rows.
[<Struct; NoEquality; NoComparison>]
type internal Pages = {
    /// Receives the rows that contain their values; can be null.
    InMemory: RowPage
    /// Receives the rows whose values are in the file of this page; can be null.
    OnDisk: RowPage
    /// Pages that have lost more than half of their rows. `Repack` moves the others.
    Sparse: Fifo<RowPage>
    /// Size of the rows in all pages.
    RowBytes: int64
    /// Size of the values that are in files.
    DiskBytes: int64
    /// The same by the number of the file, without files that no row refers to.
    FileBytes: Map<int64, int64>
    /// Number of rows that were added or released.
    Changes: int64
} with

    static member Empty: Pages = {
        InMemory = null
        OnDisk = null
        Sparse = Fifo<RowPage>.Empty
        RowBytes = 0L
        DiskBytes = 0L
        FileBytes = Map.empty
        Changes = 0L
    }

/// Adds rows to pages and releases them. Use it for one batch, on one thread.
[<Sealed>]
type internal PageWriter(start: Pages) =
    [<Literal>]
    static let PageBytesMax = 32_768

    let mutable inMemory = start.InMemory
    let mutable onDisk = start.OnDisk
    let mutable sparse = start.Sparse
    let mutable rowBytes = start.RowBytes
    let mutable diskBytes = start.DiskBytes
    let mutable changes = start.Changes
    let mutable fileBytes = start.FileBytes
    // Consecutive rows are mostly in one file. Their change is not in `fileBytes` yet.
    let mutable lastFile = 0L
    let mutable lastChange = 0L

    let flushCount () =
        if lastChange <> 0L then
            fileBytes <-
                match defaultArg (fileBytes.TryFind lastFile) 0L + lastChange with
                | 0L -> fileBytes.Remove lastFile
                | bytes -> fileBytes.Add(lastFile, bytes)

            lastChange <- 0L

    let count (file: IValueFile) (change: int) =
        if file.Number <> lastFile then
            flushCount ()
            lastFile <- file.Number

        lastChange <- lastChange + int64 change
        diskBytes <- diskBytes + int64 change

    let write (page: RowPage) (offset: int) (size: int) (row: Row) : RowRef =
        let packed = RowRef.Write(page, offset, row)
        page.Publish(offset + size)
        page.LiveBytes <- page.LiveBytes + size
        rowBytes <- rowBytes + int64 size
        changes <- changes + 1L
        packed

    /// Each page is twice as large as the content of the previous one, so that small stores stay small.
    let append (page: byref<RowPage>) (file: IValueFile) (size: int) (row: Row) : RowRef =
        let isFitting = not (isNull page) && Object.ReferenceEquals(page.File, file)
        let mutable offset = if isFitting then page.TryClaim size else -1

        if offset < 0 then
            let capacity = if isFitting then min PageBytesMax (2 * page.Length) else 0
            let bytes = GC.AllocateUninitializedArray<byte>(max size capacity)
            page <- RowPage(bytes, file, ReadOnlyMemory<byte>.Empty)
            offset <- page.TryClaim size

        write page offset size row

    /// Copies a row into a page. Keeps a reference to its value only if that is large.
    member _.Add(row: Row) : RowRef =
        let size = RowRef.SizeOf row

        if not (isNull row.Place) then
            count row.Place.File row.ValueLength
            append &onDisk row.Place.File size row
        elif RowBytes.isLarge row.ValueLength then
            // The value will move to a file, which must free its memory.
            let page = RowPage(Array.zeroCreate size, null, RowBytes.retained row.ValueInMemory)
            write page (page.TryClaim size) size row
        else
            append &inMemory null size row

    /// Called for each row that leaves the state, or its page.
    member _.Release(page: RowPage, row: Row) : unit =
        let size = RowRef.SizeOf row
        page.LiveBytes <- page.LiveBytes - size
        rowBytes <- rowBytes - int64 size
        changes <- changes + 1L

        if not (isNull page.File) then
            count page.File -row.ValueLength

        if
            2L * int64 page.LiveBytes < int64 page.Length
            && page.Close()
            && page.LiveBytes > 0
        then
            sparse <- sparse.Enqueue page

    /// Removes the oldest sparse page from the queue; null if there is none.
    member _.TakeSparse() : RowPage =
        if sparse.IsEmpty then
            null
        else
            let page = sparse.Oldest
            sparse <- sparse.Dequeue()
            page

    member _.Seal() : Pages =
        flushCount ()

        {
            InMemory = inMemory
            OnDisk = if isNull onDisk || onDisk.IsClosed then null else onDisk
            Sparse = sparse
            RowBytes = rowBytes
            DiskBytes = diskBytes
            FileBytes = fileBytes
            Changes = changes
        }
