using System.Collections.Generic;
using System.Threading.Tasks;
using Kv.Node.Net;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

/// <summary>Makes the reads with which a <see cref="WatchHistory"/> detects a restore.</summary>
internal sealed class HistoryCheck(
    KvClient client, WatchCreateRequest request, WatchHistory history, KvEndpoint endpoint, KvCall call)
    : IPastKeys
{
    public static WatchedKey KeyOf(KeyValue row) => new(row.Key, row.Value, row.ModRevision, row.Version);

    /// <summary>Checks that a new stream continues the history. Returns false if only the stream belongs to
    /// another cluster, so that the watch needs another member.</summary>
    /// <param name="first">The header of the stream's first response.</param>
    /// <param name="next">The revision at which the watch resumes; null for its first stream.</param>
    /// <exception cref="KvRevisionException">The cluster was restored or replaced.</exception>
    public async Task<bool> VerifyAsync(ResponseHeader first, long? next)
    {
        if (history.IsReplaced(first.ClusterId))
        {
            return false;
        }

        if (!history.Fits(first.ClusterId, first.Revision))
        {
            // The member may only be behind, which a linearizable read shows.
            var read = new RangeRequest { Key = request.Key, CountOnly = true };
            var current = (await client.RangeAsync(read, call).ConfigureAwait(false)).Header ?? first;
            if (history.IsReplaced(current.ClusterId))
            {
                return false;
            }

            if (!history.Fits(current.ClusterId, current.Revision))
            {
                throw Restored();
            }

            if (current.ClusterId != first.ClusterId)
            {
                return false;
            }
        }

        if (next is { } revision && request.Filters is null
            && !await MatchesAsync(revision).ConfigureAwait(false))
        {
            throw Restored();
        }

        if (history.NeedsReplacedClusters)
        {
            history.NoteReplacedClusters(await ListReplacedAsync().ConfigureAwait(false));
        }

        return true;
    }

    public async Task<long> CountAsync(long revision)
    {
        var read = Watched(revision);
        read.CountOnly = true;
        return (await client.RangeAsync(read, call).ConfigureAwait(false)).Count;
    }

    public async Task<bool> HasPutAfterAsync(long after, long revision)
    {
        var read = Watched(revision);
        (read.MinModRevision, read.KeysOnly, read.Limit) = (after + 1, true, 1);
        return (await client.RangeAsync(read, call).ConfigureAwait(false)).Kvs.Length > 0;
    }

    public async Task<WatchedKey?> GetAsync(IEnumerable<byte> key, long revision)
    {
        var read = new RangeRequest { Key = [.. key], Revision = revision };
        var rows = (await client.RangeAsync(read, call).ConfigureAwait(false)).Kvs;
        return rows.Length > 0 ? KeyOf(rows[0]) : null;
    }

    private static bool IsRefusal(KvException failure) =>
        failure is not (KvConnectionException or KvTimeoutException);

    private RangeRequest Watched(long revision) =>
        new() { Key = request.Key, RangeEnd = request.RangeEnd, Revision = revision };

    /// <summary>The id is the one that scripts have always caught for a restore, although the revision may
    /// have moved in either direction.</summary>
    private KvRevisionException Restored() => new(
        KvErrorId.RevisionFuture,
        "The cluster was restored or replaced, so the watch cannot continue. "
        + "Read the keys again, and start a new watch.")
    {
        Endpoint = endpoint.Text,
        RecommendedAction = "Use Watch-KvKey -IncludeSnapshot, which loads the restored keys and continues.",
    };

    private async Task<bool> MatchesAsync(long next)
    {
        try
        {
            return await history.MatchesAsync(this, next).ConfigureAwait(false);
        }
        catch (KvException failure) when (IsRefusal(failure) || failure.IsSlow)
        {
            // The revision is compacted, or the value is too large. The watch itself may still work.
            return true;
        }
    }

    private async Task<ulong[]> ListReplacedAsync()
    {
        try
        {
            return (await client.StatusAsync(endpoint, call).ConfigureAwait(false)).ReplacedClusters;
        }
        catch (KvException failure) when (IsRefusal(failure))
        {
            // Some releases of etcd reserve the status for root.
            return [];
        }
    }
}
