// A watch that survives connection failures. When a stream is lost, it opens another, on another endpoint if possible, from the
// revision after the last delivered one, so that no change is missed or repeated. During silence it requests the member's status,
// to detect connections that were lost without notice. kvnode also reports the watch's progress every second.

using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Net.Http;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Kv.Node.Net;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Newtonsoft.Json;

namespace Kv.PowerShell.Client;

internal sealed class WatchSource(
    KvClient client, WatchCreateRequest request, TimeSpan? reconnectLimit, WatchHistory? origin = null)
{
    public const string Path = "/v3/watch";

    private const string LoginExpired = "the login has expired";
    private const string ReadAgain = "Read the keys again and watch from the revision of that read (-IncludeSnapshot does both).";
    private static readonly TimeSpan SilenceLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan OtherClusterPause = TimeSpan.FromSeconds(1);

    /// <summary>kvnode omits the progress notification that follows an event, so two can be this far
    /// apart.</summary>
    private static readonly TimeSpan ProgressGapMax = TimeSpan.FromSeconds(2.5);

    /// <summary>The time since the watch advanced or was checked. A member without a leader still reports
    /// progress.</summary>
    private readonly Stopwatch _idle = new();
    private readonly Stopwatch _sinceMessage = new();
    private readonly Stopwatch _inOtherCluster = new();
    private readonly WatchHistory _history = origin ?? new();
    private bool _reportsProgress;
    private volatile bool _wasOpen;
    private bool _isResumed;
    private ulong? _member;
    private (long Revision, long? Keys) _counted;
    private int _refusals;
    private long _next = request.StartRevision;

    /// <summary>Whether a member has confirmed the watch.</summary>
    public bool WasOpen => _wasOpen;

    /// <summary>Makes the next run start after a new read.</summary>
    public void ContinueAt(long revision) =>
        (_next, _counted, _isResumed) = (revision, default, false);

    /// <summary>Delivers events to the sink until stopped. Ends only with an exception.</summary>
    /// <exception cref="KvException">The watch cannot continue: the history is compacted, the cluster was
    /// restored, access is denied, or no endpoint is reachable.</exception>
    public async Task RunAsync(IWatchSink sink, CancellationToken stop)
    {
        var lostUnopened = 0;
        while (true)
        {
            var (endpoint, stream) = await ConnectAsync(sink, stop).ConfigureAwait(false);
            string reason;
            using (stream)
            {
                reason = await client.Failover.MonitorAsync(
                    endpoint, end => ReadAsync(endpoint, stream, sink, end), stop).ConfigureAwait(false);
            }

            stop.ThrowIfCancellationRequested();
            endpoint.Proven = false;
            // Log in at the same member, because the next one may belong to an old cluster with other tokens.
            if (reason != LoginExpired)
            {
                client.Endpoints.Avoid(endpoint);
            }

            client.Http.Connections.Replace();
            if (!_wasOpen && ++lostUnopened >= client.Endpoints.Count)
            {
                throw Unreachable([$"{endpoint.Text}: {reason}"]);
            }

            sink.Verbose(FormattableString.Invariant($"Watch lost {endpoint.Text}: {reason}; resuming at revision {_next}."));
            await Task.Delay(PauseMin, stop).ConfigureAwait(false);
        }
    }

    private async Task<(KvEndpoint Endpoint, HttpResponseMessage Stream)> ConnectAsync(IWatchSink sink, CancellationToken stop)
    {
        var elapsed = Stopwatch.StartNew();
        var pause = PauseMin;
        while (true)
        {
            var failures = new List<string>();
            foreach (var endpoint in client.Endpoints.InOrder())
            {
                try
                {
                    var stream = await OpenAsync(endpoint, sink, stop).ConfigureAwait(false);
                    client.Endpoints.Prefer(endpoint);
                    return (endpoint, stream);
                }
                catch (KvException failure) when (failure is KvConnectionException or KvTimeoutException)
                {
                    sink.Verbose($"POST {endpoint.Text}{Path}: {failure.Message}");
                    failures.Add(failure.Message);
                }
            }

            if (_wasOpen && pause == PauseMin)
            {
                sink.Warn($"The watch is waiting for an available endpoint: {string.Join("; ", failures)}.");
            }

            if (!_wasOpen || client.IsClosed || elapsed.Elapsed > reconnectLimit)
            {
                throw Unreachable(failures);
            }

            await Task.Delay(pause, stop).ConfigureAwait(false);
            pause = pause + pause < PauseMax ? pause + pause : PauseMax;
        }
    }

    private Task<HttpResponseMessage> OpenAsync(KvEndpoint endpoint, IWatchSink sink, CancellationToken stop)
    {
        request.StartRevision = _next;
        return client.OpenStreamAsync(
            endpoint, Path, new WatchRequest { Create = request }, client.Options.OperationTimeout, sink.Verbose, stop);
    }

    /// <summary>Reads until the stream is lost or canceled, and returns the reason.</summary>
    private async Task<string> ReadAsync(
        KvEndpoint endpoint, HttpResponseMessage stream, IWatchSink sink, CancellationToken stop)
    {
        // On .NET Standard 2.0 a read cannot be canceled, so the stream is closed instead.
        using var closing = stop.Register(static s => ((HttpResponseMessage)s!).Dispose(), stream);
        _reportsProgress = false;
        _idle.Restart();
        try
        {
            using var content = await stream.Content.ReadAsStreamAsync().ConfigureAwait(false);
            using var lines = new StreamReader(content, Encoding.UTF8);
            while (true)
            {
                var reading = lines.ReadLineAsync();
                if (await SilenceReasonAsync(reading, endpoint, stop).ConfigureAwait(false) is { } silence)
                {
                    stream.Dispose();
                    await Task.WhenAny(reading).ConfigureAwait(false);
                    return silence;
                }

                var line = await reading.ConfigureAwait(false);
                if (line is null)
                {
                    return "the server ended the stream";
                }

                if (line.Length > 0 && await HandleAsync(line, endpoint, sink, stop).ConfigureAwait(false) is { } loss)
                {
                    return loss;
                }
            }
        }
        catch (Exception exception) when (TransportError.Is(exception) || stop.IsCancellationRequested)
        {
            // With TLS, reading from a closed stream throws various exceptions.
            return stop.IsCancellationRequested
                ? "the member fails its health check"
                : TransportError.ToException(exception, endpoint).Message;
        }
    }

    /// <summary>Waits for data. Returns null when it arrives, or the reason why the silent stream is considered lost.</summary>
    private async Task<string?> SilenceReasonAsync(Task reading, KvEndpoint endpoint, CancellationToken stop)
    {
        _sinceMessage.Restart();
        while (!await client.Failover.EndsInTimeAsync(reading, stop).ConfigureAwait(false)
            || _idle.Elapsed > SilenceLimit)
        {
            stop.ThrowIfCancellationRequested();
            if (_reportsProgress
                && !reading.IsCompleted
                && _sinceMessage.Elapsed > ProgressGapMax + client.Options.FailoverTimeout)
            {
                return "the member no longer reports progress";
            }

            if (_idle.Elapsed <= SilenceLimit)
            {
                continue;
            }

            try
            {
                var call = new KvCall(client.Options.OperationTimeout, stop);
                var status = await client.StatusAsync(endpoint, call).ConfigureAwait(false);
                if (status.Leader == 0 && client.Endpoints.Count > 1)
                {
                    return "the member has no leader";
                }

                // Behind a load balancer, a new connection may reach a healthy member, whose status says nothing about the stream.
                if (status.Leader == 0)
                {
                    client.Http.Connections.Replace();
                }
                else if (status.Header?.MemberId != _member && await HasChangedAsync(call).ConfigureAwait(false)
                    && (_reportsProgress
                        || await Task.WhenAny(reading, Task.Delay(PauseMax, stop)).ConfigureAwait(false) != reading))
                {
                    return "the member does not report changes";
                }
            }
            catch (KvException failure) when (failure is KvConnectionException or KvTimeoutException)
            {
                return failure.Message;
            }

            _idle.Restart();
        }

        return null;
    }

    /// <summary>Returns whether the keys have changed since the last event. Reconnecting without a reason could fail, because the
    /// revision of an idle watch may have been compacted.</summary>
    private async Task<bool> HasChangedAsync(KvCall call)
    {
        try
        {
            var seen = _next - 1;
            if (_counted.Revision != seen)
            {
                _counted = (seen, null);
                var before = new RangeRequest { Key = request.Key, RangeEnd = request.RangeEnd, Revision = seen, CountOnly = true };
                _counted = (seen, (await client.RangeAsync(before, call).ConfigureAwait(false)).Count);
            }

            var newer = new RangeRequest { Key = request.Key, RangeEnd = request.RangeEnd, MinModRevision = seen + 1, KeysOnly = true, Limit = 1 };
            var now = await client.RangeAsync(newer, call).ConfigureAwait(false);
            var ignored = request.Filters ?? [];
            return (now.Kvs.Length > 0 && !ignored.Contains("NOPUT")) || (now.Count < _counted.Keys && !ignored.Contains("NODELETE"));
        }
        catch (KvException failure) when (failure is KvRevisionException or KvAuthorizationException)
        {
            return false;
        }
    }

    /// <summary>Handles one line. Returns null to continue, or the reason why the stream is lost.</summary>
    private async Task<string?> HandleAsync(string line, KvEndpoint endpoint, IWatchSink sink, CancellationToken stop)
    {
        var message = Parse(line, endpoint);
        if (message.Error is { } error)
        {
            var failure = ServerError.ToException(error.Status, error.Message ?? "unknown error", endpoint.Text);
            return failure is KvConnectionException or KvTimeoutException || error.Status is KvStatusCode.Canceled
                ? failure.Message
                : throw client.Complete(failure, new WatchRequest { Create = request });
        }

        var response = message.Result ?? throw NotAWatch(line, endpoint, null);
        var revision = response.Header?.Revision ?? 0;
        if (response.Canceled)
        {
            // The server reports an expired token inside the stream. Log in again and retry.
            if (client.Http.Login.MayHaveExpired(response.CancelReason)
                && _refusals++ < ClientRules.LoginsMax)
            {
                client.Http.Login.Forget();
                return LoginExpired;
            }

            return Canceled(response, endpoint) is { } failure
                ? throw client.Complete(failure, new WatchRequest { Create = request })
                : "the server cancelled the watch";
        }

        _refusals = response.Created ? 0 : _refusals;
        if (response.Header is { } header)
        {
            if (response.Created
                && await CheckHistoryAsync(header, endpoint, sink, stop).ConfigureAwait(false) is { } loss)
            {
                return loss;
            }

            // The old cluster may still be running, but the connection's other requests no longer reach it.
            if (client.Cluster.HasProfile && header.ClusterId != client.Cluster.Id
                && client.Cluster.IsOrWas(header.ClusterId))
            {
                return "the connection has moved to the cluster's successor";
            }

            _history.NoteHeader(header.ClusterId, revision);
        }

        foreach (var change in response.Events)
        {
            _history.NoteChange(HistoryCheck.KeyOf(change.Kv));
            sink.Change(change);
        }

        var next = ClientRules.ResumeRevision(
            _next, response.Events.LastOrDefault()?.Kv.ModRevision, response.Created, revision);
        if (next != _next)
        {
            _next = next;
            _idle.Restart();
        }

        if (response.Created)
        {
            (_wasOpen, _isResumed) = (true, true);
            _history.NoteStart(_next);
            _member = response.Header?.MemberId;
            sink.Verbose(FormattableString.Invariant($"POST {endpoint.Text}{Path}: watching from revision {_next}"));
        }
        else if (response.Events.Length == 0)
        {
            // etcd and older releases do this only every ten minutes by default.
            _reportsProgress = _sinceMessage.Elapsed < ProgressGapMax;
        }

        return null;
    }

    /// <summary>Returns null if a new stream continues the watch's history, or the reason why the watch
    /// needs another stream.</summary>
    /// <exception cref="KvRevisionException">The cluster was restored or replaced.</exception>
    private async Task<string?> CheckHistoryAsync(
        ResponseHeader first, KvEndpoint endpoint, IWatchSink sink, CancellationToken stop)
    {
        try
        {
            var call = new KvCall(client.Options.OperationTimeout, stop);
            var check = new HistoryCheck(client, request, _history, endpoint, call);
            if (await check.VerifyAsync(first, _isResumed ? _next : null).ConfigureAwait(false))
            {
                _inOtherCluster.Reset();
                return null;
            }
        }
        catch (KvException failure) when (failure is KvConnectionException or KvTimeoutException)
        {
            return failure.Message;
        }

        var reason = $"the member belongs to the old or foreign cluster {first.ClusterId:x}";
        if (_inOtherCluster.Elapsed > reconnectLimit)
        {
            throw Unreachable([$"{endpoint.Text}: {reason}"]);
        }

        if (!_inOtherCluster.IsRunning)
        {
            _inOtherCluster.Start();
            sink.Warn($"The watch does not use {endpoint.Text}, because {reason}.");
        }

        await Task.Delay(OtherClusterPause, stop).ConfigureAwait(false);
        return reason;
    }

    private static StreamMessage<WatchResponse> Parse(string line, KvEndpoint endpoint)
    {
        try
        {
            return GatewayJson.Read<StreamMessage<WatchResponse>>(new StringReader(line));
        }
        catch (JsonException exception)
        {
            throw NotAWatch(line, endpoint, exception);
        }
    }

    private static KvProtocolException NotAWatch(string line, KvEndpoint endpoint, Exception? inner) =>
        new($"{endpoint.Text} sent an invalid watch message: {line.Substring(0, Math.Min(line.Length, 200))}", inner)
        {
            Endpoint = endpoint.Text,
        };

    private static KvException? Canceled(WatchResponse response, KvEndpoint endpoint)
    {
        var reason = response.CancelReason ?? string.Empty;
        if (response.CompactRevision > 0 || reason.Contains("compacted"))
        {
            return new KvRevisionException(
                KvErrorId.RevisionCompacted,
                FormattableString.Invariant(
                    $"The requested history has been compacted; the oldest available revision is {response.CompactRevision}."))
            {
                Endpoint = endpoint.Text,
                CompactRevision = response.CompactRevision,
                RecommendedAction = ReadAgain,
            };
        }

        var code = reason.Contains("PermissionDenied") ? KvStatusCode.PermissionDenied
            : reason.Contains("Unauthenticated") ? KvStatusCode.Unauthenticated
            : KvStatusCode.InvalidArgument;
        return reason.Length == 0 ? null : ServerError.ToException(code, reason, endpoint.Text);
    }

    private static KvConnectionException Unreachable(List<string> failures) =>
        new(
            KvErrorId.EndpointUnavailable,
            ErrorCategory.ConnectionError,
            $"No endpoint could be watched: {string.Join("; ", failures)}.")
        {
            Code = KvStatusCode.Unavailable,
            EndsCommand = true,
            RecommendedAction = "Check that the cluster is running and that the endpoints of Connect-KvCluster are correct.",
        };
}

/// <summary>Receives the events of a watch. Calls may block while the reader is slow, which slows down the watch.</summary>
internal interface IWatchSink
{
    void Change(WatchEvent change);

    void Verbose(string text);

    void Warn(string text);
}
