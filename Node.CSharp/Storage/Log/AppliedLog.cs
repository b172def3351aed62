using System.Buffers.Binary;
using Kv.Core.Raft;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Log;

/// <summary>Reads applied entries from the log's files while the log writer appends to them. Needs little memory,
/// however many entries there are.</summary>
/// <remarks>The files also contain entries that were never committed and were replaced later. If the last requested
/// entry has the term of the applied one, Raft guarantees that all entries before it match as well.</remarks>
internal sealed class AppliedLog(IDisk disk, string directory, WrittenEntries written)
{
    /// <summary>The position after the last entry read, because reading usually continues there.</summary>
    private Position? _last;

    /// <summary>Finds entries. They can be read once, before the log deletes them.</summary>
    /// <param name="last">An applied entry.</param>
    /// <param name="term">The term of the last entry.</param>
    public LogCoverage Find(ulong first, ulong last, ulong term, out IEnumerable<EntryView> entries)
    {
        entries = [];
        var files = FilesFrom(first, out var isCovered);
        if (!isCovered)
        {
            return LogCoverage.Deleted;
        }

        var start = _last is { } known && known.Index + 1 == first && files.Contains(known.Path) ? known : null;
        files = start is null ? files : files[files.IndexOf(start.Path)..];
        if (written.Contains(first, last, term))
        {
            // Entries with the same index and term are equal, so the term identifies the final ones without a scan.
            entries = Read(files, start, first, last, onlyTerm: term, replacements: []);
            return LogCoverage.Complete;
        }

        try
        {
            var replacements = new List<(long Number, ulong Index)>();
            var coverage = Scan(files, start, first, last, term, replacements);
            if (coverage == LogCoverage.Complete)
            {
                entries = Read(files, start, first, last, onlyTerm: null, replacements);
            }

            return coverage;
        }
        catch (DiskFailureException) when (files.Exists(file => !disk.Exists(file)))
        {
            return LogCoverage.Deleted;
        }
    }

    /// <summary>False if the log starts after this entry.</summary>
    public bool ReachesBackTo(ulong index)
    {
        FilesFrom(index, out var isCovered);
        return isCovered;
    }

    /// <summary>Returns the disk space used by the segments with the entries from an index on.</summary>
    public long BytesFrom(ulong first) => FilesFrom(first, out _).Sum(path =>
    {
        try
        {
            using var file = disk.OpenRead(path);
            return file.Length;
        }
        catch (DiskFailureException failure) when (failure.IsInUse || !disk.Exists(path))
        {
            // The log deletes and reuses released segments in the background.
            return 0;
        }
    });

    /// <summary>The free space on the log's disk; unlimited if it is unknown.</summary>
    public long FreeBytes => disk.SpaceOf(directory) is { Size: > 0 } space ? space.Free : long.MaxValue;

    /// <summary>Lists the segments that may contain the entries. When a segment starts, the log ends before its first
    /// index, so older segments cannot contain the final version of that entry.</summary>
    /// <param name="isCovered">False if the log starts after the entry.</param>
    private List<string> FilesFrom(ulong first, out bool isCovered)
    {
        var segments = new List<(ulong Sequence, ulong FirstIndex, string Path)>();
        foreach (var name in disk.List(directory))
        {
            if (WalFormat.TryParseName(name, out var sequence, out var firstIndex))
            {
                segments.Add((sequence, firstIndex, Path.Combine(directory, name)));
            }
        }

        segments.Sort();
        var start = segments.FindLastIndex(segment => segment.FirstIndex <= first);
        isCovered = start >= 0;
        return segments[Math.Max(start, 0)..].ConvertAll(segment => segment.Path);
    }

    /// <summary>Looks for the last entry, and notes where entries were replaced on the way.</summary>
    private LogCoverage Scan(List<string> files, Position? start, ulong first, ulong last, ulong term, List<(long, ulong)> replacements)
    {
        ulong end = 0;
        using var records = new RecordSequence(disk, files, start);
        while (records.TryNext(out var type, out var payload))
        {
            if (type == RecordType.SnapshotInstalled)
            {
                // The entries up to the received snapshot never reached this log.
                if (SnapshotMarkCodec.TryRead(payload, out var mark, out _) && mark.Index >= first)
                {
                    return LogCoverage.Deleted;
                }

                continue;
            }

            var index = BinaryPrimitives.ReadUInt64LittleEndian(payload);
            if (index <= end)
            {
                replacements.Add((records.Number, index));
            }

            if (index > first && (end < first || index > end + 1))
            {
                return LogCoverage.Deleted;
            }

            end = index;
            if (index == last && BinaryPrimitives.ReadUInt64LittleEndian(payload[8..]) == term)
            {
                return LogCoverage.Complete;
            }
        }

        return LogCoverage.Pending;
    }

    private IEnumerable<EntryView> Read(
        List<string> files, Position? start, ulong first, ulong last, ulong? onlyTerm, List<(long Number, ulong Index)> replacements)
    {
        using var records = new RecordSequence(disk, files, start);
        for (var next = first; next <= last;)
        {
            if (records.NextEntry(next, replacements) is not { } entry)
            {
                throw new DiskFailureException("read", directory, new IOException($"entry {next} is damaged or was deleted"));
            }

            if (onlyTerm is null || entry.Term == onlyTerm)
            {
                yield return entry;
                next++;
            }
        }

        _last = records.PositionAfter(last);
    }

    /// <summary>A position in the files after an entry.</summary>
    private sealed record Position(ulong Index, string Path, long Offset, uint Chain);

    /// <summary>The entries and received snapshots in several segments.</summary>
    /// <param name="start">A position in the first file; null for its start.</param>
    private sealed class RecordSequence(IDisk disk, List<string> files, Position? start) : IDisposable
    {
        private int _nextFile;
        private BufferedFileReader? _file;
        private SegmentScanner? _scanner;
        private byte[] _data = [];

        /// <summary>Number of the current record.</summary>
        public long Number { get; private set; }

        public Position PositionAfter(ulong index) => new(index, files[_nextFile - 1], _scanner!.Offset, _scanner.Chain);

        public bool TryNext(out RecordType type, out ReadOnlySpan<byte> payload)
        {
            do
            {
                while (_scanner is not null && _scanner.TryNext(out var record))
                {
                    if (record.Type is RecordType.Entry or RecordType.SnapshotInstalled)
                    {
                        Number++;
                        type = record.Type;
                        payload = record.Payload;
                        return true;
                    }
                }
            }
            while (OpenNext());

            type = default;
            payload = default;
            return false;
        }

        /// <summary>Returns the next version of an entry that is not among the replaced ones; null if there is none.</summary>
        public EntryView? NextEntry(ulong index, List<(long Number, ulong Index)> replacements)
        {
            while (TryNext(out var type, out var payload))
            {
                if (type == RecordType.Entry && BinaryPrimitives.ReadUInt64LittleEndian(payload) == index && !IsReplaced(index, replacements))
                {
                    var data = payload[WalFormat.EntryHeaderBytes..];
                    _data = _data.Length >= data.Length ? _data : new byte[data.Length];
                    data.CopyTo(_data);
                    return new EntryView(
                        index, BinaryPrimitives.ReadUInt64LittleEndian(payload[8..]), (EntryKind)payload[16], _data.AsMemory(0, data.Length));
                }
            }

            return null;
        }

        public void Dispose() => _file?.Dispose();

        private bool IsReplaced(ulong index, List<(long Number, ulong Index)> replacements)
        {
            foreach (var replacement in replacements)
            {
                if (replacement.Number > Number && replacement.Index <= index)
                {
                    return true;
                }
            }

            return false;
        }

        private bool OpenNext()
        {
            if (_nextFile == files.Count)
            {
                return false;
            }

            _file?.Dispose();
            var path = files[_nextFile++];
            _file = new BufferedFileReader(disk.OpenRead(path));
            // The log may have reused the file since it was listed.
            if (SegmentHeader.Read(_file.At(0, WalFormat.HeaderBytes), out var seed, out _) is not { } header
                || Path.GetFileName(path) != WalFormat.SegmentName(header.Sequence, header.FirstIndex))
            {
                throw new DiskFailureException("read", path, new IOException("the segment was deleted"));
            }

            // The records after a damaged one may replace entries, which would otherwise pass for the final ones.
            if (_scanner is not null && !_scanner.IsFollowedBy(header))
            {
                throw new DiskFailureException("read", files[_nextFile - 2], new IOException($"damaged record at offset {_scanner.Offset}"));
            }

            _scanner = new SegmentScanner(_file, path, seed, header);
            if (_nextFile == 1 && start is not null)
            {
                _scanner.ContinueAt(start.Offset, start.Chain);
            }

            return true;
        }
    }
}

/// <summary>An entry whose data is valid until the next one is read. A backup reads every entry, and a copy of each would cause
/// garbage collections that stop all requests.</summary>
internal readonly record struct EntryView(ulong Index, ulong Term, EntryKind Kind, ReadOnlyMemory<byte> Data)
{
    public Entry Copy() => new(Index, Term, Kind, Data.ToArray());
}

/// <summary>Whether the log's files contain certain entries.</summary>
internal enum LogCoverage
{
    Complete,

    /// <summary>The log writer has not written all of them yet.</summary>
    Pending,

    /// <summary>The log starts after the first of them.</summary>
    Deleted,
}
