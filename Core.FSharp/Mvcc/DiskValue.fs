// Large values that the host has moved from memory to files.
namespace Kv.Core.Mvcc

open System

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

/// Provides the places of the large values in a snapshot, so that they never have to be in memory together.
[<AllowNullLiteral>]
type IValueStore =
    /// Writes a value to a file. Returns null if it is small and should stay in memory.
    abstract TryAdd: value: ReadOnlySpan<byte> -> DiskValue

    /// Returns the place of a value that was already in a file when the snapshot was written.
    abstract Find: file: int64 * offset: int64 * length: int * crc: uint32 -> DiskValue
