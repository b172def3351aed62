// Keys and revisions are rarely in the order of their values in the files, so reading many values is random
// access. A disk serves many such reads at once several times as fast as one after another.
namespace Kv.Core.Mvcc

open System

/// Starts to read the values of rows that are needed soon.
[<Sealed>]
type ReadAhead() =
    /// Larger values keep the disk busy on their own.
    [<Literal>]
    static let LengthMax = 131_072

    let mutable previous: DiskValue = null
    let mutable previousEnd = 0L

    /// Takes the next row. The operating system reads consecutive values ahead by itself, and faster.
    member _.Add(row: Row) : unit =
        let place = row.Place

        if not (isNull place) then
            let follows =
                place.Offset = previousEnd
                && not (isNull previous)
                && Object.ReferenceEquals(place.File, previous.File)

            if not follows && row.ValueLength <= LengthMax then
                place.File.Prefetch(place.Offset, row.ValueLength)

            previous <- place
            previousEnd <- place.Offset + int64 row.ValueLength

    /// Starts to read the values of these rows.
    static member Of(rows: Row seq) : unit =
        let ahead = ReadAhead()

        for row in rows do
            ahead.Add row
