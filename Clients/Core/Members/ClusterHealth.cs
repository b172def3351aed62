namespace Kv.Client.Core.Members;

internal enum ClusterHealth
{
    Healthy,
    Degraded,
    Unhealthy,
}

/// <summary>The voting members of a cluster, and how many of them work.</summary>
internal sealed record Voters(int Count, int Working)
{
    public int Quorum => (Count / 2) + 1;

    /// <summary>The number of further voters that may fail; negative without a quorum.</summary>
    public int Spare => Working - Quorum;

    /// <param name="areWorking">One item for each voter.</param>
    public static Voters Of(IEnumerable<bool> areWorking)
    {
        var all = areWorking.ToList();
        return new(all.Count, all.Count(isWorking => isWorking));
    }

    /// <summary>Sums up the health of a cluster, for the module and the console.</summary>
    /// <param name="areAllHealthy">Whether every member is healthy, including the learners.</param>
    public ClusterHealth Judge(bool hasLeader, bool hasAlarm, bool areAllHealthy)
    {
        if (Spare < 0 || !hasLeader || hasAlarm)
        {
            return ClusterHealth.Unhealthy;
        }

        return areAllHealthy ? ClusterHealth.Healthy : ClusterHealth.Degraded;
    }
}
