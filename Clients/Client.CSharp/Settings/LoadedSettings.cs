namespace Kv.Client.Settings;

/// <summary>A key that counts after all prefixes have been combined.</summary>
/// <param name="Name">The key without its prefix.</param>
/// <param name="Value">For a secret, its decrypted value.</param>
/// <param name="SecretType">Null for a plain value.</param>
internal sealed record LoadedSetting(
    string Prefix, string Name, byte[] Value, string? SecretType, long ModRevision)
{
    public string Key => Prefix + Name;

    public bool IsSecret => SecretType is not null;
}

/// <summary>The settings of a program at one revision.</summary>
/// <param name="EmptyPrefix">The first prefix that has no keys, if there is one.</param>
internal sealed record LoadedSettings(long Revision, List<LoadedSetting> Items, string? EmptyPrefix)
{
    /// <summary>Whether no setting has been written or removed between two reads.</summary>
    public bool HasSameKeys(LoadedSettings other) =>
        EmptyPrefix == other.EmptyPrefix
        && Items.Count == other.Items.Count
        && Items.Zip(other.Items).All(pair => pair.First.Key == pair.Second.Key
            && pair.First.ModRevision == pair.Second.ModRevision
            && pair.First.Value.SequenceEqual(pair.Second.Value));
}
