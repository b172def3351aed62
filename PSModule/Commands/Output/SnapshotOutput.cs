using Kv.PowerShell.Client;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Turns each read of a <see cref="StateWatch"/> into its keys, followed by a deletion for each key
/// that is gone. So a reader that applies all items ends with exactly the keys of the cluster.</summary>
internal sealed class SnapshotOutput(KeyRange range)
{
    /// <summary>The keys that the reader has received.</summary>
    private readonly SortedSet<byte[]> _known = new(KeyBytes.Order);
    private SortedSet<byte[]> _missing = new(KeyBytes.Order);

    /// <summary>Returns a <see cref="KeyValue"/> for each key of a page, and a <see cref="WatchEvent"/> for
    /// each change.</summary>
    public IEnumerable<object> ItemsOf(StateUpdate update)
    {
        _missing = update.IsFirstPage ? new(_known, KeyBytes.Order) : _missing;
        foreach (var row in (update.Page ?? []).Where(row => range.Matches(row.Key)))
        {
            _known.Add(row.Key);
            _missing.Remove(row.Key);
            yield return row;
        }

        var changes = update.IsLastPage ? _missing.Select(Deletion) : update.Changes;
        foreach (var change in changes.Where(change => range.Matches(change.Kv.Key)))
        {
            _ = change.Type == EventType.Delete ? _known.Remove(change.Kv.Key) : _known.Add(change.Kv.Key);
            yield return change;
        }

        WatchEvent Deletion(byte[] key) =>
            new() { Type = EventType.Delete, Kv = new() { Key = key, ModRevision = update.Header.Revision } };
    }
}
