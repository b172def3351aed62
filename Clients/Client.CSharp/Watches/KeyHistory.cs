using System.Runtime.CompilerServices;
using Google.Protobuf;
using Kv.Client.Transport;
using Kv.Node.Net;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>Reads the stored changes of one key with a watch, which needs no permission for other keys. A
/// watch has no end, so the history ends at the key's last write or, for a deleted key, at a progress
/// notification.</summary>
internal sealed class KeyHistory(Connection connection, ByteString key)
{
    private static readonly TimeSpan ProgressPause = TimeSpan.FromMilliseconds(50);

    public async IAsyncEnumerable<KvChange> ReadAsync([EnumeratorCancellation] CancellationToken stop)
    {
        var now = await GetAsync(0, stop).ConfigureAwait(false);
        var end = now.Kvs is [var row] ? row.ModRevision : now.Header.Revision;
        var (start, hasBegun) = (1L, false);
        while (start <= end)
        {
            var history = new WatchHistory();
            history.NoteHeader(now.Header.ClusterId, now.Header.Revision);
            var watch = new WatchStream(connection, new() { Key = key, StartRevision = start }, history);
            var responses = ReadAsync(watch, needsProgress: now.Kvs.Count == 0, stop);
            await foreach (var response in responses.ConfigureAwait(false))
            {
                if (response.CompactRevision > 0 && !hasBegun)
                {
                    // A compaction keeps the last state of each key that existed at that revision.
                    var compacted = Math.Min(response.CompactRevision, end);
                    var kept = compacted == end ? now : await GetAsync(compacted, stop).ConfigureAwait(false);
                    if (KvEntry.First(kept) is { } entry)
                    {
                        hasBegun = true;
                        yield return new(entry.Key, entry, entry.ModRevision);
                    }

                    start = compacted + 1;
                    break;
                }

                foreach (var batch in watch.BatchesOf(response).TakeWhile(batch => batch.Revision <= end))
                {
                    hasBegun = true;
                    yield return batch.Changes[0];
                }

                if ((response.Events.LastOrDefault()?.Kv.ModRevision ?? response.Header.Revision) >= end)
                {
                    yield break;
                }
            }
        }
    }

    private Task<RangeResponse> GetAsync(long revision, CancellationToken stop) =>
        connection.ReadAsync(Rpc.Range, new RangeRequest { Key = key, Revision = revision }, stop: stop);

    /// <summary>Each response gets the time limit of a call.</summary>
    private async IAsyncEnumerable<WatchResponse> ReadAsync(
        WatchStream watch, bool needsProgress, [EnumeratorCancellation] CancellationToken stop)
    {
        using var limit = new CancellationTokenSource(Timeout.InfiniteTimeSpan, connection.Time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, limit.Token);
        var responses = watch.ReadAsync(end.Token).GetAsyncEnumerator(end.Token);
        await using var closing = responses.ConfigureAwait(false);
        while (await MoveNextAsync().ConfigureAwait(false))
        {
            yield return responses.Current;
        }

        async Task<bool> MoveNextAsync()
        {
            limit.CancelAfter(connection.Settings.CommandTimeout);
            var next = responses.MoveNextAsync().AsTask();
            // etcd ignores a progress request while the watch is still catching up. The pause comes first,
            // or a member that is behind would get requests without end.
            while (needsProgress && !end.IsCancellationRequested
                && await Task.WhenAny(next, Task.Delay(ProgressPause, connection.Time, end.Token))
                    .ConfigureAwait(false) != next)
            {
                _ = watch.RequestProgressAsync().Observed();
            }

            try
            {
                var hasNext = await next.ConfigureAwait(false);
                limit.CancelAfter(Timeout.InfiniteTimeSpan);
                return hasNext;
            }
            catch (OperationCanceledException problem)
            {
                connection.ThrowIfStopped(stop);
                throw new KvUnavailableException("the history of the key did not arrive in time", problem);
            }
        }
    }
}
