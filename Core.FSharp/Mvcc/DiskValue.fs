// Large values that the host has moved from memory to files.
namespace Kv.Core.Mvcc

/// A file with values. Only the host can read it.
[<AllowNullLiteral>]
type IValueFile =
    /// Identifies the file in snapshots.
    abstract Number: int64

/// The place and the checksum of a value in a file.
[<Sealed; AllowNullLiteral>]
type DiskValue(file: IValueFile, offset: int64, crc: uint32) =
    /// Values of this size and more belong in a file.
    static member LargeBytes = 1_024

    member _.File = file
    member _.Offset = offset
    member _.Crc = crc
