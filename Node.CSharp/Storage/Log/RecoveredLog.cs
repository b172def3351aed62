using Kv.Core;
using Kv.Core.Raft;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Log;

/// <summary>The content of a log when it was opened, used to choose a snapshot and start Raft. Entry data is read
/// from the segments on demand, which must happen before any segment is deleted.</summary>
internal sealed class RecoveredLog
{
    private readonly IDisk _disk;
    private readonly string[] _segments;
    private readonly LogReplay _replay;

    internal RecoveredLog(
        IDisk disk,
        string[] segments,
        WalIdentity identity,
        LogReplay replay,
        TornTail? repair)
    {
        _disk = disk;
        _segments = segments;
        _replay = replay;
        Identity = identity;
        Repair = repair;
    }

    public WalIdentity Identity { get; }

    /// <summary>The latest hard state. Its commit index is at most <see cref="LastIndex"/>: a crash can keep the
    /// commit index but lose entries of the same batch, none of which was acknowledged.</summary>
    public HardState HardState => _replay.HardState;

    /// <summary>Marks of snapshots taken and installed, in the order they were written.</summary>
    public IReadOnlyList<SnapshotMark> Marks => _replay.Marks;

    /// <summary>Index of the first retained entry, or of the first one that can be appended.</summary>
    public ulong FirstIndex => _replay.Base + 1;

    /// <summary>Index of the last entry; <c>FirstIndex - 1</c> if there is none.</summary>
    public ulong LastIndex => _replay.LastIndex;

    public ulong LastTerm => LastIndex > _replay.Base ? _replay.Entries[^1].Term : Marks.Where(mark => mark.Index == LastIndex).Select(mark => mark.Term).LastOrDefault();

    /// <summary>The torn tail that was removed, or null. The caller logs it as a warning.</summary>
    public TornTail? Repair { get; }

    /// <summary>Returns true if starting from this snapshot loses nothing: the log contains its index and term, as a
    /// mark or as an entry, and all later entries.</summary>
    public bool Covers(SnapshotMark mark) => Covers(mark.Index, mark.Term);

    /// <summary>Like <see cref="Covers(SnapshotMark)"/>. Index 0 is the empty state before the log.</summary>
    public bool Covers(ulong index, ulong term)
    {
        if (index < _replay.Base || index > LastIndex)
        {
            return false;
        }

        if (index > _replay.Base)
        {
            return _replay.Entries[(int)(index - FirstIndex)].Term == term;
        }

        return index == 0 || Marks.Any(known => known.Index == index && known.Term == term);
    }

    /// <summary>Returns all entries after a covered mark, in order and without gaps. Index 0 returns all entries.</summary>
    /// <exception cref="ArgumentException">The log does not cover the mark.</exception>
    /// <exception cref="CorruptLogException">The disk returned different data than when the log was opened.</exception>
    public Entry[] EntriesAfter(SnapshotMark mark) => EntriesAfter(mark.Index, mark.Term);

    public Entry[] EntriesAfter(ulong index, ulong term) => Covers(index, term)
        ? [.. Read(index + 1, LastIndex)]
        : throw new ArgumentException($"the log does not cover index {index}, term {term}", nameof(index));

    /// <summary>Returns the lowest index after which the entries have at most this many bytes of data.</summary>
    public ulong IndexBeforeLast(long bytes)
    {
        var count = _replay.Entries.Count;
        while (count > 0 && (bytes -= _replay.Entries[count - 1].Length) >= 0)
        {
            count--;
        }

        return _replay.Base + (ulong)count;
    }

    /// <summary>Reads retained entries one at a time.</summary>
    /// <exception cref="CorruptLogException">The disk returned different data than when the log was opened.</exception>
    public IEnumerable<Entry> Read(ulong first, ulong last)
    {
        BufferedFileReader? reader = null;
        var segment = -1;
        try
        {
            for (var index = first; index <= last; index++)
            {
                var location = _replay.Entries[(int)(index - FirstIndex)];
                var path = _segments[location.Segment];
                if (reader is null || segment != location.Segment)
                {
                    reader?.Dispose();
                    reader = new BufferedFileReader(_disk.OpenRead(path));
                    segment = location.Segment;
                }

                yield return new Entry(index, location.Term, location.Kind, Read(reader, location, path));
            }
        }
        finally
        {
            reader?.Dispose();
        }
    }

    private static byte[] Read(BufferedFileReader reader, EntryLocation location, string path)
    {
        var data = GC.AllocateUninitializedArray<byte>(location.Length);
        reader.Read(data, location.Offset);
        return Crc32C.Append(0, data) == location.Checksum
            ? data
            : throw new CorruptLogException(path, location.Offset, "the disk returned different data when it was read again");
    }
}

/// <summary>An incomplete end of the log that a crash left behind and recovery removed. None of it was acknowledged.</summary>
/// <param name="Offset">New end of the log in bytes.</param>
/// <param name="BytesCut">Number of bytes removed, up to the last non-zero one.</param>
internal sealed record TornTail(string File, long Offset, long BytesCut);
