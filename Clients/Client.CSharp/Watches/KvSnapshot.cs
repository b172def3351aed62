using System.Collections.Immutable;
using Kv.Client.Core.Messages;

namespace Kv.Client;

/// <summary>The keys with a prefix at one revision. It is immutable.</summary>
public sealed class KvSnapshot
{
    private readonly ImmutableSortedDictionary<string, KvEntry> _entries;

    internal KvSnapshot(long revision, ImmutableSortedDictionary<string, KvEntry> entries) =>
        (Revision, _entries) = (revision, entries);

    /// <summary>The revision. A watch from the next one misses no change.</summary>
    public long Revision { get; }

    /// <summary>The entries by their whole keys, in ordinal order.</summary>
    public IReadOnlyDictionary<string, KvEntry> Entries => _entries;

    internal static KvSnapshot Of(long revision, IEnumerable<KeyValue> rows) => new(
        revision,
        rows.Select(row => new KvEntry(row))
            .ToImmutableSortedDictionary(entry => entry.Key, entry => entry, StringComparer.Ordinal));

    internal KvSnapshot After(long revision, IEnumerable<KvChange> changes) => new(
        revision,
        changes.Aggregate(
            _entries,
            (entries, change) =>
                change.Entry is { } entry ? entries.SetItem(change.Key, entry) : entries.Remove(change.Key)));
}
