// The frames of a snapshot, in a file or on the way to another member.
using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using K4os.Compression.LZ4;
using Kv.Core;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.Snapshots;

/// <summary>Encodes the blocks of a state as snapshot frames. Every frame's checksum covers the previous one, so
/// missing, repeated or swapped blocks are detected.</summary>
/// <param name="mark">The snapshot's index, term and configuration.</param>
/// <param name="writeBlock">Writes the next block; returns false if there is none.</param>
/// <param name="packs">Whether to compress blocks if that saves enough space.</param>
/// <param name="files">The files with values that the blocks refer to, which may be added while the blocks are written; null if the blocks
/// contain all values.</param>
internal sealed class SnapshotEncoder(
    ulong clusterId, SnapshotMark mark, Func<IBufferWriter<byte>, bool> writeBlock, bool packs, IReadOnlyDictionary<IValueFile, long>? files = null)
{
    private const int InitialBytes = 96 << 10;

    private readonly ArrayBufferWriter<byte> _buffer = new(InitialBytes);
    private readonly StateBlocks? _source;
    private byte[] _packed = [];
    private uint _chain;
    private long _blocks;
    private long _blockBytes;
    private bool _isStarted;
    private bool _isEnded;

    private SnapshotEncoder(StoreState state, StateBlocks source, bool packs, IReadOnlyDictionary<IValueFile, long>? files)
        : this(state.ClusterId, state.Mark, source.TryWrite, packs, files) => _source = source;

    /// <param name="files">Receives the files with values that the snapshot refers to, with the total size of these values; null if the
    /// snapshot must contain all values.</param>
    public static SnapshotEncoder Of(StoreState state, bool packs, Dictionary<IValueFile, long>? files = null) =>
        new(state, new StateBlocks(new SnapshotWriter(state, files, known: null)), packs, files);

    /// <summary>Encodes a state for another member.</summary>
    /// <param name="known">The values to omit; null to send all.</param>
    public static SnapshotEncoder For(StoreState state, KnownValues? known) =>
        new(state, new StateBlocks(new SnapshotWriter(state, files: null, known)), packs: true, files: null);

    /// <summary>Writes a state for another member to a stream, which may contain other data before and after it. The counterpart is
    /// <see cref="SnapshotStore.ReceiveAsync"/>.</summary>
    /// <inheritdoc cref="For"/>
    public static async Task WriteAsync(StoreState state, KnownValues? known, ValueReader values, Stream stream, CancellationToken token)
    {
        await foreach (var bytes in For(state, known).PiecesAsync(values, token))
        {
            await stream.WriteAsync(bytes, token);
        }

        await stream.FlushAsync(token);
    }

    /// <summary>Returns the pieces of a state. Each is valid until the next one is requested.</summary>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> PiecesAsync(ValueReader values, [EnumeratorCancellation] CancellationToken token)
    {
        while (TryNext(out var bytes))
        {
            yield return bytes;
            await _source!.LoadAsync(values, token);
        }
    }

    /// <summary>Returns the next piece, which is valid until the next call; false at the end. Does not repair values.</summary>
    /// <exception cref="InvalidOperationException">A block exceeds the format's size limit.</exception>
    public bool TryNext(out ReadOnlyMemory<byte> bytes)
    {
        _buffer.ResetWrittenCount();
        if (_isEnded)
        {
            bytes = default;
            return false;
        }

        if (!_isStarted)
        {
            _isStarted = true;
            PutPreamble();
            PutHeader();
        }
        else
        {
            PutBlock();
        }

        bytes = _buffer.WrittenMemory;
        return true;
    }

    private void PutPreamble()
    {
        var preamble = _buffer.GetSpan(SnapshotFormat.PreambleBytes)[..SnapshotFormat.PreambleBytes];
        preamble.Clear();
        SnapshotFormat.Magic.CopyTo(preamble);
        BinaryPrimitives.WriteUInt32LittleEndian(
            preamble[SnapshotFormat.Magic.Length..], SnapshotFormat.VersionWithFiles);
        _chain = Crc32C.Append(0, preamble);
        _buffer.Advance(SnapshotFormat.PreambleBytes);
    }

    private void PutHeader()
    {
        var start = OpenFrame();
        var size = sizeof(ulong) + SnapshotMarkCodec.Size(mark);
        var payload = _buffer.GetSpan(size)[..size];
        BinaryPrimitives.WriteUInt64LittleEndian(payload, clusterId);
        SnapshotMarkCodec.Write(mark, payload[sizeof(ulong)..]);
        _buffer.Advance(size);
        CloseFrame(start, FrameKind.Header);
    }

    private void PutBlock()
    {
        var start = OpenFrame();
        if (writeBlock(_buffer))
        {
            _blocks++;
            _blockBytes += _buffer.WrittenCount - start - SnapshotFormat.FrameHeadBytes;
            CloseFrame(start, packs && TryPack() ? FrameKind.PackedBlock : FrameKind.Block);
            return;
        }

        foreach (var file in files?.Keys ?? [])
        {
            PutNumber(file.Number);
        }

        PutNumber(files?.Count ?? 0);
        PutNumber(_blocks);
        PutNumber(_blockBytes);
        CloseFrame(start, FrameKind.End);
        _isEnded = true;
    }

    /// <summary>Compresses the block if that saves at least an eighth. The buffer must contain nothing else.</summary>
    private bool TryPack()
    {
        var block = _buffer.WrittenSpan[SnapshotFormat.FrameHeadBytes..];
        var room = block.Length - block.Length / 8;
        if (_packed.Length < room)
        {
            _packed = new byte[Math.Max(room, InitialBytes)];
        }

        var length = LZ4Codec.Encode(block, _packed.AsSpan(0, room));
        if (length <= 0)
        {
            return false;
        }

        _buffer.ResetWrittenCount();
        OpenFrame();
        BinaryPrimitives.WriteInt32LittleEndian(_buffer.GetSpan(sizeof(int)), block.Length);
        _buffer.Advance(sizeof(int));
        _buffer.Write(_packed.AsSpan(0, length));
        return true;
    }

    private void PutNumber(long number)
    {
        BinaryPrimitives.WriteInt64LittleEndian(_buffer.GetSpan(sizeof(long)), number);
        _buffer.Advance(sizeof(long));
    }

    private int OpenFrame()
    {
        var start = _buffer.WrittenCount;
        _buffer.GetSpan(SnapshotFormat.FrameHeadBytes)[..SnapshotFormat.FrameHeadBytes].Clear();
        _buffer.Advance(SnapshotFormat.FrameHeadBytes);
        return start;
    }

    /// <summary>Completes the frame's header.</summary>
    private void CloseFrame(int start, FrameKind kind)
    {
        var frame = MemoryMarshal.AsMemory(_buffer.WrittenMemory)[start..].Span;
        var length = frame.Length - SnapshotFormat.FrameHeadBytes;
        if (length > SnapshotFormat.PayloadBytesMax)
        {
            throw new InvalidOperationException($"a snapshot block of {length} bytes");
        }

        BinaryPrimitives.WriteUInt32LittleEndian(frame[4..], (uint)length);
        BinaryPrimitives.WriteUInt32LittleEndian(frame[8..], (uint)kind);
        _chain = Crc32C.Append(_chain, frame[4..]);
        BinaryPrimitives.WriteUInt32LittleEndian(frame, _chain);
    }
}

/// <summary>Verifies and decodes a snapshot while it is read from a file or a peer. Fill <see cref="Wanted"/> and
/// call <see cref="Advance"/> until <see cref="IsComplete"/>.</summary>
/// <param name="clusterId">The snapshot's expected cluster; null for any.</param>
/// <param name="readBlock">Receives a block, which is valid only during the call. Returns false if the block is
/// malformed.</param>
internal sealed class SnapshotDecoder(ulong? clusterId, Func<ReadOnlyMemory<byte>, bool> readBlock)
{
    private readonly byte[] _head = new byte[SnapshotFormat.FrameHeadBytes];
    private readonly byte[] _preamble = new byte[SnapshotFormat.PreambleBytes];
    private byte[] _payloadBuffer = [];
    private byte[] _blockBuffer = [];
    private Memory<byte> _payload;
    private Stage _stage;
    private bool _hasFiles;
    private uint _chain;
    private ulong _blocks;
    private ulong _blockBytes;

    private enum Stage
    {
        Preamble,
        Head,
        Payload,
        Complete,
    }

    /// <summary>Offset of the current frame in bytes, for error messages.</summary>
    public long FrameOffset { get; private set; }

    /// <summary>True once the whole snapshot has been read and verified.</summary>
    public bool IsComplete => _stage == Stage.Complete;

    /// <summary>The snapshot's index, term and configuration; null until the header has been read.</summary>
    public SnapshotMark? Mark { get; private set; }

    /// <summary>The buffer for the next bytes, which must be filled completely. Empty when the snapshot is complete.</summary>
    public Memory<byte> Wanted => _stage switch
    {
        Stage.Preamble => _preamble,
        Stage.Head => _head,
        Stage.Payload => _payload,
        Stage.Complete => default,
        _ => throw new InvalidOperationException($"stage {_stage}"),
    };

    /// <summary>Processes the bytes in <see cref="Wanted"/>.</summary>
    /// <exception cref="InvalidDataException">The data is damaged or not a snapshot.</exception>
    public void Advance()
    {
        switch (_stage)
        {
            case Stage.Preamble:
                TakePreamble();
                break;
            case Stage.Head:
                TakeHead();
                break;
            case Stage.Payload:
                TakePayload();
                break;
            case Stage.Complete:
            default:
                throw new InvalidOperationException("the snapshot is complete");
        }
    }

    private void TakePreamble()
    {
        Require(_preamble.AsSpan().StartsWith(SnapshotFormat.Magic), "not a snapshot");
        var version = BinaryPrimitives.ReadUInt32LittleEndian(_preamble.AsSpan(SnapshotFormat.Magic.Length));
        _hasFiles = version == SnapshotFormat.VersionWithFiles;
        Require(
            _hasFiles || version == SnapshotFormat.FirstVersion,
            $"format version {version} is not supported by this release");
        var reserved = _preamble.AsSpan(SnapshotFormat.Magic.Length + sizeof(uint));
        Require(!reserved.ContainsAnyExcept((byte)0), "not a snapshot");
        _chain = Crc32C.Append(0, _preamble);
        FrameOffset = SnapshotFormat.PreambleBytes;
        _stage = Stage.Head;
    }

    private void TakeHead()
    {
        var length = BinaryPrimitives.ReadUInt32LittleEndian(_head.AsSpan(4));
        Require(length <= SnapshotFormat.PayloadBytesMax, "damaged frame (length)");
        _payload = Take(ref _payloadBuffer, (int)length);
        _stage = Stage.Payload;
    }

    private static Memory<byte> Take(ref byte[] room, int length)
    {
        if (room.Length < length)
        {
            room = GC.AllocateUninitializedArray<byte>(length);
        }

        return room.AsMemory(0, length);
    }

    private void TakePayload()
    {
        var crc = Crc32C.Append(Crc32C.Append(_chain, _head.AsSpan(4)), _payload.Span);
        Require(crc == BinaryPrimitives.ReadUInt32LittleEndian(_head), "damaged frame (checksum)");
        _chain = crc;
        _stage = Stage.Head;
        TakeFrame((FrameKind)BinaryPrimitives.ReadUInt32LittleEndian(_head.AsSpan(8)));
        FrameOffset += SnapshotFormat.FrameHeadBytes + _payload.Length;
        _payload = default;
    }

    private void TakeFrame(FrameKind kind)
    {
        Require((kind == FrameKind.Header) == (Mark is null), "frame out of place");
        switch (kind)
        {
            case FrameKind.Header:
                TakeHeader();
                break;
            case FrameKind.Block:
                TakeBlock(_payload);
                break;
            case FrameKind.PackedBlock:
                TakeBlock(Unpack(_payload.Span));
                break;
            case FrameKind.End:
                TakeEnd();
                break;
            default:
                Require(false, $"frame kind {(uint)kind} is not supported by this release");
                break;
        }
    }

    private void TakeHeader()
    {
        var payload = _payload.Span;
        Require(payload.Length >= sizeof(ulong), "malformed header");
        var owner = BinaryPrimitives.ReadUInt64LittleEndian(payload);
        Require(clusterId is null || owner == clusterId, $"it belongs to cluster {owner:x}, not to {clusterId:x}");
        Mark = SnapshotMarkCodec.TryRead(payload[sizeof(ulong)..], out var mark, out var problem)
            ? mark
            : throw new InvalidDataException(problem);
    }

    private void TakeBlock(ReadOnlyMemory<byte> block)
    {
        _blocks++;
        _blockBytes += (ulong)block.Length;
        Require(readBlock(block), "malformed block");
    }

    private Memory<byte> Unpack(ReadOnlySpan<byte> payload)
    {
        Require(payload.Length > sizeof(uint), "malformed block");
        var length = BinaryPrimitives.ReadUInt32LittleEndian(payload);
        Require(length <= SnapshotFormat.PayloadBytesMax, "malformed block");
        var block = Take(ref _blockBuffer, (int)length);
        Require(LZ4Codec.Decode(payload[sizeof(uint)..], block.Span) == block.Length, "malformed block");
        return block;
    }

    private void TakeEnd()
    {
        const int size = 2 * sizeof(ulong);
        var payload = _payload.Span;
        Require(_hasFiles ? payload.Length > size : payload.Length == size, "malformed end");
        Require(
            BinaryPrimitives.ReadUInt64LittleEndian(payload[^size..]) == _blocks
                && BinaryPrimitives.ReadUInt64LittleEndian(payload[^sizeof(ulong)..]) == _blockBytes,
            "blocks are missing");
        _stage = Stage.Complete;
    }

    private static void Require(bool holds, string reason)
    {
        if (!holds)
        {
            throw new InvalidDataException(reason);
        }
    }
}
