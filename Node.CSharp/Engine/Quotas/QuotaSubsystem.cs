using Kv.Node.Engine.Replication;

namespace Kv.Node.Engine.Quotas;

/// <summary>Raises and clears the alarm for a full store, and compares the members' quotas and disks.</summary>
internal sealed class QuotaSubsystem
{
    public QuotaSubsystem(NodeContext node, IPeerNetwork network, ReplicationSubsystem replication)
    {
        Members = new MemberQuotas(node, replication.Store, replication.Quota, replication.Calls);
        var alarm = new QuotaAlarm(node, replication.Store, replication.Quota);
        var rooms = new VoterRooms(node, replication.Store, network, replication.Calls);
        var cluster = new ClusterQuota(node, replication.Store, replication.Quota, rooms);
        var disks = new ClusterDisks(node, replication.Store, replication.Quota, rooms);

        replication.Store.QuotaExceeded += alarm.Raise;
        node.Timers.Housekeeping.Every(2 * EngineTimers.ShortInterval, rooms.Refresh);
        node.Timers.Housekeeping.Every(EngineTimers.ShortInterval, disks.Check);
        node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, alarm.ClearIfRoom);
        node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, Members.Check);
        node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, cluster.Check);
    }

    public MemberQuotas Members { get; }
}
