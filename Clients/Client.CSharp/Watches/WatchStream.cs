using System.Runtime.CompilerServices;
using Grpc.Core;
using Kv.Client.Transport;
using Kv.Node.Net;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>A watch that outlives its connection: it resumes after the last event, on another member if necessary.</summary>
/// <param name="request">The watch. Its start revision advances with the responses.</param>
/// <param name="origin">The history of the read that the watch continues, if any.</param>
internal sealed class WatchStream(
    Connection connection, WatchCreateRequest request, WatchHistory? origin = null)
{
    /// <summary>The watch id in the response to a progress request.</summary>
    private const long WholeStream = -1;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);

    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly WatchHistory _history = origin ?? new();
    private volatile WatchCall? _call;
    private (long Revision, long Time)? _target;
    private long _checked;
    private int _silentChecks;
    private int _lateChecks;
    private int _lateChecksMax = 1;
    private (long Revision, long Keys) _counted;
    private int _progressWanted;

    /// <summary>Called with a timestamp once the reader has received all changes made before it.</summary>
    public Action<long>? OnCurrent { get; init; }

    /// <summary>Whether a watch that has started waits for an unavailable cluster.</summary>
    public bool OutlastsOutages { get; init; } = true;

    /// <summary>Returns the changes in a response. A response may contain several revisions, but never part
    /// of one.</summary>
    /// <exception cref="KvException">The response cancels the watch.</exception>
    public IEnumerable<KvChangeBatch> BatchesOf(WatchResponse response) => response.Canceled
        ? throw Refusal(response)
        : response.Events.GroupBy(change => change.Kv.ModRevision, change => new KvChange(change))
            .Select(group => new KvChangeBatch(group.Key, [.. group]));

    /// <summary>Returns the responses with events, requested progress, or the reason why the server canceled the watch.</summary>
    /// <exception cref="KvException">The first connection failed, a login was refused, or the cluster was restored.</exception>
    public async IAsyncEnumerable<WatchResponse> ReadAsync([EnumeratorCancellation] CancellationToken stop = default)
    {
        while (true)
        {
            using var call = _call = await OpenAsync(stop).ConfigureAwait(false);
            _opened.TrySetResult();
            do
            {
                var response = call.Current;
                if (response.Canceled)
                {
                    yield return response;
                    yield break;
                }

                Advance(response);
                if (!response.Created && (response.WatchId != WholeStream || TakeProgressRequest()))
                {
                    yield return response;
                }

                ReportIfCurrent();
            }
            while (await MoveNextAsync(call, stop).ConfigureAwait(false));

            connection.ThrowIfStopped(stop);
            connection.Settings.Logger?.WatchResuming(request.StartRevision);
            await connection.PauseAsync(stop).ConfigureAwait(false);
        }
    }

    /// <summary>Requests a progress notification for the reader.</summary>
    public async Task RequestProgressAsync()
    {
        await _opened.Task.ConfigureAwait(false);
        Interlocked.Increment(ref _progressWanted);
        await _call!.RequestProgressAsync().ConfigureAwait(false);
    }

    private KvException Refusal(WatchResponse response) => response.CompactRevision != 0
        ? new KvHistoryLostException(KvHistoryLostException.Compacted)
        : connection.Refusal(
            $"the server canceled the watch: {response.CancelReason}",
            response.CancelReason.Contains("permission denied", StringComparison.Ordinal)
                ? StatusCode.PermissionDenied
                : StatusCode.InvalidArgument,
            request);

    private bool TakeProgressRequest() => Volatile.Read(ref _progressWanted) > 0 && Interlocked.Decrement(ref _progressWanted) >= 0;

    private Task<WatchCall> OpenAsync(CancellationToken stop) =>
        _history.ClusterId is null || !OutlastsOutages
            ? OpenOnceAsync(stop)
            : connection.PersistAsync(() => OpenOnceAsync(stop), stop);

    private async Task<WatchCall> OpenOnceAsync(CancellationToken stop)
    {
        var call = await WatchCall.OpenAsync(connection, request, stop).ConfigureAwait(false);
        _checked = connection.Time.GetTimestamp();
        try
        {
            await Check(stop).VerifyAsync(call, isResumed: _opened.Task.IsCompleted).ConfigureAwait(false);
            return call;
        }
        catch
        {
            call.Dispose();
            throw;
        }
    }

    private HistoryCheck Check(CancellationToken stop) => new(connection, request, _history, stop);

    private void Advance(WatchResponse response)
    {
        (_silentChecks, _lateChecks) = (0, 0);
        _history.NoteHeader(response.Header.ClusterId, response.Header.Revision);
        foreach (var change in response.Events)
        {
            _history.NoteChange(HistoryCheck.KeyOf(change.Kv));
        }

        long? lastEvent = response.Events.Count > 0 ? response.Events[^1].Kv.ModRevision : null;
        request.StartRevision = ClientRules.ResumeRevision(
            request.StartRevision, lastEvent, response.Created, response.Header.Revision);
        _history.NoteStart(request.StartRevision);
    }

    private void ReportIfCurrent()
    {
        if (_target is var (revision, time) && request.StartRevision > revision)
        {
            (_target, _lateChecksMax) = (null, 1);
            OnCurrent?.Invoke(time);
        }
    }

    /// <summary>Waits for a response, and returns false if the watch needs a new stream.</summary>
    private async Task<bool> MoveNextAsync(WatchCall call, CancellationToken stop)
    {
        var reading = call.MoveNextAsync();
        while (true)
        {
            var wait = CheckInterval - connection.Time.GetElapsedTime(_checked);
            if (wait > TimeSpan.Zero)
            {
                await ((Task)reading).WaitAsync(wait, connection.Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            stop.ThrowIfCancellationRequested();
            if ((wait <= TimeSpan.Zero || !reading.IsCompleted) && !await CheckAsync(call, stop).ConfigureAwait(false))
            {
                return false;
            }

            if (reading.IsCompleted)
            {
                return await reading.ConfigureAwait(false);
            }
        }
    }

    /// <summary>Compares the watch with the cluster's revision. Progress requests alone would not do: a stalled member responds with
    /// an old revision, and etcd ignores them until the start revision exists.</summary>
    private async Task<bool> CheckAsync(WatchCall call, CancellationToken stop)
    {
        if (_lateChecks >= _lateChecksMax)
        {
            // The next response may just be very large, so the next stream gets more time.
            _lateChecksMax *= 2;
            connection.Avoid(call.Member, "a watch makes no progress");
            return false;
        }

        try
        {
            var sent = connection.Time.GetTimestamp();
            var revision = (await Check(stop).ReadHeaderAsync().ConfigureAwait(false)).Revision;
            _target ??= (revision, sent);
            ReportIfCurrent();
            if (request.StartRevision <= revision)
            {
                if (_silentChecks > 0 && await IsUnchangedAsync(stop).ConfigureAwait(false))
                {
                    OnCurrent?.Invoke(sent);
                }
                else if (_silentChecks > 0)
                {
                    _lateChecks++;
                }

                // The response also moves an idle watch past revisions that may soon be compacted. A proxy logs each request as an error.
                if (int.IsPow2(++_silentChecks))
                {
                    _ = call.RequestProgressAsync();
                }
            }
        }
        catch (KvUnavailableException)
        {
            return false;
        }
        catch (KvException problem) when (problem is not KvHistoryLostException)
        {
            // The server decides whether a watch outlasts a change of its user.
            connection.Settings.Logger?.WatchUnchecked(problem.Message);
        }

        _checked = connection.Time.GetTimestamp();
        return true;
    }

    /// <summary>Returns whether the keys are still as after the last event. etcd's grpc-proxy ignores progress requests, so silence
    /// alone does not show that a watch is stuck.</summary>
    private async Task<bool> IsUnchangedAsync(CancellationToken stop)
    {
        var (key, seen) = (Ranges.PrefixStart(request.Key), request.StartRevision - 1);
        try
        {
            if (_counted.Revision != seen)
            {
                var before = new RangeRequest { Key = key, RangeEnd = request.RangeEnd, Revision = seen, CountOnly = true };
                _counted = (seen, (await connection.ReadAsync(Rpc.Range, before, stop: stop).ConfigureAwait(false)).Count);
            }
        }
        catch (KvHistoryLostException)
        {
            return false;
        }

        // The count ignores the filter, so it reveals deletions.
        var newer = new RangeRequest { Key = key, RangeEnd = request.RangeEnd, MinModRevision = seen + 1, KeysOnly = true, Limit = 1 };
        return await connection.ReadAsync(Rpc.Range, newer, stop: stop).ConfigureAwait(false) is { Kvs.Count: 0 } now && now.Count == _counted.Keys;
    }
}
