namespace Kv.ClientSimulation;

/// <summary>Replaces the cluster by a successor with a new id and the data of an earlier backup.</summary>
internal sealed class Restores(World world)
{
    private const int RestoresMax = 2;
    private const long SkippedRevisions = 1_000_000_000;

    private (Store Store, (long Id, long Seconds)[] Leases)? _backup;

    public void BackUpOrRestore()
    {
        if (_backup is not var (store, leases))
        {
            _backup = (world.Newest.Store.Copy(), world.Newest.Leases.List());
            return;
        }

        _backup = null;
        if (world.Clusters.Count <= RestoresMax)
        {
            Restore(store, leases);
        }
    }

    private void Restore(Store store, (long Id, long Seconds)[] leases)
    {
        var chance = world.Chance;
        if (chance.Percent(50))
        {
            store.SkipRevisions(SkippedRevisions);
        }

        var successor = new Cluster(world, world.Newest.Id + 1, store)
        {
            Replaced = [.. world.Clusters.Select(cluster => cluster.Id)],
        };
        world.Clusters.Add(successor);
        Array.ForEach(leases, lease => successor.Leases.Grant(lease.Id, lease.Seconds));
        var moved = chance.Percent(50) ? world.Servers.Length : chance.Between(1, world.Servers.Length);
        world.HasHadTwoClusters |= moved < world.Servers.Length;
        foreach (var server in world.Servers.OrderBy(_ => chance.Between(0, 1000)).Take(moved))
        {
            server.MoveTo(successor);
        }
    }
}
