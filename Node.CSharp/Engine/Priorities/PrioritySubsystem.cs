using Kv.Core.Raft;
using Kv.Core.Rules;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform.Threads;

namespace Kv.Node.Engine.Priorities;

/// <summary>Carries out the handovers that <see cref="LeaderPreference"/> decides on.</summary>
internal sealed class PrioritySubsystem
{
    private readonly NodeContext _node;
    private readonly ReplicationSubsystem _replication;
    private readonly LeadershipTransfer _transfer;
    private readonly BackgroundTask _handingOver;
    private readonly long _startedAt;
    private LeaderPreference _preference;

    public PrioritySubsystem(
        NodeContext node, IPeerNetwork network, PipelineSubsystem pipeline, ReplicationSubsystem replication,
        LeadershipTransfer transfer, HealthMonitor health)
    {
        (_node, _replication, _transfer) = (node, replication, transfer);
        (_handingOver, _startedAt) = (new(node.OnFault), node.Clock.GetTimestamp());
        _preference = LeaderPreference.Create((long)node.Options.ElectionTimeout.TotalMilliseconds);
        Members = new MemberPriorities(node, replication, network, IsFit);

        transfer.Priorities = Members;
        node.Warnings.Add(new DistantLeader(node, replication.Leadership, Members).Warnings);
        node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, Check);

        bool IsFit() =>
            health.IsFitToLead && replication.Raft.State.Stall == Stall.None && !pipeline.Applier.IsBehind;
    }

    public MemberPriorities Members { get; }

    private void Check()
    {
        // While a cluster has etcd members, one of them leads.
        if (_replication.Store.State.Etcd is not null)
        {
            return;
        }

        Members.Refresh();
        var nowMs = (long)_node.Clock.GetElapsedTime(_startedAt).TotalMilliseconds;

        // A handover to another voter would make an operator's move fail, so priorities wait for its end.
        var chosen = _transfer.IsMoving
            ? _replication.Leadership.Leader
            : Members.Chosen.Current?.Member ?? 0;
        (_preference, var successor) =
            _preference.Step(_replication.Raft.State, Members.ReadCurrent(), chosen, nowMs);
        if (successor != 0)
        {
            var name =
                _replication.Store.State.Members.FirstOrDefault(member => member.Id == successor)?.Name;
            _node.Logger.HandingOverByPriority(name ?? $"{successor:x}");
            _handingOver.Start(() => _transfer.HandOverToAsync(successor));
        }
    }
}
