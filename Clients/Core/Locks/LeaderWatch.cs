using Kv.Client.Core.Calls;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Watches;

namespace Kv.Client.Core.Locks;

/// <param name="Key">The leader's key; null if nobody leads.</param>
internal sealed record Leader(ResponseHeader Header, KeyValue? Key);

/// <summary>Follows the leader of an election. After a compaction or a restore, it may skip a
/// leadership.</summary>
internal sealed class LeaderWatch(LockQueue queue, Call call, TimeSpan outageLimit) : IDisposable
{
    private readonly Dictionary<string, KeyValue> _queued = [];
    private readonly Queue<Leader> _unread = new();
    private readonly StateWatch _keys = new(
        queue.Client,
        new() { Key = queue.Range.Key, RangeEnd = queue.Range.RangeEnd, ProgressNotify = true },
        ReloadAfter.Compaction)
    {
        OutageLimit = outageLimit,
    };

    private Leader? _last;

    /// <summary>Returns the oldest key if it is a claim. Any other key blocks the election.</summary>
    public static KeyValue? LeaderOf(LockQueue queue, KeyValue? oldest, Call call)
    {
        var state = queue.StateOf(oldest is null ? [] : [oldest]);
        if (state.Blockers.Count > 0)
        {
            (queue.Client.ObserverOf(call) as ILockObserver)?.ElectionBlocked(state);
        }

        return state.Holders.Count > 0 ? oldest : null;
    }

    /// <summary>Returns the current leader at first, and then each new leader or new value.</summary>
    public async Task<Leader> NextAsync()
    {
        while (_unread.Count == 0)
        {
            var update = await _keys.NextAsync(call).ConfigureAwait(false);
            if (update.IsFirstPage)
            {
                _queued.Clear();
            }

            Array.ForEach(update.Page ?? [], Apply);
            if (update.IsLastPage)
            {
                Report(update.Header);
            }

            foreach (var revision in update.Changes.Select(one => one.Kv).GroupBy(row => row.ModRevision))
            {
                revision.ToList().ForEach(Apply);
                Report(update.Header);
            }
        }

        return _unread.Dequeue();
    }

    public void Dispose() => _keys.Dispose();

    /// <summary>After a restore, another write may have the same revision.</summary>
    private static bool IsSame(KeyValue? one, KeyValue? other) => one is null || other is null
        ? one == other
        : one.ModRevision == other.ModRevision && one.Key.SequenceEqual(other.Key)
            && one.Value.SequenceEqual(other.Value);

    /// <summary>The event of a deletion has no lease.</summary>
    private void Apply(KeyValue row)
    {
        var name = Convert.ToBase64String(row.Key);
        if (LockState.IsQueued(row.Lease))
        {
            _queued[name] = row;
        }
        else
        {
            _queued.Remove(name);
        }
    }

    private void Report(ResponseHeader header)
    {
        var leader =
            LeaderOf(queue, _queued.Values.OrderBy(row => row.CreateRevision).FirstOrDefault(), call);
        if (_last is null || !IsSame(_last.Key, leader))
        {
            _unread.Enqueue(_last = new(header, leader));
        }
    }
}
