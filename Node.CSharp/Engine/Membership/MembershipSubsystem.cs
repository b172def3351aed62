using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Leases;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Quotas;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;
using Kv.Node.Protocol;
using Kv.Node.Storage;
using Kv.Node.Storage.Upgrades;

namespace Kv.Node.Engine.Membership;

/// <summary>Tracks and changes the members of the cluster, and transfers leadership between them.</summary>
internal sealed class MembershipSubsystem
{
    private readonly NodeContext _node;
    private readonly PipelineSubsystem _pipeline;
    private readonly ReplicatedStore _store;

    public MembershipSubsystem(
        NodeContext node, NodeStorage storage, IPeerNetwork network, IPeerRequests peers, PipelineSubsystem pipeline,
        ReplicationSubsystem replication, LeaseManager leases, MemberQuotas quotas)
    {
        (_node, _pipeline, _store) = (node, pipeline, replication.Store);
        var (leadership, raft, calls) = (replication.Leadership, replication.Raft, replication.Calls);
        Transfer = new LeadershipTransfer(node, _store, leadership, raft, pipeline.Mailbox, leases, network);
        Members = new MemberList(node, storage.Entries, network);
        Unanswered = new UnansweredChanges(node, _store, Members, network, calls);
        Keeper = new MembershipKeeper(node, pipeline, replication, network, Transfer, quotas, Unanswered);
        Roster = new RosterKeeper(node, new RosterFile(storage.Disk, node.Options), storage.Roster, _store, raft, pipeline.Log, peers);
        var isNew = storage.State.AppliedIndex == 0 && storage.Entries.Length == 0;
        Releases = new ReleaseGate(node, _store, leadership, network, calls, isNew);
        var format = new DataFormat(storage.Disk, node.Options);

        pipeline.Applier.Published += batch => Members.Update(batch.After);
        node.Timers.Housekeeping.Every(2 * EngineTimers.ShortInterval, () => ExpireProposals(leadership));
        node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, () => Members.NotifyRemoved(_store.State));
        node.Timers.Housekeeping.Every(RosterKeeper.RetryInterval, Roster.Check);
        node.Timers.Housekeeping.Every(ReleaseGate.CheckInterval, Releases.Check);
        node.Timers.DiskWork.Every(EngineTimers.DiskInterval, () => format.Follow(_store.State));
    }

    public LeadershipTransfer Transfer { get; }

    public MemberList Members { get; }

    public UnansweredChanges Unanswered { get; }

    public MembershipKeeper Keeper { get; }

    public RosterKeeper Roster { get; }

    public ReleaseGate Releases { get; }

    public void Start() => Members.Update(_store.State);

    public Task FinishAsync() => Roster.FinishAsync();

    /// <summary>Publishes this member's name and client URLs, and completes when that is applied: a quorum then
    /// exists and requests can succeed. First waits until the log is durable. The other members treat a published
    /// member as started, so it could not rejoin if it crashed before that.</summary>
    public async Task PublishAsync(CancellationToken token)
    {
        await _pipeline.Log.Begun.WaitAsync(token);
        while (await TryPublishAsync(token) is { } error)
        {
            if (_store.IsStopped)
            {
                throw error;
            }

            if (_pipeline.Applier.WaitingEntries is > 0 and var waiting)
            {
                _node.Logger.ApplyingLog(waiting);
            }
            else
            {
                _node.Logger.PublishRetried(error.Message);
            }

            do
            {
                await _node.PauseAsync(token);
            }
            while (_pipeline.Applier.IsBehind && !_store.IsStopped);
        }

        Roster.Enroll();
    }

    /// <summary>Returns null if the member was published, otherwise the error.</summary>
    public async Task<EtcdException?> TryPublishAsync(CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        var urls = _node.Options.AdvertiseClientUrls.Select(u => u.OriginalString.TrimEnd('/')).ToArray();
        try
        {
            await _store.ProposeOwnAsync(Command.NewMemberPublish(_node.MemberId, _node.Options.Name, urls), token).AsTask().WaitAsync(token);
            return null;
        }
        catch (EtcdException error)
        {
            return error;
        }
    }

    /// <summary>Fails overdue proposals, or all proposals if this member has been removed from the cluster.</summary>
    private void ExpireProposals(Leadership leadership)
    {
        if (Members.Removed.IsCompleted)
        {
            _store.FailAll();
        }
        else
        {
            _pipeline.Proposals.ExpireOverdue(leadership.TimeoutError);
        }
    }
}
