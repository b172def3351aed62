namespace Kv.Node.Storage.Backups;

/// <summary>A part, a manifest or a piece of the log, with the test for its content.</summary>
/// <param name="Key">The id of its encryption key, which must be available; null in the first layout.</param>
internal sealed record StoredObject(string Path, string? Key, Func<byte[], bool> IsIntact)
{
    /// <summary>Where it should be. The log is stored once, because the next snapshot limits what the loss of a piece costs.</summary>
    public IEnumerable<string> Paths => Key is null || Path.StartsWith(BackupNames.Log, StringComparison.Ordinal) ? [Path] : BackupNames.WithCopy(Path);

    /// <param name="path">One of <see cref="Paths"/>.</param>
    /// <exception cref="BackupStoreException">The whole store fails, or the key for an object of the first layout is missing.</exception>
    public async Task<ObjectCopy> ReadAsync(IBackupStore store, string path, CancellationToken token)
    {
        try
        {
            return await store.FetchAsync(path, token) is not { } content ? new(path, null, null)
                : IsIntact(content) ? new(path, content, null)
                : new(path, null, $"{path} is damaged");
        }
        catch (InvalidDataException damage)
        {
            return new(path, null, damage.Message);
        }
        catch (BackupStoreException failure) when (failure.IsKeyMissing && Key is not null)
        {
            return new(path, null, $"{path} is damaged");
        }
        catch (BackupStoreException failure) when (!failure.IsKeyMissing)
        {
            // Throws if the store serves no reads. Otherwise other copies and objects may be readable.
            await store.GetAsync(BackupNames.Checks + "probe", token);
            return new(path, null, null, failure);
        }
    }
}

/// <param name="Content">Null unless it is intact.</param>
/// <param name="Damage">Null unless it is known to be damaged.</param>
/// <param name="Failure">Why the store did not return it, if that leaves its state unknown.</param>
internal sealed record ObjectCopy(
    string Path, byte[]? Content, string? Damage, BackupStoreException? Failure = null)
{
    /// <summary>Why it has no content.</summary>
    public string Problem => Damage ?? Failure?.Message ?? $"{Path} is missing";
}
