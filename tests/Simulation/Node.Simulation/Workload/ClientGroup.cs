using Kv.Common.Protos;
using Kv.Simulation.Checkers;
using Kv.Simulation.Cluster;

namespace Kv.Simulation.Workload;

internal sealed class ClientGroup
{
    private readonly World _world;
    private readonly History _history;
    private readonly LockExclusive _locks = new();
    private readonly List<Client> _clients = [];

    public ClientGroup(World world)
    {
        (_world, _history) = (world, new History(world.Events));
        var swarm = world.Swarm;
        Add(swarm.Writers, number => new Writer(world, _history, number));
        Add(swarm.Watchers, number => new WatchClient(world, _history, number));
        Add(swarm.LeaseHolders, number => new LeaseHolder(world, _history, number));
        Add(swarm.Lockers, number => new Locker(world, _history, number, _locks));
        Add(swarm.Changers, number => new Changer(world, _history, number));
        Add(swarm.SecretUsers, number => new SecretUser(world, _history, number));
        Add(swarm.CompactPermille > 0 ? 1 : 0, number => new Compactor(world, _history, number));
    }

    /// <summary>True if no client has work in progress.</summary>
    public bool IsDone => _clients.TrueForAll(client => client.Done.IsCompleted);

    public void Begin() => _clients.ForEach(client => client.Begin());

    /// <summary>Lets all clients finish their current work.</summary>
    public void Stop() => _clients.ForEach(client => client.IsStopping = true);

    /// <summary>Starts a write through every member; all must succeed.</summary>
    public void WriteThroughAll()
    {
        foreach (var member in _world.Serving.ToArray())
        {
            Start((history, number) => new LastWriter(_world, history, number, member));
        }
    }

    /// <summary>Adds a client and starts it.</summary>
    public void Start(Func<History, int, Client> make)
    {
        Add(1, number => make(_history, number));
        _clients[^1].Begin();
    }

    public void Check()
    {
        try
        {
            foreach (var client in _clients.Where(client => client.Done.IsFaulted))
            {
                throw client.Done.Exception!.InnerException!;
            }

            _locks.Check();
            new Linearizability(_world.Observers.Ledger, _history.Operations).Check();
            if (_world.Swarm.EtcdMembers == 0)
            {
                // A proposal forwarded to an etcd member has no deadline.
                _world.Observers.AbandonedRequests.Check(_history.Operations);
            }

            CompactionSafety.Check(_history.Operations);
            var watches = new WatchGuarantees(_world.Observers.Ledger, CompactedMax());
            _history.Watches.ForEach(watches.Check);
        }
        catch (Violation violation)
        {
            _world.Observers.Break(violation);
        }
    }

    /// <summary>The highest revision that may have been compacted, acknowledged or not.</summary>
    private long CompactedMax() =>
        _history.Operations.Select(operation => operation.Request).OfType<CompactionRequest>().Select(request => request.Revision)
            .Append(_world.Observers.Retention?.Compacted ?? 0).Max();

    private void Add(int count, Func<int, Client> make)
    {
        for (var i = 0; i < count; i++)
        {
            _clients.Add(make(_clients.Count + 1));
        }
    }
}
