namespace Kv.ClientSimulation;

/// <summary>The leases of a cluster. They expire on the leader's clock, and so only under a leader.</summary>
internal sealed class Leases(EventLoop loop, Cluster cluster)
{
    private static readonly KeyRange AllKeys = new([0], [0]);

    private readonly SortedDictionary<long, (long Seconds, TimeSpan End)> _leases = [];

    public bool Exists(long id) => _leases.ContainsKey(id);

    public (long Id, long Seconds)[] List() => [.. _leases.Select(lease => (lease.Key, lease.Value.Seconds))];

    public LeaseResponse Grant(long id, long seconds) =>
        Exists(id) ? throw RefusalException.LeaseExists : Start(id, seconds);

    public LeaseResponse Renew(long id) =>
        _leases.TryGetValue(id, out var lease) ? Start(id, lease.Seconds) : new() { Id = id };

    /// <summary>A new leader does not know when the leases were last renewed.</summary>
    public void RenewAll() => Array.ForEach(List(), lease => Start(lease.Id, lease.Seconds));

    public Response Revoke(long id)
    {
        if (!_leases.Remove(id))
        {
            throw RefusalException.NoLease;
        }

        foreach (var row in cluster.Store.Read(AllKeys).Where(row => row.Lease == id))
        {
            cluster.Store.Delete(row.Key);
        }

        cluster.Commit();
        return new();
    }

    private LeaseResponse Start(long id, long seconds)
    {
        var life = TimeSpan.FromSeconds(seconds);
        _leases[id] = (seconds, loop.Now + life);
        loop.After(life, () => ExpireIfDue(id));
        return new() { Id = id, Ttl = seconds };
    }

    private void ExpireIfDue(long id)
    {
        if (cluster.HasLeader && _leases.TryGetValue(id, out var lease) && lease.End <= loop.Now)
        {
            loop.Trace?.Invoke($"cluster {cluster.Id:x}: lease {id:x} expires");
            Revoke(id);
        }
    }
}
