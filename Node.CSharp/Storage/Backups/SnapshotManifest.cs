using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using Kv.Core.Mvcc;

namespace Kv.Node.Storage.Backups;

/// <summary>The object that completes a snapshot: JSON after its SHA-256 hash.</summary>
/// <param name="Hash">The hash of the keys, which the cluster's members agree on.</param>
/// <param name="Rows">The parts with rows, in revision order.</param>
/// <param name="Records">The parts with the other records: the blocks of the state without its rows, of which the first
/// <see cref="HeadBlocks"/> come last, and then a <see cref="KeptRows"/> list for each part with rows.</param>
/// <param name="Tail">The last records, if they are too few for a part.</param>
internal sealed record SnapshotManifest(BackupOwner Owner, uint Hash, RowsPart[] Rows, Part[] Records, byte[] Tail)
{
    /// <summary>Number of blocks that differ in every snapshot.</summary>
    public const int HeadBlocks = 2;

    public IEnumerable<Part> Parts() => Rows.Select(rows => rows.Part).Concat(Records);

    public static StoredObject ObjectOf(SnapshotName name) => new(name.Path, name.Key, static bytes =>
        bytes.Length > SHA256.HashSizeInBytes && bytes.AsSpan().StartsWith(SHA256.HashData(bytes.AsSpan(SHA256.HashSizeInBytes))));

    /// <inheritdoc cref="BackupArchive.ReadAsync"/>
    public static async Task<SnapshotManifest> ReadAsync(BackupArchive archive, SnapshotName name, CancellationToken token) => archive.Store.CanRead(name.Key)
        ? BackupFiles.Parse((await archive.ReadAsync(ObjectOf(name), token)).AsSpan(SHA256.HashSizeInBytes), BackupJson.Default.SnapshotManifest, name.Path)
        : throw BackupStoreException.KeyMissing(archive.Store, name.Path, name.Key!);

    public byte[] Encode()
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(this, BackupJson.Default.SnapshotManifest);
        return [.. SHA256.HashData(json), .. json];
    }
}

/// <summary>A compressed object in <see cref="BackupNames.Parts"/>.</summary>
internal sealed record Part(string Name, string Hash)
{
    [JsonIgnore]
    public string Path => BackupNames.Parts + Name;

    public static string HashOf(ReadOnlySpan<byte> packed) => Convert.ToHexStringLower(SHA256.HashData(packed).AsSpan(0, 16));

    public StoredObject ObjectIn(SnapshotName snapshot) => new(Path, snapshot.Key, packed => HashOf(packed) == Hash);
}

/// <summary>All rows that a state had between two positions. Rows never change, and new ones have higher revisions, so the part also
/// contains the rows that any later state has there.</summary>
/// <param name="Bytes">See <see cref="RowCodec.SizeOf"/>.</param>
internal sealed record RowsPart(Part Part, RowPosition First, RowPosition Last, long Bytes);

internal readonly record struct RowPosition(long Revision, long Sub)
{
    public static RowPosition Of(Row row) => new(row.ModRevision, row.SubRevision);

    public bool IsBefore(RowPosition other) => Revision < other.Revision || (Revision == other.Revision && Sub < other.Sub);
}
