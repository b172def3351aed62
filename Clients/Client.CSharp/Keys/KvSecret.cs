using Kv.Client.Core.Messages;
using Kv.Client.Core.Secrets;
using Kv.Client.Core.Text;

namespace Kv.Client;

/// <summary>The current version of a secret, with its decrypted value.</summary>
public sealed class KvSecret
{
    private readonly StoredSecret _secret;

    internal KvSecret(StoredSecret secret) => _secret = secret;

    /// <inheritdoc cref="KvEntry.Key"/>
    public string Key => field ??= KvText.Decode(_secret.Key);

    /// <summary>The text or the bytes.</summary>
    public KvValue Value => new(_secret.Value);

    /// <summary>Whether the secret was written as text, and not as bytes.</summary>
    public bool IsText => SecretValues.IsText(_secret.Type);

    /// <summary>The revision of the key's last change.</summary>
    public long ModRevision => _secret.ModRevision;
}
