using System.Diagnostics;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;

namespace Kv.Node.Peers;

/// <summary>The outgoing message streams to one peer. Keeps them open and reports an unreachable peer. Bulk messages use the
/// main stream. All others have their own connection, because they would wait behind megabytes in queues and sockets.</summary>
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
    private readonly StreamSender _main;
    private readonly StreamSender _urgent;
    private readonly CancellationTokenSource _stopping = new();

    // Never disposed, because Wake may be called while the link closes. The semaphore holds no handle.
    private readonly SemaphoreSlim _wake = new(0, 1);

    private readonly Task _running;

    private PeerAddress _address;
    private int _urlIndex;

    /// <summary>When the current stream was accepted (stopwatch ticks); 0 if there is none.</summary>
    private long _connectedAt;

    /// <summary>The peer's clock for the current stream; null if there is none.</summary>
    private volatile PeerClock? _clock;

    private Task _readingClock = Task.CompletedTask;
    private Task _sendingUrgent = Task.CompletedTask;
    private volatile bool _isUrgentOpen;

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
        Liveness = new Liveness(options.SilenceMax, TimeProvider.System);
        _hex = PeerHeaders.Hex(address.Id);
        _reports = new PeerReports(address.Id, options, handler, metrics, logger, _stopping.Token);
        _client = PeerHttp.CreateClient(options);
        _main = new StreamSender(address.Id, options, metrics, logger);
        _urgent = new StreamSender(address.Id, options, metrics, logger);
        _running = Task.Run(RunAsync);
    }

    public PeerAddress Address
    {
        get => Volatile.Read(ref _address);
        set => Volatile.Write(ref _address, value);
    }

    public TimeSpan? ConnectedFor => Liveness.AliveFor(Volatile.Read(ref _connectedAt));

    public Liveness Liveness { get; }

    /// <summary>True if the peer has accepted the current stream, even if it has been silent since.</summary>
    public bool IsOpen => Volatile.Read(ref _connectedAt) != 0;

    public ulong? Clock => _clock?.Now;

    public RoundTrips RoundTrips { get; } = new();

    /// <inheritdoc cref="IPeerNetwork.IsSendingTo"/>
    public bool IsSending => _main.IsWriting;

    public PeerTimeOfDay? TimeOfDay { get; private set; }

    /// <summary>Measures the round-trip time and updates the estimate of the peer's clock.</summary>
    public async Task ProbeAsync(CancellationToken token)
    {
        var clock = _clock;
        if (await _prober.MeasureAsync(Url, Address.Id, token) is { } answer)
        {
            _metrics.RoundTrip.Observe(answer.RoundTrip.TotalSeconds);
            RoundTrips.Add(answer.RoundTrip);
            TimeOfDay = answer.TimeOfDay;
            clock?.Set(answer);
        }
    }

    public void Send(Message message)
    {
        var sender = _isUrgentOpen && !message.IsBulk ? _urgent : _main;
        if (!_accepts || !sender.Queue.TryAdd(message))
        {
            _reports.Dropped();
            return;
        }

        sender.Wake(isSmall: sender == _urgent);
    }

    public void KeepAlive()
    {
        _metrics.Active.Set(ConnectedFor is null ? 0 : 1);
        if (_accepts)
        {
            _main.Queue.AddKeepAlive();
            _urgent.Queue.AddKeepAlive();
            _main.Wake(isSmall: false);
            _urgent.Wake(isSmall: true);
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

    /// <summary>Closes the streams and drops queued messages.</summary>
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
            _reports.Dropped(_main.Queue.Clear() + _urgent.Queue.Clear());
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
        using var outgoing = new OutgoingStream(_client, _options, stream => DrainAsync(stream, url, attempt));
        try
        {
            using var response = await outgoing.RunAsync(url, PeerPaths.Stream, address, attempt.Token);
            if (response.Headers.Location?.OriginalString == EtcdStreams)
            {
                _onEtcd();
                return false;
            }

            await _reports.RefusedAsync(url, response, attempt.Token);
        }
        catch (Exception problem)
        {
            Report(url, problem);
        }

        await attempt.CancelAsync();
        await outgoing.FinishAsync();
        await _readingClock;
        await _sendingUrgent;
        Volatile.Write(ref _connectedAt, 0);
        _clock = null;
        if (!outgoing.WasAccepted)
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
        Liveness.Heard();
        Volatile.Write(ref _connectedAt, Stopwatch.GetTimestamp());
        _metrics.Active.Set(1);
        _logger.PeerConnected(_hex, url.OriginalString);
        _clock = new PeerClock();
        _readingClock = ReadClockAsync(attempt.Token);
        _sendingUrgent = StreamUrgentAsync(url, attempt);
        await _main.RunAsync(stream, attempt);
    }

    /// <summary>Keeps the stream for urgent messages open as long as the main one. If it breaks, both reconnect.</summary>
    private async Task StreamUrgentAsync(Uri url, CancellationTokenSource main)
    {
        using var attempt = CancellationTokenSource.CreateLinkedTokenSource(main.Token);
        attempt.CancelAfter(_options.WriteTimeout);
        using var outgoing = new OutgoingStream(_client, _options, stream =>
        {
            _isUrgentOpen = true;
            return _urgent.RunAsync(stream, attempt);
        });
        try
        {
            using var response = await outgoing.RunAsync(url, PeerPaths.UrgentStream, Address, attempt.Token);
            await _reports.RefusedAsync(url, response, attempt.Token);
        }
        catch (Exception) when (main.IsCancellationRequested)
        {
            // The main stream has ended, and reports why.
        }
        catch (Exception problem)
        {
            Report(url, problem);
        }

        await main.CancelAsync();
        await outgoing.FinishAsync();
        _isUrgentOpen = false;
    }

    private void Report(Uri url, Exception problem)
    {
        // Tell Raft before the streams are closed, which can take a tick. Until it knows that its leader is gone, it refuses votes.
        _reports.Dropped(count: 0);
        if (problem is HttpRequestException or IOException or OperationCanceledException)
        {
            _reports.Problem(url, problem is OperationCanceledException ? "no response in time" : PeerHttp.Describe(problem));
        }
        else
        {
            // Raft tolerates the lost messages, but the link must continue.
            _logger.PeerLinkFaulted(problem, _hex);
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
