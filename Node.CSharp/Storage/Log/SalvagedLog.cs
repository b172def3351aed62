using Kv.Core;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Log;

/// <summary>Reads the remains of a damaged log without changing it. Records after a gap are kept in a separate run,
/// which is usable with a snapshot that covers the gap.</summary>
internal sealed class SalvagedLog
{
    private readonly IDisk _disk;
    private readonly List<WalSegment> _segments = [];
    private readonly List<LogReplay> _runs = [];
    private readonly List<string> _damage = [];

    /// <summary>Path and offset after the last valid record, and the checksum that the next segment must refer to.</summary>
    private (string Path, long Offset, uint Chain) _end;

    private SalvagedLog(IDisk disk) => _disk = disk;

    /// <summary>The log's owner; null if no header can be read.</summary>
    public WalIdentity? Identity { get; private set; }

    /// <summary>Descriptions of missing or damaged parts, in log order.</summary>
    public IReadOnlyList<string> Damage => _damage;

    /// <summary>The parts of the log without gaps, oldest first.</summary>
    public IEnumerable<RecoveredLog> Runs => Identity is { } identity
        ? _runs.Select(run => new RecoveredLog(_disk, [.. _segments.Select(segment => segment.Path)], identity, run, repair: null))
        : [];

    /// <summary>True if nothing is missing after the last run.</summary>
    public bool HasEnd { get; private set; }

    /// <summary>Reads a directory, which may contain no log.</summary>
    /// <exception cref="StorageException">The disk failed, or the log was written by a newer release or by several
    /// members.</exception>
    public static SalvagedLog Read(IDisk disk, string directory)
    {
        var salvaged = new SalvagedLog(disk);
        foreach (var name in disk.List(directory))
        {
            if (WalFormat.TryParseName(name, out var sequence, out _))
            {
                salvaged._segments.Add(new WalSegment(Path.Combine(directory, name), sequence));
            }
        }

        if (salvaged._segments.Count == 0)
        {
            salvaged._damage.Add($"there is no log in {directory}; is it in a --wal-dir?");
        }

        salvaged._segments.Sort((left, right) => left.Sequence.CompareTo(right.Sequence));
        for (var position = 0; position < salvaged._segments.Count; position++)
        {
            salvaged.ReadSegment(position);
        }

        return salvaged;
    }

    private void ReadSegment(int position)
    {
        var segment = _segments[position];
        using var file = _disk.OpenRead(segment.Path);
        HasEnd = false;
        Span<byte> start = stackalloc byte[WalFormat.HeaderBytes];
        start = start[..file.Read(start, 0)];
        if (SegmentHeader.Read(start, out var seed, out var reason) is not { } header)
        {
            if (SegmentHeader.IsIntact(start))
            {
                throw new CorruptLogException(segment.Path, 0, reason);
            }

            Note(segment.Path, 0, reason);
            _end = default;
            return;
        }

        if (Path.GetFileName(segment.Path) != WalFormat.SegmentName(header.Sequence, header.FirstIndex))
        {
            Note(segment.Path, 0, "the segment header belongs to another segment");
            _end = default;
            return;
        }

        Identity ??= header.Identity;
        if (header.Identity != Identity)
        {
            throw new CorruptLogException(segment.Path, 0, "the segment and the previous one belong to different members");
        }

        if (position == 0 || _end.Path is null || header.PreviousCrc != _end.Chain)
        {
            if (_end.Path is not null)
            {
                Note(_end.Path, _end.Offset, "the records from here to the next segment are missing or damaged");
            }

            Begin(header.FirstIndex);
        }

        // A copy may lack the zeros at the end of the file that belong to the last record.
        using var reader = new BufferedFileReader(file, Math.Min(header.ReservedBytes, Array.MaxLength));
        var scanner = new SegmentScanner(reader, segment.Path, seed, header);
        ReadRecords(scanner, segment, position);
        if (position == _segments.Count - 1)
        {
            var missing = scanner.Offset < header.DurableBytes ? "damaged record"
                : scanner.IsEnded ? header.ReservedBytes > 0 ? "the segments after this one are missing" : null
                : file.Length < header.ReservedBytes ? $"the file was created with {header.ReservedBytes} bytes but has {file.Length}"
                : null;
            HasEnd = missing is null;
            if (missing is not null)
            {
                Note(segment.Path, scanner.Offset, missing);
            }
        }

        _end = (segment.Path, scanner.Offset, scanner.Chain);
        if (!scanner.IsEnded)
        {
            RecordCodec.MakeEnd(seed, scanner.Offset, scanner.Chain, out _end.Chain);
        }
    }

    private void ReadRecords(SegmentScanner scanner, WalSegment segment, int position)
    {
        while (true)
        {
            var offset = scanner.Offset;
            if (scanner.TryNext(out var record))
            {
                if (_runs[^1].Take(record, segment, position) is { } wrong)
                {
                    throw new CorruptLogException(segment.Path, offset, wrong);
                }
            }
            else if (scanner.TrySkipDamage())
            {
                Note(segment.Path, offset, $"damaged records up to offset {scanner.Offset}");
                Begin(firstIndex: WalFormat.NumberMax);
            }
            else
            {
                return;
            }
        }
    }

    /// <summary>Begins a run. If its first entry has a lower index than given, the run starts there.</summary>
    private void Begin(ulong firstIndex)
    {
        var run = new LogReplay();
        run.Begin(firstIndex);
        _runs.Add(run);
    }

    private void Note(string path, long offset, string reason) => _damage.Add($"{path} at offset {offset}: {reason}");
}
