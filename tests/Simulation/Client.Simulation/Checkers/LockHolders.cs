namespace Kv.ClientSimulation;

/// <summary>Checks that a lock never has more believing holders than its limit, and that only holders make
/// guarded writes.</summary>
/// <remarks>A restore forks the history, and no client can exclude the holders of the other branch. So a
/// claim counts in the cluster that granted it, until another cluster renews its lease after that fork. A
/// claim that an operator has removed does not count, because its client learns of that only later.</remarks>
internal sealed class LockHolders(World world)
{
    private readonly List<(Claim Claim, Func<bool> Believes)> _holders = [];
    private readonly HashSet<(string Key, long CreateRevision)> _removed = [];

    /// <summary>Which cluster has renewed a lease, and which cluster was the newest at that time.</summary>
    private readonly HashSet<(long Lease, ulong Renewer, ulong Newest)> _renewals = [];

    public int Acquisitions { get; private set; }

    public void NoteRenewal(long lease, Cluster cluster) =>
        _renewals.Add((lease, cluster.Id, world.Newest.Id));

    public void NoteRemoval(KeyValue row) => _removed.Add((row.Key.Text(), row.CreateRevision));

    public bool WasRemoved(Claim claim) =>
        _removed.Contains((claim.Row.Key.Text(), claim.Row.CreateRevision));

    /// <summary>The number of holders grows only here, so no other moment needs a check.</summary>
    public void Add(Claim claim, Func<bool> believes)
    {
        world.Loop.Trace?.Invoke($"{claim.Row.Key.Text()} holds in cluster {claim.Header.ClusterId:x}");
        Acquisitions++;
        _holders.Add((claim, believes));
        _holders.RemoveAll(holder => !holder.Believes());
        var rivals = _holders.Select(holder => holder.Claim)
            .Where(other => other.Header.ClusterId == claim.Header.ClusterId)
            .Where(other => NameOf(other) == NameOf(claim))
            .ToList();
        if (rivals.Count > LimitOf(claim) && rivals.Count(Counts) > LimitOf(claim))
        {
            var keys = Describe.Rows(rivals.Where(Counts).Select(rival => rival.Row));
            world.Loop.Fail("lock-limit", $"the limit is {LimitOf(claim)}, but the holders are {keys}");
        }
    }

    public void CheckGuardedWrite(Claim claim, Cluster cluster)
    {
        var queue = cluster.Store.Read(KeyRange.Below(NameOf(claim))).Where(row => row.Lease != 0);
        // A backup may contain the key from the time when it was still waiting.
        var front = cluster.Id == claim.Header.ClusterId ? LimitOf(claim) : int.MaxValue;
        var holders = queue.OrderBy(row => row.CreateRevision).Take(front);
        if (!holders.Any(row => row.CreateRevision == claim.Row.CreateRevision
            && row.Key.SequenceEqual(claim.Row.Key)))
        {
            world.Loop.Fail("lock-guard", $"{claim.Row.Key.Text()} has written without holding its lock");
        }
    }

    private static string NameOf(Claim claim) => claim.Row.Key.Text().Split('/')[0];

    private int LimitOf(Claim claim) => NameOf(claim) == World.Lock ? world.Setup.LockLimit : 1;

    private bool Counts(Claim claim) => !WasRemoved(claim) && !_renewals.Any(renewal =>
        renewal.Lease == claim.Row.Lease
        && renewal.Renewer != claim.Header.ClusterId
        && renewal.Newest >= claim.Header.ClusterId);
}
