using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Collects the keys that Sync-KvKey gets from the pipeline.</summary>
internal sealed class PipedKeys
{
    private readonly Dictionary<string, KeyValue> _rows = [];

    /// <summary>The keys in the store's order.</summary>
    public List<KeyValue> Rows => [.. _rows.Values.OrderBy(static row => row.Key, KeyBytes.Order)];

    /// <exception cref="KvValueException">The key expires, has no value or two different ones, or is a secret
    /// of another cluster.</exception>
    public void Add(KvKey key, bool includesLeased, KvConnection destination)
    {
        if (!key.HasValue)
        {
            throw KvValueException.InvalidArgument(
                $"The piped key '{key.KeyText}' has no value. Read the keys without -KeysOnly.");
        }

        if (key.LeaseId != 0 && !includesLeased)
        {
            throw KvValueException.InvalidArgument(
                $"The piped key '{key.KeyText}' expires, but a synced key is permanent. Add -IncludeLeased, "
                + "or leave such keys out with Where-Object LeaseId -EQ 0.");
        }

        if (_rows.TryGetValue(key.Key, out var earlier) && !earlier.Value.SequenceEqual(key.RawValue))
        {
            throw KvValueException.InvalidArgument($"The key '{key.KeyText}' was piped with two values.");
        }

        var value = key.Secret?.ReferenceFor(destination) ?? key.RawValue;
        _rows[key.Key] = new() { Key = key.RawKey, Value = value };
    }
}
