namespace Kv.Node.Storage.Backups;

/// <summary>The destination of a backup: a directory or an object store. Names use slashes. Every error is a
/// <see cref="BackupStoreException"/>. Thread-safe.</summary>
internal interface IBackupStore : IDisposable
{
    /// <summary>The destination as the user wrote it, without credentials.</summary>
    string Address { get; }

    /// <summary>The ids of the available encryption keys.</summary>
    IReadOnlyList<string> Keys => [];

    /// <summary>The id of the key for new objects.</summary>
    string Key => Keys is [var first, ..] ? first : BackupNames.NoKey;

    /// <param name="key">An id from the name of an object; null if that has none.</param>
    bool CanRead(string? key) => key is null or BackupNames.NoKey || Keys.Contains(key);

    /// <summary>Downloads an object to find the id of its key.</summary>
    /// <exception cref="InvalidDataException">The object is missing or unreadable.</exception>
    Task<string> KeyOfAsync(string name, CancellationToken token) => Task.FromResult(BackupNames.NoKey);

    /// <summary>Returns the free space; null if it is unknown.</summary>
    Task<long?> FreeBytesAsync(CancellationToken token) => Task.FromResult<long?>(null);

    /// <summary>Returns a view that writes with one of the available keys, or with none. Do not dispose it.</summary>
    IBackupStore WithKey(string key) => this;

    /// <summary>Stores an object. It becomes visible only when it is complete, and replaces an existing one.</summary>
    Task PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token);

    /// <summary>Stores an object, reads it back and compares it.</summary>
    /// <exception cref="BackupStoreException">The store failed or returned something else.</exception>
    Task PutVerifiedAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token);

    /// <summary>Stores an object unless the name exists.</summary>
    /// <returns>False if it exists. A store without conditional writes may replace it.</returns>
    Task<bool> TryCreateAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token);

    /// <summary>Returns the content of an object; null if it does not exist.</summary>
    Task<byte[]?> GetAsync(string name, CancellationToken token);

    Task<bool> ExistsAsync(string name, CancellationToken token);

    /// <summary>Returns the names directly in a folder in ordinal order, without the folder's own name. Names of
    /// folders end with a slash.</summary>
    /// <param name="folder">Ends with a slash; empty for the whole destination.</param>
    Task<IReadOnlyList<string>> ListAsync(string folder, CancellationToken token);

    /// <summary>Deletes objects in order. Names that do not exist are ignored.</summary>
    Task DeleteAsync(IReadOnlyList<string> names, CancellationToken token);
}

/// <summary>Thrown when the destination of a backup cannot be used. The message is one line without credentials.</summary>
internal sealed class BackupStoreException(string message, Exception? cause = null) : IOException(message, cause)
{
    /// <summary>True if the destination works, but an object cannot be decrypted.</summary>
    public bool IsKeyMissing { get; private init; }

    /// <summary>True if the destination works, but returned other bytes than were written.</summary>
    public bool IsChanged { get; private init; }

    /// <summary>True if the store has named a lasting fault of the object, such as an archive class or a bad
    /// sector. Any other failure says nothing about the object.</summary>
    public bool IsObjectFault { get; init; }

    public static BackupStoreException KeyMissing(IBackupStore store, string name, string key) => new(store.Keys.Count == 0
        ? $"{name} is encrypted: --backup-key-file is required"
        : $"{name} is encrypted with a key that is not in the key file (key {key})")
    {
        IsKeyMissing = true,
    };

    /// <summary>The error for an object that was read back with other content.</summary>
    public static BackupStoreException Changed(string address, string name) => new($"{address} did not return {name} as it was written")
    {
        IsChanged = true,
    };

    /// <summary>The error for an empty destination of a cluster that already has a backup.</summary>
    public static BackupStoreException Missing(string address) => new(
        $"{address} does not contain the cluster's backup: mount its file system, or run \"kvnode backup init\" to begin a new backup there");
}

/// <summary>Thrown when a backup is damaged, incomplete or does not contain the requested point in time. The message
/// names the affected time range.</summary>
internal sealed class DamagedBackupException(string message) : IOException(message)
{
    /// <summary>True if objects are lost, so that a partial restore may succeed.</summary>
    public bool HasLosses { get; init; }
}
