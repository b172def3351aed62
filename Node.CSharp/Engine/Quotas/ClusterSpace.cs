using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Snapshots;

namespace Kv.Node.Engine.Quotas;

/// <summary>Keeps the cluster's <see cref="SpaceLimit"/> up to date, and warns before it is
/// reached.</summary>
internal sealed class ClusterSpace(
    NodeContext node, ReplicatedStore store, StoreQuota quota, MemberCapacities capacities)
{
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(10);

    private long? _warnedAt;
    private long? _shortSince;
    private long? _neededSince;

    /// <summary>Called several times per second.</summary>
    public void Check()
    {
        var state = store.State;
        var enforcesQuota = node.Policy.For(state).EnforcesQuota;
        var voters = state.Members.Where(member => !member.IsLearner).Select(capacities.Of).ToList();
        var limit = SpaceLimit.Of(state, capacities.Own, voters);
        if (enforcesQuota && limit.Limits.Bytes != quota.Bytes)
        {
            node.Logger.QuotaOfCluster(limit.Limits.Bytes, limit.QuotaMember, quota.Own.Bytes);
        }

        // Connections take a moment after a start, in which the leader could fill the disk.
        _neededSince = limit.OthersCanCommit ? null : _neededSince ?? node.Clock.GetTimestamp();
        quota.IsNeeded = _neededSince is { } at
            && node.Clock.GetElapsedTime(at) >= node.Options.ElectionTimeout;
        quota.Cluster = limit;
        quota.ChangeMemory = ChangeMemory.Of(state.Members.Select(capacities.Of), voters.Count);
        if (enforcesQuota && quota.IsNearlyFull(state))
        {
            Warn(state);
        }

        _shortSince = limit.AdmittedBytes < 0 ? _shortSince ?? node.Clock.GetTimestamp() : null;
        var isFull = _shortSince is { } since && node.Clock.GetElapsedTime(since) >= DiskReserve.TimeLimit;
        if (isFull && quota.FullMember is null && !limit.Disk!.IsSelf)
        {
            node.Logger.DiskOfMemberFull(limit.Disk.Name);
        }

        quota.FullMember = isFull ? limit.Disk!.Name : null;
    }

    private void Warn(StoreState state)
    {
        if (_warnedAt is not { } at || node.Clock.GetElapsedTime(at) >= WarningInterval)
        {
            _warnedAt = node.Clock.GetTimestamp();
            node.Logger.QuotaNearlyReached(state.SizeBytes, quota.Cluster.For(state), quota.AdviceFor(state));
        }
    }
}
