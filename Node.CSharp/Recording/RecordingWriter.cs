using System.Buffers.Binary;
using System.Collections.Concurrent;
using Kv.Core;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;

namespace Kv.Node.Recording;

/// <summary>Writes the records of the ring buffer to the disk, on a thread of its own. After a failure, a part of the
/// recording is missing, but the node keeps running.</summary>
internal sealed class RecordingWriter : IWork, IDisposable
{
    /// <summary>Delay after a failure.</summary>
    public static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(10);

    private readonly RecordRing _ring;
    private readonly ConcurrentQueue<RaftState> _states;
    private readonly RecordingFiles _files;
    private readonly RecordingIdentity _identity;
    private readonly TimeProvider _clock;
    private readonly ILogger _logger;
    private readonly FaultBarrier _barrier;
    private readonly byte[] _taken;
    private readonly FieldWriter _record = new(4_096);
    private readonly FieldWriter _block = new(4_096);
    private bool _isOpen;
    private bool _hasFailed;
    private long _failedAt;
    private volatile bool _isCheckpointRequested;

    public RecordingWriter(
        RecordRing ring, ConcurrentQueue<RaftState> states, RecordingFiles files, RecordingIdentity identity,
        TimeProvider clock, ILogger logger, FaultBarrier barrier)
    {
        (_ring, _states, _files, _identity, _clock, _logger, _barrier) = (ring, states, files, identity, clock, logger, barrier);
        // The header of a block is placed before its records, overwriting records that have already been written.
        _taken = new byte[RecordingFormat.BlockHeaderBytes + ring.Capacity];
    }

    public WorkSignal Signal { get; } = new();

    /// <summary>Wakes the thread if records are waiting. Called periodically.</summary>
    public void Wake()
    {
        if (_ring.Waiting > 0)
        {
            Signal.Set();
        }
    }

    /// <summary>Returns true once if the recording needs a new checkpoint.</summary>
    public bool TakeCheckpointRequest()
    {
        if (!_isCheckpointRequested)
        {
            return false;
        }

        _isCheckpointRequested = false;
        return true;
    }

    /// <summary>Writes the waiting records.</summary>
    public void RunOnce()
    {
        var room = _taken.AsSpan(RecordingFormat.BlockHeaderBytes);
        while (_ring.Take(room) is var count and > 0)
        {
            Write(RecordingFormat.BlockHeaderBytes, RecordingFormat.BlockHeaderBytes + count);
        }

        if (_hasFailed && !_isOpen && _clock.GetElapsedTime(_failedAt) >= RetryPause)
        {
            _failedAt = _clock.GetTimestamp();
            _isCheckpointRequested = true;
        }
    }

    public void Dispose() => Signal.Dispose();

    /// <summary>Writes records. Each checkpoint starts a new segment.</summary>
    private void Write(int start, int end)
    {
        for (var at = start; at < end;)
        {
            var fields = new FieldReader(_taken.AsMemory(at, end - at));
            var length = (int)fields.Varint();
            var record = at + fields.Position;
            if (_taken[record] == (byte)RecordKind.Checkpoint)
            {
                Append(start, at);
                Begin(_taken.AsSpan(record, length));
                start = record + length;
            }

            at = record + length;
        }

        Append(start, end);
    }

    private void Append(int start, int end)
    {
        if (start == end)
        {
            return;
        }

        if (!_isOpen && !_hasFailed)
        {
            // There is no checkpoint yet, because the state is too large.
            Begin([]);
        }

        if (_isOpen)
        {
            TryAppend(_taken.AsSpan(start - RecordingFormat.BlockHeaderBytes, end - start + RecordingFormat.BlockHeaderBytes));
        }
    }

    /// <summary>Starts a segment.</summary>
    /// <param name="checkpoint">The record of the checkpoint without the state; empty if there is none.</param>
    private void Begin(ReadOnlySpan<byte> checkpoint)
    {
        // Take the state first, so that later checkpoints still get their own after a failure.
        var state = checkpoint.Length > 0 && _states.TryDequeue(out var next) ? next : null;
        try
        {
            EncodeStart(checkpoint, state);
            _files.Begin();
            _isOpen = true;
        }
        catch (Exception failure)
        {
            Fail(failure);
            return;
        }

        if (_hasFailed)
        {
            _hasFailed = false;
            _logger.RecorderGoesOn(_files.Directory);
        }

        TryAppend(_block.Memory.Span);
    }

    private void EncodeStart(ReadOnlySpan<byte> checkpoint, RaftState? state)
    {
        _block.Clear();
        _block.Raw(stackalloc byte[RecordingFormat.BlockHeaderBytes]);
        _record.Clear();
        _record.Byte((byte)RecordKind.Segment);
        _record.Varint(_identity.MemberId);
        _record.Varint(_identity.ClusterId);
        _record.Varint(_identity.Run);
        _record.Varint(_identity.TickMilliseconds);
        _record.Text(_identity.Release);
        _block.Bytes(_record.Written);
        if (checkpoint.Length > 0)
        {
            _record.Clear();
            _record.Raw(checkpoint);
            RecordingCodec.WriteState(state!, _record);
            _block.Bytes(_record.Written);
        }
    }

    private static void Seal(Span<byte> block)
    {
        var payload = block[RecordingFormat.BlockHeaderBytes..];
        BinaryPrimitives.WriteUInt32LittleEndian(block, (uint)payload.Length);
        var crc = Crc32C.Append(Crc32C.Append(0, block[..4]), payload);
        BinaryPrimitives.WriteUInt32LittleEndian(block[4..], crc);
    }

    private void TryAppend(Span<byte> block)
    {
        try
        {
            Seal(block);
            _files.Append(block);
        }
        catch (Exception failure)
        {
            Fail(failure);
        }
    }

    /// <summary>Closes the segment. The recording resumes later in a new one.</summary>
    private void Fail(Exception failure)
    {
        if (failure is DiskFailureException)
        {
            _barrier.Count();
        }
        else
        {
            _barrier.Report(failure);
        }

        _barrier.Run(_files.Close);
        (_isOpen, _failedAt) = (false, _clock.GetTimestamp());
        if (!_hasFailed)
        {
            _hasFailed = true;
            _logger.RecorderNotWritten(failure.Message);
        }
    }
}
