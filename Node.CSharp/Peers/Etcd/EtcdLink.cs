using System.Diagnostics;
using System.Net;
using Google.Protobuf;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;

namespace Kv.Node.Peers.Etcd;

/// <summary>The connection to an etcd member. Each side opens two streams to the other and reads from them. Until the
/// peer has opened its streams, each message is sent as a separate request.</summary>
internal sealed class EtcdLink : IPeerLink
{
    /// <summary>Larger proposals are sent as requests, because their stream also carries heartbeats and votes.</summary>
    private const int StreamedProposalBytesMax = 64 << 10;

    private readonly PeerOptions _options;
    private readonly IPeerHandler _handler;
    private readonly PeerMetrics _metrics;
    private readonly RoundTripProber _prober;
    private readonly ILogger _logger;
    private readonly PeerReports _reports;
    private readonly Action _onOther;
    private readonly string _hex;
    private readonly HttpClient _client;
    private readonly EtcdOutlet _appends;
    private readonly EtcdOutlet _others;
    private readonly PeerQueue _posts;
    private readonly EtcdReadContexts _reads = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly SemaphoreSlim[] _wakes = [new(0, 1), new(0, 1)];
    private readonly Task _running;

    /// <summary>When each incoming stream was opened (stopwatch ticks); 0 if it is not open.</summary>
    private readonly long[] _openedAt = new long[2];

    private PeerAddress _address;
    private int _urlIndex;
    private string? _release;

    /// <summary>Creates the link and starts connecting.</summary>
    /// <param name="onOther">Called if the peer turns out not to be an etcd member.</param>
    public EtcdLink(
        PeerAddress address, PeerOptions options, IPeerHandler handler, PeerMetrics metrics, RoundTripProber prober,
        ILogger logger, Action onOther)
    {
        (_address, _options, _handler, _metrics, _prober) = (address, options, handler, metrics, prober);
        (_logger, _onOther) = (logger, onOther);
        Liveness = new Liveness(options.SilenceMax, TimeProvider.System);
        _hex = PeerHeaders.Hex(address.Id);
        _reports = new PeerReports(address.Id, options, handler, metrics, logger, _stopping.Token);
        _client = PeerHttp.CreateClient(options);
        _appends = new EtcdOutlet(EtcdStreamKind.Appends, options, metrics);
        _others = new EtcdOutlet(EtcdStreamKind.Others, options, metrics);
        _posts = new PeerQueue(options.QueueCountMax, options.QueueBytesMax);
        _running = Task.WhenAll(
            Task.Run(() => ReadAsync(EtcdStreamKind.Appends)), Task.Run(() => ReadAsync(EtcdStreamKind.Others)), Task.Run(PostAsync));
    }

    public PeerAddress Address
    {
        get => Volatile.Read(ref _address);
        set => Volatile.Write(ref _address, value);
    }

    /// <summary>Requires both incoming streams.</summary>
    public TimeSpan? ConnectedFor
    {
        get
        {
            var (first, second) = (Volatile.Read(ref _openedAt[0]), Volatile.Read(ref _openedAt[1]));
            return first != 0 && second != 0 ? Liveness.AliveFor(Math.Max(first, second)) : null;
        }
    }

    public Liveness Liveness { get; }

    /// <summary>The peer's etcd release; null while none of its streams is open, because it may restart with another
    /// release.</summary>
    public string? Release =>
        Volatile.Read(ref _openedAt[0]) != 0 || Volatile.Read(ref _openedAt[1]) != 0 ? Volatile.Read(ref _release) : null;

    /// <summary>etcd does not report its clock.</summary>
    public ulong? Clock => 0;

    public PeerTimeOfDay? TimeOfDay { get; private set; }

    private Uri Url => Address.Urls[_urlIndex % Address.Urls.Count];

    public void Send(Message message)
    {
        message = _reads.ToEtcd(message);
        var outlet = message.Body.IsAppend ? _appends : _others;
        var isLarge = message.Body.IsPropose && MessageSize.Estimate(message) > StreamedProposalBytesMax;
        if ((isLarge || !outlet.TrySend(message)) && !_posts.TryAdd(message))
        {
            _reports.Dropped();
        }
    }

    public void KeepAlive()
    {
        _metrics.Active.Set(ConnectedFor is null ? 0 : 1);
        _appends.KeepAlive();
        _others.KeepAlive();
    }

    public void Wake()
    {
        foreach (var wake in _wakes)
        {
            try
            {
                wake.Release();
            }
            catch (SemaphoreFullException)
            {
                // A wake-up is already pending.
            }
        }
    }

    public async Task ProbeAsync(CancellationToken token)
    {
        if (await _prober.MeasureAsync(Url, Address.Id, token) is { } answer)
        {
            _metrics.RoundTrip.Observe(answer.RoundTrip.TotalSeconds);
            TimeOfDay = answer.TimeOfDay;
        }
    }

    /// <summary>Serves a stream that the peer has opened.</summary>
    public async Task ServeAsync(EtcdStreamKind kind, HttpContext http, CancellationToken stopping)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token, stopping);
        await (kind == EtcdStreamKind.Appends ? _appends : _others).ServeAsync(http, either.Token);
    }

    /// <summary>Handles a message received from the peer by stream or request.</summary>
    public void Deliver(Common.Protos.Raft.Message wire)
    {
        if (wire.To == _options.MemberId && EtcdMessages.FromEtcd(wire) is { } received
            && _reads.FromEtcd(received) is { } message)
        {
            _handler.Received(message);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        _client.Dispose();
        _stopping.Dispose();
    }

    /// <summary>Reads one of the peer's streams and reconnects when it ends.</summary>
    private async Task ReadAsync(EtcdStreamKind kind)
    {
        var delay = _options.ReconnectDelayMin;
        while (!_stopping.IsCancellationRequested)
        {
            var url = Url;
            using var attempt = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
            try
            {
                attempt.CancelAfter(_options.ReadTimeout);
                var path = PeerPaths.EtcdStream(kind, _options.MemberId);
                using var request = PeerHttp.CreateRequest(HttpMethod.Get, url, path, _options, Address.Id);
                request.Headers.TryAddWithoutValidation(PeerHeaders.Own, "true");
                using var response = await _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, attempt.Token);
                if (response.IsSuccessStatusCode)
                {
                    delay = _options.ReconnectDelayMin;
                    await ReadAsync(kind, url, response, attempt);
                }
                else if (response.StatusCode == HttpStatusCode.MisdirectedRequest)
                {
                    _onOther();
                    return;
                }
                else
                {
                    await _reports.RefusedAsync(url, response, attempt.Token);
                }
            }
            catch (Exception problem) when (
                problem is HttpRequestException or IOException or InvalidDataException or OperationCanceledException)
            {
                _reports.Problem(url, problem is OperationCanceledException ? "read timeout" : PeerHttp.Describe(problem));
            }

            if (Interlocked.Exchange(ref _openedAt[(int)kind], 0) != 0)
            {
                _metrics.Active.Set(0);
                _metrics.Disconnects.Inc();
                _handler.Unreachable(Address.Id);
            }
            else
            {
                _urlIndex++;
            }

            Task pause = _wakes[(int)kind].WaitAsync(delay, _stopping.Token);
            await pause.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            delay = delay * 2 < _options.ReconnectDelayMax ? delay * 2 : _options.ReconnectDelayMax;
        }
    }

    private async Task ReadAsync(EtcdStreamKind kind, Uri url, HttpResponseMessage response, CancellationTokenSource attempt)
    {
        _reports.Connected();
        Liveness.Heard();
        // Set the release before reading messages, because it may determine how their entries are applied.
        Volatile.Write(ref _release, response.Headers.TryGetValues(PeerHeaders.Version, out var versions) ? versions.First() : null);
        Volatile.Write(ref _openedAt[(int)kind], Stopwatch.GetTimestamp());
        _metrics.Active.Set(ConnectedFor is null ? 0 : 1);
        _logger.EtcdPeerConnected(_hex, url.OriginalString, kind.ToString());
        await using var content = await response.Content.ReadAsStreamAsync(attempt.Token);
        var body = new BufferedStream(new DeadlineStream(content, attempt, _options.ReadTimeout), _options.BatchBytes);
        var frames = new EtcdFrameReader(body, kind, Address.Id, _options.MemberId, _options.FrameBytesMax);
        while (true)
        {
            var message = await frames.ReadAsync(attempt.Token);
            Liveness.Heard();
            _metrics.ReceivedBytes.Inc(frames.Transferred);
            if (message is not null)
            {
                Deliver(message);
            }
        }
    }

    /// <summary>Sends messages that no stream accepts as separate requests.</summary>
    private async Task PostAsync()
    {
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                await _posts.WaitAsync(_stopping.Token);
                while (_posts.TryTake(out var message))
                {
                    if (message is not null && EtcdMessages.ToEtcd(message) is { } translated)
                    {
                        await PostAsync(translated);
                    }
                }
            }
            catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
            {
                return;
            }
            catch (Exception problem) when (problem is HttpRequestException or IOException or OperationCanceledException)
            {
                _reports.Problem(Url, problem is OperationCanceledException ? "no response in time" : PeerHttp.Describe(problem));
                _metrics.SentFailures.Inc(_posts.Clear());
                _reports.Dropped();
            }
        }
    }

    private async Task PostAsync(Common.Protos.Raft.Message message)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        limit.CancelAfter(_options.WriteTimeout);
        using var request = PeerHttp.CreateRequest(HttpMethod.Post, Url, PeerPaths.EtcdMessage, _options, Address.Id);
        request.Content = new UploadContent(
            body => new DeadlineStream(body, limit, _options.WriteTimeout).WriteAsync(message.ToByteArray()).AsTask());
        request.Content.Headers.ContentType = new("application/protobuf");
        using var response = await _client.SendAsync(request, limit.Token);
        if (!response.IsSuccessStatusCode)
        {
            await _reports.RefusedAsync(Url, response, limit.Token);
        }
    }
}
