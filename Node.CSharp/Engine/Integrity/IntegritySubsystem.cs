using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Quotas;
using Kv.Node.Engine.Replication;

namespace Kv.Node.Engine.Integrity;

/// <summary>Checks this member's health, and compares its data with that of the others.</summary>
internal sealed class IntegritySubsystem
{
    public IntegritySubsystem(
        NodeContext node, IPeerNetwork network, PipelineSubsystem pipeline, ReplicationSubsystem replication,
        LeadershipTransfer transfer, MemberCapacities capacities)
    {
        Health = new HealthMonitor(
            node, replication.Store, pipeline.Log, replication.Raft, replication.Values, transfer,
            replication.Leadership, capacities);
        var compactions = new CompactionHashes(node.Host.Threads, node.OnFault);
        Hashes = new KeySpaceHashes(replication.Store, compactions);
        Corruption = new CorruptionMonitor(node, replication.Store, replication.Leadership, network, replication.Calls, Hashes);

        pipeline.Applier.Applying += compactions.OnApplying;
        node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, Health.Check);
        if (node.Options.CorruptCheckTime > TimeSpan.Zero)
        {
            node.Timers.Housekeeping.Every(node.Options.CorruptCheckTime, Corruption.CheckPresent);
        }

        if (node.Options.CompactHashCheck && node.Options.CompactHashCheckTime > TimeSpan.Zero)
        {
            node.Timers.Housekeeping.Every(node.Options.CompactHashCheckTime, Corruption.CheckCompaction);
        }
    }

    public HealthMonitor Health { get; }

    public KeySpaceHashes Hashes { get; }

    public CorruptionMonitor Corruption { get; }
}
