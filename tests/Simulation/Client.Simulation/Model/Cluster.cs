namespace Kv.ClientSimulation;

/// <summary>The state that the members of a cluster share. The model has no log: a write takes effect in one
/// step, at any member that can reach the leader.</summary>
internal sealed class Cluster
{
    private readonly World _world;
    private int _loginEpoch;

    /// <param name="id">A successor has a higher id than all clusters that it replaces.</param>
    public Cluster(World world, ulong id, Store store) =>
        (_world, Id, Store, Leases) = (world, id, store, new Leases(world.Loop, this));

    public ulong Id { get; }

    public Store Store { get; }

    public Leases Leases { get; }

    /// <summary>The ids of the applied changes. A restore forgets them.</summary>
    public HashSet<string> AppliedChanges { get; } = [];

    public ulong[] Replaced { get; init; } = [];

    public bool HasLeader { get; private set; } = true;

    /// <summary>The only token that the members accept.</summary>
    public string Token => $"{Id:x}.{_loginEpoch}";

    public IEnumerable<Server> Members => _world.Servers.Where(server => server.Cluster == this);

    public void Commit()
    {
        if (Store.Commit())
        {
            NotifyMembers();
        }
    }

    public void LoseLeader()
    {
        HasLeader = false;
        NotifyMembers();
    }

    public void ElectLeader()
    {
        if (!HasLeader)
        {
            HasLeader = true;
            Leases.RenewAll();
            NotifyMembers();
        }
    }

    public void ExpireLogins()
    {
        _loginEpoch++;
        NotifyMembers();
    }

    private void NotifyMembers()
    {
        foreach (var member in Members)
        {
            member.Notify();
        }
    }
}
