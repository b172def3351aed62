using System.Buffers.Binary;
using Kv.Core;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Times;

/// <summary>The file of the <see cref="TimeIndex"/>: a header followed by records, which are only appended.
/// Each has its own checksum and is true by itself, so a lost one only makes some times unknown. If records
/// are damaged, the file is rewritten without them. Not thread-safe.</summary>
internal sealed class TimesFile : IDisposable
{
    private const int PointBytes = 20;

    /// <summary>A multiple of a point's size, so that a reader finds the next record after damage.</summary>
    private const int MarkBytes = 2 * PointBytes;

    private const int HeaderBytes = 8;
    private const int ReadBytes = 32_768 * PointBytes;

    private readonly IDisk _disk;
    private readonly string _path;
    private readonly uint _cluster;

    /// <summary>Null while the disk is full or the file is in use.</summary>
    private IDiskFile? _file;
    private (long Points, long Marks) _count;
    private bool _isNameSynced;

    private TimesFile(IDisk disk, string path, ulong clusterId) =>
        (_disk, _path, _cluster) = (disk, path, (uint)clusterId);

    /// <summary>The points in the file when it was opened.</summary>
    public IReadOnlyList<RevisionPoint> Points { get; private set; } = [];

    /// <summary>The marks in the file when it was opened.</summary>
    public IReadOnlyList<TimeMark> Marks { get; private set; } = [];

    /// <summary>A description of damage found when the file was opened, for the log; null if there was
    /// none.</summary>
    public string? Damage { get; private set; }

    /// <summary>True if the file has a quarter more records than the memory, and is due for a
    /// rewrite.</summary>
    public bool IsOversized => Math.Max(_count.Points, _count.Marks) > TimeIndex.SecondsMax * 5L / 4;

    /// <summary>"KVTIMES" and the format version.</summary>
    private static ReadOnlySpan<byte> Header => "KVTIMES\x01"u8;

    /// <summary>Opens or creates the file. Rewrites it if it contains many more points than are kept in
    /// memory.</summary>
    /// <param name="clusterId">Salvaged data continues as a new cluster, for which the marks of the old log
    /// are wrong.</param>
    public static TimesFile Open(IDisk disk, string path, ulong clusterId = 0)
    {
        var times = new TimesFile(disk, path, clusterId);
        if (disk.Exists(path))
        {
            var file = disk.Open(path);
            if (times.Read(file))
            {
                times._file = file;
                return times;
            }

            file.Dispose();
        }

        try
        {
            times._file = times.Make();
        }
        catch (DiskFailureException failure) when (failure.IsOutOfSpace || failure.IsInUse)
        {
            // The node starts without the file. The next append creates it.
        }

        return times;
    }

    /// <summary>Reads the latest point without changing the file; returns null if there is none.</summary>
    public static RevisionPoint? ReadNewest(IDisk disk, string path)
    {
        if (!disk.Exists(path))
        {
            return null;
        }

        using var file = disk.OpenRead(path);
        using var times = new TimesFile(disk, path, 0);
        times.Read(file);
        return times.Points is [.., var newest] ? newest : null;
    }

    /// <summary>After a failure, the next call overwrites partially written data.</summary>
    public void Append(IReadOnlyList<RevisionPoint> points, params IReadOnlyList<TimeMark> marks)
    {
        _file ??= Make();
        (Points, Marks) = ([], []);
        var end = HeaderBytes + (_count.Points * PointBytes) + (_count.Marks * MarkBytes);
        _file.Write(Encode(points, marks), end);
        _count = (_count.Points + points.Count, _count.Marks + marks.Count);
    }

    /// <summary>Call this after <see cref="Append"/>.</summary>
    public void Sync()
    {
        _file!.Sync();
        if (!_isNameSynced)
        {
            _disk.SyncDirectory(Path.GetDirectoryName(_path)!);
            _isNameSynced = true;
        }
    }

    /// <summary>Makes the next <see cref="Append"/> recreate the file, starting with these records.</summary>
    public void Replace(IReadOnlyList<RevisionPoint> points, IReadOnlyList<TimeMark> marks)
    {
        _file?.Dispose();
        (_file, _isNameSynced) = (null, false);
        (Points, Marks, _count) = (points, marks, (points.Count, marks.Count));
    }

    public void Dispose() => _file?.Dispose();

    public static bool IsIntact(ReadOnlySpan<byte> record) =>
        Crc32C.Append(0, record[..^4]) == BinaryPrimitives.ReadUInt32LittleEndian(record[^4..]);

    private static void AddChecksum(Span<byte> record) =>
        BinaryPrimitives.WriteUInt32LittleEndian(record[^4..], Crc32C.Append(0, record[..^4]));

    private static bool TryRead(
        ReadOnlySpan<byte> record, List<RevisionPoint> before, out RevisionPoint point)
    {
        point = new RevisionPoint(
            BinaryPrimitives.ReadInt64LittleEndian(record),
            BinaryPrimitives.ReadInt64LittleEndian(record[8..]));
        return IsIntact(record)
            && (before.Count == 0 || (point.Time > before[^1].Time && point.Revision >= before[^1].Revision));
    }

    private IDiskFile Make()
    {
        var next = _path + ".new";
        using var file = _disk.CreateTemporary(next);
        file.Write(Header, 0);
        file.Write(Encode(Points, Marks), HeaderBytes);
        if (_count != default)
        {
            file.Sync();
        }

        _disk.Rename(next, _path);
        return _disk.Reopen(file, _path);
    }

    /// <summary>Reads a damaged file again, because rewriting it would make a misread permanent.</summary>
    private bool Read(IDiskFile file) => ReadOnce(file) || (Damage is not null && ReadOnce(file));

    /// <summary>Reads all records, and thins out the oldest points if there are too many.</summary>
    /// <returns>False if the file needs a rewrite.</returns>
    private bool ReadOnce(IDiskFile file)
    {
        Damage = null;
        var header = new byte[HeaderBytes];
        if (file.Read(header, 0) != HeaderBytes)
        {
            return false;
        }

        if (!header.AsSpan().SequenceEqual(Header))
        {
            Damage = $"{file.Path} is not a revision times file of this release and will be recreated";
            return false;
        }

        List<RevisionPoint> points = [];
        List<TimeMark> marks = [];
        var (isWhole, bad, firstBad) = (true, 0, 0L);

        // The last record that starts in one read may be a mark.
        var bytes = new byte[ReadBytes + PointBytes];
        for (long at = HeaderBytes, length = bytes.Length; length == bytes.Length;)
        {
            length = file.Read(bytes, at);
            var start = 0;
            for (; start + PointBytes <= Math.Min(length, ReadBytes); start += PointBytes)
            {
                var rest = bytes.AsSpan(start..(int)length);
                if (TryRead(rest[..PointBytes], points, out var point))
                {
                    points.Add(point);
                }
                else if (rest.Length >= MarkBytes && IsIntact(rest[..MarkBytes]))
                {
                    start += MarkBytes - PointBytes;
                    if (BinaryPrimitives.ReadUInt32LittleEndian(rest[TimeMark.Bytes..]) == _cluster)
                    {
                        marks.Add(TimeMark.Decode(rest));
                    }
                    else
                    {
                        isWhole = false;
                    }
                }
                else if (bad++ == 0)
                {
                    firstBad = at + start;
                }
            }

            at += start;
            if (points.Count > 2 * RevisionTimes.PointsMax)
            {
                isWhole = false;
                RevisionTimes.Thin(points);
            }
        }

        Replace(points, marks);
        Damage = bad == 0 ? null
            : $"{file.Path} is damaged at offset {firstBad}: {bad} records were dropped, so the times of some "
                + "revisions may be unknown";
        return isWhole && bad == 0;
    }

    private byte[] Encode(IReadOnlyList<RevisionPoint> points, IReadOnlyList<TimeMark> marks)
    {
        var bytes = new byte[(points.Count * PointBytes) + (marks.Count * MarkBytes)];
        var rest = bytes.AsSpan();
        foreach (var point in points)
        {
            BinaryPrimitives.WriteInt64LittleEndian(rest, point.Time);
            BinaryPrimitives.WriteInt64LittleEndian(rest[8..], point.Revision);
            AddChecksum(rest[..PointBytes]);
            rest = rest[PointBytes..];
        }

        foreach (var mark in marks)
        {
            mark.Encode(rest);
            BinaryPrimitives.WriteUInt32LittleEndian(rest[TimeMark.Bytes..], _cluster);
            AddChecksum(rest[..MarkBytes]);
            rest = rest[MarkBytes..];
        }

        return bytes;
    }
}
