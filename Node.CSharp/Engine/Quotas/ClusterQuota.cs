using Kv.Node.Diagnostics;
using Kv.Node.Engine.Replication;

namespace Kv.Node.Engine.Quotas;

/// <summary>Makes the smallest limits of all voters the effective ones, because every member stores all data.</summary>
internal sealed class ClusterQuota(NodeContext node, ReplicatedStore store, StoreQuota quota, VoterRooms rooms)
{
    private const double WarningShare = 0.8;


    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(10);

    private long? _warnedAt;

    /// <summary>Called several times per second.</summary>
    public void Check()
    {
        var state = store.State;
        if (!node.Policy.For(state).EnforcesQuota)
        {
            return;
        }

        var (limits, smallest) = ((StoreLimits?)null, "");
        foreach (var voter in state.Members.Where(member => !member.IsLearner))
        {
            if (rooms.Of(voter) is { } room)
            {
                var own = room.Limits ?? new(room.Quota, MemoryBytes: 0);
                var both = limits?.Min(own) ?? own;
                (limits, smallest) = (both, both.Bytes != limits?.Bytes ? voter.Name : smallest);
            }
        }

        if (limits is not null && limits.Bytes != quota.Bytes)
        {
            node.Logger.QuotaOfCluster(limits.Bytes, smallest, quota.Own.Bytes);
        }

        quota.Effective = limits ?? quota.Own;
        if (quota.BindingLimitFor(state) is > 0 and var limit
            && state.SizeBytes > WarningShare * limit
            && (_warnedAt is not { } at || node.Clock.GetElapsedTime(at) >= WarningInterval))
        {
            _warnedAt = node.Clock.GetTimestamp();
            node.Logger.QuotaNearlyReached(state.SizeBytes, limit);
        }
    }
}
