using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Replication;

namespace Kv.Node.Engine.Leases;

/// <summary>Renews leases and lets them expire.</summary>
internal sealed class LeaseSubsystem
{
    public LeaseSubsystem(NodeContext node, PipelineSubsystem pipeline, ReplicationSubsystem replication)
    {
        Keeper = new LeaseManager(node, replication.Store, replication.Calls);

        replication.Leadership.Changed += (role, term, _) => Keeper.OnLeadership(role, term);
        pipeline.Applier.Applying += Keeper.OnApplying;
        node.Timers.Housekeeping.Every(EngineTimers.ShortInterval, Keeper.Tick);
    }

    public LeaseManager Keeper { get; }
}
