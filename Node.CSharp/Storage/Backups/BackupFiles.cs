using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Kv.Node.Storage.Backups;

/// <summary>Reads objects, and keeps the file with the owner of a backup.</summary>
internal static class BackupFiles
{
    private const int ObjectBytesMax = 512 << 20;

    private const int ReadAttempts = 3;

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
            WatchedStore.ReportProgress(token);
        }

        ArrayPool<byte>.Shared.Return(buffer);
        return count == 0 && content.IsEmpty;
    }

    /// <param name="length">The expected length; negative if unknown.</param>
    public static async Task<byte[]> ReadAllAsync(Stream stored, long length, CancellationToken token)
    {
        using var content = new MemoryStream((int)Math.Clamp(length, 0, ObjectBytesMax));
        var buffer = ArrayPool<byte>.Shared.Rent(ComparedBytes);
        while (await stored.ReadAsync(buffer, token) is > 0 and var count)
        {
            content.Write(buffer, 0, content.Length < ObjectBytesMax ? count : throw new IOException("the object is too large"));
            WatchedStore.ReportProgress(token);
        }

        ArrayPool<byte>.Shared.Return(buffer);
        if (content.Length < length)
        {
            throw new IOException($"the download ended after {content.Length} of {length} bytes");
        }

        return content.Length == content.Capacity ? content.GetBuffer() : content.ToArray();
    }

    /// <summary>Returns the owner of a backup; null if the file that names it is missing, damaged, or encrypted with a retired key.</summary>
    /// <param name="mayBeUnreadable">Whether a file that a working store does not return also counts as damaged.</param>
    public static async Task<BackupOwner?> ReadOwnerAsync(this IBackupStore store, CancellationToken token, bool mayBeUnreadable = false)
    {
        try
        {
            var content = await (mayBeUnreadable ? store.FetchAsync(BackupNames.Owner, token) : store.GetAsync(BackupNames.Owner, token));
            return content is null ? null : Parse(content, BackupJson.Default.BackupOwner, BackupNames.Owner);
        }
        catch (Exception lost) when (lost is InvalidDataException || (lost is BackupStoreException { IsKeyMissing: true } && store.Keys.Count > 0))
        {
            return null;
        }
    }

    /// <summary>Makes a cluster the owner of a destination.</summary>
    /// <param name="replaces">Whether to replace an existing owner.</param>
    /// <returns>The owner, which may be another cluster that was faster.</returns>
    public static async Task<BackupOwner> ClaimAsync(this IBackupStore store, BackupOwner owner, CancellationToken token, bool replaces = false)
    {
        var content = JsonSerializer.SerializeToUtf8Bytes(owner.StoredWith(store.Key), BackupJson.Default.BackupOwner);
        await (replaces ? store.PutAsync(BackupNames.Owner, content, token) : store.TryCreateAsync(BackupNames.Owner, content, token));
        return await store.ReadOwnerAsync(token)
            ?? throw new BackupStoreException($"{store.Address} did not return {BackupNames.Owner} after it was written");
    }

    /// <summary>Lets a cluster that already has a backup begin a new one in an empty destination.</summary>
    /// <exception cref="BackupStoreException">The store failed or contains a backup.</exception>
    public static async Task PrepareAsync(this IBackupStore store, CancellationToken token)
    {
        if (await store.HasBackupAsync(token))
        {
            throw new BackupStoreException($"{store.Address} already contains a backup: choose an empty directory or prefix");
        }

        await store.TryCreateAsync(BackupNames.Owner, JsonSerializer.SerializeToUtf8Bytes(BackupOwner.None, BackupJson.Default.BackupOwner), token);
    }

    public static async Task<bool> HasBackupAsync(this IBackupStore store, CancellationToken token) =>
        (await store.ListWithCopiesAsync(BackupNames.Snapshots, token)).Count > 0
        || (await store.ListAsync(BackupNames.Log, token)).Count > 0;

    /// <summary>Returns the names of which a folder has at least one copy, in ordinal order.</summary>
    /// <param name="paths">Receives the paths of all copies.</param>
    public static async Task<SortedSet<string>> ListWithCopiesAsync(this IBackupStore store, string folder, CancellationToken token, HashSet<string>? paths = null)
    {
        var all = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var place in BackupNames.WithCopy(folder))
        {
            var names = await store.ListAsync(place, token);
            all.UnionWith(names);
            paths?.UnionWith(names.Select(name => place + name));
        }

        return all;
    }

    /// <summary>Downloads an object; null if it does not exist. The object counts as unreadable only if each
    /// attempt fails with <see cref="BackupStoreException.IsObjectFault"/>, while listings work.</summary>
    /// <exception cref="InvalidDataException">The object is unreadable or damaged.</exception>
    /// <exception cref="BackupStoreException">The state of the object is unknown, or a key is
    /// missing.</exception>
    public static async Task<byte[]?> FetchAsync(this IBackupStore store, string name, CancellationToken token)
    {
        var isObjectFault = true;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await store.GetAsync(name, token);
            }
            catch (BackupStoreException failure) when (!failure.IsKeyMissing)
            {
                isObjectFault &= failure.IsObjectFault;
                if (attempt == ReadAttempts && !isObjectFault)
                {
                    throw;
                }

                if (attempt > 1)
                {
                    await store.ListAsync(BackupNames.Checks, token);
                }

                if (attempt == ReadAttempts)
                {
                    throw new InvalidDataException(failure.Message, failure);
                }
            }
        }
    }

    /// <exception cref="InvalidDataException">The object is missing, unreadable or damaged.</exception>
    public static async Task<byte[]> RequireAsync(this IBackupStore store, string name, CancellationToken token) =>
        await store.FetchAsync(name, token) ?? throw new InvalidDataException($"{name} is missing");

    /// <exception cref="InvalidDataException">The object is damaged.</exception>
    public static T Parse<T>(ReadOnlySpan<byte> content, JsonTypeInfo<T> type, string name)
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
/// <param name="Cluster">The cluster id in hexadecimal digits, in a file after the number of the layout.</param>
/// <param name="Backup">The name of one of the cluster's log entries. Clusters created with the same flags have the same
/// cluster id, so the members also remember this name.</param>
/// <param name="Joined">The member that began the backup, if it had joined a cluster of etcd; otherwise 0. Its id is random, and the
/// cluster remembers it after the last kvnode has left.</param>
/// <param name="Key">The id of the key that encrypts the file; null in the first layout.</param>
internal sealed record BackupOwner(string Cluster, string Backup, ulong Joined = 0, string? Key = null)
{
    /// <summary>Makes Kv 0.2.0 reject the backup. It would overlook the newer objects, and restore an old state as the latest.</summary>
    private const string Layout = "layout2:";

    /// <summary>Marks a destination that any cluster may claim.</summary>
    public static BackupOwner None { get; } = new("0", "");

    [JsonIgnore]
    public string ClusterId => Cluster.StartsWith(Layout, StringComparison.Ordinal) ? Cluster[Layout.Length..] : Cluster;

    public BackupOwner StoredWith(string key) => this with { Cluster = Layout + ClusterId, Key = key };

    public bool IsSame(BackupOwner? other) => (ClusterId, Backup) == (other?.ClusterId, other?.Backup);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(BackupOwner))]
[JsonSerializable(typeof(SnapshotManifest))]
[JsonSerializable(typeof(FirstLayout.Content))]
internal sealed partial class BackupJson : JsonSerializerContext;
