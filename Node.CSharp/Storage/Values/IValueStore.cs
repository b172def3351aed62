using Kv.Core.Apply;
using Kv.Core.Mvcc;

namespace Kv.Node.Storage.Values;

/// <summary>Provides the places of the large values in a snapshot, so that they never have to be in memory together.</summary>
internal interface IValueStore
{
    /// <summary>Smaller values stay in memory.</summary>
    int LargeBytes { get; }

    /// <summary>Writes a value to a file. Returns null if it is small.</summary>
    DiskValue? TryAdd(ReadOnlySpan<byte> value);

    /// <summary>Returns the place of a value that was already in a file when the snapshot was written; null if that cannot be.</summary>
    DiskValue? Find(long file, long offset, int length, uint crc);
}

/// <summary>Reads snapshots into a value store. Without one, all values stay in memory, and none may be in a file.</summary>
internal static class ValueStores
{
    public static SnapshotReader NewReader(this IValueStore? values, StoreState? known = null, PartialSnapshot? earlier = null) =>
        new(values?.LargeBytes ?? int.MaxValue, known, earlier);

    /// <returns>False if the block is malformed or out of order.</returns>
    public static bool ReadBlock(this IValueStore? values, SnapshotReader reader, ReadOnlyMemory<byte> block)
    {
        var isValid = reader.ReadBlock(block);
        while (reader.Unplaced.IsSome)
        {
            var value = reader.Unplaced.Value;
            isValid = reader.Place(value.File == 0 ? values?.TryAdd(value.Bytes.Span) : values?.Find(value.File, value.Offset, value.Length, value.Crc));
        }

        return isValid;
    }
}
