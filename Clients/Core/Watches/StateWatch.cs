using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Watches;

/// <summary>The failures after which a <see cref="StateWatch"/> reads its keys again. Each value includes
/// the earlier ones.</summary>
internal enum ReloadAfter
{
    Restore,

    /// <summary>For a reader that needs only the current keys, and not every change.</summary>
    Compaction,
    AnyFailure,
}

/// <summary>A page of a read, or the changes of whole revisions.</summary>
/// <param name="Header">For a page, its revision is that of the keys.</param>
internal sealed record StateUpdate(ResponseHeader Header, KeyValue[]? Page, WatchEvent[] Changes)
{
    /// <summary>Whether the page starts a read. An earlier read that has not ended is void.</summary>
    public bool IsFirstPage { get; init; }

    public bool IsLastPage { get; init; }
}

/// <summary>Reads keys and then watches them. If the history is lost, it reads the keys again and
/// continues.</summary>
/// <param name="request">The keys. Its start revision is that of the first read; 0 for the newest.</param>
internal sealed class StateWatch(ClusterClient client, WatchCreateRequest request, ReloadAfter reloads)
    : IDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private readonly WatchHistory _history = new();
    private RangePager _pager = PagerOf(client, request, request.StartRevision);
    private WatchStream? _watch;
    private (long Keys, KeyValue? Newest, TimeSpan Sent) _read;
    private long _confirmedAt;

    /// <inheritdoc cref="WatchStream.OutageLimit"/>
    public TimeSpan OutageLimit { get; init; } = Durations.Forever;

    /// <summary>The time since the reader was last known to have all changes.</summary>
    public TimeSpan Age => client.Runtime.Now - new TimeSpan(Volatile.Read(ref _confirmedAt));

    /// <summary>The errors of the first read are final.</summary>
    /// <param name="call">After the first read, pass the same value each time.</param>
    public async Task<StateUpdate> NextAsync(Call call)
    {
        var outage = new Deadline(client.Runtime, OutageLimit);
        while (true)
        {
            var isLoading = !_pager.IsDone;
            try
            {
                return await (isLoading ? LoadAsync(call) : WatchAsync(call)).ConfigureAwait(false);
            }
            catch (Exception problem) when (problem.AsFailure() is { } failure && Reloads(failure, isLoading)
                && !(isLoading && outage.IsOver))
            {
                client.ObserverOf(call).KeysReloading(failure);
                outage = isLoading ? outage : new(client.Runtime, OutageLimit);
                Dispose();
                _pager = PagerOf(client, request, 0);
                var pause = isLoading || !failure.IsHistoryLost ? RetryPause : TimeSpan.Zero;
                await client.Runtime.SleepAsync(pause, call.Stop).ConfigureAwait(false);
            }
        }
    }

    public void Dispose()
    {
        _watch?.Dispose();
        _watch = null;
    }

    private static RangePager PagerOf(ClusterClient client, WatchCreateRequest keys, long revision) =>
        new(client, new() { Key = keys.Key, RangeEnd = keys.RangeEnd, Revision = revision });

    private bool Reloads(Failure failure, bool isLoading) =>
        _history.ClusterId is not null && failure.Kind switch
        {
            FailureKind.Closed => false,
            _ when reloads == ReloadAfter.AnyFailure => true,
            FailureKind.Restored => true,
            FailureKind.Compacted => isLoading || reloads == ReloadAfter.Compaction,
            // Another restore may follow at once.
            FailureKind.Unavailable => isLoading,
            _ => false,
        };

    private async Task<StateUpdate> LoadAsync(Call call)
    {
        var isFirst = _pager.Header is null;
        _read = isFirst ? (0, null, client.Runtime.Now) : _read;
        var page = (await _pager.NextAsync(call).ConfigureAwait(false))!;
        var header = _pager.Header!;
        if (_history.IsReplaced(header.ClusterId))
        {
            throw await HistoryCheck.LeaveAsync(client, client.Members.Current, header.ClusterId, call.Stop)
                .ConfigureAwait(false);
        }

        foreach (var row in page)
        {
            _read.Keys++;
            _read.Newest = _read.Newest?.ModRevision >= row.ModRevision ? _read.Newest : row;
        }

        if (_pager.IsDone)
        {
            _history.Begin(header.ClusterId, header.Revision, _read.Keys, _read.Newest);
            Confirm(_read.Sent);
        }

        return new(header with { Revision = _pager.Revision }, page, [])
        {
            IsFirstPage = isFirst,
            IsLastPage = _pager.IsDone,
        };
    }

    private async Task<StateUpdate> WatchAsync(Call call)
    {
        _watch ??= new(client, request with { StartRevision = _pager.Revision + 1 }, call, _history)
        {
            OnCurrent = Confirm,
            OutageLimit = OutageLimit,
        };
        var response = await _watch.NextAsync().ConfigureAwait(false);
        return new(response.Header, null, _watch.ChangesOf(response));
    }

    private void Confirm(TimeSpan time) => Volatile.Write(ref _confirmedAt, time.Ticks);
}
