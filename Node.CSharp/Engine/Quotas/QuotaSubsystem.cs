using Kv.Node.Engine.Replication;

namespace Kv.Node.Engine.Quotas;

/// <summary>Raises and clears the alarm for a full store, and compares the members' quotas.</summary>
internal sealed class QuotaSubsystem
{
    public QuotaSubsystem(NodeContext node, IPeerNetwork network, ReplicationSubsystem replication)
    {
        Members = new MemberQuotas(node, replication.Store, replication.Quota, replication.Calls);
        var alarm = new QuotaAlarm(node, replication.Store, replication.Quota);
        var cluster = new ClusterQuota(node, replication.Store, replication.Quota, network, replication.Calls);

        replication.Store.QuotaExceeded += alarm.Raise;
        node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, alarm.ClearIfRoom);
        node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, Members.Check);
        node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, cluster.Check);
    }

    public MemberQuotas Members { get; }
}
