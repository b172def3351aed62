using System.Collections.Concurrent;
using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;

namespace Kv.Node.Engine.Quotas;

/// <summary>Makes the smallest limits of all voters the effective ones, because every member stores all data. Members request them
/// from each other: older releases could not apply a log entry for this.</summary>
internal sealed class ClusterQuota(NodeContext node, ReplicatedStore store, StoreQuota quota, IPeerNetwork network, PeerCalls calls)
{
    private const double WarningShare = 0.8;

    private static readonly TimeSpan RequestInterval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(10);

    /// <summary>The limits of a member still count while it is down.</summary>
    private readonly ConcurrentDictionary<ulong, StoreLimits> _limits = new() { [node.MemberId] = quota.Own };
    private readonly Dictionary<ulong, long> _requestedAt = [];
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
            Refresh(voter);
            if (_limits.TryGetValue(voter.Id, out var own))
            {
                var both = limits?.Min(own) ?? own;
                (limits, smallest) = (both, both.Bytes != limits?.Bytes ? voter.Name : smallest);
            }
        }

        if (limits is not null && limits.Bytes != quota.Bytes)
        {
            node.Logger.QuotaOfCluster(limits.Bytes, smallest, quota.Own.Bytes);
        }

        quota.Effective = limits ?? quota.Own;
        if (quota.LimitFor(state) is > 0 and var limit
            && state.SizeBytes > WarningShare * limit
            && (_warnedAt is not { } at || node.Clock.GetElapsedTime(at) >= WarningInterval))
        {
            _warnedAt = node.Clock.GetTimestamp();
            node.Logger.QuotaNearlyReached(state.SizeBytes, limit);
        }
    }

    private void Refresh(Member member)
    {
        if (member.Id == node.MemberId
            || network.ConnectedFor(member.Id) is null
            || (_requestedAt.TryGetValue(member.Id, out var at) && node.Clock.GetElapsedTime(at) < RequestInterval))
        {
            return;
        }

        _requestedAt[member.Id] = node.Clock.GetTimestamp();
        _ = node.RunInBackground(async () =>
        {
            if ((await calls.AskAsync(member, PeerCatalog.Room, NoQuery.Value, node.Stopping)).Value is { } room)
            {
                _limits[member.Id] = room.Limits ?? new(room.Quota, MemoryBytes: 0, SnapshotBytes: 0);
            }
        });
    }
}
