// A segment's file is named once its header is durable, ends with an end record, and is deleted when a snapshot
// covers its entries.
using Kv.Node.Platform;

namespace Kv.Node.Storage.Log;

internal sealed partial class WriteAheadLog
{
    /// <summary>Releases the oldest segments, up to the first one with an entry after this index. Pass the index of
    /// the oldest retained snapshot, so that a start from any retained snapshot finds all later entries.</summary>
    public void Release(ulong index)
    {
        ThrowIfUnusable();
        try
        {
            // The newest segment is never released.
            var released = _segments[..^1].TakeWhile(segment => segment.MaxIndex <= index).ToArray();
            if (released.Length > 0)
            {
                // The mark that replaces the released entries must be durable before they are deleted.
                Flush(sync: true);
                _segments.RemoveRange(0, released.Length);
                _remover.Remove(released.Select(segment => segment.Path));
            }
        }
        catch (StorageException failure) when (failure is not LogFullException)
        {
            _failure = failure;
            throw;
        }
    }

    /// <summary>Continues in an empty file, and returns the segment before it. The files of that segment and
    /// of the earlier ones are never reused, so their content ends when they are released.</summary>
    /// <exception cref="LogFullException">The log stays in the current segment.</exception>
    public WalSegment CloseSegment()
    {
        ThrowIfUnusable();
        try
        {
            var closed = _segments[^1];
            _remover.NeverReuseUpTo(closed.Sequence);
            _preparer.DiscardIfReused();
            Rotate(needed: 0);
            return closed;
        }
        catch (StorageException failure) when (failure is not LogFullException)
        {
            _failure = failure;
            throw;
        }
    }

    /// <summary>True if the file of this segment or of an earlier one still exists. Thread-safe.</summary>
    public bool HasSegmentsUpTo(WalSegment last) => _disk.List(_directory)
        .Any(name => WalFormat.TryParseName(name, out var sequence, out _) && sequence <= last.Sequence);

    /// <summary>Continues in the next segment. The current segment becomes durable before the next one is named, and gets its
    /// end record after that. A newest segment with an end record therefore means that its successor was lost.</summary>
    /// <param name="needed">Size of the record that does not fit, in bytes.</param>
    /// <exception cref="LogFullException">The log stays in the current segment.</exception>
    private void Rotate(int needed)
    {
        _preparer.EnsureReady();
        if (_buffer.Length > 0)
        {
            WriteBuffer();
        }

        _file!.Sync();
        _unsynced = false;
        var (ended, offset) = (_file, _offset);
        var end = RecordCodec.MakeEnd(_seed, offset, _chain, out var crc);
        StartSegment(_segments[^1].Sequence + 1, crc, needed);
        using (ended)
        {
            WriteEnd(ended, offset, end);
        }
    }

    private static void WriteEnd(IDiskFile file, long offset, byte[] end)
    {
        try
        {
            file.Write(end, offset);
            file.Sync();
            file.Truncate(offset + end.Length);
        }
        catch (DiskFailureException failure) when (failure.IsOutOfSpace || failure.IsInUse)
        {
            // The next recovery writes the end record if it is missing.
        }
    }

    /// <summary>Switches to the next segment. Its header and initial records (hard state and latest mark) are durable
    /// before the file is named, so a named segment is always complete.</summary>
    /// <param name="previousCrc">Checksum of the end record of the previous segment.</param>
    /// <param name="needed">Size in bytes of a record that must fit, however large.</param>
    /// <exception cref="LogFullException">The log stays in the current segment.</exception>
    private void StartSegment(ulong sequence, uint previousCrc, int needed)
    {
        var firstIndex = _lastIndex + 1;
        var path = Path.Combine(_directory, WalFormat.SegmentName(sequence, firstIndex));
        var current = (_limit, _offset, _stamp, _seed, _chain);
        var next = _preparer.Take();
        using var file = next.File;
        try
        {
            _limit = Math.Max(Options.SegmentBytes, (long)OpeningBytes + needed + WalFormat.ReservedBytes);
            file.Preallocate(_limit);
            file.Truncate(_limit);
            WriteOpening(file, new SegmentHeader(
                _identity, sequence, firstIndex, previousCrc, (uint)OpeningBytes, _limit, next.IsReused));
            file.Sync();
            _disk.Rename(file.Path, path);
        }
        catch (DiskFailureException failure) when (failure.IsOutOfSpace || failure.IsInUse)
        {
            file.Dispose();
            _buffer.Clear();
            (_limit, _offset, _stamp, _seed, _chain) = current;
            _preparer.Restart(failure);
            throw new LogFullException(failure);
        }

        _disk.SyncDirectory(_directory);
        _file = _disk.Reopen(file, path);
        _segments.Add(new WalSegment(path, sequence));
        _preparer.Start();
    }

    private int OpeningBytes => WalFormat.HeaderBytes + WalFormat.RecordBytes(WalFormat.HardStateBytes)
        + (_mark is null ? 0 : WalFormat.RecordBytes(SnapshotMarkCodec.Size(_mark)));

    private void WriteOpening(IDiskFile file, SegmentHeader header)
    {
        _offset = 0;
        _stamp = header.Stamp;
        _seed = header.Write(_buffer.Raw(WalFormat.HeaderBytes));
        _chain = _seed;
        WriteHardState(_hardState, _buffer.Open(RecordType.HardState, WalFormat.HardStateBytes));
        CloseRecord();
        if (_mark is not null)
        {
            SnapshotMarkCodec.Write(_mark, _buffer.Open(RecordType.SnapshotTaken, SnapshotMarkCodec.Size(_mark)));
            CloseRecord();
        }

        file.Write(_buffer.Written, 0);
        _offset = _buffer.Length;
        _buffer.Clear();
    }
}

/// <summary>Tracks a segment to determine when it can be deleted.</summary>
internal sealed class WalSegment(string path, ulong sequence)
{
    public string Path { get; } = path;

    /// <summary>Segment number, starting from 1 without gaps.</summary>
    public ulong Sequence { get; } = sequence;

    /// <summary>Highest index of any entry written to the segment, even if replaced later; 0 if there is none.</summary>
    public ulong MaxIndex { get; set; }

    /// <summary>Number of valid bytes found by recovery.</summary>
    public long Bytes { get; set; }
}
