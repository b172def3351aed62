using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Kv.Client.Core.Leases;
using Kv.Client.Core.Members;
using Kv.Client.Transport;
using Kv.Common.Protos;

namespace Kv.Client;

/// <summary>Renews the leases at risk and checks their locks, with a thread and a connection of its own. After any failure, it starts
/// again at the next endpoint. The usual renewals log the reasons.</summary>
internal sealed class Standby(Connection connection) : IDisposable
{
    /// <summary>Below the servers' limit of operations in a transaction, and small enough for a <see cref="BlockingChannel"/>.</summary>
    private const int BatchSize = 32;

    /// <summary>Bounds the threads that hang where they cannot be interrupted, as in a name lookup.</summary>
    private const int ThreadsMax = 8;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    /// <summary>How long an unused connection stays open, so that a pool that blocks repeatedly costs only one login.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(10);

    private readonly List<Task> _threads = [];
    private CancellationTokenSource? _attempt;
    private int _attempts;
    private long _needed;
    private long _progress;

    /// <summary>Starts or abandons an attempt. Never blocks.</summary>
    public void Supervise(bool isNeeded)
    {
        var now = Environment.TickCount64;
        var silence = TimeSpan.FromMilliseconds(now - Volatile.Read(ref _progress));
        _needed = isNeeded ? now : _needed;
        if (now - _needed > Linger.TotalMilliseconds)
        {
            Dispose();
            _attempts = 0;
        }
        else if (_attempt is not null && silence > (_threads[^1].IsCompleted ? Pause * 2 : connection.Settings.FailoverTimeout * 2))
        {
            Dispose();
        }

        if (isNeeded && _attempt is null)
        {
            Start();
        }
    }

    /// <summary>Ends the current attempt.</summary>
    public void Dispose()
    {
        _attempt?.Cancel();
        _attempt = null;
    }

    /// <param name="round">Selects the address to begin with, since an earlier attempt may have hung on another.</param>
    private static NetworkStream Connect(Endpoint endpoint, int round, CancellationToken stop)
    {
        var proxy = round % 2 == 1 ? Proxy.For(endpoint.Host, endpoint.Port) : null;
        var target = proxy?.Address ?? new DnsEndPoint(endpoint.Host, endpoint.Port);
        EndPoint[] addresses = endpoint.SocketPath is { } path ? [new UnixDomainSocketEndPoint(path)]
            : IPAddress.TryParse(target.Host, out var literal) ? [new IPEndPoint(literal, target.Port)]
            : [.. Dns.GetHostAddresses(target.Host).Select(address => new IPEndPoint(address, target.Port))];
        for (var tried = 0; ; tried++)
        {
            var address = addresses[(round + tried) % addresses.Length];
            var socket = Sockets.Create(address);
            stop.Register(socket.Dispose);
            try
            {
                socket.Connect(address);
                proxy?.OpenTunnel(socket);
                return new NetworkStream(socket, ownsSocket: true);
            }
            catch (SocketException) when (tried + 1 < addresses.Length)
            {
                socket.Dispose();
            }
        }
    }

    private void Start()
    {
        _threads.RemoveAll(thread => thread.IsCompleted);
        if (_threads.Count == ThreadsMax)
        {
            return;
        }

        var endpoints = connection.Endpoints.OrderBy(endpoint => endpoint != connection.Latest).ToList();
        var (round, index) = Math.DivRem(_attempts++, endpoints.Count);
        // A domain account's login may have ended, or its domain controller may be down.
        var reusesLogin = (round + index) % 2 == 0;
        var attempt = new CancellationTokenSource();
        NoteProgress();
        try
        {
            _threads.Add(
                Background.RunOnThread(() => Run(endpoints[index], round, reusesLogin, attempt.Token)));
            _attempt = attempt;
        }
        catch (TaskSchedulerException)
        {
            // The process cannot have more threads. The guard must still report expiries.
        }
    }

    private void NoteProgress() => Volatile.Write(ref _progress, Environment.TickCount64);

    private Headers HeadersOf(string token) => Headers.Of(new(token, connection.Core.Cluster.ExpectedId));

    /// <summary>etcd also responds to calls for another cluster.</summary>
    private void RequireCluster(ResponseHeader header)
    {
        if (connection.Settings.Cluster is { } cluster && header.ClusterId != cluster.Id)
        {
            throw new IOException("the member belongs to another cluster");
        }
    }

    private string LogIn(BlockingChannel channel, Endpoint endpoint)
    {
        var settings = connection.Settings;
        // A login also fails while authentication is disabled.
        if (settings.LogsIn
            && channel.Call(
                Rpc.Authenticate, HeadersOf(""), Credentials.Read(settings, endpoint)) is [var login])
        {
            Login.Remember(connection.Core.Options, HeadersOf(login.Token).Session);
            return login.Token;
        }

        return settings.Token;
    }

    private void Run(Endpoint endpoint, int round, bool reusesLogin, CancellationToken stop)
    {
        var settings = connection.Settings;
        using var plain = Connect(endpoint, round, stop);
        using var tls = endpoint.IsTls ? new SslStream(plain) : null;
        tls?.AuthenticateAsClient(new Dialer(settings, endpoint).Tls());
        NoteProgress();
        var channel = new BlockingChannel(tls ?? (Stream)plain, endpoint.Url);
        var token = (reusesLogin ? connection.Core.Options.SharedLogin?.Session?.Token : null)
            ?? LogIn(channel, endpoint);
        do
        {
            NoteProgress();
            foreach (var batch in connection.Guard.AtRisk().Chunk(BatchSize))
            {
                // In this order, a lock whose loss would go unnoticed is not extended.
                Check(channel, token, [.. batch.Where(lease => lease.Held is not null)]);
                Renew(channel, token, [.. batch.Where(lease => lease.IsDue && !lease.HasEnded)]);
            }
        }
        while (!stop.WaitHandle.WaitOne(Pause));
    }

    private void Check(BlockingChannel channel, string token, LeaseKeeper[] leases)
    {
        if (leases.Length == 0)
        {
            return;
        }

        var reads = leases.Select(lease => new RequestOp { RequestRange = lease.Held!.Read.ToWire() });
        var response = channel.Call(Rpc.Txn, HeadersOf(token), new TxnRequest { Success = { reads } })
            .SingleOrDefault()
            ?? throw new IOException("read refused");
        RequireCluster(response.Header);
        foreach (var (lease, read) in leases.Zip(response.Responses))
        {
            lease.Held!.Observe(read.ResponseRange.ToCore());
        }

        NoteProgress();
    }

    private void Renew(BlockingChannel channel, string token, LeaseKeeper[] leases)
    {
        if (leases.Length == 0)
        {
            return;
        }

        var sent = connection.Core.Runtime.Now;
        var responses = channel.Call(
            Rpc.LeaseKeepAlive, HeadersOf(token),
            [.. leases.Select(lease => new LeaseKeepAliveRequest { ID = lease.Id })]);
        responses.ForEach(response => RequireCluster(response.Header));
        responses.ForEach(response => leases.Single(lease => lease.Id == response.ID)
            .Apply(new(new() { Ttl = response.TTL }, sent)));
        if (responses.Count < leases.Length)
        {
            throw new IOException("renewal refused");
        }

        NoteProgress();
    }
}
