using Kv.Core.Mvcc;

namespace Kv.Node.Storage.Values;

/// <summary>Keeps the newest values in memory after they have moved to a file, because watchers and updates need them soon. Only one
/// thread may add values.</summary>
internal sealed class ValueCache(long bytesMax)
{
    private readonly Queue<DiskValue> _places = new();
    private long _bytes;

    public static bool TryGet(Row row, out ReadOnlyMemory<byte> value) =>
        row.TryGetValue(out value) || (row.Place.File is ValueFile file && file.Cached.TryGetValue(row.Place.Offset, out value));

    public void Add(DiskValue place, ReadOnlyMemory<byte> value)
    {
        ((ValueFile)place.File).Cached[place.Offset] = value;
        _places.Enqueue(place);
        for (_bytes += value.Length; _bytes > bytesMax; _bytes -= value.Length)
        {
            var oldest = _places.Dequeue();
            var cached = ((ValueFile)oldest.File).Cached;
            cached.TryRemove(oldest.Offset, out value);
            if (!_places.TryPeek(out var next) || next.File != oldest.File)
            {
                // Frees the empty table.
                cached.Clear();
            }
        }
    }
}
