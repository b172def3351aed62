namespace Kv.ClientSimulation;

internal enum Health
{
    Healthy,
    Down,

    /// <summary>Accepts connections, and processes their requests only when it resumes.</summary>
    Frozen,

    /// <summary>Responds to probes, but applies no changes, as with a hung disk.</summary>
    Stale,

    /// <summary>Is stale, and knows that it has no leader.</summary>
    Isolated,
    DiskFull,
}

/// <summary>The member at one address. After a restore, it belongs to another cluster.</summary>
internal sealed class Server(EventLoop loop, string address, Cluster cluster)
{
    private List<Action> _waiting = [];
    private (long Revision, long Compacted)? _stale;

    public string Address => address;

    public Cluster Cluster { get; private set; } = cluster;

    public Health Health { get; private set; }

    /// <summary>Requests for an earlier process are lost.</summary>
    public int Restarts { get; private set; }

    public List<Connection> Connections { get; } = [];

    public long Revision => _stale?.Revision ?? Cluster.Store.Revision;

    public long Compacted => _stale?.Compacted ?? Cluster.Store.Compacted;

    public bool HasLeader => Cluster.HasLeader && Health != Health.Isolated;

    public bool ReachesQuorum => Cluster.HasLeader && _stale is null;

    public ResponseHeader Header => new() { ClusterId = Cluster.Id, Revision = Revision };

    public void Become(Health health)
    {
        loop.Trace?.Invoke($"{address} of cluster {Cluster.Id:x} is {health}");
        _stale = health is Health.Stale or Health.Isolated ? (Revision, Compacted) : null;
        Health = health;
        if (health == Health.Down)
        {
            Restarts++;
            CloseConnections();
        }

        Notify();
    }

    public void MoveTo(Cluster successor)
    {
        Become(Health.Down);
        Cluster = successor;
        Become(Health.Healthy);
    }

    public void CloseConnections() => Connections.ToList().ForEach(connection => connection.Close());

    /// <summary>Runs an action once, after the next change of this member or its cluster.</summary>
    public void OnChange(Action action) => _waiting.Add(action);

    public void Notify()
    {
        if (_waiting.Count > 0)
        {
            var waiting = _waiting;
            _waiting = [];
            loop.After(TimeSpan.Zero, () => waiting.ForEach(action => action()));
        }
    }
}
