using System.Buffers.Binary;

namespace Kv.Node.Storage.Log;

/// <summary>Reads the records of a segment and checks its end. A crash can only leave a torn tail; anything else is
/// damage. docs/internals/wal-format.md explains the rule.</summary>
internal sealed class SegmentScanner
{
    private readonly BufferedFileReader _segment;
    private readonly string _path;
    private readonly uint _seed;
    private readonly SegmentHeader _header;

    public SegmentScanner(BufferedFileReader segment, string path, uint seed, SegmentHeader header)
    {
        _segment = segment;
        _path = path;
        _seed = seed;
        _header = header;
        Chain = seed;
        Offset = WalFormat.HeaderBytes;
        Confirmed = header.DurableBytes;
    }

    /// <summary>Offset after the last valid record.</summary>
    public long Offset { get; private set; }

    /// <summary>Checksum of the last valid record.</summary>
    public uint Chain { get; private set; }

    /// <summary>Everything before this offset is known to have been durable, according to the records read so far.</summary>
    public long Confirmed { get; private set; }

    /// <summary>True if the last valid record is the segment's end record.</summary>
    public bool IsEnded { get; private set; }

    /// <summary>Reads the next record. Returns false at the end of the valid records.</summary>
    public bool TryNext(out RecordView record)
    {
        record = default;
        if (IsEnded
            || !RecordCodec.TryRead(_segment, _seed, Offset, out var found)
            || found.Previous != Chain)
        {
            return false;
        }

        record = found;
        Offset = found.End;
        Chain = found.Crc;
        IsEnded = found.Type == RecordType.End;
        if (found.Type == RecordType.Confirmation && found.Payload.Length == WalFormat.ConfirmationBytes)
        {
            Confirmed = BinaryPrimitives.ReadUInt32LittleEndian(found.Payload);
        }

        return true;
    }

    /// <summary>True if a segment continues after the last valid record. The end record may not have been written yet.</summary>
    public bool IsFollowedBy(SegmentHeader next)
    {
        var last = Chain;
        if (!IsEnded)
        {
            RecordCodec.MakeEnd(_seed, Offset, Chain, out last);
        }

        return next.PreviousCrc == last;
    }

    /// <summary>Continues after a record that was read before.</summary>
    /// <param name="offset">The <see cref="Offset"/> after that record.</param>
    /// <param name="chain">Its checksum.</param>
    public void ContinueAt(long offset, uint chain) => (Offset, Chain) = (offset, chain);

    /// <summary>Skips damage and moves to the next valid record, which <see cref="TryNext"/> then returns. Use this
    /// only to salvage data, because the skipped records may be essential.</summary>
    /// <returns>False if no valid record follows.</returns>
    public bool TrySkipDamage()
    {
        for (var at = Offset + WalFormat.Alignment; !IsEnded && at + WalFormat.RecordHeaderBytes <= _segment.Length; at += WalFormat.Alignment)
        {
            if (RecordCodec.MayBegin(_segment.At(at, WalFormat.RecordHeaderBytes))
                && RecordCodec.TryRead(_segment, _seed, at, out var record))
            {
                (Offset, Chain) = (at, record.Previous);
                return true;
            }
        }

        return false;
    }

    /// <summary>Checks the data after the last valid record of the newest segment.</summary>
    /// <returns>The torn tail, or null if there is none. In a reused file, old data follows, so a torn tail cannot be
    /// recognized.</returns>
    /// <exception cref="CorruptLogException">The damaged part was durable.</exception>
    public TornTail? CheckTail()
    {
        if (IsEnded && _header.ReservedBytes > 0)
        {
            throw new CorruptLogException(
                _path, Offset, $"the log continues in segment {_header.Sequence + 1:x16}, which is missing");
        }

        if (_header.ReservedBytes > _segment.Length)
        {
            throw new CorruptLogException(
                _path, _segment.Length,
                $"the file ends here but was created with {_header.ReservedBytes} bytes: it has been truncated");
        }

        // The data at the end of a reused file is read only once, below.
        var end = _header.IsReused ? _segment.Length : _segment.EndOfContent(Offset);
        if (Offset < _header.DurableBytes || IsConfirmedBehind(end))
        {
            throw new CorruptLogException(_path, Offset, "damaged record");
        }

        return end == Offset || _header.IsReused ? null : new TornTail(_path, Offset, end - Offset);
    }

    /// <summary>Checks the end of a segment that has a successor. The end record may be missing after a crash,
    /// because the successor is named before it is written. The successor's header contains that record's checksum,
    /// which reveals whether anything else is missing.</summary>
    /// <returns>The end record to write, or null if it exists.</returns>
    /// <exception cref="CorruptLogException">Other records are missing.</exception>
    public UnendedSegment? CheckEnded()
    {
        UnendedSegment? unended = null;
        if (!IsEnded)
        {
            var record = RecordCodec.MakeEnd(_seed, Offset, Chain, out var crc);
            unended = new UnendedSegment(_path, Offset, record);
            Offset = Math.Min(Offset + record.Length, _segment.Length);
            Chain = crc;
        }

        if (!_header.IsReused && _segment.EndOfContent(Offset) > Offset)
        {
            throw unended is null
                ? new CorruptLogException(_path, Offset, "unexpected bytes after the end record")
                : unended.Damage();
        }

        return unended;
    }

    /// <summary>Returns true if a later confirmation shows that the record at the offset was durable.</summary>
    /// <param name="end">Only zeros follow this offset.</param>
    private bool IsConfirmedBehind(long end)
    {
        const int size = WalFormat.RecordHeaderBytes + WalFormat.ConfirmationBytes;
        var limit = Math.Min(end + WalFormat.Alignment, _segment.Length);
        for (var at = Offset; at + size <= limit; at += WalFormat.Alignment)
        {
            var head = _segment.At(at, WalFormat.RecordHeaderBytes);
            if (head[12] == (byte)RecordType.Confirmation
                && BinaryPrimitives.ReadUInt32LittleEndian(head[4..]) == WalFormat.ConfirmationBytes
                && RecordCodec.TryRead(_segment, _seed, at, out var record)
                && BinaryPrimitives.ReadUInt64LittleEndian(record.Payload) is var confirmed
                && (uint)(confirmed >> 32) == _header.Stamp
                && (uint)confirmed > Offset)
            {
                return true;
            }
        }

        return false;
    }
}

/// <summary>A segment with a successor but without an end record, left by a crash between writing the two.</summary>
/// <param name="Offset">Offset of the missing end record.</param>
/// <param name="Record">The missing end record.</param>
internal sealed record UnendedSegment(string File, long Offset, byte[] Record)
{
    /// <summary>The error to report if more than the end record is missing.</summary>
    public CorruptLogException Damage() => new(File, Offset, "damaged record");
}
