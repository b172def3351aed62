using Google.Protobuf;
using Grpc.Core;
using Kv.Client.Transport;
using Kv.Node.Net;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>Makes the reads with which a <see cref="WatchHistory"/> detects a restore.</summary>
internal sealed class HistoryCheck(
    Connection connection, WatchCreateRequest request, WatchHistory history, CancellationToken stop)
    : IPastKeys
{
    private static readonly TimeSpan OtherClusterPause = TimeSpan.FromSeconds(1);

    public static WatchedKey KeyOf(KeyValue row) => new(row.Key, row.Value, row.ModRevision, row.Version);

    /// <summary>Reads a range, but not from a cluster that has been replaced.</summary>
    public static Task<RangeResponse> ReadAsync(
        Connection connection, RangeRequest read, WatchHistory history, CancellationToken stop)
    {
        return connection.RunAsync(read, AttemptAsync, new(IsRepeatable: true) { Request = read }, stop);

        async Task<RangeResponse> AttemptAsync(RangeRequest range, MemberChannel member, CallOptions options)
        {
            var response = await member.CallAsync(Rpc.Range, range, options).ConfigureAwait(false);
            return history.IsReplaced(response.Header.ClusterId)
                ? throw new RpcException(new Status(StatusCode.Unavailable, Replaced(response.Header)))
                : response;
        }
    }

    /// <summary>Checks that a new stream continues the history.</summary>
    /// <exception cref="KvHistoryLostException">The cluster was restored or replaced.</exception>
    /// <exception cref="KvUnavailableException">The watch needs another stream.</exception>
    public async Task VerifyAsync(WatchCall call, bool isResumed)
    {
        var first = call.Current;
        if (first.Header is { } stated && history.IsReplaced(stated.ClusterId))
        {
            await LeaveAsync(call, Replaced(stated)).ConfigureAwait(false);
        }

        if (first.Canceled)
        {
            return;
        }

        if (first.Header.ClusterId == 0)
        {
            // etcd's grpc-proxy makes up the first response of a watch that it shares between clients.
            first.Header = await ReadHeaderAsync().ConfigureAwait(false);
        }
        else if (!history.Fits(first.Header.ClusterId, first.Header.Revision))
        {
            // The member may only be behind, which a linearizable read shows.
            var current = await ReadHeaderAsync().ConfigureAwait(false);
            if (current.ClusterId != first.Header.ClusterId)
            {
                var reason = $"the member belongs to another cluster, {first.Header.ClusterId:x}";
                await LeaveAsync(call, reason).ConfigureAwait(false);
            }
        }

        if (isResumed && !await MatchesAsync().ConfigureAwait(false))
        {
            throw Lost(first.Header);
        }

        if (history.NeedsReplacedClusters)
        {
            history.NoteReplacedClusters(await ListReplacedAsync().ConfigureAwait(false));
        }
    }

    /// <summary>Returns the header of a linearizable read.</summary>
    /// <exception cref="KvHistoryLostException">The cluster was restored or replaced.</exception>
    public async Task<ResponseHeader> ReadHeaderAsync()
    {
        // Whoever may watch a range may read its first key.
        var read = new RangeRequest { Key = Ranges.PrefixStart(request.Key), CountOnly = true };
        var header = (await RangeAsync(read).ConfigureAwait(false)).Header;
        if (history.IsReplaced(header.ClusterId))
        {
            throw new KvUnavailableException(Replaced(header));
        }

        if (!history.Fits(header.ClusterId, header.Revision))
        {
            throw Lost(header);
        }

        history.NoteHeader(header.ClusterId, header.Revision);
        return header;
    }

    public async Task<long> CountAsync(long revision)
    {
        var read = Watched(revision);
        read.CountOnly = true;
        return (await RangeAsync(read).ConfigureAwait(false)).Count;
    }

    public async Task<bool> HasPutAfterAsync(long after, long revision)
    {
        var read = Watched(revision);
        (read.MinModRevision, read.KeysOnly, read.Limit) = (after + 1, true, 1);
        return (await RangeAsync(read).ConfigureAwait(false)).Kvs.Count > 0;
    }

    public async Task<WatchedKey?> GetAsync(IEnumerable<byte> key, long revision)
    {
        var read = new RangeRequest { Key = ByteString.CopyFrom([.. key]), Revision = revision };
        return (await RangeAsync(read).ConfigureAwait(false)).Kvs is [var row] ? KeyOf(row) : null;
    }

    private static string Replaced(ResponseHeader header) =>
        $"the member belongs to cluster {header.ClusterId:x}, which a restore or repair has replaced";

    private RangeRequest Watched(long revision) =>
        new() { Key = Ranges.PrefixStart(request.Key), RangeEnd = request.RangeEnd, Revision = revision };

    private Task<RangeResponse> RangeAsync(RangeRequest read) =>
        connection.ReadAsync(Rpc.Range, read, stop: stop);

    private KvHistoryLostException Lost(ResponseHeader now)
    {
        connection.Settings.Logger?.WatchedClusterRestored(history.ClusterId ?? 0, now.ClusterId);
        return new(KvHistoryLostException.Restored);
    }

    private async Task LeaveAsync(WatchCall call, string reason)
    {
        connection.Avoid(call.Member, reason);
        await Task.Delay(OtherClusterPause, connection.Time, stop).ConfigureAwait(false);
        throw new KvUnavailableException(reason);
    }

    private async Task<bool> MatchesAsync()
    {
        try
        {
            return await history.MatchesAsync(this, request.StartRevision).ConfigureAwait(false);
        }
        catch (KvException problem) when (problem is not KvUnavailableException { IsSlow: false })
        {
            // The revision is compacted, or the value is too large. The watch itself may still work.
            return true;
        }
    }

    private async Task<IEnumerable<ulong>> ListReplacedAsync()
    {
        try
        {
            var status = await connection.ReadAsync(Rpc.Status, new(), stop: stop).ConfigureAwait(false);
            return status.ReplacedClusters;
        }
        catch (KvException problem) when (problem is not KvUnavailableException)
        {
            // Some releases of etcd reserve the status for root.
            return [];
        }
    }
}
