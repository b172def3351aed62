using System.Diagnostics;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;

namespace Kv.Node.Peers;

/// <summary>The outgoing message stream to one peer. Keeps the connection open, sends queued messages and reports an
/// unreachable peer. One loop owns the connection; other threads only add to the queue.</summary>
internal sealed class PeerLink : IPeerLink
{
    /// <summary>etcd redirects requests for <see cref="PeerPaths.Stream"/> to this path, because all its streams are
    /// below it.</summary>
    private const string EtcdStreams = PeerPaths.Stream + "/";

    private readonly PeerOptions _options;
    private readonly IPeerHandler _handler;
    private readonly PeerMetrics _metrics;
    private readonly RoundTripProber _prober;
    private readonly ILogger _logger;
    private readonly PeerReports _reports;
    private readonly Action _onEtcd;
    private readonly string _hex;
    private readonly HttpClient _client;
    private readonly PeerQueue _queue;
    private readonly FrameBuffer _frames = new();
    private readonly CancellationTokenSource _stopping = new();

    // Never disposed, because Wake may be called while the link closes. The semaphore holds no handle.
    private readonly SemaphoreSlim _wake = new(0, 1);

    private readonly Task _running;

    private readonly FollowerTraffic? _traffic;

    // Sizes of the append messages in the current batch. Used only for statistics.
    private readonly List<int> _appends = [];

    private PeerAddress _address;
    private int _urlIndex;

    /// <summary>When the current stream was accepted (stopwatch ticks); 0 if there is none.</summary>
    private long _connectedAt;

    /// <summary>The peer's clock for the current stream; null if there is none.</summary>
    private volatile PeerClock? _clock;

    private Task _readingClock = Task.CompletedTask;

    // False between connection attempts. Messages are then dropped, so that a returning peer does not receive outdated ones.
    private volatile bool _accepts = true;

    /// <summary>Creates the link and starts connecting.</summary>
    /// <param name="onEtcd">Called if the peer turns out to be an etcd member.</param>
    public PeerLink(
        PeerAddress address, PeerOptions options, IPeerHandler handler, PeerMetrics metrics, RoundTripProber prober,
        ILogger logger, Action onEtcd)
    {
        (_address, _options, _handler, _metrics, _prober) = (address, options, handler, metrics, prober);
        (_logger, _onEtcd) = (logger, onEtcd);
        _hex = PeerHeaders.Hex(address.Id);
        _reports = new PeerReports(address.Id, options, handler, metrics, logger, _stopping.Token);
        _traffic = options.Traffic?.To(address.Id);
        _client = PeerHttp.CreateClient(options);
        _queue = new PeerQueue(options.QueueCountMax, options.QueueBytesMax);
        _running = Task.Run(RunAsync);
    }

    public PeerAddress Address
    {
        get => Volatile.Read(ref _address);
        set => Volatile.Write(ref _address, value);
    }

    public TimeSpan? ConnectedFor =>
        Volatile.Read(ref _connectedAt) is var since and not 0 ? Stopwatch.GetElapsedTime(since) : null;

    public ulong? Clock => _clock?.Now;

    /// <summary>Measures the round-trip time and updates the estimate of the peer's clock.</summary>
    public async Task ProbeAsync(CancellationToken token)
    {
        var clock = _clock;
        if (await _prober.MeasureAsync(Url, Address.Id, token) is { } answer)
        {
            _metrics.RoundTrip.Observe(answer.RoundTrip.TotalSeconds);
            clock?.Set(answer);
        }
    }

    public void Send(Message message)
    {
        if (!_accepts || !_queue.TryAdd(message))
        {
            _reports.Dropped();
        }
    }

    public void KeepAlive()
    {
        if (_accepts)
        {
            _queue.AddKeepAlive();
        }
    }

    public void Wake()
    {
        try
        {
            _wake.Release();
        }
        catch (SemaphoreFullException)
        {
            // A wake-up is already pending.
        }
    }

    /// <summary>Closes the stream and drops queued messages.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        _client.Dispose();
        _stopping.Dispose();
    }

    private Uri Url => Address.Urls[_urlIndex % Address.Urls.Count];

    private async Task RunAsync()
    {
        var delay = _options.ReconnectDelayMin;
        while (!_stopping.IsCancellationRequested)
        {
            var wasAccepted = await StreamOnceAsync();
            _accepts = false;
            _reports.Dropped(_queue.Clear());
            delay = wasAccepted ? _options.ReconnectDelayMin : delay;
            await PauseAsync(delay);
            delay = delay * 2 < _options.ReconnectDelayMax ? delay * 2 : _options.ReconnectDelayMax;
            _accepts = true;
        }

        _accepts = false;
    }

    // Returns true if the peer accepted the stream, however long it lasted.
    private async Task<bool> StreamOnceAsync()
    {
        var (address, url) = (Address, Url);
        using var attempt = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        attempt.CancelAfter(_options.WriteTimeout);
        using var content = new UploadContent(stream => DrainAsync(stream, url, attempt));
        using var request = PeerHttp.CreateUpload(url, PeerPaths.Stream, _options, address, content);
        try
        {
            using var response = await _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, attempt.Token);
            if (response.Headers.Location?.OriginalString == EtcdStreams)
            {
                _onEtcd();
                return false;
            }

            await _reports.RefusedAsync(url, response, attempt.Token);
        }
        catch (Exception problem) when (problem is HttpRequestException or IOException or OperationCanceledException)
        {
            _reports.Problem(url, problem is OperationCanceledException ? "no response in time" : PeerHttp.Describe(problem));
        }
        catch (Exception bug)
        {
            // Raft tolerates the lost messages, but the link must continue.
            _logger.PeerLinkFaulted(bug, _hex);
        }

        await attempt.CancelAsync();
        await content.Finished;
        await _readingClock;
        _traffic?.Fail(_appends.Count);
        _appends.Clear();
        Volatile.Write(ref _connectedAt, 0);
        _clock = null;
        if (!content.WasAccepted)
        {
            _urlIndex++;
            return false;
        }

        _metrics.Active.Set(0);
        _metrics.Disconnects.Inc();
        return true;
    }

    private async Task DrainAsync(Stream stream, Uri url, CancellationTokenSource attempt)
    {
        _reports.Connected();
        Volatile.Write(ref _connectedAt, Stopwatch.GetTimestamp());
        _metrics.Active.Set(1);
        _logger.PeerConnected(_hex, url.OriginalString);
        _clock = new PeerClock();
        _readingClock = ReadClockAsync(attempt.Token);
        attempt.CancelAfter(Timeout.InfiniteTimeSpan);
        while (true)
        {
            await _queue.WaitAsync(attempt.Token);
            attempt.CancelAfter(_options.WriteTimeout);
            while (FillFrames())
            {
                var started = Stopwatch.GetTimestamp();
                await stream.WriteAsync(_frames.Written, attempt.Token);
                _metrics.SentBytes.Inc(_frames.Written.Length);
                CountAppends(Stopwatch.GetElapsedTime(started));
            }

            await stream.FlushAsync(attempt.Token);
            attempt.CancelAfter(Timeout.InfiniteTimeSpan);
        }
    }

    private async Task ReadClockAsync(CancellationToken token)
    {
        await ProbeAsync(token);
        while (Clock is null && !token.IsCancellationRequested)
        {
            await Task.Delay(_options.ReconnectDelayMin, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await ProbeAsync(token);
        }
    }

    // Moves a batch from the queue into frames. Returns false if the queue was empty.
    private bool FillFrames()
    {
        _frames.Clear();
        while (_frames.Written.Length < _options.BatchBytes && _queue.TryTake(out var message))
        {
            if (message is null)
            {
                _frames.AddKeepAlive();
                continue;
            }

            var size = _frames.Add(message, _options.FrameBytesMax);
            if (_traffic is not null && message.Body.IsAppend)
            {
                _appends.Add(size);
            }

            if (size > _options.FrameBytesMax)
            {
                _logger.MessageTooLarge(_hex, size, _options.FrameBytesMax);
                _metrics.SentFailures.Inc();
            }
        }

        return _frames.Written.Length > 0;
    }

    private void CountAppends(TimeSpan took)
    {
        foreach (var size in _appends)
        {
            _options.Traffic!.Sent.Add(size);
            _traffic!.Succeed(took);
        }

        _appends.Clear();
    }

    private async Task PauseAsync(TimeSpan delay)
    {
        try
        {
            await _wake.WaitAsync(delay, _stopping.Token);
        }
        catch (OperationCanceledException)
        {
            // The link is closing.
        }
    }
}
