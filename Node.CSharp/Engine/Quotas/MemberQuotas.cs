// With a voter whose quota is smaller than the data, the next write raises the NOSPACE alarm, which blocks writes
// on all members. Such a learner is therefore not promoted. An etcd leader does not check this and promotes it anyway. While
// the cluster has etcd members, this node therefore does not enforce its own quota (see StoreQuota) and relies on theirs. Its
// quota applies again after the last etcd member is gone, and that transition waits until all quotas are large enough.
using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Quotas;

/// <summary>Finds members whose quota (--quota-backend-bytes) is smaller than the data.</summary>
internal sealed class MemberQuotas(NodeContext node, ReplicatedStore store, StoreQuota quota, PeerCalls calls)
{
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(1);

    private long? _warned;

    /// <summary>Checks that a learner's quota allows its promotion.</summary>
    /// <exception cref="EtcdException">The quota is smaller than the data.</exception>
    public async Task RequireSpaceAsync(ulong learnerId, CancellationToken token)
    {
        var state = store.State;
        if (state.Alarms.All(alarm => alarm.Item2 != AlarmKind.NoSpace)
            && state.Members.FirstOrDefault(member => member.Id == learnerId) is { IsLearner: true } learner
            && await CapacityOfAsync(learner, token) is { IsExceeded: true })
        {
            throw EtcdErrors.LearnerQuotaTooSmall;
        }
    }

    /// <summary>Returns the names of the members whose quota is too small. Members that do not respond are omitted.</summary>
    public async Task<string[]> FindExceededAsync(CancellationToken token)
    {
        var capacities = await Task.WhenAll(store.State.Members.Select(async member => (member.Name, Capacity: await CapacityOfAsync(member, token))));
        return [.. capacities.Where(one => one.Capacity is { IsExceeded: true }).Select(one => one.Name)];
    }

    /// <summary>Warns if this member's quota is too small and no alarm would report it. Called several times per
    /// second.</summary>
    public void Check()
    {
        var state = store.State;
        var isLearner = state.Members.Any(member => member.Id == node.MemberId && member.IsLearner);
        if ((isLearner || !node.Policy.For(state).EnforcesQuota)
            && quota.CapacityOf(state) is { IsExceeded: true } capacity
            && (_warned is not { } last || node.Clock.GetElapsedTime(last) >= WarningInterval))
        {
            _warned = node.Clock.GetTimestamp();
            if (quota.Own.IsBoundByMemory(state))
            {
                node.Logger.MemoryTooSmall(state.MemoryBytes, quota.Own.MemoryBytes);
            }
            else if (isLearner)
            {
                node.Logger.LearnerQuotaTooSmall(capacity.Size, capacity.Quota);
            }
            else
            {
                node.Logger.QuotaNotApplied(capacity.Size, capacity.Quota);
            }
        }
    }

    private async Task<StoreCapacity?> CapacityOfAsync(Member member, CancellationToken token) =>
        member.Id == node.MemberId ? quota.CapacityOf(store.State) : (await calls.AskAsync(member, PeerCatalog.Capacity, NoQuery.Value, token)).Value;
}
