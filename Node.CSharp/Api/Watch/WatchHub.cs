using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Api.Responses;
using Kv.Node.Diagnostics;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;

namespace Kv.Node.Api.Watch;

/// <summary>Routes new changes to the synced watchers, which have all earlier ones. It reads each change once, and passes it to
/// the watchers found by the index. The hub never waits: if a stream's queue is full, it drops the watcher. The stream then reads
/// the history for that watcher, and returns it to the hub later. Thread-safe. To prevent deadlocks, always take the hub's lock
/// before a stream's.</summary>
internal sealed class WatchHub : IAsyncDisposable
{
    /// <summary>Maximum number of changes that the publishing thread routes itself.</summary>
    private const int DirectChangesMax = 16;

    private readonly Func<StoreState> _newest;
    private readonly Action<Exception> _onFault;
    private readonly HostServices _host;
    private readonly int _sliceRows;
    private readonly int _directWatchersMax;
    private readonly AsyncSignal _work = new();
    private readonly Lock _inbox = new();
    private readonly Lock _gate = new();
    private readonly WatcherIndex _synced = new();
    private readonly List<Row> _rows = [];
    private readonly List<Watcher> _matches = [];
    private readonly HashSet<IWatcherOwner> _touched = [];
    private readonly Dictionary<string, HashSet<IWatcherOwner>> _byUser = [];
    private List<StoreState> _published = [];
    private List<StoreState> _taken = [];
    private Task _running = Task.CompletedTask;
    private AuthState _auth = AuthState.Empty;
    private long _routed;
    private long _queuedBytes;
    private volatile bool _isStopping;

    /// <param name="onFault">Called if routing fails. The node must then shut down.</param>
    public WatchHub(
        Func<StoreState> newest, WatchSettings settings, ResponseLoader loader, HostServices host, NodeMetrics metrics, Action<Exception> onFault)
    {
        (_host, Metrics, _onFault) = (host, metrics, onFault);
        _newest = newest;
        Events = new SharedEvents(loader, newest);
        Memory = new WatcherMemory(settings.WatcherBytesMax);
        (_sliceRows, _directWatchersMax) = (settings.SliceRows, settings.DirectWatchersMax);
        _routed = newest().Revision;
    }

    public StoreState Newest => _newest();

    public NodeMetrics Metrics { get; }

    public SharedEvents Events { get; }

    public WatcherMemory Memory { get; }

    /// <summary>Size of the keys and values that all streams together have queued or are sending.</summary>
    public long QueuedBytes => Volatile.Read(ref _queuedBytes);

    /// <summary>The clock and threads for the streams.</summary>
    public HostServices Host => _host;

    /// <summary>The revision up to which the streams of synced watchers have received all changes.</summary>
    public long Routed => Volatile.Read(ref _routed);

    public int SyncedCount
    {
        get
        {
            lock (_gate)
            {
                return _synced.Count;
            }
        }
    }

    public void CountQueued(long bytes) => Interlocked.Add(ref _queuedBytes, bytes);

    /// <summary>Starts the loop that routes published states. Disposal ends it.</summary>
    public void Start() => _running = _host.Threads.Run(RunAsync);

    /// <summary>Queues a new state, and routes it only if that is quick. States must be published in the
    /// order in which they were applied.</summary>
    public void Publish(StoreState state)
    {
        if (_isStopping)
        {
            return;
        }

        lock (_inbox)
        {
            // A newer state contains all changes of an older one, unless the history was compacted in between. In that case also
            // keep the last state before the compaction, because it may contain changes that have not been routed yet.
            if (_published.Count > 0 && _published[^1].CompactRevision == state.CompactRevision)
            {
                _published[^1] = state;
            }
            else
            {
                _published.Add(state);
            }
        }

        if (!TryAdvanceDirectly(state))
        {
            _work.Set();
        }
    }

    /// <summary>Routes everything published so far on the caller's thread.</summary>
    /// <returns>The revision up to which the streams have all changes.</returns>
    public long Advance()
    {
        lock (_gate)
        {
            lock (_inbox)
            {
                (_published, _taken) = (_taken, _published);
            }

            foreach (var state in _taken)
            {
                RouteUpTo(state);
                WakeIfChanged(state.Auth);
            }

            _taken.Clear();
            return _routed;
        }
    }

    /// <summary>Takes over watchers that have sent or queued all changes before <paramref name="next"/>.</summary>
    /// <returns>False if the hub has already passed that revision. Nothing changes then.</returns>
    public bool TryJoin(IReadOnlyList<Watcher> watchers, long next)
    {
        lock (_gate)
        {
            if (_routed >= next)
            {
                return false;
            }

            foreach (var watcher in watchers)
            {
                Add(watcher);
            }

            return true;
        }
    }

    /// <summary>Stops routing changes to these watchers. The hub may have dropped them before.</summary>
    public void Leave(IReadOnlyCollection<Watcher> watchers)
    {
        lock (_gate)
        {
            foreach (var watcher in watchers)
            {
                if (watcher.IsSynced)
                {
                    Remove(watcher);
                }
            }
        }
    }

    /// <summary>Records the user of a stream, so that the hub wakes the stream when this user may have lost a
    /// permission. An empty name means no user.</summary>
    public void ChangeUser(IWatcherOwner stream, string before, string after)
    {
        if (before == after)
        {
            return;
        }

        lock (_gate)
        {
            if (_byUser.TryGetValue(before, out var streams) && streams.Remove(stream) && streams.Count == 0)
            {
                _byUser.Remove(before);
            }

            if (after.Length > 0)
            {
                _byUser.TryAdd(after, []);
                _byUser[after].Add(stream);
            }
        }
    }

    /// <summary>Starts waiting for the next change in a key range.</summary>
    /// <param name="filter">Changes to ignore.</param>
    public ChangeWait Expect(WatchRange range, WatcherFlags filter)
    {
        var wait = new ChangeWait(this, range, filter);
        lock (_gate)
        {
            Add(wait.Watcher);
        }

        return wait;
    }

    /// <summary>Runs an action while routing is paused. The action receives the revision up to which changes have been
    /// routed.</summary>
    public void WhilePaused(Action<long> action)
    {
        lock (_gate)
        {
            action(_routed);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        _work.Set();
        await _running;
    }

    /// <summary>Routes directly if there are no watchers, or few watchers and few changes, to avoid waking a
    /// thread.</summary>
    private bool TryAdvanceDirectly(StoreState state)
    {
        if (!_gate.TryEnter())
        {
            return false;
        }

        try
        {
            if (_synced.Count > _directWatchersMax
                || (_synced.Count > 0 && Effort.ChangesAfter(state, _routed) > DirectChangesMax))
            {
                return false;
            }

            Advance();
            return true;
        }
        finally
        {
            _gate.Exit();
        }
    }

    private async Task RunAsync()
    {
        try
        {
            while (true)
            {
                await _work.WaitAsync();
                if (_isStopping)
                {
                    return;
                }

                Advance();
            }
        }
        // After any error, watchers could miss changes.
        catch (Exception e)
        {
            _onFault(e);
        }
    }

    private void RouteUpTo(StoreState state)
    {
        while (_routed < state.Revision)
        {
            if (_synced.Count == 0)
            {
                Volatile.Write(ref _routed, state.Revision);
            }
            else if (_routed + 1 < state.CompactRevision)
            {
                // The history in between is missing, because it was compacted or the leader sent a snapshot. Each stream
                // determines the consequences for its watchers.
                DropAll();
                Volatile.Write(ref _routed, state.Revision);
            }
            else
            {
                RouteSlice(state);
            }

            foreach (var owner in _touched)
            {
                owner.Wake();
            }

            _touched.Clear();
        }
    }

    /// <summary>Lets idle streams check their permissions.</summary>
    private void WakeIfChanged(AuthState auth)
    {
        var before = _auth;
        _auth = auth;
        if (!auth.IsEnabled || auth == before || _synced.Count == 0)
        {
            return;
        }

        if (auth.RestrictedSince(before) is { } users)
        {
            foreach (var stream in users.SelectMany(user => _byUser.GetValueOrDefault(user) ?? []))
            {
                stream.Wake();
            }
        }
        else
        {
            _matches.Clear();
            _synced.AddAllTo(_matches);
            _matches.ForEach(static watcher => watcher.Owner.Wake());
            _matches.Clear();
        }
    }

    private void RouteSlice(StoreState state)
    {
        _rows.Clear();
        var next = state.ReadHistory(_routed + 1, _sliceRows, _rows);
        foreach (var row in _rows)
        {
            _matches.Clear();
            _synced.Find(row, _matches);
            foreach (var watcher in _matches)
            {
                _touched.Add(watcher.Owner);
                if (!watcher.Owner.TryOffer(watcher, row))
                {
                    Drop(watcher, row.ModRevision);
                }
            }
        }

        _rows.Clear();
        _matches.Clear();
        // Streams send only routed revisions, so that all changes of a revision are sent together.
        Volatile.Write(ref _routed, next - 1);
    }

    private void DropAll()
    {
        _matches.Clear();
        _synced.AddAllTo(_matches);
        foreach (var watcher in _matches)
        {
            _touched.Add(watcher.Owner);
            Drop(watcher, Math.Max(watcher.Next, _routed + 1));
        }

        _matches.Clear();
    }

    /// <param name="next">The first revision that the watcher may have missed.</param>
    private void Drop(Watcher watcher, long next)
    {
        // The owner may add the watcher to its own index, and a watcher stores its position in only one.
        Remove(watcher);
        watcher.Owner.OnDropped(watcher, next);
    }

    private void Add(Watcher watcher)
    {
        _synced.Add(watcher);
        watcher.IsSynced = true;
    }

    private void Remove(Watcher watcher)
    {
        _synced.Remove(watcher);
        watcher.IsSynced = false;
    }
}

/// <summary>Waits for the next change of some keys. Changes before <see cref="WatchHub.Expect"/> are already visible in the
/// latest state. Disposal ends the wait.</summary>
internal sealed class ChangeWait : IWatcherOwner, IDisposable
{
    private readonly WatchHub _hub;
    private readonly TaskCompletionSource<long> _revision = Promise.New<long>();

    public ChangeWait(WatchHub hub, WatchRange range, WatcherFlags filter) =>
        (_hub, Watcher) = (hub, new Watcher(this, 0, range, filter, 0));

    public Watcher Watcher { get; }

    /// <summary>The revision of the change. There may be more changes by now.</summary>
    public Task<long> Revision => _revision.Task;

    public bool TryOffer(Watcher watcher, Row row) => false;

    public void OnDropped(Watcher watcher, long next) => _revision.SetResult(next);

    public void Wake()
    {
    }

    public void Dispose() => _hub.Leave([Watcher]);
}
