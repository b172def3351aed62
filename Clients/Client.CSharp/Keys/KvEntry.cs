using Kv.Client.Core.Messages;
using Kv.Client.Core.Secrets;
using Kv.Client.Core.Text;

namespace Kv.Client;

/// <summary>A key with its value.</summary>
public sealed class KvEntry
{
    private readonly KeyValue _row;

    internal KvEntry(KeyValue row) => _row = row;

    /// <summary>The whole key, decoded as UTF-8. Any other byte is the character U+DC00 plus its value, which all calls accept.</summary>
    public string Key => field ??= KvText.Decode(_row.Key);

    /// <summary>The value of a key that is not a secret.</summary>
    /// <exception cref="InvalidOperationException">The key is a secret.</exception>
    public KvValue Value => IsSecret
        ? throw new InvalidOperationException(
            $"The key '{KeyText.Printable(Key)}' is a secret. Check IsSecret, and use GetSecretAsync.")
        : new(_row.Value);

    /// <summary>Whether the key is a secret, whose value only <see cref="IKvClient.GetSecretAsync"/>
    /// returns.</summary>
    public bool IsSecret => SecretValues.IsReference(_row.Value);

    /// <summary>The revision at which the key was created.</summary>
    public long CreateRevision => _row.CreateRevision;

    /// <summary>The revision of the key's last change.</summary>
    public long ModRevision => _row.ModRevision;

    /// <summary>The number of writes since the key was created, starting at 1.</summary>
    public long Version => _row.Version;

    /// <summary>The lease with which the key ends; 0 for none.</summary>
    public long LeaseId => _row.Lease;

    internal KeyValue Row => _row;

    internal static KvEntry? First(RangeResponse response) => response.Kvs is [var row, ..] ? new(row) : null;
}
