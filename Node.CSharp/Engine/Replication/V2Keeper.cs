using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Core.V2;
using Kv.Node.Engine.Clocks;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Replication;

/// <summary>The leader's duties for the v2 store: initializes an empty store and deletes expired nodes.</summary>
internal sealed class V2Keeper(NodeContext node, ReplicatedStore store, ClusterClock clock)
{
    /// <summary>Interval at which to call <see cref="ExpireDue"/>, as in etcd.</summary>
    public static readonly TimeSpan ExpiryInterval = TimeSpan.FromMilliseconds(500);

    private readonly BackgroundTask _expiring = new(node.OnFault);
    private ulong _leaderTerm;

    /// <summary>The term in which this member is the leader, until it has checked whether the store is empty; then 0.</summary>
    private ulong _newTerm;

    private long NowNs => clock.GetUtcNow().ToUnixTimeNanoseconds();

    /// <summary>Called on the Raft loop when leadership changes.</summary>
    public void OnLeadership(Role role, ulong term)
    {
        var leaderTerm = role == Role.Leader ? term : 0;
        Volatile.Write(ref _leaderTerm, leaderTerm);
        Volatile.Write(ref _newTerm, node.Options.EnableV2 ? leaderTerm : 0);
    }

    /// <summary>Called before a batch is published. Once the first entry of the leader's own term is applied, the
    /// state includes everything ever written.</summary>
    public void OnApplying(AppliedBatch batch)
    {
        var state = batch.After;
        var term = Volatile.Read(ref _newTerm);
        if (term == 0 || state.AppliedTerm != term || Interlocked.CompareExchange(ref _newTerm, 0, term) != term)
        {
            return;
        }

        if (state.V2.Index == 0 && node.Policy.For(state).MaintainsStore)
        {
            foreach (var write in V2Reserved.FirstWrites([.. state.Members.Select(member => member.Id)], NowNs))
            {
                store.PostAsLeader(Command.NewV2Write(write), term);
            }
        }
    }

    /// <summary>Proposes to delete the nodes that have expired for a majority of the voters, unless such a
    /// proposal is in progress.</summary>
    public void ExpireDue()
    {
        var term = Volatile.Read(ref _leaderTerm);
        var state = store.State;
        // Before the first entry of this term, the state may have an outdated list of voters.
        if (term == 0 || state.AppliedTerm != term || !node.Policy.For(state).MaintainsStore)
        {
            return;
        }

        var now = clock.GetConfirmedTime().ToUnixTimeNanoseconds();
        if (state.V2.NextEndNs <= now)
        {
            _expiring.Start(() => ExpireAsync(now, term));
        }
    }

    private async Task ExpireAsync(long nowNs, ulong term)
    {
        try
        {
            await store.ProposeAsLeaderAsync(Command.NewV2Expire(nowNs), term);
        }
        catch (EtcdException)
        {
            // Leadership was lost, or no quorum in time. The next call retries.
        }
    }
}
