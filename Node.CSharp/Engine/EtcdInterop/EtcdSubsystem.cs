using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Quotas;
using Kv.Node.Engine.Replication;
using Kv.Node.Storage;

namespace Kv.Node.Engine.EtcdInterop;

/// <summary>The duties of a member while its cluster has etcd members.</summary>
internal sealed class EtcdSubsystem
{
    private readonly NodeContext _node;
    private readonly ReplicatedStore _store;
    private readonly EtcdUpgrades _upgrades;

    public EtcdSubsystem(
        NodeContext node, IPeerNetwork network, PipelineSubsystem pipeline, ReplicationSubsystem replication, MembershipSubsystem membership,
        MemberQuotas quotas, KeySpaceHashes hashes)
    {
        (_node, _store) = (node, replication.Store);
        var leadership = replication.Leadership;
        Comparison = new EtcdComparison(node, _store, leadership, network, replication.Calls, hashes, membership.Keeper) { IsUnproven = IsUnproven };
        _upgrades = new EtcdUpgrades(node, network, leadership);
        var mixed = new MixedLeadership(node, _store, leadership, replication.Raft, network, membership.Transfer, quotas);

        pipeline.Applier.Applying += _upgrades.OnApplying;
        pipeline.Applier.Published += ReportStrayReferences;
        node.Timers.Housekeeping.Every(EngineTimers.ShortInterval, () => _upgrades.Check(_store));
        node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, mixed.Check);
        node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, Comparison.Check);
    }

    public EtcdComparison Comparison { get; }

    /// <inheritdoc cref="IPeerHandler.RulesForEtcdState"/>
    public EtcdRules? Rules => _store.State is { Etcd: not null } state ? EtcdRules.Of(_upgrades.ReleaseFor(state), state.Etcd.LeaseTtlMin) : null;

    /// <summary>True for a learner that follows an untested etcd release, until its data has matched that of the etcd
    /// members.</summary>
    public bool IsUnproven() =>
        _node.Options.AcceptEtcdRelease.Length > 0
        && _store.State is { Etcd: { } rules } state
        && !EtcdReleases.IsKnown(rules.Release)
        && Array.IndexOf(state.Configuration.Voters, _node.MemberId) < 0
        && Comparison.EqualAt == 0;

    /// <summary>A takeover brings the keys of etcd, but no versions of secrets.</summary>
    private void ReportStrayReferences(AppliedBatch batch)
    {
        if (batch is { Before.Etcd: not null, After.Etcd: null })
        {
            _ = _node.RunInBackground(() =>
            {
                if (StrayReferences.Describe(_store.State) is { } problem)
                {
                    _node.Logger.ReferencesWithoutSecrets(problem);
                }
            });
        }
    }
}
