// Records are encoded once, directly into the buffer of the next write. A flush combines everything appended since the last one into
// one write and one data sync.
using System.Buffers.Binary;
using System.Diagnostics;
using Kv.Core;
using Kv.Core.Raft;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Log;

internal sealed partial class WriteAheadLog
{
    /// <summary>Duration of the last write, without the sync.</summary>
    public TimeSpan LastWriteTime { get; private set; }

    /// <summary>Appends a batch: the hard state, then the mark of the snapshot that resets the log, then the entries. It is
    /// durable after the next <see cref="Flush"/> with a sync. Performs I/O only when the buffer or segment is full.</summary>
    /// <exception cref="LogFullException">Part of the batch may be in the log. Append the whole batch again to
    /// replace that part.</exception>
    public void Append(PersistBatch batch)
    {
        ThrowIfUnusable();
        var (written, length, chain, last) = ((_seed, _offset), _buffer.Length, _chain, _lastIndex);
        try
        {
            var isStated = batch.HardState.IsSome;
            if (isStated)
            {
                _hardState = batch.HardState.Value;
                PutHardState(_hardState);
            }

            if (batch.Snapshot is { } mark)
            {
                PutMark(RecordType.SnapshotInstalled, mark);
                _mark = mark;
                _lastIndex = mark.Index;
            }

            foreach (var entry in batch.Entries)
            {
                PutEntry(entry);
            }
        }
        catch (LogFullException)
        {
            if (written == (_seed, _offset))
            {
                // Nothing was written. Drop the batch, so that retries do not fill the remaining space.
                _buffer.Cut(length);
                (_chain, _lastIndex) = (chain, last);
            }

            throw;
        }
        catch (StorageException failure)
        {
            _failure = failure;
            throw;
        }
    }

    /// <summary>Records that this member's snapshot with this mark is durable. This needs no sync, because it only
    /// allows a later start to use the snapshot.</summary>
    /// <exception cref="LogFullException">The call can be repeated.</exception>
    public void AppendSnapshotMark(SnapshotMark mark)
    {
        ThrowIfUnusable();
        try
        {
            PutMark(RecordType.SnapshotTaken, mark);
            _mark = mark;
        }
        catch (StorageException failure) when (failure is not LogFullException)
        {
            _failure = failure;
            throw;
        }
    }

    /// <summary>Writes all appended records. With <paramref name="sync"/>, they are durable on return, together with
    /// everything flushed earlier without a sync.</summary>
    /// <param name="done">Called when the flush is complete, before the log writes its confirmation.</param>
    /// <exception cref="LogFullException">Nothing more became durable, and <paramref name="done"/> was not called.
    /// The call can be repeated.</exception>
    public void Flush(bool sync, Action? done = null)
    {
        ThrowIfUnusable();
        try
        {
            if (_buffer.Length > 0)
            {
                WriteBuffer();
            }

            var synced = sync && _unsynced;
            if (synced)
            {
                _file!.Sync();
                _unsynced = false;
            }

            done?.Invoke();
            if (synced)
            {
                Confirm();
            }
        }
        catch (StorageException failure) when (failure is not LogFullException)
        {
            _failure = failure;
            throw;
        }
    }

    private void PutHardState(HardState state)
    {
        WriteHardState(state, OpenRecord(RecordType.HardState, WalFormat.HardStateBytes));
        CloseRecord();
    }

    private void PutMark(RecordType type, SnapshotMark mark)
    {
        SnapshotMarkCodec.Write(mark, OpenRecord(type, SnapshotMarkCodec.Size(mark)));
        CloseRecord();
    }

    private void PutEntry(Entry entry)
    {
        if (entry.Index > _lastIndex + 1)
        {
            throw new InvariantException(
                "wal-append-gap",
                $"entry {entry.Index} appended to a log that ends at {_lastIndex}");
        }

        var data = entry.Data.Span;
        var payload = OpenRecord(RecordType.Entry, checked(WalFormat.EntryHeaderBytes + data.Length));
        BinaryPrimitives.WriteUInt64LittleEndian(payload, entry.Index);
        BinaryPrimitives.WriteUInt64LittleEndian(payload[8..], entry.Term);
        BinaryPrimitives.WriteUInt64LittleEndian(payload[16..], (byte)entry.Kind);
        data.CopyTo(payload[WalFormat.EntryHeaderBytes..]);
        CloseRecord();
        _lastIndex = entry.Index;
        var segment = _segments[^1];
        segment.MaxIndex = Math.Max(segment.MaxIndex, entry.Index);
    }

    private static void WriteHardState(HardState state, Span<byte> payload)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(payload, state.Term);
        BinaryPrimitives.WriteUInt64LittleEndian(payload[8..], state.Vote);
        BinaryPrimitives.WriteUInt64LittleEndian(payload[16..], state.Commit);
    }

    /// <summary>Starts a record, in the next segment if the current one is full.</summary>
    private Span<byte> OpenRecord(RecordType type, int payload)
    {
        var size = WalFormat.RecordBytes(payload);
        var position = _offset + _buffer.Length;
        if (position + size + WalFormat.ReservedBytes > _limit)
        {
            Rotate(size);
        }
        else if (_buffer.Length > 0 && _buffer.Length + size > Options.BufferBytesMax)
        {
            WriteBuffer();
        }

        AppendedBytes += size;
        return _buffer.Open(type, payload);
    }

    private void CloseRecord() => _chain = _buffer.Close(_seed, _offset, _chain);

    private void WriteBuffer()
    {
        var started = Stopwatch.GetTimestamp();
        try
        {
            _file!.Write(_buffer.Written, _offset);
        }
        catch (DiskFailureException failure) when (failure.IsOutOfSpace || failure.IsInUse)
        {
            _shortage = failure;
            throw new LogFullException(failure);
        }

        LastWriteTime = Stopwatch.GetElapsedTime(started);
        _shortage = null;
        _offset += _buffer.Length;
        _buffer.Clear();
        _unsynced = true;
    }

    /// <summary>Records in the log that everything before this point is durable. This record is not synced separately.
    /// It only helps to distinguish damage from a torn tail (docs/internals/wal-format.md).</summary>
    private void Confirm()
    {
        var chain = _chain;
        var payload = _buffer.Open(RecordType.Confirmation, WalFormat.ConfirmationBytes);
        BinaryPrimitives.WriteUInt64LittleEndian(payload, ((ulong)_stamp << 32) | (uint)_offset);
        CloseRecord();
        try
        {
            WriteBuffer();
        }
        catch (LogFullException)
        {
            // A confirmation is optional. The next write shows whether space is available again.
            _buffer.Clear();
            (_chain, _shortage) = (chain, null);
        }

        _unsynced = false;
    }
}
