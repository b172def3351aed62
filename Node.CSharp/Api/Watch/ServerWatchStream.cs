using System.Runtime.ExceptionServices;
using System.Threading.Channels;
using Grpc.Core;
using Kv.Common.Protos;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Api.Auth;
using Kv.Node.Diagnostics;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Kv.Node.Storage.Values;

namespace Kv.Node.Api.Watch;

/// <summary>A client's watch stream. A single loop handles requests, sends the changes routed by the hub, and reads the history
/// for lagging watchers. The queue for routed changes is limited; above the limit, watchers read the history instead. So a slow
/// client uses little memory, loses no changes, and does not delay other clients.</summary>
internal sealed partial class ServerWatchStream : IWatcherOwner, IDisposable
{
    private const string TooLargeReason = "etcdserver: not enough memory for the events of one revision; watch with fragment or without prev_kv";

    private const string NoMemoryReason =
        "etcdserver: not enough memory for more watchers; cancel unused watchers, or use another member";

    private readonly WatchHub _hub;
    private readonly NodeMetrics _metrics;
    private readonly WatchSettings _settings;
    private readonly WatchWriter _writer;
    private readonly CallIdentity _identity;
    private readonly AsyncSignal _work = new();
    private readonly Channel<WatchRequest> _requests;
    private readonly Dictionary<long, Watcher> _watchers = [];
    private volatile ExceptionDispatchInfo? _readFailure;

    /// <summary>What this stream has reserved in <see cref="WatcherMemory"/>.</summary>
    private long _reservedBytes;

    // Watchers that read the history. They read it together, in slices, until the hub can take them over.
    private readonly List<Watcher> _lagging = [];
    private readonly List<Row> _slice = [];
    private readonly List<Watcher> _matches = [];
    private WatcherIndex? _laggingIndex;

    // Shared by the hub and the loop; protected by the lock.
    private readonly Lock _gate = new();
    private readonly Queue<Watcher> _dirty = new();
    private readonly List<Watcher> _dropped = [];
    private int _pendingRows;
    private long _pendingBytes;

    public ServerWatchStream(
        WatchHub hub,
        WatchSettings settings,
        Func<long, ResponseHeader> header,
        IAsyncStreamWriter<WatchResponse> responses,
        CallIdentity identity)
    {
        _identity = identity;
        _endsWithLogin = identity.EndsWithLogin;
        _hub = hub;
        _metrics = hub.Metrics;
        _settings = settings;
        _writer = new WatchWriter(settings, header, responses, hub, identity.Recipient);
        _requests = Channel.CreateBounded<WatchRequest>(
            new BoundedChannelOptions(settings.RequestsMax) { SingleReader = true, SingleWriter = true });
    }

    /// <summary>Serves the stream until the token is cancelled. As in etcd, the stream stays open when the client's requests
    /// end.</summary>
    public async Task RunAsync(IAsyncStreamReader<WatchRequest> requests, CancellationToken token)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(token);
        await using var waking = ended.Token.UnsafeRegister(static stream => ((ServerWatchStream)stream!).Wake(), this);
        _metrics.WatchStreams.Inc();
        using var loginTimer = _endsWithLogin ? _hub.Host.Clock.CreateTimer(_ => Wake(), null, LoginCheckInterval, LoginCheckInterval) : null;
        var reading = ReadAsync(requests, ended.Token);
        try
        {
            while (true)
            {
                ended.Token.ThrowIfCancellationRequested();
                _readFailure?.Throw();
                if (!await RunOnceAsync(ended.Token))
                {
                    await _work.WaitAsync();
                }
            }
        }
        finally
        {
            CloseAll();
            ended.Cancel();
            await reading;
            _metrics.WatchStreams.Dec();
        }
    }

    /// <summary>The number of queued changes, and the size of their keys and values.</summary>
    public (int Rows, long Bytes) Pending
    {
        get
        {
            lock (_gate)
            {
                return (_pendingRows, _pendingBytes);
            }
        }
    }

    private long PendingBytesMax => _hub.QueuedBytes < _settings.QueuedBytesMax ? _settings.PendingBytesMax : _settings.CrowdedBytesMax;

    public void Wake() => _work.Set();

    public void Dispose() => _progressTimer?.Dispose();

    public bool TryOffer(Watcher watcher, Row row)
    {
        lock (_gate)
        {
            // Never split a revision: after its first change, accept the others even if the queue is full.
            if ((_pendingRows >= _settings.PendingRowsMax || _pendingBytes >= PendingBytesMax)
                && watcher.Pending.LastRevision != row.ModRevision)
            {
                return false;
            }

            // If memory is short, return a large revision to the history instead. The loop has not taken any of it yet.
            if (watcher.Pending.Count > _settings.PendingRowsMax && _hub.QueuedBytes >= _settings.QueuedBytesMax)
            {
                var earlier = watcher.Pending.TakeUpTo(row.ModRevision - 1);
                CountPendingLocked(-watcher.Pending.Count, -watcher.Pending.Bytes);
                watcher.Pending = earlier;
                return false;
            }

            AddPendingLocked(watcher, row);
            return true;
        }
    }

    public void OnDropped(Watcher watcher, long next)
    {
        lock (_gate)
        {
            watcher.Next = next;
            _dropped.Add(watcher);
            _metrics.SlowWatchers.Inc();
        }
    }

    private async Task ReadAsync(IAsyncStreamReader<WatchRequest> requests, CancellationToken token)
    {
        try
        {
            while (await requests.MoveNext(token))
            {
                await _requests.Writer.WriteAsync(requests.Current, token);
                Wake();
            }
        }
        catch (OperationCanceledException)
        {
            // The loop ends with its token.
        }
        catch (Exception failure)
        {
            // The loop cannot check this method's task: it would fail only after the loop has woken up.
            _readFailure = ExceptionDispatchInfo.Capture(failure);
            Wake();
        }
    }

    /// <summary>Does one piece of work. Returns false if there was none.</summary>
    private async ValueTask<bool> RunOnceAsync(CancellationToken token)
    {
        await EndForbiddenAsync(hasUnsent: false, token);
        if (_endsWithLogin && _watchers.Count > 0)
        {
            await CheckLoginAsync(token);
        }

        if (_requests.Reader.TryRead(out var request))
        {
            await HandleAsync(request, token);
            return true;
        }

        if (TryTake(out var watcher, out var rows))
        {
            await SendAsync(watcher, rows, token);
            return true;
        }

        if (AdoptDropped())
        {
            foreach (var part in await CatchUpAsync(token))
            {
                await EndForbiddenAsync(hasUnsent: true, token);
                if (!_ended.Contains(part.Watcher.Id))
                {
                    await SendOrCancelAsync(part.Watcher, _writer.WriteEventsAsync(part, token), token);
                }
            }

            return true;
        }

        if (Interlocked.Exchange(ref _isProgressDue, false))
        {
            await NotifyProgressAsync(token);
            return true;
        }

        return false;
    }

    private async ValueTask SendAsync(Watcher watcher, RowBuffer rows, CancellationToken token)
    {
        await EndForbiddenAsync(hasUnsent: true, token);
        if (_ended.Contains(watcher.Id))
        {
            return;
        }

        var bytes = rows.Bytes;
        _hub.CountQueued(bytes);
        try
        {
            await SendOrCancelAsync(watcher, _writer.WriteEventsAsync(watcher, rows, token), token);
        }
        finally
        {
            _hub.CountQueued(-bytes);
        }
    }

    /// <summary>Waits until changes are sent, or cancels their watcher if that is impossible. Other errors end the stream.</summary>
    private async ValueTask SendOrCancelAsync(Watcher watcher, ValueTask sending, CancellationToken token)
    {
        try
        {
            await sending;
        }
        catch (EtcdException error) when (error.Message == EtcdErrors.Compacted.Message)
        {
            await EndCompactedAsync(watcher, _hub.Newest.CompactRevision, token);
        }
        catch (EtcdException error) when (error.Message == EtcdErrors.ResponseMemoryBusy.Message)
        {
            // With this code, clients resume their watches.
            throw new EtcdException(StatusCode.Unavailable, error.Message);
        }
        catch (EtcdException error) when (error.Message == EtcdErrors.ResponseTooLarge.Message)
        {
            await EndAsync(watcher, TooLargeReason, token);
        }
    }

    private ValueTask EndAsync(Watcher watcher, string reason, CancellationToken token)
    {
        Remove(watcher);
        _ended.Add(watcher.Id);
        return _writer.WriteCanceledAsync(_hub.Newest.Revision, watcher.Id, reason, token);
    }

    /// <summary>Takes the queued changes of the next watcher, in complete revisions.</summary>
    private bool TryTake(out Watcher watcher, out RowBuffer rows)
    {
        var routed = _hub.Routed;
        lock (_gate)
        {
            for (var left = _dirty.Count; left > 0; left--)
            {
                watcher = _dirty.Dequeue();
                rows = watcher.Pending.TakeUpTo(Math.Max(routed, watcher.Next - 1));
                CountPendingLocked(-rows.Count, -rows.Bytes);
                if (watcher.Pending.Count > 0)
                {
                    _dirty.Enqueue(watcher);
                }

                if (rows.Count > 0)
                {
                    return true;
                }
            }
        }

        watcher = null!;
        rows = default;
        return false;
    }

    private void AddPendingLocked(Watcher watcher, Row row)
    {
        if (watcher.Pending.Count == 0)
        {
            _dirty.Enqueue(watcher);
        }

        watcher.Pending.Add(row);
        CountPendingLocked(1, RowBuffer.SizeOf(row));
    }

    private void CountPendingLocked(int rows, long bytes)
    {
        _pendingRows += rows;
        _pendingBytes += bytes;
        _hub.CountQueued(bytes);
        _metrics.PendingEvents.Inc(rows);
    }

    private void CloseAll()
    {
        _hub.Leave(_watchers.Values);
        SetReader(Core.Auth.Caller.Nobody);
        Release(_reservedBytes);
        _metrics.Watchers.Dec(_watchers.Count);
        _metrics.SlowWatchers.Dec(_lagging.Count + _dropped.Count);
        _metrics.PendingEvents.Dec(_pendingRows);
        _hub.CountQueued(-_pendingBytes);
    }

    private WatcherIndex LaggingIndex => _laggingIndex ??= new WatcherIndex();

    private void AddLagging(Watcher watcher)
    {
        _lagging.Add(watcher);
        LaggingIndex.Add(watcher);
    }

    /// <summary>Returns the number of rows to read. It keeps the queue of a blocked client within its limits on changes and,
    /// based on the average row size, on bytes.</summary>
    private int SliceRowsOf(StoreState state)
    {
        var rowBytes = Math.Max(1, state.RowBytes / Math.Max(1, state.RowCount));
        var rows = Math.Min(_settings.LaggingRowsMax / _lagging.Count, PendingBytesMax / rowBytes);
        return (int)Math.Clamp(rows, 1, _settings.SliceRows);
    }

    /// <summary>Adds the watchers that the hub has dropped to the lagging ones.</summary>
    /// <returns>True if there are lagging watchers.</returns>
    private bool AdoptDropped()
    {
        lock (_gate)
        {
            foreach (var watcher in _dropped)
            {
                AddLagging(watcher);
            }

            _dropped.Clear();
        }

        return _lagging.Count > 0;
    }

    /// <summary>Reads one slice of history and queues its changes.</summary>
    /// <returns>The changes of a revision that is too large for that. Send them before anything else.</returns>
    private async ValueTask<IEnumerable<RevisionPart>> CatchUpAsync(CancellationToken token)
    {
        var state = _hub.Newest;
        await CancelCompactedAsync(state, token);

        // A watcher that the hub has just dropped may still have earlier changes to send.
        if (_lagging.Count == 0 || _lagging.Exists(static watcher => watcher.Pending.Count > 0))
        {
            return [];
        }

        var next = _lagging[0].Next;
        foreach (var watcher in _lagging)
        {
            next = Math.Min(next, watcher.Next);
        }

        IEnumerable<RevisionPart> large = [];
        if (next <= state.Revision)
        {
            next = ReadSlice(state, next, out large);
        }

        if (next > state.Revision)
        {
            Join(next);
        }

        return large;
    }

    /// <summary>Queues a slice of history for its watchers.</summary>
    /// <returns>The revision to continue from.</returns>
    private long ReadSlice(StoreState state, long from, out IEnumerable<RevisionPart> large)
    {
        var next = FillSlice(state, from);
        large = next == from ? RevisionPart.Find(state, next++, LaggingIndex) : [];
        foreach (var row in _slice)
        {
            _matches.Clear();
            LaggingIndex.Find(row, _matches);
            lock (_gate)
            {
                foreach (var watcher in _matches)
                {
                    AddPendingLocked(watcher, row);
                }
            }
        }

        _slice.Clear();
        _matches.Clear();
        foreach (var watcher in _lagging)
        {
            watcher.Next = Math.Max(watcher.Next, next);
        }

        return next;
    }

    /// <summary>Reads whole revisions, and stops before one that is larger than a slice.</summary>
    /// <returns>The first revision that was not read.</returns>
    private long FillSlice(StoreState state, long from)
    {
        var wanted = SliceRowsOf(state);
        foreach (var row in state.RowsFrom(from))
        {
            if (row.SubRevision >= _settings.SliceRows || (_slice.Count >= wanted && row.ModRevision != _slice[^1].ModRevision))
            {
                var revision = row.ModRevision;
                _slice.RemoveAll(read => read.ModRevision == revision);
                return revision;
            }

            _slice.Add(row);
        }

        return state.Revision + 1;
    }

    /// <summary>Passes the lagging watchers to the hub. They have received all changes before <paramref name="next"/>. If the hub
    /// has already passed that revision, the loop continues reading.</summary>
    private void Join(long next)
    {
        // A watcher stores its position in only one index, so remove it from this one first.
        _laggingIndex = null;
        if (_hub.TryJoin(_lagging, next))
        {
            _metrics.SlowWatchers.Dec(_lagging.Count);
            _lagging.Clear();
            return;
        }

        foreach (var watcher in _lagging)
        {
            LaggingIndex.Add(watcher);
        }
    }

    /// <summary>Cancels the watchers whose next change has been compacted.</summary>
    private async ValueTask CancelCompactedAsync(StoreState state, CancellationToken token)
    {
        for (var i = _lagging.Count - 1; i >= 0; i--)
        {
            var watcher = _lagging[i];
            if (watcher.Next < state.CompactRevision)
            {
                await EndCompactedAsync(watcher, state.CompactRevision, token);
            }
        }
    }

    private ValueTask EndCompactedAsync(Watcher watcher, long compactRevision, CancellationToken token)
    {
        Remove(watcher);
        _ended.Add(watcher.Id);
        return _writer.WriteCompactedAsync(watcher.Id, compactRevision, token);
    }
}
