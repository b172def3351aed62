using System;
using System.Diagnostics;
using System.Management.Automation;
using System.Threading;
using System.Threading.Tasks;
using Kv.Node.Net;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

/// <summary>Reads keys and then watches them. After a restore, it reads the keys again and
/// continues.</summary>
internal sealed class StateWatch
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private readonly KvClient _client;
    private readonly WatchCreateRequest _request;
    private readonly TimeSpan? _reconnectLimit;
    private readonly WatchHistory _history = new();
    private readonly WatchSource _source;
    private Reading _reading;

    /// <param name="client">The connection.</param>
    /// <param name="request">The watch, without filters. The read determines its start revision.</param>
    /// <param name="revision">The revision of the first read; 0 for the newest.</param>
    /// <param name="reconnectLimit">The maximum wait for an unavailable cluster.</param>
    public StateWatch(KvClient client, WatchCreateRequest request, long revision, TimeSpan? reconnectLimit)
    {
        (_client, _request, _reconnectLimit) = (client, request, reconnectLimit);
        _source = new WatchSource(client, request, reconnectLimit, _history);
        _reading = new Reading(client, request, revision);
    }

    /// <summary>True if the reader needs only the current keys, and not every change.</summary>
    public bool ReloadsAfterCompaction { get; init; }

    /// <summary>Returns the next page of the first read; null after the last page.</summary>
    public Task<KeyValue[]?> NextPageAsync(KvCall call) => _reading.NextAsync(call);

    /// <summary>Delivers the changes after the first read. Ends only with an exception.</summary>
    public async Task RunAsync(IStateSink sink, CancellationToken stop)
    {
        while (true)
        {
            _reading.Begin(_history);
            _source.ContinueAt(_reading.Revision + 1);
            try
            {
                await _source.RunAsync(sink, stop).ConfigureAwait(false);
            }
            catch (KvRevisionException failure) when (failure.ErrorId == KvErrorId.RevisionFuture)
            {
                sink.Warn("The cluster was restored or replaced, so the watch reads the keys again.");
            }
            catch (KvRevisionException) when (ReloadsAfterCompaction)
            {
                sink.Verbose("The history was compacted, so the watch reads the keys again.");
            }

            await ReloadAsync(sink, stop).ConfigureAwait(false);
        }
    }

    /// <summary>Outlasts an outage like the watch, since another restore may follow at once.</summary>
    private async Task ReloadAsync(IStateSink sink, CancellationToken stop)
    {
        var elapsed = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                await LoadAsync(sink, stop).ConfigureAwait(false);
                return;
            }
            catch (KvException failure) when (!_client.IsClosed && !(elapsed.Elapsed > _reconnectLimit)
                && failure is KvConnectionException or KvTimeoutException or KvRevisionException)
            {
                sink.Verbose($"The keys could not be read; retrying: {failure.Message}");
                await Task.Delay(RetryPause, stop).ConfigureAwait(false);
            }
        }
    }

    private async Task LoadAsync(IStateSink sink, CancellationToken stop)
    {
        _reading = new Reading(_client, _request, 0);
        sink.BeginLoad();
        while (await _reading.NextAsync(new KvCall(_client.Options.OperationTimeout, stop))
            .ConfigureAwait(false) is { } page)
        {
            if (_history.IsReplaced(_reading.Header.ClusterId))
            {
                _client.Endpoints.Avoid(_client.Endpoints.Preferred);
                _client.Http.Connections.Replace();
                throw Mismatch("The member belongs to a cluster that a restore or repair has replaced.");
            }

            sink.Load(page);
        }

        sink.EndLoad(_reading.Revision);
    }

    private static KvConnectionException Mismatch(string message) =>
        new(KvErrorId.ClusterMismatch, ErrorCategory.ConnectionError, message);

    /// <summary>One read of all keys.</summary>
    private sealed class Reading(KvClient client, WatchCreateRequest request, long revision)
    {
        private readonly RangePager _pager = new(
            client, new() { Key = request.Key, RangeEnd = request.RangeEnd, Revision = revision }, 0);

        private ResponseHeader? _first;
        private KeyValue? _newest;
        private long _keys;

        /// <summary>The header of the first page.</summary>
        public ResponseHeader Header => _first ?? new();

        public long Revision => revision > 0 ? revision : Header.Revision;

        public async Task<KeyValue[]?> NextAsync(KvCall call)
        {
            var page = await _pager.NextAsync(call).ConfigureAwait(false);
            _first ??= _pager.Header;
            if (_pager.Header?.ClusterId != _first?.ClusterId)
            {
                throw Mismatch("The cluster was restored or replaced during the read. Read the keys again.");
            }

            foreach (var row in page ?? [])
            {
                _keys++;
                _newest = _newest?.ModRevision >= row.ModRevision ? _newest : row;
            }

            return page;
        }

        public void Begin(WatchHistory history) => history.Begin(
            Header.ClusterId,
            Header.Revision,
            _keys,
            _newest is null ? null : HistoryCheck.KeyOf(_newest),
            _newest?.ModRevision ?? 0);
    }
}

/// <summary>Also receives the keys whenever a <see cref="StateWatch"/> reads them again.</summary>
internal interface IStateSink : IWatchSink
{
    /// <summary>Starts a read. An earlier read that has not ended is void.</summary>
    void BeginLoad();

    void Load(KeyValue[] page);

    void EndLoad(long revision);
}
