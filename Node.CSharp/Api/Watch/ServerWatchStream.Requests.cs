// Handles the requests of a watch stream: create or cancel a watcher, and report progress. The revision in a progress response
// guarantees that all changes up to it have been sent.
using Kv.Common.Protos;
using Kv.Core.Apply;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Watch;

internal sealed partial class ServerWatchStream
{
    /// <summary>The ID in responses that concern no particular watcher.</summary>
    private const long NoWatcher = -1;

    /// <summary>IDs of watchers that this node has cancelled. As in etcd, they remain in use until the client cancels
    /// them.</summary>
    private readonly HashSet<long> _ended = [];
    private long _nextId;
    private ITimer? _progressTimer;
    private bool _isProgressDue;

    private ValueTask HandleAsync(WatchRequest request, CancellationToken token) => request.RequestUnionCase switch
    {
        WatchRequest.RequestUnionOneofCase.CreateRequest => CreateAsync(request.CreateRequest, token),
        WatchRequest.RequestUnionOneofCase.CancelRequest => CancelAsync(request.CancelRequest.WatchId, token),
        WatchRequest.RequestUnionOneofCase.ProgressRequest => ReportProgressAsync(token),
        _ => ValueTask.CompletedTask,
    };

    private ValueTask CreateAsync(WatchCreateRequest request, CancellationToken token) =>
        _hub.Newest.Auth.IsEnabled ? CreateIfAllowedAsync(request, token) : CreateNowAsync(request, token);

    private async ValueTask CreateIfAllowedAsync(WatchCreateRequest request, CancellationToken token)
    {
        try
        {
            var key = WatchRange.Of(request.Key.Memory, request.RangeEnd.Memory).Start;
            await _identity.DemandAsync(
                caller =>
                {
                    StoreErrors.ThrowIfAny(_hub.Newest.Auth.CheckRead(caller, key, request.RangeEnd.Memory));
                    SetReader(caller);
                    return ValueTask.CompletedTask;
                },
                token);
        }
        catch (EtcdException e)
        {
            _identity.Log(request, e);
            await _writer.WriteRefusedAsync(_hub.Newest.Revision, NoWatcher, ReasonOf(e), token);
            return;
        }

        await CreateNowAsync(request, token);
    }

    private ValueTask CreateNowAsync(WatchCreateRequest request, CancellationToken token)
    {
        var state = _hub.Newest;
        var range = WatchRange.Of(request.Key.Memory, request.RangeEnd.Memory);
        var refusal = Refusal(request, range) ?? (TryReserve(range) ? null : NoMemoryReason);
        if (refusal is not null)
        {
            return _writer.WriteRefusedAsync(state.Revision, NoWatcher, refusal, token);
        }

        _identity.Log(request);
        var watcher = Add(request, range, state);
        // Read past changes from the history, even if the hub has not routed them yet: only the code for lagging watchers detects
        // a compaction.
        if (watcher.Next <= state.Revision || !_hub.TryJoin([watcher], watcher.Next))
        {
            AddLagging(watcher);
            _metrics.SlowWatchers.Inc();
        }

        // If the hub has already queued changes, they are sent after this response.
        return _writer.WriteCreatedAsync(state.Revision, watcher.Id, token);
    }

    /// <summary>Returns the reason why the request is invalid; null if it is valid.</summary>
    private string? Refusal(WatchCreateRequest request, in WatchRange range) =>
        request.StartRevision < 0 ? EtcdErrors.Compacted.Message
        : range.IsEmpty ? "mvcc: watcher range is empty"
        : request.WatchId != 0 && IsTaken(request.WatchId)
            ? "mvcc: duplicate watch ID provided on the WatchStream"
            : null;

    private bool TryReserve(in WatchRange range)
    {
        var bytes = WatcherMemory.BytesOf(range) + (_reservedBytes == 0 ? WatcherMemory.StreamBytes : 0);
        var isReserved = _hub.Memory.TryReserve(bytes);
        _reservedBytes += isReserved ? bytes : 0;
        return isReserved;
    }

    private void Release(long bytes)
    {
        _hub.Memory.Release(bytes);
        _reservedBytes -= bytes;
    }

    private bool IsTaken(long id) => _watchers.ContainsKey(id) || _ended.Contains(id);

    private Watcher Add(WatchCreateRequest request, in WatchRange range, StoreState state)
    {
        var id = request.WatchId;
        if (id == 0)
        {
            while (IsTaken(_nextId))
            {
                _nextId++;
            }

            id = _nextId++;
        }

        var next = request.StartRevision == 0 ? state.Revision + 1 : request.StartRevision;
        var watcher = new Watcher(this, id, range, FlagsOf(request), next);
        _watchers.Add(id, watcher);
        _metrics.Watchers.Inc();
        if (request.ProgressNotify)
        {
            StartProgressTimer();
        }

        return watcher;
    }

    private static WatcherFlags FlagsOf(WatchCreateRequest request)
    {
        var flags = (request.PrevKv ? WatcherFlags.PreviousWanted : WatcherFlags.None)
            | (request.Fragment ? WatcherFlags.Fragment : WatcherFlags.None)
            | (request.ProgressNotify ? WatcherFlags.ProgressNotify : WatcherFlags.None);
        foreach (var filter in request.Filters)
        {
            flags |= filter switch
            {
                WatchCreateRequest.Types.FilterType.Noput => WatcherFlags.NoPut,
                WatchCreateRequest.Types.FilterType.Nodelete => WatcherFlags.NoDelete,
                _ => WatcherFlags.None,
            };
        }

        return flags;
    }

    /// <summary>As in etcd, there is no response for an unknown ID.</summary>
    private async ValueTask CancelAsync(long id, CancellationToken token)
    {
        if (_watchers.TryGetValue(id, out var watcher))
        {
            Remove(watcher);
        }
        else if (!_ended.Remove(id))
        {
            return;
        }

        await _writer.WriteCanceledAsync(_hub.Newest.Revision, id, reason: "", token);
    }

    private void Remove(Watcher watcher)
    {
        _hub.Leave([watcher]);
        _watchers.Remove(watcher.Id);
        Release(WatcherMemory.BytesOf(watcher.Range));
        _metrics.Watchers.Dec();
        lock (_gate)
        {
            CountPendingLocked(-watcher.Pending.Count, -watcher.Pending.Bytes);
            watcher.Pending = default;
            if (_dropped.Remove(watcher))
            {
                _metrics.SlowWatchers.Dec();
            }
        }

        if (_lagging.Remove(watcher))
        {
            LaggingIndex.Remove(watcher);
            _metrics.SlowWatchers.Dec();
        }
    }

    /// <summary>Responds to a progress request if all watchers are up to date. Otherwise there is no response, as in
    /// etcd.</summary>
    private async ValueTask ReportProgressAsync(CancellationToken token)
    {
        _hub.Advance();
        if (_watchers.Count == 0 || AdoptDropped())
        {
            return;
        }

        var (revision, waiting) = TakeAll();
        foreach (var (watcher, rows) in waiting)
        {
            await SendAsync(watcher, rows, token);
        }

        if (revision > 0)
        {
            await _writer.WriteProgressAsync(revision, NoWatcher, token);
        }
    }

    /// <summary>Returns all unsent changes up to the routed revision. The revision is 0 if a watcher is lagging or starts later:
    /// clients resume after the reported revision, so it must not be before their start.</summary>
    private (long Revision, List<(Watcher Watcher, RowBuffer Rows)> Waiting) TakeAll()
    {
        var revision = 0L;
        var waiting = new List<(Watcher, RowBuffer)>();
        _hub.WhilePaused(routed =>
        {
            lock (_gate)
            {
                if (_dropped.Count > 0 || _watchers.Values.Any(watcher => watcher.StartsAfter(routed)))
                {
                    return;
                }
            }

            revision = routed;
            while (TryTake(out var watcher, out var rows))
            {
                waiting.Add((watcher, rows));
            }
        });
        return (revision, waiting);
    }

    private void StartProgressTimer()
    {
        if (_progressTimer is not null)
        {
            return;
        }

        // Add up to a tenth, so that streams opened together do not all send notifications at the same time.
        var interval = _settings.ProgressInterval * (1 + (_hub.Host.Random.NextDouble() / 10));
        _progressTimer = _hub.Host.Clock.CreateTimer(
            static stream => ((ServerWatchStream)stream!).OnProgressInterval(), this, interval, interval);
    }

    /// <summary>True if an interval has ended and its notifications have not been sent yet.</summary>
    internal bool IsProgressDue => Volatile.Read(ref _isProgressDue);

    internal void OnProgressInterval()
    {
        Volatile.Write(ref _isProgressDue, true);
        Wake();
    }

    /// <summary>Notifies the watchers that requested it, are up to date, and have received no event since the last
    /// notification.</summary>
    private async ValueTask NotifyProgressAsync(CancellationToken token)
    {
        List<long>? quiet = null;
        var revision = 0L;
        _hub.WhilePaused(routed =>
        {
            lock (_gate)
            {
                revision = routed;
                quiet = CollectQuietLocked(routed);
            }
        });
        foreach (var id in quiet!)
        {
            await _writer.WriteProgressAsync(revision, id, token);
        }
    }

    private List<long> CollectQuietLocked(long routed)
    {
        var quiet = new List<long>();
        foreach (var watcher in _watchers.Values)
        {
            if (!watcher.Has(WatcherFlags.ProgressNotify))
            {
                continue;
            }

            if (watcher.IsQuiet
                && watcher.IsSynced
                && watcher.Pending.Count == 0
                && !watcher.StartsAfter(routed))
            {
                quiet.Add(watcher.Id);
            }

            watcher.IsQuiet = true;
        }

        return quiet;
    }
}
