using Kv.Core;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Values;

/// <summary>Keeps the large values of one state on disk while a command processes it. The file has no name, so the operating
/// system deletes it as soon as it is closed, even if the process is killed. Not thread-safe.</summary>
/// <param name="target">The file or directory to create from the state, which needs the same space. The values are next to it.</param>
internal sealed class TemporaryValues(string target) : IValueStore, IReadableFile, IDisposable
{
    private IDiskFile? _file;
    private long _length;

    /// <summary>Rows up to this one have been processed; null for none.</summary>
    private Row? _last;

    public long Number => 0;

    public string Path => _file!.Path;

    public bool IsDeleted => false;

    public int LargeBytes => DiskValue.LargeBytes;

    /// <exception cref="DiskFailureException">The disk is full or failed.</exception>
    public DiskValue? TryAdd(ReadOnlySpan<byte> value)
    {
        if (value.Length < LargeBytes)
        {
            return null;
        }

        _file ??= CreateFile();
        var place = new DiskValue(this, _length, Crc32C.Append(0, value));
        _file.Write(value, _length);
        _length += value.Length;
        return place;
    }

    /// <summary>Snapshots that leave a member contain all values.</summary>
    public DiskValue? Find(long file, long offset, int length, uint crc) => null;

    /// <summary>Moves the large values that a state has in addition to those of the previous call.</summary>
    /// <exception cref="DiskFailureException">The disk is full or failed.</exception>
    public StoreState MoveFrom(StoreState state)
    {
        var moved = new List<Row>();
        foreach (var row in state.RowsAfter(_last))
        {
            _last = row;
            if (row.TryGetValue(out var value) && TryAdd(value.Span) is { } place)
            {
                moved.Add(row.MovedTo(place));
            }
        }

        return StoreMachine.MoveValues(state, moved);
    }

    public bool TryRead(long offset, uint crc, Span<byte> into, bool waits) =>
        _file!.Read(into, offset) == into.Length && Crc32C.Append(0, into) == crc;

    public void Prefetch(long offset, int length) => _file!.Prefetch(offset, length);

    public void Dispose() => _file?.Dispose();

    private IDiskFile CreateFile()
    {
        var disk = new PhysicalDisk(syncs: false);
        var path = System.IO.Path.Combine(DiskSpace.NearestDirectory(target), $".kv-values-{Guid.NewGuid():N}");
        var file = disk.CreateTemporary(path);
        disk.Delete(path);
        return file;
    }
}
