using System.Collections;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Collects the keys that Sync-KvKey gets from the pipeline.</summary>
/// <param name="errors">The session's errors, newest first.</param>
internal sealed class PipedKeys(IList errors)
{
    private readonly object? _earlierError = errors.Count > 0 ? errors[0] : null;
    private readonly Dictionary<string, KeyValue> _rows = [];

    /// <summary>The expiring keys, which are left out.</summary>
    public HashSet<string> Skipped { get; } = [];

    /// <exception cref="KvValueException">The key has no value, or two different ones.</exception>
    public void Add(KvKey key, bool includesLeased)
    {
        if (!key.HasValue)
        {
            throw KvValueException.InvalidArgument(
                $"The piped key '{key.KeyText}' has no value. Read the keys without -KeysOnly.");
        }

        if (key.IsClaim || (key.LeaseId != 0 && !includesLeased))
        {
            Skipped.Add(key.Key);
        }
        else if (_rows.TryGetValue(key.Key, out var earlier) && !earlier.Value.SequenceEqual(key.RawValue))
        {
            throw KvValueException.InvalidArgument($"The key '{key.KeyText}' was piped with two values.");
        }
        else
        {
            _rows[key.Key] = new() { Key = key.RawKey, Value = key.RawValue };
        }
    }

    /// <summary>Returns the keys in the store's order.</summary>
    /// <exception cref="KvValueException">A command before this one has failed, so keys may be
    /// missing.</exception>
    public List<KeyValue> Complete()
    {
        var newer = errors.Cast<object>().TakeWhile(error => !ReferenceEquals(error, _earlierError));
        if (newer.OfType<ErrorRecord>().FirstOrDefault(static error => error.Exception is KvException)
            is { } failed)
        {
            throw KvValueException.InvalidArgument(
                $"Nothing was written, because the piped keys may be incomplete: {failed.Exception.Message}");
        }

        return [.. _rows.Values.OrderBy(static row => row.Key, KeyBytes.Order)];
    }
}
