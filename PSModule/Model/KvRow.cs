using System;
using System.Globalization;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Model;

/// <summary>Common properties of keys and changes. Both can be piped to cmdlets that accept keys, which then use the exact
/// bytes.</summary>
public abstract class KvRow : KvClusterItem
{
    private const int ShownLength = 256;

    private readonly KeyValue _row;

    private protected KvRow(KeyValue row, ValueForm form)
    {
        _row = row;
        Key = KvText.Decode(row.Key);
        HasValue = form != ValueForm.None;
        Secret = HasValue && SecretValues.IsReference(row.Value) ? new(this) : null;
        Value = Secret is null ? KvValue.Read(row.Value, form, Key) : Secret.Cover(this, nameof(Value));
    }

    /// <summary>The key as text. Bytes that are not valid UTF-8 become lone surrogates, so the text still identifies the key
    /// exactly.</summary>
    public string Key { get; }

    /// <summary>The value: a string, or the type selected by -AsByteStream or -AsJson; null if values were
    /// not read. For a secret, a <see cref="KvSecretValue"/>.</summary>
    public object? Value { get; }

    /// <summary>True if the key is a secret; null if its value was not read, which alone shows
    /// that.</summary>
    public virtual bool? IsSecret => HasValue ? Secret is not null : null;

    /// <summary>The revision at which the key was created; 0 for a deletion.</summary>
    public long CreateRevision => _row.CreateRevision;

    /// <summary>The revision of the key's last change.</summary>
    public long ModRevision => _row.ModRevision;

    /// <summary>The number of writes since the key was created; 0 for a deletion.</summary>
    public long Version => _row.Version;

    /// <summary>The lease that the key is attached to; 0 for none.</summary>
    public long LeaseId => _row.Lease;

    /// <summary>The lease's id in hexadecimal, as etcdctl shows it; empty for none.</summary>
    public string HexLeaseId => LeaseId == 0 ? string.Empty : LeaseId.ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>The size of the value in bytes; 0 for a secret.</summary>
    public int ValueSize => Secret is null ? _row.Value.Length : 0;

    /// <summary>The key on one line without control characters, for tables.</summary>
    public string KeyText => Printable.Line(Key);

    /// <summary>The shortened value on one line without control characters, for tables. For binary values, the number of
    /// bytes.</summary>
    public string ValueText => Value switch
    {
        _ when !HasValue => string.Empty,
        _ when Mask is not null => Mask,
        byte[] bytes => FormattableString.Invariant($"byte[{bytes.Length}]"),
        _ => Excerpt(0, Printable.Line),
    };

    /// <summary>True if a difference hides this plain value.</summary>
    internal bool IsMasked { get; init; }

    /// <summary>The text that is shown instead of the value; null to show the value.</summary>
    internal string? Mask => this switch
    {
        { Secret: not null } => KvSecretValue.Placeholder,
        { IsMasked: true } => SecretNames.Mask,
        _ => null,
    };

    /// <summary>What scripts get as the value of a secret; null for any other key.</summary>
    internal KvSecretValue? Secret { get; }

    internal byte[] RawKey => _row.Key;

    /// <summary>A path that means this key from any location. PowerShell reads it as PSPath.</summary>
    internal string KeyPath => (ItemPath.OfKey(Origin, _row.Key) with { MayBeOwn = MayBeOwn }).Qualified;

    internal bool IsClaim => LockQueue.IsClaim(_row);

    /// <summary>True for one of Kv's own keys that a read of many keys has returned. A command that writes
    /// leaves it out, as if it had selected the keys itself.</summary>
    internal bool IsLeftOut => !IsNamed && OwnKeys.Contains(_row);

    /// <summary>True if the key is left out, or if only its stored value can show that. The value that
    /// -KeysOnly omits can be the only sign of a claim.</summary>
    internal bool MayBeOwn => IsLeftOut || (!IsNamed && !HasValue && LeaseId != 0);

    /// <summary>True if the key was read by its exact name.</summary>
    internal bool IsNamed { get; init; }

    internal byte[] RawValue => _row.Value;

    internal bool HasValue { get; }

    /// <summary>The value from this character on, formatted for tables.</summary>
    internal string Excerpt(int start, Func<string, string> format)
    {
        var text = KvText.Decode(_row.Value);
        var end = Math.Min(text.Length, start + ShownLength);
        var shown = format(text.Substring(start, end - start));
        return (start > 0 ? "..." : "") + shown + (end < text.Length ? "..." : "");
    }

    /// <summary>The exact bytes of the key.</summary>
    public byte[] GetKeyBytes() => (byte[])_row.Key.Clone();

    /// <summary>The exact bytes of the value.</summary>
    /// <exception cref="KvValueException">The key is a secret.</exception>
    public byte[] GetValueBytes() => Secret is null ? (byte[])_row.Value.Clone() : throw Secret.Refusal();

    /// <summary>The key, or for an item of a drive its path.</summary>
    public override string ToString() => Text?.Invoke() ?? AsName(Key);
}
