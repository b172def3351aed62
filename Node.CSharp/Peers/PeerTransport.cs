using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Peers.Etcd;
using Kv.Node.Storage.Values;

namespace Kv.Node.Peers;

/// <summary>Sends messages to the other members over HTTP, with one link per member.
/// <see cref="PeerEndpoints"/> is the receiving side. The two share only the handler and the streams of etcd members.</summary>
internal sealed class PeerTransport : IPeerNetwork, IAsyncDisposable
{
    /// <summary>Maximum number of connections to peers that are not in the member list.</summary>
    private const int UnlistedPeersMax = 8;

    private readonly PeerOptions _options;
    private readonly NodeMetrics _metrics;
    private readonly ILogger _logger;
    private readonly SnapshotSender _snapshots;
    private readonly RoundTripProber _prober;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _changes = new();
    private readonly List<Task> _closing = [];

    /// <summary>Connected peers that are not in the member list. Guarded by <see cref="_changes"/>.</summary>
    private readonly HashSet<ulong> _unlisted = [];

    // Replaced as a whole on each change, so that sending needs no lock.
    private volatile Dictionary<ulong, IPeerLink> _links = [];

    private IPeerHandler? _handler;
    private Task _keepingAlive = Task.CompletedTask;
    private Task _probing = Task.CompletedTask;

    /// <param name="writeSnapshot">Writes the frames of a state to a stream, without the values that the receiver has.</param>
    public PeerTransport(
        PeerOptions options,
        Func<StoreState, KnownValues?, ValueReader, Stream, CancellationToken, Task> writeSnapshot,
        NodeMetrics metrics,
        ILogger<PeerTransport> logger)
    {
        (_options, _metrics, _logger) = (options, metrics, logger);
        _snapshots = new SnapshotSender(
            options, id => _links.GetValueOrDefault(id)?.Address, () => _handler?.Term ?? 0, writeSnapshot,
            metrics, logger, _stopping.Token);
        _prober = new RoundTripProber(options);
    }

    /// <summary>The connections used to measure round-trip times. They are used every few seconds, so requests can
    /// usually reuse an open connection.</summary>
    public HttpClient Probes => _prober.Client;

    public ISnapshotSender Snapshots => _snapshots;

    public void Start(IPeerHandler handler)
    {
        if (Interlocked.CompareExchange(ref _handler, handler, null) is not null)
        {
            throw new InvalidOperationException("the transport has already been started");
        }

        _keepingAlive = Task.Run(KeepAliveAsync);
        _probing = Task.Run(ProbeAsync);
    }

    public void Send(Message message)
    {
        if (_links.TryGetValue(message.To, out var link))
        {
            link.Send(message);
        }
    }

    public void SetPeers(IReadOnlyList<PeerAddress> peers)
    {
        lock (_changes)
        {
            ObjectDisposedException.ThrowIf(_stopping.IsCancellationRequested, this);
            var old = _links;
            var next = new Dictionary<ulong, IPeerLink>();
            foreach (var peer in peers.Where(peer => peer.Id != _options.MemberId && peer.Urls.Count > 0))
            {
                if (old.TryGetValue(peer.Id, out var link))
                {
                    link.Address = peer;
                }
                else
                {
                    link = Open(peer);
                }

                next.Add(peer.Id, link);
            }

            _unlisted.RemoveWhere(next.ContainsKey);
            foreach (var peerId in _unlisted)
            {
                next.Add(peerId, old[peerId]);
            }

            _links = next;
            _closing.RemoveAll(task => task.IsCompletedSuccessfully);
            var gone = old.Values.Where(link => !next.ContainsKey(link.Address.Id));
            _closing.AddRange(gone.Select(link => link.DisposeAsync().AsTask()));
        }
    }

    public TimeSpan? ConnectedFor(ulong peerId) => _links.GetValueOrDefault(peerId)?.ConnectedFor;

    public TimeSpan? RoundTripTo(ulong peerId) =>
        (_links.GetValueOrDefault(peerId) as PeerLink)?.RoundTrips.Shortest;

    public bool IsSendingTo(ulong peerId) => _links.GetValueOrDefault(peerId) is PeerLink { IsSending: true };

    public ulong? ClockOf(ulong peerId) => _links.GetValueOrDefault(peerId)?.Clock;

    public (long Earliest, long Latest)? TimeOfDayOf(ulong peerId) =>
        _links.GetValueOrDefault(peerId)?.TimeOfDay?.Now;

    public bool? IsOfEtcd(ulong peerId)
    {
        if (_options.Etcd.Contains(peerId))
        {
            return true;
        }

        return _links.GetValueOrDefault(peerId) is PeerLink { IsOpen: true } ? false : null;
    }

    /// <summary>Records that data has arrived on one of a peer's streams.</summary>
    public void PeerHeard(ulong peerId)
    {
        if (_links.TryGetValue(peerId, out var link))
        {
            link.Liveness.Heard();
        }
    }

    public string? EtcdReleaseOf(ulong peerId) => (_links.GetValueOrDefault(peerId) as EtcdLink)?.Release;

    /// <summary>Records that a peer has connected, which means that it is reachable again. A peer that is not in the
    /// member list may have been added while this member was offline. It must receive responses, because if it is the
    /// leader, it could otherwise never update this member.</summary>
    /// <param name="urls">The peer's own URLs.</param>
    public void PeerSeen(ulong peerId, IReadOnlyList<Uri> urls)
    {
        if (_links.TryGetValue(peerId, out var link))
        {
            link.Wake();
            return;
        }

        lock (_changes)
        {
            if (urls.Count > 0 && _unlisted.Count < UnlistedPeersMax && !_stopping.IsCancellationRequested && !_links.ContainsKey(peerId))
            {
                _unlisted.Add(peerId);
                _links = new Dictionary<ulong, IPeerLink>(_links) { [peerId] = Open(new PeerAddress(peerId, urls)) };
            }
        }
    }

    /// <summary>Returns the link to a peer that has used etcd's protocol; null if the peer is unknown.</summary>
    public EtcdLink? ToEtcd(ulong peerId)
    {
        ChangeProtocol(peerId, isOfEtcd: true);
        return _links.GetValueOrDefault(peerId) as EtcdLink;
    }

    /// <summary>Closes all streams. Can be called repeatedly.</summary>
    public async ValueTask DisposeAsync()
    {
        Task[] closing;
        lock (_changes)
        {
            if (_stopping.IsCancellationRequested)
            {
                return;
            }

            _stopping.Cancel();
            closing = [.. _closing, .. _links.Values.Select(link => link.DisposeAsync().AsTask())];
            _links = [];
        }

        await Task.WhenAll(closing);
        await Task.WhenAll(_keepingAlive, _probing);
        _snapshots.Dispose();
        _prober.Dispose();
        _stopping.Dispose();
    }

    private IPeerLink Open(PeerAddress peer)
    {
        var handler = _handler ?? throw new InvalidOperationException("the transport was not started");
        var metrics = _metrics.ForPeer(PeerHeaders.Hex(_options.MemberId), PeerHeaders.Hex(peer.Id));
        return _options.Etcd.Contains(peer.Id)
            ? new EtcdLink(peer, _options, handler, metrics, _prober, _logger, () => ChangeProtocol(peer.Id, isOfEtcd: false))
            : new PeerLink(peer, _options, handler, metrics, _prober, _logger, () => ChangeProtocol(peer.Id, isOfEtcd: true));
    }

    /// <summary>Replaces the link to a peer that uses a different protocol than assumed.</summary>
    private void ChangeProtocol(ulong peerId, bool isOfEtcd)
    {
        lock (_changes)
        {
            if (_stopping.IsCancellationRequested
                || !_links.TryGetValue(peerId, out var link)
                || !_options.Etcd.Set(peerId, isOfEtcd))
            {
                return;
            }

            _links = new Dictionary<ulong, IPeerLink>(_links) { [peerId] = Open(link.Address) };
            _closing.Add(link.DisposeAsync().AsTask());
        }
    }

    private async Task KeepAliveAsync()
    {
        using var timer = new PeriodicTimer(_options.KeepAliveInterval);
        while (await TickAsync(timer))
        {
            foreach (var link in _links.Values)
            {
                link.KeepAlive();
            }
        }
    }

    private async Task ProbeAsync()
    {
        using var timer = new PeriodicTimer(_options.ProbeInterval);
        while (await TickAsync(timer))
        {
            await Task.WhenAll(_links.Values.Select(link => link.ProbeAsync(_stopping.Token)));
        }
    }

    private async Task<bool> TickAsync(PeriodicTimer timer)
    {
        try
        {
            return await timer.WaitForNextTickAsync(_stopping.Token);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
