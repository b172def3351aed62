using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Core.Rules;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Quotas;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Membership;

/// <summary>Changes the membership through the leader, which makes one change at a time. Before the leader itself is
/// removed, it transfers leadership, which avoids an election.</summary>
internal sealed class MembershipKeeper(
    NodeContext node, PipelineSubsystem pipeline, ReplicationSubsystem replication, IPeerNetwork network, LeadershipTransfer transfer,
    MemberQuotas quotas, UnansweredChanges unanswered)
{
    private readonly ReplicatedStore _store = replication.Store;
    private readonly Leadership _leadership = replication.Leadership;
    private readonly CallerDeadlines _deadlines = new(pipeline.Proposals, network, node.Clock);

    /// <summary>Serializes changes.</summary>
    private readonly AsyncMutex _mutex = new();

    /// <summary>Makes a change, on this member or through another leader. The caller may repeat a request whose response
    /// was lost.</summary>
    /// <exception cref="EtcdException">The change is not allowed, or was not applied in time. In the latter case it
    /// may still be applied.</exception>
    public async ValueTask<MembershipResult> ChangeAsync(MembershipRequest request, CallToken token)
    {
        if (request.Action == MembershipAction.Add)
        {
            // By this id, a repeated request finds the member that the first one added.
            request = request with { Id = NewId() };
        }

        try
        {
            var result = await MakeAsync(request, token);
            if (token.IsOver(node.Clock.GetTimestamp()))
            {
                unanswered.Remember(request);
            }

            return result;
        }
        catch (Exception error) when (error is EtcdException or OperationCanceledException)
        {
            if (await unanswered.FindAsync(request, error, token) is { } made)
            {
                return made;
            }

            throw;
        }
    }

    /// <summary>Makes a change if this member is the leader.</summary>
    /// <returns>Null if another member is the leader; nothing has changed then.</returns>
    /// <exception cref="EtcdException">See <see cref="ChangeAsync"/>.</exception>
    public async Task<MembershipResult?> ChangeHereAsync(MembershipRequest request, CallToken token)
    {
        if (!_leadership.IsHere)
        {
            return null;
        }

        token = _deadlines.FromOwnClock(request.Deadline, token);
        await _mutex.TakeAsync(token);
        try
        {
            while (_leadership.IsHere)
            {
                try
                {
                    if (request.Action == MembershipAction.Remove && Handover.PrecedesRemoval(replication.Raft.State, request.Id))
                    {
                        // First check that the request is valid, to avoid a needless transfer.
                        Check(CommandOf(request));
                        await transfer.HandOverAsync();
                    }
                    else
                    {
                        return request.Action == MembershipAction.Promote
                            ? await PromoteAsync(request, token)
                            : await ProposeAsync(request, token);
                    }
                }
                catch (ChangeRefusedException refused)
                {
                    ThrowIfFinal(refused.Reason);
                }

                await node.PauseAsync(token);
            }

            return null;
        }
        finally
        {
            _mutex.Release();
        }
    }

    public ChangeConditions ConditionsOf(StoreState state, ulong requestedAt = 0) => new(
        node.Options.StrictReconfigCheck, node.Options.MaxLearners, node.MemberId,
        [.. state.Members.Select(member => (member.Id, network.ConnectedFor(member.Id)))], replication.Raft.State.Status, requestedAt);

    private async Task<MembershipResult> MakeAsync(MembershipRequest request, CallToken token)
    {
        using var bounded = node.BoundedBy(token);
        try
        {
            while (true)
            {
                if (await (_leadership.IsHere ? ChangeHereAsync(request, bounded.Token) : ChangeThereAsync(request, bounded.Token)) is { } made)
                {
                    return made;
                }

                await node.PauseAsync(bounded.Token);
            }
        }
        catch (OperationCanceledException) when (!token.Gone.IsCancellationRequested)
        {
            throw _leadership.TimeoutError();
        }
    }

    /// <summary>Makes a change through another leader.</summary>
    /// <returns>Null if there is none; nothing has changed then.</returns>
    private async Task<MembershipResult?> ChangeThereAsync(MembershipRequest request, CallToken token)
    {
        if (node.Policy.AppendsForwardedChanges(network, _leadership.Leader))
        {
            if (request.Action != MembershipAction.Promote)
            {
                return await PassAsync(request, token);
            }

            await quotas.RequireSpaceAsync(request.Id, token);
        }

        var result = await replication.Calls.AskOtherLeaderAsync(
            (peers, leader, limit) => _deadlines.ToClockOf(leader.Id, token) is { } deadline
                ? ForwardAsync(peers, leader, request with { Deadline = deadline }, limit)
                : Task.FromResult<MembershipResult?>(null),
            token);
        if (result is not null)
        {
            await WaitUntilVisibleAsync(request, token);
        }

        return result;
    }

    private static async Task<MembershipResult?> ForwardAsync(IPeerRequests peers, PeerAddress leader, MembershipRequest request, CancellationToken token)
    {
        var reply = await peers.AskAsync(leader, PeerCatalog.ChangeMembership, MembershipRequestDocument.Of(request), token);
        return reply.Outcome == PeerOutcome.NoResponse ? throw EtcdErrors.TimeoutDueToConnectionLost : reply.Value?.ToResult();
    }

    /// <summary>Waits until a change made by the leader is visible on this member, so that the next request to this
    /// member sees it, as with etcd. A removed member may never see it.</summary>
    private async Task WaitUntilVisibleAsync(MembershipRequest request, CancellationToken token)
    {
        if (request.Action == MembershipAction.Remove && request.Id == node.MemberId)
        {
            return;
        }

        try
        {
            await _store.ReadAsync(token).AsTask().WaitAsync(token);
        }
        catch (Exception error) when (error is EtcdException or OperationCanceledException)
        {
            // The change has been made, even if it is not visible here yet.
        }
    }

    /// <summary>Throws if retrying is pointless. Raft rejects a change that the checks allow only when it would remove
    /// the last voter with strict checks disabled.</summary>
    private static void ThrowIfFinal(Refusal reason)
    {
        switch (reason)
        {
            case Refusal.InvalidChange:
                throw EtcdErrors.MemberNotEnoughStarted;
            case Refusal.Removed:
                throw EtcdErrors.Stopped;
            case Refusal.NoLeader or Refusal.Transferring or Refusal.ChangePending or Refusal.Overloaded:
            default:
                break;
        }
    }

    private async Task<MembershipResult> PromoteAsync(MembershipRequest request, CallToken token)
    {
        try
        {
            await RequireLiveLearnerAsync(CommandOf(request), token);
            await quotas.RequireSpaceAsync(request.Id, token);
            var result = await ProposeAsync(request, token);
            node.Metrics.LearnerPromotions.Inc();
            return result;
        }
        catch (EtcdException error)
        {
            node.Metrics.LearnerPromotionFailures.WithLabels(error.Message).Inc();
            throw;
        }
    }

    /// <summary>Appends an empty entry, and waits until the learner has stored it.</summary>
    /// <exception cref="EtcdException">The learner cannot be promoted.</exception>
    /// <exception cref="ChangeRefusedException">This member is no longer the leader.</exception>
    private async Task RequireLiveLearnerAsync(Command promotion, CancellationToken token)
    {
        Check(promotion);
        var (requested, started) = (replication.Raft.State.Status, node.Clock.GetTimestamp());
        pipeline.Mailbox.Propose(new LoopProposal(ReadOnlyMemory<byte>.Empty, requested.Term), runInline: false);

        // Half of the timeout, so that the caller receives the reason before it gives up.
        var timeLimit = node.RequestTimeout / 2;
        StoreError error;
        do
        {
            await node.PauseAsync(token);
            error = ErrorOf(_store.State, promotion, requested.LastIndex);
            if (!_leadership.IsHere || _leadership.Term != requested.Term)
            {
                throw new ChangeRefusedException(Refusal.NoLeader);
            }
        }
        while (error == StoreError.LearnerNotReady && node.Clock.GetElapsedTime(started) < timeLimit);

        StoreErrors.ThrowIfAny(error);
    }

    /// <summary>Forwards a change to the etcd leader.</summary>
    /// <returns>Null if there is currently no leader; nothing has changed then.</returns>
    private async Task<MembershipResult?> PassAsync(MembershipRequest request, CallToken token)
    {
        try
        {
            return await ProposeAsync(request, token, mayPass: true);
        }
        catch (ChangeRefusedException refused)
        {
            ThrowIfFinal(refused.Reason);
            return null;
        }
    }

    /// <exception cref="ChangeRefusedException">Nothing has changed. The request can be retried.</exception>
    private async Task<MembershipResult> ProposeAsync(MembershipRequest request, CallToken token, bool mayPass = false)
    {
        if (request.Action == MembershipAction.Remove && request.Id != node.MemberId)
        {
            await replication.Values.Removals.RequireCopyAsync(request.Id, token);
        }

        var change = CommandOf(request);
        var members = Check(change);
        var pending = pipeline.Proposals.Open(token, out var id).Task;
        pipeline.Mailbox.Propose(new MembershipProposal(id, change, members, mayPass));
        var outcome = await pending.AsTask().WaitAsync(token);
        StoreErrors.ThrowIfAny(outcome.Error);
        return new MembershipResult(_store.State.Members, change is Command.MemberAdd added ? added.Member.Id : 0);
    }

    /// <summary>Checks whether a change is allowed, and returns the members for which this is true.</summary>
    /// <exception cref="EtcdException">The change is not allowed.</exception>
    private IReadOnlyList<Member> Check(Command change)
    {
        var state = _store.State;
        StoreErrors.ThrowIfAny(ErrorOf(state, change, requestedAt: 0));
        return state.Members;
    }

    private StoreError ErrorOf(StoreState state, Command change, ulong requestedAt) =>
        StoreMachine.CheckChange(state, change, ConditionsOf(state, requestedAt));

    private Command CommandOf(MembershipRequest request) => request.Action switch
    {
        MembershipAction.Add => Command.NewMemberAdd(
            new Member(request.Id != 0 ? request.Id : NewId(), request.Name, [.. request.PeerUrls], [], request.IsLearner)),
        MembershipAction.Remove => Command.NewMemberRemove(request.Id),
        MembershipAction.Update => Command.NewMemberUpdate(request.Id, [.. request.PeerUrls]),
        MembershipAction.Promote => Command.NewMemberPromote(request.Id),
        _ => throw EtcdErrors.MemberNotFound,
    };

    private ulong NewId() => (ulong)node.Host.Random.NextInt64(1, long.MaxValue);
}
