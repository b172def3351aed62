using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Watches;

/// <summary>A watch that outlives its connection: it resumes after the last event, on another member if
/// necessary. A slow reader holds up only its own stream.</summary>
internal sealed class WatchStream : IDisposable
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);

    /// <summary>Over HTTP/1.1, kvnode reports progress every second, but not right after an event.</summary>
    private static readonly TimeSpan ProgressGapMax = TimeSpan.FromSeconds(2.5);

    private readonly ClusterClient _client;
    private readonly WatchCreateRequest _request;
    private readonly WatchHistory _history;
    private readonly HistoryCheck _check;
    private readonly Scope _scope;
    private readonly Call _call;
    private volatile OpenWatch? _stream;
    private WatchState _state;
    private Task _nextCheck = Task.CompletedTask;
    private (long Revision, TimeSpan Time)? _target;
    private bool _reportsProgress;
    private int _progressWanted;

    /// <param name="origin">The history of the read that the watch continues, if any.</param>
    public WatchStream(
        ClusterClient client, WatchCreateRequest request, Call call, WatchHistory? origin = null)
    {
        (_client, _request, _history) = (client, request, origin ?? new());
        _scope = new Scope(call.Stop);
        _call = call with { Stop = _scope.Token };
        _check = new HistoryCheck(client, request, _history, _call with { IsBackground = true });
        _state = new(request.StartRevision);
    }

    /// <summary>Called with a time once the reader has received all changes made before it.</summary>
    public Action<TimeSpan>? OnCurrent { get; init; }

    /// <summary>How long a watch that has started waits for an unavailable cluster.</summary>
    public TimeSpan OutageLimit { get; init; } = Durations.Forever;

    /// <summary>Whether a member has confirmed the watch.</summary>
    public bool WasOpen { get; private set; }

    /// <inheritdoc cref="WatchState.Next"/>
    public long NextRevision => _state.Next;

    private IRuntime Runtime => _client.Runtime;

    private ClientObserver Observer => _client.ObserverOf(_call);

    /// <summary>Returns the next response with events or requested progress, or the one with which the server
    /// cancels the watch. A response may contain several revisions, but never part of one.</summary>
    public async Task<WatchResponse> NextAsync()
    {
        while (true)
        {
            ReportIfCurrent();
            var stream = _stream ?? await OpenAsync().ConfigureAwait(false);
            if (await ReceiveAsync(stream).ConfigureAwait(false) is not { } response)
            {
                await _client.PauseAsync(_call.Stop).ConfigureAwait(false);
                continue;
            }

            if (response.Canceled)
            {
                return response;
            }

            Advance(response);
            stream.ReadNext();
            if (!response.Created && (response.WatchId != WatchResponse.WholeStream || TakeProgressRequest()))
            {
                return response;
            }
        }
    }

    public async Task<WatchEvent[]> NextChangesAsync() => ChangesOf(await NextAsync().ConfigureAwait(false));

    /// <summary>Returns the events of a response, or throws the reason why it cancels the watch.</summary>
    public WatchEvent[] ChangesOf(WatchResponse response)
    {
        if (!response.Canceled)
        {
            return response.Events;
        }

        var refusal = OpenWatch.RefusalOf(response, _client.Members.Current.Address);
        var failure = response.CompactRevision > 0 || refusal.IsCompacted
            ? new(
                FailureKind.Compacted, RpcCode.OutOfRange,
                "etcdserver: mvcc: required revision has been compacted")
            : new Failure(FailureKind.Refused, refusal.Code, refusal.Message);
        throw _client.Fail(
            failure with
            {
                Errors = [refusal],
                Request = _request,
                CompactRevision = response.CompactRevision,
            });
    }

    /// <summary>Requests a progress notification for the reader, as soon as the watch has a stream.</summary>
    public void RequestProgress()
    {
        Interlocked.Increment(ref _progressWanted);
        _stream?.RequestProgress();
    }

    public void Dispose()
    {
        _scope.Dispose();
        _stream?.Dispose();
    }

    private bool TakeProgressRequest() =>
        Volatile.Read(ref _progressWanted) > 0 && Interlocked.Decrement(ref _progressWanted) >= 0;

    private async Task<OpenWatch> OpenAsync()
    {
        var (outage, isReported) = (new Deadline(Runtime, OutageLimit), false);
        var stream = _stream = await _client.PersistAsync(OpenOnceAsync, _call.Stop, MayRetry)
            .ConfigureAwait(false);
        if (_call.Stop.IsCancellationRequested)
        {
            // Dispose may have missed this stream.
            stream.Dispose();
        }

        (WasOpen, _reportsProgress, _nextCheck) =
            (true, false, Runtime.SleepAsync(CheckInterval, _call.Stop));
        Observer.WatchOpened(stream.Member.Address, _state.Next);
        if (Volatile.Read(ref _progressWanted) > 0)
        {
            stream.RequestProgress();
        }

        return stream;

        // Waiting for a cluster that has never responded would hide a wrong endpoint.
        bool MayRetry(Exception problem)
        {
            var hasReached = _history.ClusterId is not null || _client.Members.Latest is not null;
            if (hasReached && !isReported)
            {
                isReported = true;
                Observer.WatchWaiting(problem.Message);
            }

            return hasReached && !outage.IsOver;
        }
    }

    private async Task<OpenWatch> OpenOnceAsync()
    {
        var request = _request with { StartRevision = _state.Next };
        var stream = await OpenWatch.OpenAsync(_client, request, _call).ConfigureAwait(false);
        try
        {
            var first = await stream.Reading.ConfigureAwait(false);
            await _check.VerifyAsync(stream.Member, first, WasOpen ? _state.Next : null)
                .ConfigureAwait(false);
            return stream;
        }
        catch
        {
            stream.Dispose();
            throw;
        }
    }

    /// <summary>Returns null if the watch needs a new stream. If the cause lasts, opening that stream
    /// reports it.</summary>
    private async Task<WatchResponse?> ReceiveAsync(OpenWatch stream)
    {
        try
        {
            var begun = Runtime.Now;
            while (!stream.Reading.IsCompleted || _nextCheck.IsCompleted)
            {
                await WaitAsync(stream).ConfigureAwait(false);
            }

            var response = await stream.Reading.ConfigureAwait(false);
            var id = response.Header.ClusterId;
            if (_client.Cluster.HasProfile && id != _client.Cluster.Id && _client.Cluster.IsOrWas(id))
            {
                throw stream.Member.Unusable("the client has moved to the cluster's successor");
            }

            if (response is { Created: false, Events.Length: 0 } && !_client.Options.IsMultiplexed)
            {
                // By default, etcd reports progress only every ten minutes.
                _reportsProgress = Runtime.Now - begun < ProgressGapMax;
            }

            return response;
        }
        catch (AttemptException error)
        {
            _stream = null;
            stream.Dispose();
            _client.ThrowIfStopped(_call.Stop);
            if (!error.IsTemporary && !error.IsWrongMember && !error.NeedsLogin)
            {
                throw _client.Fail(
                    new(FailureKind.Refused, error.Code, error.Message)
                    {
                        Errors = [error],
                        Request = _request,
                    });
            }

            // A new login needs the same member, because the next one may belong to an old cluster.
            if (!error.NeedsLogin)
            {
                _client.Members.Avoid(stream.Member, error);
            }

            Observer.WatchResuming(stream.Member.Address, error.Message, _state.Next);
            return null;
        }
    }

    /// <summary>Waits for a response or the next check.</summary>
    /// <exception cref="AttemptException">The stream is stuck.</exception>
    private async Task WaitAsync(OpenWatch stream)
    {
        var either = Task.WhenAny(stream.Reading, _nextCheck);
        var gap = ProgressGapMax + _client.Options.FailoverTimeout;
        if (_reportsProgress && !await Runtime.EndsWithinAsync(either, gap, _call.Stop).ConfigureAwait(false))
        {
            throw stream.Member.Unusable("the member no longer reports progress");
        }

        await either.ConfigureAwait(false);
        _call.Stop.ThrowIfCancellationRequested();
        if (_nextCheck.IsCompleted)
        {
            await CheckAsync(stream).ConfigureAwait(false);
            _nextCheck = Runtime.SleepAsync(CheckInterval, _call.Stop);
        }
    }

    /// <summary>Compares the watch with the cluster's revision. Progress requests alone would not do: a
    /// stalled member responds with an old revision, and etcd ignores them until the start revision
    /// exists.</summary>
    private async Task CheckAsync(OpenWatch stream)
    {
        try
        {
            var sent = Runtime.Now;
            var revision = (await _check.ReadHeaderAsync().ConfigureAwait(false)).Revision;
            _target ??= (revision, sent);
            ReportIfCurrent();
            if (stream.Reading.IsCompleted && _state.SilentChecks == 0)
            {
                return;
            }

            var compares = _state.NeedsComparison(revision);
            var hasChanges = compares && await _check.HasChangesAsync(_state.Next).ConfigureAwait(false);
            if (compares && !hasChanges)
            {
                OnCurrent?.Invoke(sent);
            }

            (_state, var step) = _state.AfterCheck(revision, hasChanges);
            if (step == WatchStep.LeaveMember)
            {
                throw stream.Member.Unusable("a watch makes no progress");
            }

            if (step == WatchStep.RequestProgress)
            {
                stream.RequestProgress();
            }
        }
        catch (Exception problem) when (problem.Is(FailureKind.Unavailable))
        {
            throw stream.Member.Unusable(problem.Message);
        }
        catch (Exception problem)
            when (problem.AsFailure()?.Kind is FailureKind.Refused or FailureKind.WrongCluster)
        {
            // The server decides whether a watch outlasts a change of its user.
            Observer.WatchUnchecked(problem.Message);
        }
    }

    private void Advance(WatchResponse response)
    {
        _history.NoteHeader(response.Header.ClusterId, response.Header.Revision);
        foreach (var change in response.Events)
        {
            _history.NoteChange(change.Kv);
        }

        _state = _state.After(response);
        _history.NoteStart(_state.Next);
    }

    private void ReportIfCurrent()
    {
        if (_target is var (revision, time) && _state.Next > revision)
        {
            _target = null;
            OnCurrent?.Invoke(time);
        }
    }
}
