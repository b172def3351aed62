using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Watches;

/// <summary>Reads the stored changes of one key from etcd, with a watch. A watch has no end, so the history
/// ends at the key's last write or, for a deleted key, at a progress notification.</summary>
internal sealed class KeyHistory(ClusterClient client, byte[] key, Call call) : IDisposable
{
    private static readonly TimeSpan ProgressPause = TimeSpan.FromMilliseconds(50);

    private RangeResponse? _now;
    private WatchCreateRequest _request = new() { Key = key, StartRevision = 1 };
    private WatchStream? _watch;
    private long _end;
    private bool _hasBegun;

    /// <summary>Starts again if a compaction removes changes that are still needed.</summary>
    public static Task<List<WatchEvent>> ReadAllAsync(ClusterClient client, byte[] key, Call call) =>
        ClusterClient.RereadAsync(async () =>
        {
            using var history = new KeyHistory(client, key, call);
            List<WatchEvent> all = [];
            while (await history.NextAsync().ConfigureAwait(false) is { } changes)
            {
                all.AddRange(changes);
            }

            return all;
        });

    /// <summary>Returns the next changes, oldest first; null after the last. After a compaction, the first
    /// change is the key's state at the compaction.</summary>
    public async Task<WatchEvent[]?> NextAsync()
    {
        _now ??= await BeginAsync().ConfigureAwait(false);
        if (_request.StartRevision > _end)
        {
            return null;
        }

        _watch ??= Watch(_request, _now.Header);
        var response = await ReceiveAsync(_watch, needsProgress: _now.Kvs.Length == 0).ConfigureAwait(false);
        if (response.CompactRevision > 0 && !_hasBegun)
        {
            Dispose();
            var compacted = Math.Min(response.CompactRevision, _end);
            var kept = compacted == _end ? _now : await GetAsync(compacted).ConfigureAwait(false);
            (_request, _hasBegun) = (_request with { StartRevision = compacted + 1 }, kept.Kvs.Length > 0);
            return [.. kept.Kvs.Select(row => new WatchEvent { Kv = row })];
        }

        var changes = Array.FindAll(
            _watch.ChangesOf(response),
            change => change.Kv.ModRevision <= _end && change.Kv.Key.SequenceEqual(key));
        (_request, _hasBegun) =
            (_request with { StartRevision = _watch.NextRevision }, _hasBegun || changes.Length > 0);
        return changes;
    }

    public void Dispose()
    {
        _watch?.Dispose();
        _watch = null;
    }

    private async Task<RangeResponse> BeginAsync()
    {
        var now = await GetAsync(0).ConfigureAwait(false);
        _end = now.Kvs.Length > 0 ? now.Kvs[0].ModRevision : now.Header.Revision;
        if (now.Kvs.Length > 0 || client.Options.IsMultiplexed)
        {
            return now;
        }

        // The link cannot request progress, so the watch also covers the key that has changed last.
        if (_end <= 1 || await FindLastChangeAsync(now.Header).ConfigureAwait(false) is not { } other)
        {
            _end = 0;
            return now;
        }

        var (first, last) = KeyBytes.Compare(key, other) <= 0 ? (key, other) : (other, key);
        _request = _request with { Key = first, RangeEnd = [.. last, 0] };
        return now;
    }

    /// <summary>Returns null if the whole history is compacted.</summary>
    private async Task<byte[]?> FindLastChangeAsync(ResponseHeader now)
    {
        // A watch may start at the revision of a compaction, but then lacks the deletions of that revision.
        using var watch = Watch(
            new() { Key = KeyBytes.Open, RangeEnd = KeyBytes.Open, StartRevision = _end - 1 }, now);
        while (await ReceiveAsync(watch, needsProgress: false).ConfigureAwait(false)
            is { CompactRevision: 0 } response)
        {
            if (Array.Find(watch.ChangesOf(response), change => change.Kv.ModRevision >= _end) is { } last)
            {
                return last.Kv.Key;
            }
        }

        return null;
    }

    private WatchStream Watch(WatchCreateRequest request, ResponseHeader read) =>
        new(client, request, call, WatchHistory.After(read));

    private async Task<RangeResponse> GetAsync(long revision)
    {
        try
        {
            var read = new RangeRequest { Key = key, Revision = revision };
            return await client.SendAsync(read, call).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem.IsRefusal(RpcCode.OutOfRange))
        {
            // A revision that the cluster has reported is now in the future.
            throw RangePager.Restored(client);
        }
    }

    /// <summary>Each response gets the time limit of a call.</summary>
    private async Task<WatchResponse> ReceiveAsync(WatchStream watch, bool needsProgress)
    {
        var limit = new Deadline(client.Runtime, call.Timeout ?? client.Options.Timeout);
        var next = watch.NextAsync().Observed();
        // etcd ignores a progress request while the watch is still catching up. The pause comes first, or a
        // member that is behind would get requests without end.
        var pause = needsProgress ? ProgressPause : limit.Left;
        while (!await client.Runtime.EndsWithinAsync(next, pause, call.Stop).ConfigureAwait(false))
        {
            if (limit.IsOver)
            {
                const string Message = "the history of the key did not arrive in time";
                var late = new AttemptException(
                    AttemptFault.NoResponse, RpcCode.DeadlineExceeded, client.Members.Current.Address,
                    Message);
                throw client.Fail(
                    new(FailureKind.Unavailable, RpcCode.Unavailable, Message) { Errors = [late] });
            }

            watch.RequestProgress();
        }

        return await next.ConfigureAwait(false);
    }
}
