namespace Kv.ClientSimulation;

/// <summary>The transport to one endpoint. With HTTP/2, all requests share a connection. Otherwise each has
/// its own, which the load balancer may lead to any member.</summary>
internal sealed class Link(SimClient client, Member member) : IMemberLink
{
    private Connection? _shared;
    private TimeSpan _connectedAt;
    private TimeSpan _receivedAt;

    public SimClient Client => client;

    public Member Member => member;

    public TimeSpan Silence => client.Runtime.Now - _receivedAt;

    public async Task<T> CallAsync<T>(ApiRequest<T> request, Attempt attempt)
        where T : Response
    {
        var known = client.NewestCluster;
        if (attempt.ResendAfter is not { } delay)
        {
            return (T)await SendAsync(request, attempt, known);
        }

        var limit = new Deadline(client.Runtime, attempt.Timeout);
        return (T)(await Hedging.RaceAsync(client.Runtime, SendCopyAsync, delay, attempt.Stop)).Response;

        async Task<Copy> SendCopyAsync(CancellationToken stop) =>
            new(await SendAsync(request, attempt with { Timeout = limit.Left, Stop = stop }, known));
    }

    public IWatchCall Watch(WatchCreateRequest request, Attempt attempt)
    {
        var call = new WatchCall(this, request, attempt);
        call.Start();
        return call;
    }

    public Task ProbeAsync(Attempt attempt) => SendAsync(new ProbeRequest(), attempt, client.NewestCluster);

    public async Task<string> LogInAsync(Attempt attempt)
    {
        if (client.World.HasFaults && client.World.Loop.Now < client.LacksTicketUntil)
        {
            throw new AttemptException(
                AttemptFault.NoCredentials, RpcCode.Unavailable, member.Address, "no ticket");
        }

        return ((LoginResponse)await SendAsync(new LoginRequest(), attempt, client.NewestCluster)).Token;
    }

    public Task DisconnectAsync()
    {
        Dispose();
        return Task.CompletedTask;
    }

    public void CloseOlderThan(TimeSpan age)
    {
        if (client.Runtime.Now - _connectedAt > age)
        {
            Dispose();
        }
    }

    public void Dispose()
    {
        client.World.Loop.Enter();
        _shared?.Close();
    }

    public void NoteBytes() => _receivedAt = client.Runtime.Now;

    /// <summary>Returns null if no process accepts the connection.</summary>
    public Connection? Connect()
    {
        if (_shared is { IsOpen: true })
        {
            return _shared;
        }

        if (client.World.Route(member.Address) is not { } server)
        {
            return null;
        }

        if (!client.IsMultiplexed)
        {
            return new(server, onClosed: () => { });
        }

        _connectedAt = client.Runtime.Now;
        return _shared = new(server, member.Login.Forget);
    }

    private Task<Response> SendAsync(object request, Attempt attempt, ulong knownCluster)
    {
        var call = new UnaryCall(this, request, attempt, knownCluster);
        call.Start();
        return call.Result;
    }

    private sealed record Copy(Response Response) : IDisposable
    {
        public void Dispose()
        {
        }
    }
}
