using System.Security.Cryptography;
using System.Text.Json;
using K4os.Compression.LZ4;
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

    /// <exception cref="InvalidDataException">The object is missing or damaged.</exception>
    public static async Task<SnapshotManifest> ReadAsync(IBackupStore store, SnapshotName name, CancellationToken token)
    {
        var bytes = await store.RequireAsync(name.Path, token);
        var json = bytes.AsSpan(Math.Min(bytes.Length, SHA256.HashSizeInBytes));
        return bytes.AsSpan().StartsWith(SHA256.HashData(json))
            ? BackupFiles.Parse(json, BackupJson.Default.SnapshotManifest, name.Path)
            : throw new InvalidDataException($"{name.Path} is damaged");
    }

    public byte[] Encode()
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(this, BackupJson.Default.SnapshotManifest);
        return [.. SHA256.HashData(json), .. json];
    }
}

/// <summary>A compressed object in <see cref="BackupNames.Parts"/>.</summary>
internal sealed record Part(string Name, string Hash)
{
    public static string HashOf(ReadOnlySpan<byte> packed) => Convert.ToHexStringLower(SHA256.HashData(packed).AsSpan(0, 16));

    /// <summary>Returns the compressed content; null if it is missing or damaged.</summary>
    public async Task<byte[]?> TryReadAsync(IBackupStore store, CancellationToken token)
    {
        try
        {
            return await store.GetAsync(BackupNames.Parts + Name, token) is { } packed && HashOf(packed) == Hash ? packed : null;
        }
        catch (Exception damage) when (damage is InvalidDataException or BackupStoreException { IsKeyMissing: true })
        {
            // The key has decrypted the manifest, so another id is damage.
            return null;
        }
    }

    /// <param name="onDamaged">Called before the exception is thrown.</param>
    /// <exception cref="InvalidDataException">The part is missing or damaged.</exception>
    public async Task<byte[]> UnpackAsync(IBackupStore store, Action<Part> onDamaged, CancellationToken token)
    {
        if (await TryReadAsync(store, token) is { } packed)
        {
            return LZ4Pickler.Unpickle(packed);
        }

        onDamaged(this);
        throw new InvalidDataException($"{BackupNames.Parts}{Name} is missing or damaged");
    }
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
