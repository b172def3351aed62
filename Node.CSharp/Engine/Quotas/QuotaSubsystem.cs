using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Snapshots;

namespace Kv.Node.Engine.Quotas;

/// <summary>Raises and clears the alarm for a full store, and compares the members' quotas and disks.</summary>
internal sealed class QuotaSubsystem
{
    public QuotaSubsystem(
        NodeContext node, IPeerNetwork network, ReplicationSubsystem replication, SnapshotSubsystem snapshots)
    {
        var (store, quota) = (replication.Store, replication.Quota);
        Members = new MemberQuotas(node, store, quota, replication.Calls);
        var capacities = Capacities = new MemberCapacities(node, store, network, replication.Calls);
        var alarm = new QuotaAlarm(node, store, quota, capacities);
        var space = new ClusterSpace(node, store, quota, capacities);
        Full = new FullMembers(node, replication, capacities, snapshots);
        V2History = new V2History(node, store, quota);
        var warnings = new QuotaWarnings(node, store, quota);

        store.QuotaExceeded += alarm.Raise;
        store.PartRefused += warnings.OnRefused;
        node.Warnings.Add(warnings.Current);
        snapshots.Exchange.Space = Full;
        var timer = node.Timers.Housekeeping;
        timer.Every(EngineTimers.ShortInterval, capacities.Refresh);
        timer.Every(EngineTimers.ShortInterval, space.Check);
        timer.Every(EngineTimers.ShortInterval, Full.CheckProgress);
        timer.Every(EngineTimers.CheckInterval, alarm.ClearIfSpace);
        timer.Every(EngineTimers.CheckInterval, Members.Check);
        timer.Every(FullMembers.Interval, Full.SendSnapshots);
        // Deleted and expired values also enter the history.
        timer.Every(EngineTimers.CheckInterval, () =>
        {
            if (replication.Leadership.Leader == node.MemberId)
            {
                _ = V2History.ShortenIfDueAsync();
            }
        });
    }

    public V2History V2History { get; }

    public MemberQuotas Members { get; }

    public MemberCapacities Capacities { get; }

    public FullMembers Full { get; }
}
