namespace Kv.Client.Hosting;

/// <summary>Reads the secrets among the settings, and keeps them in memory. Each read is audited, so a reload
/// reads only the secrets that have changed.</summary>
internal sealed class SettingsSecrets(KvClient client)
{
    private Dictionary<string, KvSecret> _known = [];

    /// <summary>Returns the secrets of a snapshot by their keys. Only current versions can be read, so it
    /// returns null if a secret has changed since the snapshot. A later snapshot has that change.</summary>
    /// <exception cref="KvException">The secrets cannot be read.</exception>
    public async Task<IReadOnlyDictionary<string, KvSecret>?> TryReadAsync(KvSnapshot snapshot)
    {
        var entries = snapshot.Entries.Values.Where(entry => entry.IsSecret).ToList();
        var read = await client.FindSecretsAsync(entries.Where(entry => !IsKnown(entry)))
            .ConfigureAwait(false);
        // A version that is newer than this snapshot stays, since the next snapshot probably needs it.
        _known = entries.Where(IsKnown).Select(entry => _known[entry.Key]).Concat(read)
            .ToDictionary(secret => secret.Key);
        return entries.TrueForAll(IsKnown) ? _known : null;
    }

    private bool IsKnown(KvEntry entry) =>
        _known.TryGetValue(entry.Key, out var secret) && secret.Matches(entry);
}
