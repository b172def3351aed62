using System.Runtime.InteropServices;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Log;

/// <summary>Reads all segments of a log in order without changing them. Checks that their numbers are consecutive,
/// their owner is the same, and the chain of checksums is unbroken.</summary>
internal sealed class LogReader(IDisk disk, List<WalSegment> segments)
{
    private readonly List<UnendedSegment> _unended = [];
    private readonly List<byte> _unconfirmed = [];

    public IReadOnlyList<WalSegment> Segments => segments;

    public LogReplay Replay { get; } = new();

    public WalIdentity Identity { get; private set; }

    /// <summary>Checksum of the last record.</summary>
    public uint Chain { get; private set; }

    /// <summary>Checksum of the last segment's header.</summary>
    public uint Seed { get; private set; }

    /// <summary>Header of the last segment.</summary>
    public SegmentHeader Header { get; private set; }

    /// <summary>True if the last segment has an end record. Release 0.1.0 wrote it before creating the next segment.</summary>
    public bool IsEnded { get; private set; }

    /// <summary>Offset of the first record in the last segment that no confirmation covers.</summary>
    public long UnconfirmedFrom { get; private set; } = WalFormat.HeaderBytes;

    /// <summary>The unconfirmed records as they were verified. Recovery writes them back, so reading them again could make a
    /// misread permanent.</summary>
    public ReadOnlySpan<byte> Unconfirmed => CollectionsMarshal.AsSpan(_unconfirmed);

    /// <summary>Segments whose end record is missing and must be written.</summary>
    public IReadOnlyList<UnendedSegment> Unended => _unended;

    /// <summary>The torn tail to remove from the last segment, or null.</summary>
    public TornTail? Tail { get; private set; }

    public void ReadAll()
    {
        for (var i = 0; i < segments.Count; i++)
        {
            ReadSegment(i);
        }
    }

    public RecoveredLog ToRecoveredLog() =>
        new(disk, [.. segments.Select(segment => segment.Path)], Identity, Replay, Tail);

    private void ReadSegment(int position)
    {
        var segment = segments[position];
        if (position > 0 && segment.Sequence != segments[position - 1].Sequence + 1)
        {
            var missing = segments[position - 1].Sequence + 1;
            throw new CorruptLogException(segment.Path, 0, $"the previous segment {missing:x16} is missing");
        }

        using var file = new BufferedFileReader(disk.OpenRead(segment.Path));
        if (file.Length > Array.MaxLength)
        {
            throw new CorruptLogException(segment.Path, Array.MaxLength, "the file exceeds the maximum segment size");
        }

        var header = ReadHeader(file.At(0, WalFormat.HeaderBytes), segment, position);
        var scanner = new SegmentScanner(file, segment.Path, Seed, header);
        var isLast = position == segments.Count - 1;
        while (true)
        {
            var start = scanner.Offset;
            if (!scanner.TryNext(out var record))
            {
                break;
            }

            if (Replay.Take(record, segment, position) is { } wrong)
            {
                throw new CorruptLogException(segment.Path, start, wrong);
            }

            if (isLast)
            {
                KeepUnconfirmed(record.Bytes, Math.Min(scanner.Confirmed, scanner.Offset));
            }
        }

        if (isLast)
        {
            Tail = scanner.CheckTail();
        }
        else if (scanner.CheckEnded() is { } unended)
        {
            _unended.Add(unended);
        }

        segment.Bytes = scanner.Offset;
        Chain = scanner.Chain;
        IsEnded = scanner.IsEnded;
        Header = header;
    }

    private void KeepUnconfirmed(ReadOnlySpan<byte> record, long confirmed)
    {
        _unconfirmed.AddRange(record);
        if (confirmed > UnconfirmedFrom)
        {
            _unconfirmed.RemoveRange(0, (int)(confirmed - UnconfirmedFrom));
            UnconfirmedFrom = confirmed;
        }
    }

    private SegmentHeader ReadHeader(ReadOnlySpan<byte> start, WalSegment segment, int position)
    {
        var header = SegmentHeader.Read(start, out var seed, out var reason)
            ?? throw new CorruptLogException(segment.Path, 0, reason);
        var name = Path.GetFileName(segment.Path);
        if (name != WalFormat.SegmentName(header.Sequence, header.FirstIndex))
        {
            throw new CorruptLogException(segment.Path, 0, "the segment header belongs to another segment");
        }

        if (position == 0)
        {
            Identity = header.Identity;
            Replay.Begin(header.FirstIndex);
        }
        else if (header.Identity != Identity || header.PreviousCrc != Chain)
        {
            throw _unended is [.., var last] && last.File == segments[position - 1].Path
                ? last.Damage()
                : new CorruptLogException(segment.Path, 0, "the segment does not continue the previous one");
        }

        Seed = seed;
        return header;
    }
}
