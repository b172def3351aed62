using System.Text;
using Kv.Core.V2;
using Kv.Node.Engine.Pipeline;

namespace Kv.Node.V2;

/// <summary>Notifies the watchers of the v2 tree. The hub processes every batch before the writes in it are acknowledged, so a
/// watch that starts after the response to a write never reports that write.</summary>
internal sealed class V2WatchHub(Applier applier)
{
    /// <summary>Maximum time to wait until the hub has processed a published state. This normally takes much less.</summary>
    private static readonly TimeSpan CatchUpMax = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();

    // Keys are paths as Latin-1 text, with one character per byte, so that parts of a path can be looked up.
    private readonly Dictionary<string, List<V2Watcher>> _watchers = new(StringComparer.Ordinal);
    private volatile V2State _state = applier.State.V2;
    private int _count;

    public int Count => Volatile.Read(ref _count);

    /// <summary>Creates a hub that receives all batches after the current state.</summary>
    public static V2WatchHub Start(Applier applier)
    {
        var hub = new V2WatchHub(applier);
        lock (hub._lock)
        {
            applier.Published += hub.OnPublished;
            hub._state = applier.State.V2;
        }

        return hub;
    }

    /// <param name="path">The canonical path.</param>
    /// <param name="isRecursive">True to include all nodes below the path.</param>
    /// <param name="isStream">True to continue after the first event.</param>
    /// <param name="since">The first index to report; 0 means the next one.</param>
    /// <exception cref="V2Exception">Events since that index are no longer available.</exception>
    public V2Watcher Watch(byte[] path, bool isRecursive, bool isStream, ulong since)
    {
        V2Metrics.WatchRequests.Inc();
        WaitForPublishedState();
        lock (_lock)
        {
            since = since == 0 ? _state.Index + 1 : since;
            var backlog = Backlog(path, isRecursive, isStream, since);
            var watcher = new V2Watcher(
                Encoding.Latin1.GetString(path), isRecursive, isStream, since, _state.Index, backlog);
            if (backlog.Count == 0 || isStream)
            {
                Add(watcher);
            }

            return watcher;
        }
    }

    /// <summary>Stops a watch. Can be called more than once.</summary>
    public void Remove(V2Watcher watcher)
    {
        lock (_lock)
        {
            if (_watchers.TryGetValue(watcher.Key, out var list) && list.Remove(watcher))
            {
                AfterRemoval(watcher.Key, list);
            }
        }
    }

    /// <summary>Waits until the hub has processed the published state, which is visible to clients slightly earlier. A client
    /// that has read it must not receive its changes again.</summary>
    private void WaitForPublishedState()
    {
        var published = applier.State.V2.Index;
        SpinWait.SpinUntil(() => _state.Index >= published, CatchUpMax);
    }

    private List<V2Event> Backlog(byte[] path, bool isRecursive, bool isStream, ulong since)
    {
        List<V2Event> found = [];
        while (true)
        {
            var (error, change) = _state.FindEvent(path, isRecursive, since);
            if (error is not null)
            {
                throw new V2Exception(error);
            }

            if (change is null)
            {
                return found;
            }

            found.Add(change);
            since = change.Index + 1;
            if (!isStream)
            {
                return found;
            }
        }
    }

    private void Add(V2Watcher watcher)
    {
        if (!_watchers.TryGetValue(watcher.Key, out var list))
        {
            _watchers[watcher.Key] = list = [];
        }

        list.Add(watcher);
        _count++;
        V2Metrics.Watchers.Set(_count);
    }

    private void AfterRemoval(string key, List<V2Watcher> list)
    {
        _count--;
        V2Metrics.Watchers.Set(_count);
        if (list.Count == 0)
        {
            _watchers.Remove(key);
        }
    }

    /// <summary>Called after a batch was applied or a snapshot was installed.</summary>
    private void OnPublished(AppliedBatch batch)
    {
        var state = batch.After;
        // Only this thread writes the field.
        if (state.V2.Index == _state.Index)
        {
            return;
        }

        lock (_lock)
        {
            var reported = _state.Index;
            foreach (var outcome in batch.Outcomes)
            {
                foreach (var change in (outcome.Reply as V2Reply)?.Changes ?? [])
                {
                    if (change.Event.Index == reported + 1)
                    {
                        Notify(change.Event, change.Removed);
                        reported++;
                    }
                }
            }

            CatchUp(state.V2, reported);
            _state = state.V2;
        }
    }

    /// <summary>Reports the events in a snapshot. If some are missing, ends all watches, and clients start new ones.</summary>
    private void CatchUp(V2State state, ulong reported)
    {
        var events = state.EventsAfter(reported);
        if ((ulong)events.Length != state.Index - reported)
        {
            EndAll();
            return;
        }

        foreach (var change in events)
        {
            Notify(change, removed: null);
        }
    }

    private void EndAll()
    {
        foreach (var watcher in _watchers.Values.SelectMany(list => list))
        {
            watcher.End();
        }

        _watchers.Clear();
        _count = 0;
        V2Metrics.Watchers.Set(_count);
    }

    private void Notify(V2Event change, V2Node? removed)
    {
        if (change.IsRefresh || _watchers.Count == 0)
        {
            return;
        }

        var path = change.Node.Path.Span;
        var key = Encoding.Latin1.GetString(path);
        var above = _watchers.GetAlternateLookup<ReadOnlySpan<char>>();
        for (var end = 0; end >= 0; end = NextSlash(key, end))
        {
            if (above.TryGetValue(key.AsSpan(0, end), out var list))
            {
                var isHidden = V2Path.IsHidden(path[..end], path);
                NotifyMatching(list, change, watcher => end == key.Length || (watcher.IsRecursive && !isHidden));
            }
        }

        if (removed is not null && removed.ChildCount > 0)
        {
            NotifyBelow(change, key, removed);
        }
    }

    /// <summary>Returns the end of the next name in the path; -1 after the last one.</summary>
    private static int NextSlash(string key, int from)
    {
        if (from == key.Length)
        {
            return -1;
        }

        var next = key.IndexOf('/', from + 1);
        return next < 0 ? key.Length : next;
    }

    /// <summary>Notifies the watchers of nodes that were removed together with their directory.</summary>
    private void NotifyBelow(V2Event change, string key, V2Node removed)
    {
        foreach (var (watched, list) in _watchers.ToArray())
        {
            if (watched.Length > key.Length
                && watched[key.Length] == '/'
                && watched.StartsWith(key, StringComparison.Ordinal)
                && removed.Descendant(Encoding.Latin1.GetBytes(watched[key.Length..])) is not null)
            {
                NotifyMatching(list, change, _ => true);
            }
        }
    }

    private void NotifyMatching(List<V2Watcher> list, V2Event change, Predicate<V2Watcher> matches)
    {
        for (var i = list.Count - 1; i >= 0; i--)
        {
            var watcher = list[i];
            if (!matches(watcher) || change.Index < watcher.Since)
            {
                continue;
            }

            var isKept = watcher.TryAdd(change) && watcher.IsStream;
            if (!isKept)
            {
                watcher.End();
                list.RemoveAt(i);
                AfterRemoval(watcher.Key, list);
            }
        }
    }
}
