using Kv.Client.Core.Messages;
using Kv.Client.Core.Secrets;
using Kv.Client.Core.Text;

namespace Kv.Client;

/// <summary>The origin and the readers of the current version of a secret.</summary>
public sealed class KvSecretInfo
{
    private readonly SecretInfo _secret;

    internal KvSecretInfo(SecretInfo secret) => _secret = secret;

    /// <inheritdoc cref="KvEntry.Key"/>
    public string Key => field ??= KvText.Decode(_secret.Key);

    /// <summary>When the version was stored; null if that was not recorded.</summary>
    public DateTimeOffset? Created => SecretReaders.TimeOf(_secret.Created);

    /// <summary>The account or the user who stored the version; null if that was not recorded.</summary>
    public string? CreatedBy => _secret.NameAuthor();

    /// <summary>When the secret should be rotated; null if it has no date.</summary>
    public DateTimeOffset? RotateBy => SecretReaders.TimeOf(_secret.RotateBy);

    /// <summary>The users who have seen the version, and the domain accounts and token subjects behind them.
    /// Only root and auditors get this list.</summary>
    public IReadOnlyList<string> Readers => field ??= _secret.ListReaders();

    /// <summary>False if others than the <see cref="Readers"/> may have seen the version.</summary>
    public bool IsComplete => _secret.Doubt.Length == 0;
}
