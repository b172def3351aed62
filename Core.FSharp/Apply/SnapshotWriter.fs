// Writes the canonical blocks of a state into the host's buffers.
namespace Kv.Core.Apply

open System.Buffers
open System.Collections.Generic
open Kv.Core
open Kv.Core.Mvcc

/// Writes a state as self-contained blocks of about 64 KiB. Equal states produce equal bytes. The host adds
/// framing and checksums. If `files` is not null, the blocks refer to the values that are in files instead of
/// containing them, and `files` receives the total length of these values in each file. The blocks omit the
/// `known` values of their receiver; null for none.
[<Sealed>]
type SnapshotWriter(state: StoreState, files: Dictionary<IValueFile, int64>, known: KnownValues) =
    let blocks = SnapshotBlocks(state.Data, files, known)
    let writer = FieldWriter(SnapshotFormat.BlockBytes + 4_096)

    new(state) = SnapshotWriter(state, null, null)

    /// Writes the next block. Returns false, and writes nothing, when all have been written. Only its last
    /// row can make a block larger than 64 KiB. `gaps` receives the rows whose values the host has to copy from
    /// files into the block, with their offsets.
    member _.WriteBlock(buffer: IBufferWriter<byte>, gaps: List<struct (Row * int)>) : bool =
        let isBlock = blocks.Next writer
        gaps.AddRange blocks.Gaps

        if isBlock then
            buffer.Write(writer.Written)

        isBlock
