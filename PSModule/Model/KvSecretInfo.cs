namespace Kv.PowerShell.Model;

/// <summary>The origin and the readers of the current version of a secret.</summary>
public sealed class KvSecretInfo : KvClusterItem
{
    private readonly SecretInfo _secret;

    internal KvSecretInfo(SecretInfo secret) => _secret = secret;

    /// <summary>The key.</summary>
    public string Key => KvText.Decode(_secret.Key);

    /// <summary>When the version was stored; null if that was not recorded.</summary>
    public DateTime? Created => SecretReaders.TimeOf(_secret.Created)?.LocalDateTime;

    /// <summary>The account or the user who stored the version; null if that was not recorded.</summary>
    public string? CreatedBy => _secret.NameAuthor();

    /// <summary>When the secret should be rotated; null if it has no date.</summary>
    public DateTime? RotateBy => SecretReaders.TimeOf(_secret.RotateBy)?.LocalDateTime;

    /// <summary>The users who have seen the version, and the domain accounts and token subjects behind them.
    /// Only root and auditors get this list.</summary>
    public string[] Readers => field ??= _secret.ListReaders();

    /// <summary>False if others than the readers may have seen the version.</summary>
    public bool IsComplete => _secret.Doubt.Length == 0;

    /// <summary>The key.</summary>
    public override string ToString() => AsName(Key);
}
