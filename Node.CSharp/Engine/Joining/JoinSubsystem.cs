using Kv.Core.Apply;
using Kv.Core.Rules;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;

namespace Kv.Node.Engine.Joining;

/// <summary>A member's part in joins: its status, its own promotion, and the progress of others.</summary>
internal sealed class JoinSubsystem(
    NodeContext node, IPeerNetwork network, IPeerRequests peers, ReplicationSubsystem replication, MembershipKeeper membership)
{
    /// <summary>Under load, even voters lag by this many entries. Only for reports.</summary>
    private const ulong UsualLagMax = 1_000;

    private volatile string _obstacle = "";

    public JoinKeeper Keeper { get; } = new(node, replication, membership, peers);

    /// <inheritdoc cref="MemberStatus.IsServing"/>
    public bool IsServing { get; set; }

    public HostStatus Status => new(node.Options.Name, Nonce: 0, new MemberStatus(
        node.ClusterId, replication.Leadership.Term, Leader?.PeerUrls ?? [], State.Configuration.Voters.Length, IsServing, State.Auth.IsEnabled,
        ReadProgress()), _obstacle);

    /// <summary>While this is true, the member must not publish its client URLs: it would then count as added by hand, and stay a
    /// learner. It remains true after a removal, until the node stops.</summary>
    public bool IsJoining => node.Options.Joins && State.Members.All(member => member.Id != node.MemberId || JoinRules.IsJoining(member));

    private StoreState State => replication.Store.State;

    private Member? Leader => State.Members.FirstOrDefault(member => member.Id == replication.Leadership.Leader);

    /// <summary>If this member's join is unfinished, requests its promotion until it is a voter.</summary>
    public async Task FinishJoinAsync(CancellationToken token)
    {
        var log = new WaitLog(node.Clock, node.Logger.WaitingForPromotion);
        var (recentCommit, isPromoted) = (ulong.MaxValue, false);
        while (IsJoining)
        {
            // After a restart, the promotion may be in the part of the log that is not applied yet.
            await node.PauseAsync(token);
            if (isPromoted || !IsJoining)
            {
                continue;
            }

            var leader = Leader;
            var query = new PromotionQuery(node.MemberId, State.AppliedIndex, recentCommit);
            var reply = leader is null ? default : await replication.Calls.AskAsync(leader, PeerCatalog.Promotion, query, token);
            (recentCommit, isPromoted) = (reply.Value?.Commit ?? ulong.MaxValue, reply.Value?.Action == JoinAction.Done);
            if (isPromoted)
            {
                node.Logger.Promoted();
            }
            else
            {
                log.Report(_obstacle = leader is null ? "the learner has no contact with a leader" : JoinTexts.OfLeader(reply));
                await Task.Delay(Joiner.RetryInterval, node.Clock, token);
            }
        }

        _obstacle = "";
    }

    /// <summary>Returns the unfinished joins, if possible as the leader reports them.</summary>
    public async Task<JoinProgress[]> ReadProgressAsync(CancellationToken token)
    {
        var own = ReadProgress();
        return own.Length == 0 || Leader is not { } leader || leader.Id == node.MemberId
            ? own
            : (await replication.Calls.AskAsync(leader, PeerCatalog.HostStatus, NoQuery.Value, token)).Value?.Member?.Joins ?? own;
    }

    private JoinProgress[] ReadProgress() => [.. State.Members.Where(JoinRules.IsJoining).Select(ProgressOf)];

    private JoinProgress ProgressOf(Member learner)
    {
        var raft = replication.Raft.State.Status;
        if (Array.Find(raft.Followers, follower => follower.Node == learner.Id) is not { Node: not 0 } found)
        {
            return new(learner.Id, "unknown");
        }

        var behind = raft.Commit - Math.Min(raft.Commit, found.Match);
        var stage = network.ConnectedFor(learner.Id) is null ? "connecting"
            : found.IsInSnapshot ? "snapshot"
            : found.Match == 0 || behind > UsualLagMax ? "log"
            : "promotion";
        return new(learner.Id, stage, behind);
    }
}
