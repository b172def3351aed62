using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.Backups;

/// <summary>Writes and reads the objects of a backup. Everything written is read back and compared.</summary>
internal static class BackupFiles
{
    /// <summary>Size of the parts of a snapshot. A store of any size is uploaded with little memory.</summary>
    private const int PartBytes = 8 << 20;

    /// <summary>Size of the buffer with which objects are read back.</summary>
    private const int ComparedBytes = 256 << 10;

    /// <summary>Returns true if a stream has exactly this content. Uses a small buffer, because an array for each large object
    /// would cause full garbage collections.</summary>
    public static async Task<bool> MatchesAsync(Stream stored, ReadOnlyMemory<byte> content, CancellationToken token)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(ComparedBytes);
        int count;
        while ((count = await stored.ReadAsync(buffer, token)) > 0 && content.Span.StartsWith(buffer.AsSpan(0, count)))
        {
            content = content[count..];
        }

        ArrayPool<byte>.Shared.Return(buffer);
        return count == 0 && content.IsEmpty;
    }

    /// <summary>Returns the owner of a backup; null if the destination is empty.</summary>
    /// <exception cref="DamagedBackupException">The file that names the owner is damaged.</exception>
    public static async Task<BackupOwner?> ReadOwnerAsync(this IBackupStore store, CancellationToken token) =>
        await store.GetAsync(BackupNames.Owner, token) is { } content ? Parse(content, BackupJson.Default.BackupOwner, BackupNames.Owner) : null;

    /// <summary>Makes a cluster the owner of an empty destination.</summary>
    /// <param name="replaces">Whether to replace an owner that has not stored anything.</param>
    /// <returns>The owner, which may be another cluster that was faster.</returns>
    public static async Task<BackupOwner> ClaimAsync(this IBackupStore store, BackupOwner owner, CancellationToken token, bool replaces = false)
    {
        var content = JsonSerializer.SerializeToUtf8Bytes(owner, BackupJson.Default.BackupOwner);
        await (replaces ? store.PutAsync(BackupNames.Owner, content, token) : store.TryCreateAsync(BackupNames.Owner, content, token));
        return await store.ReadOwnerAsync(token)
            ?? throw new BackupStoreException($"{store.Address} did not return {BackupNames.Owner} after it was written");
    }

    /// <summary>Lets a cluster that already has a backup begin a new one in an empty destination.</summary>
    /// <exception cref="BackupStoreException">The store failed or contains a backup.</exception>
    public static async Task PrepareAsync(this IBackupStore store, CancellationToken token)
    {
        if ((await store.ListAsync(BackupNames.Snapshots, token)).Count + (await store.ListAsync(BackupNames.Log, token)).Count > 0)
        {
            throw new BackupStoreException($"{store.Address} already contains a backup: choose an empty directory or prefix");
        }

        await store.TryCreateAsync(BackupNames.Owner, JsonSerializer.SerializeToUtf8Bytes(BackupOwner.None, BackupJson.Default.BackupOwner), token);
    }

    /// <summary>Stores a snapshot of a state. It counts as part of the backup only when this completes.</summary>
    /// <param name="put">Stores an object.</param>
    /// <param name="check">Called with the number of parts before the snapshot counts. May throw.</param>
    public static async Task PutSnapshotAsync(
        SnapshotName name, StoreState state, ValueReader values, Func<string, ReadOnlyMemory<byte>, Task> put, Func<int, Task> check)
    {
        var encoder = SnapshotEncoder.Of(state, packs: true);
        var part = new MemoryStream(PartBytes);
        var parts = 0;
        long length = 0;
        await foreach (var bytes in encoder.PiecesAsync(values, CancellationToken.None))
        {
            if (part.Length > 0 && part.Length + bytes.Length > PartBytes)
            {
                await PutPartAsync();
            }

            part.Write(bytes.Span);
        }

        await PutPartAsync();
        await check(parts);
        var content = new SnapshotContent(parts, length, (await values.HashAsync(state)).ToString("x16"));
        await put(name.Path, JsonSerializer.SerializeToUtf8Bytes(content, BackupJson.Default.SnapshotContent));

        async Task PutPartAsync()
        {
            await put(name.Part(++parts), part.GetBuffer().AsMemory(0, (int)part.Length));
            length += part.Length;
            part.SetLength(0);
        }
    }

    /// <summary>Loads a snapshot and compares its hash with that of the cluster.</summary>
    /// <param name="values">Receives the large values; null to keep them in memory.</param>
    /// <exception cref="InvalidDataException">The snapshot is damaged or incomplete.</exception>
    public static async Task<StoreState> GetSnapshotAsync(
        this IBackupStore store, SnapshotName name, ulong clusterId, IValueStore? values, CancellationToken token)
    {
        var content = Parse(
            await store.GetAsync(name.Path, token) ?? throw new InvalidDataException($"{name.Path} is missing"),
            BackupJson.Default.SnapshotContent, name.Path);
        var reader = new SnapshotReader(values);
        var decoder = new SnapshotDecoder(clusterId, reader.ReadBlock);
        var filled = 0;
        for (var number = 1; number <= content.Parts; number++)
        {
            ReadOnlyMemory<byte> rest = await store.GetAsync(name.Part(number), token)
                ?? throw new InvalidDataException($"{name.Part(number)} is missing");
            while (!decoder.IsComplete && (rest.Length > 0 || decoder.Wanted.Length == 0))
            {
                var wanted = decoder.Wanted[filled..];
                var count = Math.Min(wanted.Length, rest.Length);
                rest[..count].CopyTo(wanted);
                rest = rest[count..];
                filled += count;
                if (count == wanted.Length)
                {
                    decoder.Advance();
                    filled = 0;
                }
            }
        }

        var state = decoder.IsComplete ? reader.Complete() : null;
        return state is not null && (state.AppliedIndex, state.AppliedTerm) == (name.Index, name.Term)
            && ValueReader.Hash(state).ToString("x16") == content.Hash
                ? state
                : throw new InvalidDataException($"{name.Path} is incomplete, or its hash differs from that of the cluster");
    }

    private static T Parse<T>(byte[] content, System.Text.Json.Serialization.Metadata.JsonTypeInfo<T> type, string name)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(content, type) ?? throw new JsonException();
        }
        catch (JsonException)
        {
            throw new InvalidDataException($"{name} is damaged");
        }
    }
}

/// <summary>The cluster that a backup belongs to.</summary>
/// <param name="Cluster">The cluster id in hexadecimal digits.</param>
/// <param name="Backup">The name of one of the cluster's log entries. Clusters created with the same flags have the same
/// cluster id, so the members also remember this name.</param>
internal sealed record BackupOwner(
    [property: JsonPropertyName("cluster")] string Cluster,
    [property: JsonPropertyName("backup")] string Backup)
{
    /// <summary>Marks a destination that any cluster may claim.</summary>
    public static BackupOwner None { get; } = new("0", "");
}

/// <summary>Completes a snapshot.</summary>
/// <param name="Hash">The hash of the state, equal on all members of the cluster.</param>
internal sealed record SnapshotContent(
    [property: JsonPropertyName("parts")] int Parts,
    [property: JsonPropertyName("bytes")] long Bytes,
    [property: JsonPropertyName("hash")] string Hash);

[JsonSourceGenerationOptions(RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(BackupOwner))]
[JsonSerializable(typeof(SnapshotContent))]
internal sealed partial class BackupJson : JsonSerializerContext;
