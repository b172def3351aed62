using System.Buffers.Binary;
using Kv.Core;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Backups;

/// <summary>The second in which some log entries were written.</summary>
/// <param name="Second">Seconds since 1970.</param>
/// <param name="LeaderTerm">The term in which a member appended them as the leader, or one of the constants.</param>
internal readonly record struct TimeMark(long Second, ulong First, ulong Last, ulong LeaderTerm)
{
    /// <summary>The member found them by reading.</summary>
    public const ulong Read = 0;

    /// <summary>They arrived during the read at the beginning of the second, and may belong to the previous one.</summary>
    public const ulong Estimated = long.MaxValue;
}

/// <summary>Stores marks as records with checksums. Each is true by itself, so a lost one only makes some times unknown. Not
/// thread-safe.</summary>
internal sealed class TimeMarkFile(IDisk disk, string path)
{
    private const int MarkBytes = 4 * sizeof(long);

    private const int RecordBytes = MarkBytes + sizeof(uint);

    /// <summary>Returns the intact marks among the first ones.</summary>
    public List<TimeMark> Read(int countMax)
    {
        if (!disk.Exists(path))
        {
            return [];
        }

        using var file = disk.OpenRead(path);
        var bytes = new byte[Math.Min(file.Length / RecordBytes, countMax) * RecordBytes];
        file.Read(bytes, 0);
        return [.. bytes.Chunk(RecordBytes)
            .Where(record => Crc32C.Append(0, record.AsSpan(0, MarkBytes)) == BinaryPrimitives.ReadUInt32LittleEndian(record.AsSpan(MarkBytes)))
            .Select(record => new TimeMark((long)Field(record, 0), Field(record, 1), Field(record, 2), Field(record, 3)))];

        static ulong Field(byte[] record, int number) => BinaryPrimitives.ReadUInt64LittleEndian(record.AsSpan(number * sizeof(long)));
    }

    /// <summary>Replaces the marks from a position on. Position 0 creates a new file.</summary>
    public void Write(int position, List<TimeMark> marks, bool syncs)
    {
        var bytes = new byte[marks.Count * RecordBytes];
        foreach (var (number, mark) in marks.Index())
        {
            var record = bytes.AsSpan(number * RecordBytes);
            BinaryPrimitives.WriteInt64LittleEndian(record, mark.Second);
            BinaryPrimitives.WriteUInt64LittleEndian(record[8..], mark.First);
            BinaryPrimitives.WriteUInt64LittleEndian(record[16..], mark.Last);
            BinaryPrimitives.WriteUInt64LittleEndian(record[24..], mark.LeaderTerm);
            BinaryPrimitives.WriteUInt32LittleEndian(record[MarkBytes..], Crc32C.Append(0, record[..MarkBytes]));
        }

        if (position == 0)
        {
            disk.Replace(path, path + ".new", bytes);
            return;
        }

        using var file = disk.Open(path);
        file.Write(bytes, (long)position * RecordBytes);
        if (syncs)
        {
            file.Sync();
        }
    }
}
