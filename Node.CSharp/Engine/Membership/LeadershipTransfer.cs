using Kv.Core.Raft;
using Kv.Core.Rules;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Leases;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Replication;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Membership;

/// <summary>Transfers leadership to another member: on a client's request, when this member stops, or when it is
/// unfit to lead.</summary>
internal sealed class LeadershipTransfer(
    NodeContext node, ReplicatedStore store, Leadership leadership, RaftLoop loop, Mailbox mailbox,
    LeaseManager leases, IPeerNetwork network)
{
    private int _moves;

    /// <summary>Set while the engine is being created.</summary>
    public ILeaderPriorities Priorities { get; set; } = null!;

    /// <summary>True while this member carries out an operator's request.</summary>
    public bool IsMoving => Volatile.Read(ref _moves) > 0;

    /// <summary>Transfers leadership to the voter that an operator has chosen, and waits until it is the
    /// leader. Priorities do not undo the choice for <see cref="LeaderPreference.ChoiceMs"/>.</summary>
    /// <param name="target">The voter's member id. Nothing changes if it is this member.</param>
    /// <param name="token">Cancels the wait; the transfer may still happen.</param>
    /// <exception cref="EtcdException">This member is not the leader, the target is not a voter, or it did not become
    /// the leader within the request timeout.</exception>
    public async Task MoveToAsync(ulong target, CancellationToken token)
    {
        if (!leadership.IsHere)
        {
            throw EtcdErrors.NotLeader;
        }

        if (!store.State.Members.Any(member => member.Id == target && !member.IsLearner))
        {
            throw EtcdErrors.BadLeaderTransferee;
        }

        Interlocked.Increment(ref _moves);
        try
        {
            await MoveAsync(target, token);
        }
        finally
        {
            Interlocked.Decrement(ref _moves);
        }
    }

    /// <summary>If this member is the leader, transfers leadership to its <see cref="Handover.Successor"/>.
    /// Gives up after two election timeouts.</summary>
    public Task HandOverAsync() => HandOverAsync(_ => true);

    /// <summary>Like <see cref="HandOverAsync()"/>, but only to a follower that satisfies the predicate.</summary>
    public async Task HandOverAsync(Func<FollowerStatus, bool> mayLead)
    {
        var successor = FindSuccessor();
        if (successor == 0 && loop.State.Status.Followers.Length > 0)
        {
            // Right after a quorum check, no follower counts as active. A periodic caller may always meet
            // that moment.
            await node.PauseAsync(CancellationToken.None);
            successor = FindSuccessor();
        }

        await HandOverToAsync(successor);

        // A follower that has just stopped counts as active until the next quorum check.
        ulong FindSuccessor() => Handover.Successor(
            loop.State.Status,
            follower => network.ConnectedFor(follower.Node) is not null && mayLead(follower),
            Priorities.PriorityOf);
    }

    /// <summary>Like <see cref="HandOverAsync()"/>, but to this voter. With 0, it only stores the remaining
    /// time of the leases.</summary>
    public async Task HandOverToAsync(ulong successor)
    {
        if (loop.State.Status.Role != Role.Leader)
        {
            return;
        }

        await StoreLeasesAsync();
        if (successor == 0)
        {
            return;
        }

        mailbox.Post(Input.NewTransferRequested(successor));
        var started = node.Clock.GetTimestamp();
        while ((leadership.IsHere || leadership.Leader == 0) && node.Clock.GetElapsedTime(started) < node.Options.ElectionTimeout * 2)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(10), node.Clock);
        }

        if (leadership.IsHere)
        {
            node.Logger.HandoverFailed($"{successor:x}");
        }
    }

    private async Task MoveAsync(ulong target, CancellationToken token)
    {
        using (var limit = new CancellationTokenSource(node.Options.ElectionTimeout, node.Clock))
        {
            await Priorities.AnnounceAsync(target, limit.Token);
        }

        if (target != node.MemberId)
        {
            await StoreLeasesAsync();
        }

        var started = node.Clock.GetTimestamp();
        while (leadership.Leader != target)
        {
            if (store.IsStopped)
            {
                throw EtcdErrors.Stopped;
            }

            if (node.Clock.GetElapsedTime(started) >= node.RequestTimeout)
            {
                throw EtcdErrors.TimeoutLeaderTransfer;
            }

            if (leadership.IsHere)
            {
                // Raft abandons a transfer after an election timeout. Repeating the request has no effect
                // while a transfer is in progress.
                mailbox.Post(Input.NewTransferRequested(target));
            }

            await node.PauseAsync(token);
        }
    }

    /// <summary>Stores the remaining time of leases for the next leader, within at most one election timeout.</summary>
    private async Task StoreLeasesAsync()
    {
        using var limit = new CancellationTokenSource(node.Options.ElectionTimeout, node.Clock);
        await leases.StoreAllAsync(limit.Token);
    }
}
