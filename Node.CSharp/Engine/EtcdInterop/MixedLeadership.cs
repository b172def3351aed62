using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Quotas;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.EtcdInterop;

/// <summary>Controls this member as the leader of a cluster that has etcd members. It transfers leadership to an etcd
/// member if possible, unless leadership was explicitly transferred to it. Once only Kv members remain and their logs
/// have reached that point, it appends an entry that switches the cluster to Kv's own rules and entry format. Until
/// then, etcd members can rejoin at any time.</summary>
internal sealed class MixedLeadership(
    NodeContext node, ReplicatedStore store, Leadership leadership, RaftLoop loop, IPeerNetwork network, LeadershipTransfer transfer,
    MemberQuotas quotas)
{
    /// <summary>Interval between checks for quotas that are too small.</summary>
    private static readonly TimeSpan QuotaPause = TimeSpan.FromMinutes(1);

    /// <summary>Maximum number of missing entries for a member to take over leadership immediately.</summary>
    private const ulong LagMax = 1_000;

    private readonly BackgroundTask _handingOver = new(node.OnFault);

    private readonly BackgroundTask _checkingQuotas = new(node.OnFault);

    private volatile bool _quotasHoldData;

    /// <summary>The applied index when the last etcd member was found to be gone; 0 while there are any.</summary>
    private ulong _goneAt;

    /// <summary>Called several times per second.</summary>
    public void Check()
    {
        var state = store.State;
        if (state.Etcd is null || !leadership.IsHere || state.AppliedTerm != leadership.Term)
        {
            _goneAt = 0;
            _quotasHoldData = false;
            return;
        }

        var raft = loop.State.Status;
        if (state.Members.All(member => member.Id == node.MemberId || network.IsOfEtcd(member.Id) is false))
        {
            _goneAt = _goneAt == 0 ? state.AppliedIndex : _goneAt;
            if (!_quotasHoldData)
            {
                _checkingQuotas.Start(CheckQuotasAsync);
            }
            else
            {
                EndIfKnown(raft);
            }
        }
        else if (!leadership.WasAsked && raft.Followers.Any(IsReady))
        {
            _handingOver.Start(() => transfer.HandOverAsync(follower => network.IsOfEtcd(follower.Node) is true));
        }

        bool IsReady(FollowerStatus follower) =>
            network.IsOfEtcd(follower.Node) is true && !follower.IsLearner && follower.IsRecentlyActive
            && follower.Match + LagMax >= raft.LastIndex;
    }

    private void EndIfKnown(RaftStatus raft)
    {
        if (raft.Followers.All(follower => follower.Match >= _goneAt))
        {
            node.Logger.EtcdLeft();
            store.PostAsLeader(Command.LeaveEtcd, raft.Term);
            store.PostAsLeader(Command.NewClusterVersion(EtcdVersion.Cluster), raft.Term);
        }
    }

    private async Task CheckQuotasAsync()
    {
        var exceeded = await quotas.FindExceededAsync(CancellationToken.None);
        _quotasHoldData = exceeded.Length == 0;
        if (!_quotasHoldData)
        {
            node.Logger.QuotasKeepEtcdRules(string.Join(", ", exceeded));
            await Task.Delay(QuotaPause, node.Clock);
        }
    }
}
