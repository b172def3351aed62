using System.Collections.Immutable;
using Google.Protobuf;
using Kv.Client.Transport;
using Kv.Node.Net;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>The keys with a prefix at one revision. It is immutable.</summary>
public sealed class KvSnapshot
{
    private readonly ImmutableSortedDictionary<string, KvEntry> _entries;

    internal KvSnapshot(ResponseHeader header, ImmutableSortedDictionary<string, KvEntry> entries) => (Header, _entries) = (header, entries);

    /// <summary>The revision. A watch from the next one misses no change.</summary>
    public long Revision => Header.Revision;

    /// <summary>The entries by their whole keys, in ordinal order.</summary>
    public IReadOnlyDictionary<string, KvEntry> Entries => _entries;

    internal ResponseHeader Header { get; }

    internal static async Task<KvSnapshot> LoadAsync(
        Connection connection, (ByteString Key, ByteString End) range, long revision, CancellationToken stop)
    {
        ResponseHeader? header = null;
        var entries = ImmutableSortedDictionary.CreateBuilder<string, KvEntry>(StringComparer.Ordinal);
        var pages = Ranges.ReadPagesAsync(connection, range, revision, stop);
        await foreach (var page in pages.ConfigureAwait(false))
        {
            header ??= page.Header;
            foreach (var entry in page.Kvs.Select(row => new KvEntry(row)))
            {
                entries[entry.Key] = entry;
            }
        }

        // A response has the current revision, even if the read is of an older one.
        header!.Revision = revision == 0 ? header.Revision : revision;
        return new(header, entries.ToImmutable());
    }

    /// <summary>Makes a watch's history start with these keys.</summary>
    internal void Begin(WatchHistory history)
    {
        var newest = _entries.Values.MaxBy(entry => entry.ModRevision);
        WatchedKey? sample = newest is null ? null : HistoryCheck.KeyOf(newest.Row);
        history.Begin(Header.ClusterId, Revision, _entries.Count, sample, newest?.ModRevision ?? 0);
    }

    internal KvSnapshot After(KvChangeBatch batch) => new(
        new ResponseHeader { ClusterId = Header.ClusterId, Revision = batch.Revision },
        batch.Changes.Aggregate(_entries, (entries, change) => change.Entry is { } entry ? entries.SetItem(change.Key, entry) : entries.Remove(change.Key)));
}
