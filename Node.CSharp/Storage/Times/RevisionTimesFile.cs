using System.Buffers.Binary;
using Kv.Core;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Times;

/// <summary>The file that stores <see cref="RevisionTimes"/>: a header followed by fixed-size records, which are only
/// appended. Appends are not synced, because a crash can only lose recent times. Every record has its own
/// checksum. If records are damaged, the file is rewritten without them.</summary>
internal sealed class RevisionTimesFile : IDisposable
{
    /// <summary>Record size: time, revision, and the CRC-32C of both, little-endian.</summary>
    private const int RecordBytes = 20;

    private const int HeaderBytes = 8;

    /// <summary>Number of records read at once.</summary>
    private const int ReadRecords = 32_768;

    /// <summary>"KVTIMES" and the format version.</summary>
    private static ReadOnlySpan<byte> Header => "KVTIMES\x01"u8;

    private readonly IDisk _disk;
    private readonly string _path;

    /// <summary>Null while the disk is full or the file is in use.</summary>
    private IDiskFile? _file;
    private long _length;

    private RevisionTimesFile(IDisk disk, string path, IDiskFile? file, IReadOnlyList<RevisionPoint> points, string? damage)
    {
        (_disk, _path, _file) = (disk, path, file);
        Points = points;
        Damage = damage;
        _length = LengthOf(points);
    }

    /// <summary>The points in the file when it was opened.</summary>
    public IReadOnlyList<RevisionPoint> Points { get; private set; }

    /// <summary>A description of damage found when the file was opened, for the log; null if there was none.</summary>
    public string? Damage { get; }

    /// <summary>True if the file has a quarter more points than the memory, and is due for a
    /// rewrite.</summary>
    public bool IsOversized => _length > RevisionTimes.PointsMax * 5L / 4 * RecordBytes;

    /// <summary>Opens or creates the file. Rewrites it if it contains many more points than are kept in memory.</summary>
    public static RevisionTimesFile Open(IDisk disk, string path)
    {
        if (!disk.Exists(path))
        {
            return Make(disk, path, [], null);
        }

        var file = disk.Open(path);
        var (points, isWhole, damage) = Read(file);
        if (isWhole && damage is null)
        {
            return new RevisionTimesFile(disk, path, file, points, null);
        }

        file.Dispose();
        return Make(disk, path, points, damage);
    }

    /// <summary>Reads the latest point without changing the file; returns null if there is none.</summary>
    public static RevisionPoint? ReadNewest(IDisk disk, string path)
    {
        if (!disk.Exists(path))
        {
            return null;
        }

        using var file = disk.OpenRead(path);
        return Read(file).Points is [.., var newest] ? newest : null;
    }

    /// <summary>Appends points. After a failure, the next call overwrites partially written data.</summary>
    public void Append(IReadOnlyList<RevisionPoint> points)
    {
        _file ??= Make();
        Points = [];
        var bytes = Encode(points);
        _file.Write(bytes, _length);
        _length += bytes.Length;
    }

    /// <summary>Makes the next <see cref="Append"/> recreate the file, starting with these points.</summary>
    public void Replace(IReadOnlyList<RevisionPoint> points)
    {
        _file?.Dispose();
        (_file, Points, _length) = (null, points, LengthOf(points));
    }

    public void Dispose() => _file?.Dispose();

    private static long LengthOf(IReadOnlyList<RevisionPoint> points) => HeaderBytes + ((long)points.Count * RecordBytes);

    private static RevisionTimesFile Make(IDisk disk, string path, List<RevisionPoint> points, string? damage)
    {
        var made = new RevisionTimesFile(disk, path, null, points, damage);
        try
        {
            made._file = made.Make();
        }
        catch (DiskFailureException failure) when (failure.IsForWantOfRoom || failure.IsInUse)
        {
            // The node starts without the file. The next append creates it.
        }

        return made;
    }

    private IDiskFile Make()
    {
        var next = _path + ".new";
        using var file = _disk.CreateTemporary(next);
        file.Write(Header, 0);
        file.Write(Encode(Points), HeaderBytes);
        if (Points.Count > 0)
        {
            file.Sync();
        }

        _disk.Rename(next, _path);
        return _disk.Reopen(file, _path);
    }

    /// <summary>Reads a damaged file again, because rewriting it would make a misread permanent.</summary>
    private static (List<RevisionPoint> Points, bool IsWhole, string? Damage) Read(IDiskFile file) =>
        ReadOnce(file) is { Damage: null } content ? content : ReadOnce(file);

    /// <summary>Reads all points and thins out the oldest if there are too many.</summary>
    private static (List<RevisionPoint> Points, bool IsWhole, string? Damage) ReadOnce(IDiskFile file)
    {
        List<RevisionPoint> points = [];
        var header = new byte[HeaderBytes];
        if (file.Read(header, 0) != HeaderBytes)
        {
            return (points, false, null);
        }

        if (!header.AsSpan().SequenceEqual(Header))
        {
            return (points, false, $"{file.Path} is not a revision times file of this release and will be recreated");
        }

        var isWhole = true;
        var bad = 0;
        long firstBad = 0;
        var bytes = new byte[ReadRecords * RecordBytes];
        for (long at = HeaderBytes, length = bytes.Length; length == bytes.Length; at += length)
        {
            length = file.Read(bytes, at);
            for (var start = 0; start + RecordBytes <= length; start += RecordBytes)
            {
                if (TryRead(bytes.AsSpan(start, RecordBytes), points, out var point))
                {
                    points.Add(point);
                }
                else if (bad++ == 0)
                {
                    firstBad = at + start;
                }
            }

            if (points.Count > 2 * RevisionTimes.PointsMax)
            {
                isWhole = false;
                RevisionTimes.Thin(points);
            }
        }

        var damage = bad == 0 ? null
            : $"{file.Path} is damaged at offset {firstBad}: {bad} records were dropped, so the times of some "
                + "revisions may be unknown";
        return (points, isWhole, damage);
    }

    private static bool TryRead(ReadOnlySpan<byte> record, List<RevisionPoint> before, out RevisionPoint point)
    {
        point = new RevisionPoint(
            BinaryPrimitives.ReadInt64LittleEndian(record), BinaryPrimitives.ReadInt64LittleEndian(record[8..]));
        return Crc32C.Append(0, record[..16]) == BinaryPrimitives.ReadUInt32LittleEndian(record[16..])
            && (before.Count == 0 || (point.Time > before[^1].Time && point.Revision >= before[^1].Revision));
    }

    private static byte[] Encode(IReadOnlyList<RevisionPoint> points)
    {
        var bytes = new byte[points.Count * RecordBytes];
        for (var i = 0; i < points.Count; i++)
        {
            var record = bytes.AsSpan(i * RecordBytes, RecordBytes);
            BinaryPrimitives.WriteInt64LittleEndian(record, points[i].Time);
            BinaryPrimitives.WriteInt64LittleEndian(record[8..], points[i].Revision);
            BinaryPrimitives.WriteUInt32LittleEndian(record[16..], Crc32C.Append(0, record[..16]));
        }

        return bytes;
    }
}
