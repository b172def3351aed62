namespace Kv.ClientSimulation;

/// <summary>A connection to one process of a member, also through the load balancer.</summary>
internal sealed class Connection
{
    private readonly int _restarts;
    private readonly Action _onClosed;

    public Connection(Server server, Action onClosed)
    {
        (Server, _restarts, _onClosed) = (server, server.Restarts, onClosed);
        server.Connections.Add(this);
    }

    public Server Server { get; }

    public List<Exchange> Exchanges { get; } = [];

    public bool IsOpen { get; private set; } = true;

    /// <summary>A request that is on its way still reaches a living process after its connection has
    /// closed.</summary>
    public bool IsServerAlive => Server.Restarts == _restarts;

    public void Close()
    {
        if (IsOpen)
        {
            IsOpen = false;
            Server.Connections.Remove(this);
            _onClosed();
            Exchanges.ToList().ForEach(exchange => exchange.Cut());
        }
    }
}
