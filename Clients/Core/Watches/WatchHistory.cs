using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Watches;

/// <summary>Records what a watch has seen, and decides for all clients whether a cluster still has that
/// history. After a restore, a watch that simply resumed would keep undone changes and skip new
/// ones.</summary>
internal sealed class WatchHistory
{
    /// <summary>Half of the billion revisions that a restore usually skips. No cluster writes as many
    /// between two responses to a watch.</summary>
    private const long SkippedMin = 500_000_000;

    /// <summary>A filter makes the server visit each key of a range, and all watches may resume at
    /// once.</summary>
    private const long ScannedKeysMax = 10_000;

    private readonly HashSet<ulong> _replaced = [];
    private ulong? _listedFor;
    private long _newest;
    private long? _keys;
    private KeyValue? _latest;
    private long? _unchangedAfter;
    private long _putRevision;

    /// <summary>The watched cluster; null before the first response.</summary>
    public ulong? ClusterId { get; private set; }

    /// <summary>The number of keys after the last event; null unless the watch began with a read.</summary>
    public long? KeyCount => _keys;

    /// <summary>Whether the watch follows restores, and has not yet asked which clusters its own
    /// replaces.</summary>
    public bool NeedsReplacedClusters => _keys is not null && _listedFor != ClusterId;

    /// <summary>Returns the history of a watch that continues a read.</summary>
    public static WatchHistory After(ResponseHeader read) =>
        new() { ClusterId = read.ClusterId, _newest = read.Revision };

    /// <summary>Starts again after a read of the watched keys, in whichever cluster.</summary>
    /// <param name="clusterId">The cluster in the header of the read.</param>
    /// <param name="revision">The revision in the header of the read.</param>
    /// <param name="keys">The number of keys.</param>
    /// <param name="newest">The key that was written last.</param>
    public void Begin(ulong clusterId, long revision, long keys, KeyValue? newest)
    {
        (ClusterId, _newest, _keys) = (clusterId, revision, keys);
        (_latest, _unchangedAfter, _putRevision) = (newest, newest?.ModRevision ?? 0, 0);
    }

    /// <summary>Records the header of a response. The first header determines the cluster.</summary>
    public void NoteHeader(ulong clusterId, long revision)
    {
        ClusterId ??= clusterId;
        if (clusterId == ClusterId)
        {
            _newest = Math.Max(_newest, revision);
        }
    }

    /// <summary>Records the first revision whose changes the watch receives.</summary>
    public void NoteStart(long revision) => _unchangedAfter ??= revision - 1;

    public void NoteChange(KeyValue change)
    {
        var isDeleted = change.Version == 0;
        (_latest, _unchangedAfter) = (change, change.ModRevision);
        _putRevision = isDeleted ? _putRevision : change.ModRevision;
        _keys += change.Version switch { 0 => -1, 1 => 1, _ => 0 };
    }

    /// <summary>Records the list in a member's status. It is empty for etcd.</summary>
    public void NoteReplacedClusters(IEnumerable<ulong> clusterIds)
    {
        _replaced.UnionWith(clusterIds);
        _listedFor = ClusterId;
    }

    /// <summary>Returns whether a cluster has a successor, so that the watch must not return to
    /// it.</summary>
    public bool IsReplaced(ulong clusterId) => _replaced.Contains(clusterId);

    /// <summary>Returns whether a header fits the history. Only the header of a linearizable read proves a
    /// restore, because any other may come from a member that is behind.</summary>
    public bool Fits(ulong clusterId, long revision) =>
        ClusterId is null
        || (clusterId == ClusterId && revision >= _newest && revision - _newest < SkippedMin);

    /// <summary>Returns whether the keys were as the watch saw them. This reveals most restores that kept
    /// the cluster's id, even after new writes have passed the old revision.</summary>
    /// <param name="past">Reads the keys. If a revision is compacted, its exception means "unknown".</param>
    /// <param name="next">The revision at which the watch resumes.</param>
    public async Task<bool> MatchesAsync(IPastKeys past, long next)
    {
        var seen = next - 1;
        if (seen < 1 || seen > _newest)
        {
            return true;
        }

        var keys = await past.CountAsync(seen).ConfigureAwait(false);
        if (keys != (_keys ?? keys))
        {
            return false;
        }

        if (_unchangedAfter is { } after && after < seen && keys is > 0 and <= ScannedKeysMax
            && await past.HasPutAfterAsync(after, seen).ConfigureAwait(false))
        {
            return false;
        }

        if (_latest is not { } latest)
        {
            return true;
        }

        var found = await past.GetAsync(latest.Key, seen).ConfigureAwait(false);
        if (latest.Version != 0)
        {
            return found is { } key
                && key.ModRevision == latest.ModRevision
                && key.Value.SequenceEqual(latest.Value);
        }

        // A deleted key existed in the revision before, unless the same transaction created it.
        return found is null
            && (_putRevision == latest.ModRevision
                || await past.GetAsync(latest.Key, latest.ModRevision - 1).ConfigureAwait(false) is not null);
    }
}

/// <summary>Reads the watched keys as they were at a revision.</summary>
internal interface IPastKeys
{
    Task<long> CountAsync(long revision);

    /// <summary>Returns whether any key at the revision has a mod revision above <c>after</c>.</summary>
    Task<bool> HasPutAfterAsync(long after, long revision);

    /// <summary>Returns null if the key did not exist.</summary>
    Task<KeyValue?> GetAsync(byte[] key, long revision);
}
