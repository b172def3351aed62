using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Members;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Watches;

/// <summary>Makes the reads with which a watch detects a restore or a stuck stream.</summary>
internal sealed class HistoryCheck(
    ClusterClient client, WatchCreateRequest request, WatchHistory history, Call call) : IPastKeys
{
    private static readonly TimeSpan OtherClusterPause = TimeSpan.FromSeconds(1);

    private (long Revision, long? Keys) _counted;

    /// <summary>Makes the client leave a member of a replaced cluster, and returns the error for the
    /// caller.</summary>
    public static async Task<Exception> LeaveAsync(
        ClusterClient client, Member member, ulong clusterId, CancellationToken stop)
    {
        var error = member.Unusable($"{member.Address} belongs to the old or foreign cluster {clusterId:x}");
        client.Members.Avoid(member, error);
        await member.Link.DisconnectAsync().ConfigureAwait(false);
        await client.Runtime.SleepAsync(OtherClusterPause, stop).ConfigureAwait(false);
        return client.Fail(new(FailureKind.Unavailable, error.Code, error.Message) { Errors = [error] });
    }

    /// <summary>Checks that a new stream continues the history.</summary>
    /// <param name="next">The revision at which the watch resumes; null for its first stream.</param>
    public async Task VerifyAsync(Member member, WatchResponse first, long? next)
    {
        var stated = first.Header.ClusterId;
        if (history.IsReplaced(stated))
        {
            throw await LeaveAsync(client, member, stated, call.Stop).ConfigureAwait(false);
        }

        if (first.Canceled)
        {
            return;
        }

        if (stated == 0)
        {
            // etcd's grpc-proxy makes up the first response of a watch that it shares between clients.
            first.Header = await ReadHeaderAsync().ConfigureAwait(false);
        }
        else if (!history.Fits(stated, first.Header.Revision)
            && (await ReadHeaderAsync().ConfigureAwait(false)).ClusterId != stated)
        {
            // Otherwise the linearizable read has shown that the member is only behind.
            throw await LeaveAsync(client, member, stated, call.Stop).ConfigureAwait(false);
        }

        if (next is { } revision && !await MatchesAsync(revision).ConfigureAwait(false))
        {
            throw Restored(first.Header);
        }

        if (history.NeedsReplacedClusters)
        {
            history.NoteReplacedClusters(await ListReplacedAsync().ConfigureAwait(false));
        }
    }

    /// <summary>Returns the header of a linearizable read, unless that shows a restore.</summary>
    public async Task<ResponseHeader> ReadHeaderAsync()
    {
        // Whoever may watch a range may read its first key.
        var read = Watched(0) with { RangeEnd = null, CountOnly = true };
        var header = (await client.SendAsync(read, call).ConfigureAwait(false)).Header;
        if (history.IsReplaced(header.ClusterId))
        {
            throw await LeaveAsync(client, client.Members.Current, header.ClusterId, call.Stop)
                .ConfigureAwait(false);
        }

        if (!history.Fits(header.ClusterId, header.Revision))
        {
            throw Restored(header);
        }

        history.NoteHeader(header.ClusterId, header.Revision);
        return header;
    }

    /// <summary>Returns whether the keys have changed at this revision or later.</summary>
    public async Task<bool> HasChangesAsync(long next)
    {
        if (_counted.Revision != next - 1)
        {
            try
            {
                _counted = (next - 1, await CountAsync(next - 1).ConfigureAwait(false));
            }
            catch (Exception problem) when (problem.Is(FailureKind.Compacted))
            {
                _counted = (next - 1, history.KeyCount);
            }
        }

        // The count ignores the filter, so it reveals deletions. Without an earlier count, a link that cannot
        // request progress keeps its stream, because a new one would fail at the compaction.
        var newer = Watched(0) with { MinModRevision = next, KeysOnly = true, Limit = 1 };
        var now = await client.SendAsync(newer, call).ConfigureAwait(false);
        return now.Kvs.Length > 0
            || (_counted.Keys is { } keys ? now.Count != keys : client.Options.IsMultiplexed);
    }

    public async Task<long> CountAsync(long revision) =>
        (await client.SendAsync(Watched(revision) with { CountOnly = true }, call).ConfigureAwait(false))
            .Count;

    public async Task<bool> HasPutAfterAsync(long after, long revision)
    {
        var read = Watched(revision) with { MinModRevision = after + 1, KeysOnly = true, Limit = 1 };
        return (await client.SendAsync(read, call).ConfigureAwait(false)).Kvs.Length > 0;
    }

    public async Task<KeyValue?> GetAsync(byte[] key, long revision)
    {
        var read = new RangeRequest { Key = key, Revision = revision };
        return (await client.SendAsync(read, call).ConfigureAwait(false)).Kvs.FirstOrDefault();
    }

    private RangeRequest Watched(long revision) =>
        new() { Key = KeyBytes.PrefixStart(request.Key), RangeEnd = request.RangeEnd, Revision = revision };

    private Exception Restored(ResponseHeader now)
    {
        client.ObserverOf(call).WatchedClusterRestored(history.ClusterId ?? 0, now.ClusterId);
        return client.Fail(
            FailureKind.Restored,
            RpcCode.OutOfRange,
            "the cluster was restored or replaced, so the watch cannot continue: "
            + "read the keys again, and start a new watch");
    }

    private async Task<bool> MatchesAsync(long next)
    {
        try
        {
            return await history.MatchesAsync(this, next).ConfigureAwait(false);
        }
        catch (Exception problem)
            when (problem.AsFailure()
                is { Kind: FailureKind.Refused or FailureKind.Compacted } or { IsSlow: true })
        {
            // The revision is compacted, or the value is too large. The watch itself may still work.
            return true;
        }
    }

    private async Task<ulong[]> ListReplacedAsync()
    {
        try
        {
            return (await client.SendAsync(new StatusRequest(), call).ConfigureAwait(false)).ReplacedClusters;
        }
        catch (Exception problem) when (problem.Is(FailureKind.Refused))
        {
            // Some releases of etcd reserve the status for root.
            return [];
        }
    }
}
