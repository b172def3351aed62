using Kv.Core.Apply;
using Kv.Core.Rules;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Joining;

/// <summary>The leader's side of joins: carries out the steps of <see cref="JoinRules"/>. It keeps nothing between requests.</summary>
internal sealed class JoinKeeper(NodeContext node, ReplicationSubsystem replication, MembershipKeeper membership, IPeerRequests peers)
{
    /// <summary>Held from a decision until its change is applied.</summary>
    private readonly AsyncMutex _mutex = new();

    /// <summary>Raised after each attempt to change the membership.</summary>
    public event Action<JoinChange>? Changed;

    public Task<JoinReply> JoinAsync(JoinQuery query, CancellationToken token) => RunAsync(
        query.Name, (state, check) => JoinRules.Next(state, membership.ConditionsOf(state), node.Options.Joins, query.ToRequest(), check), token);

    public Task<JoinReply> PromoteAsync(PromotionQuery query, CancellationToken token) => RunAsync(
        name: null,
        (state, _) => JoinRules.Promotion(
            state, membership.ConditionsOf(state), node.Options.Joins, query.Id, query.Applied, query.RecentCommit, node.Options.JoinSettleTime),
        token);

    private static MembershipRequest? ChangeOf(JoinStep step) => step.Action switch
    {
        JoinAction.Remove => MembershipRequest.Remove(step.Member.Id),
        JoinAction.AddLearner => MembershipRequest.Add(step.Member.PeerUrls, isLearner: true) with { Id = step.Member.Id, Name = step.Member.Name },
        JoinAction.Promote => MembershipRequest.Promote(step.Member.Id),
        _ => null,
    };

    /// <summary>Takes steps until the next one is the sender's.</summary>
    /// <param name="name">The sender's name; null if it is a member.</param>
    private async Task<JoinReply> RunAsync(string? name, Func<StoreState, AddressCheck?, JoinStep> decide, CancellationToken token)
    {
        using var bounded = node.BoundedBy(token);
        (AddressCheck? Check, string Text) callback = (null, "");
        try
        {
            while (true)
            {
                var step = await ChangeAsync(name, state => decide(state, callback.Check), bounded.Token);
                if (step.Action != JoinAction.Verify)
                {
                    return Reply(step.Action, JoinTexts.Of(step, callback.Text, node.Options.JoinSettleTime));
                }

                // Without the mutex, so that an unreachable node delays no other.
                callback = await VerifyAsync(step.Member, bounded.Token);
            }
        }
        catch (Exception error) when (error is EtcdException or OperationCanceledException)
        {
            return Reply(JoinAction.Wait, ErrorOf(error).Message);
        }
    }

    /// <summary>Makes membership changes, and returns the first step that is none.</summary>
    private async Task<JoinStep> ChangeAsync(string? name, Func<StoreState, JoinStep> decide, CallToken token)
    {
        await _mutex.TakeAsync(token);
        try
        {
            while (true)
            {
                token.ThrowIfCancellationRequested();
                var step = decide(replication.Store.State);
                if (ChangeOf(step) is not { } change)
                {
                    return step;
                }

                await MakeAsync(change, new JoinChange(change.Action, step.Member, name ?? step.Member.Name), token);
            }
        }
        finally
        {
            _mutex.Release();
        }
    }

    private async Task MakeAsync(MembershipRequest request, JoinChange change, CallToken token)
    {
        var started = node.Clock.GetTimestamp();
        try
        {
            _ = await membership.ChangeHereAsync(request, token) ?? throw EtcdErrors.NotLeader;
        }
        catch (Exception error) when (error is EtcdException or OperationCanceledException)
        {
            Changed?.Invoke(change with { Error = ErrorOf(error), Took = node.Clock.GetElapsedTime(started) });
            throw;
        }

        var result = request.Action switch
        {
            MembershipAction.Remove => "removed its former member",
            MembershipAction.Add => "added learner",
            _ => "promoted learner",
        };
        node.Logger.JoinAdvanced(change.Sender, result, request.Id.ToString("x"));
        Changed?.Invoke(change with { Took = node.Clock.GetElapsedTime(started) });
    }

    private async Task<(AddressCheck, string)> VerifyAsync(Member member, CancellationToken token)
    {
        var reply = await peers.AskAsync(PeerAddress.Of(member) with { Id = 0 }, PeerCatalog.HostStatus, NoQuery.Value, token);
        var urls = string.Join(',', member.PeerUrls);
        return (
            new AddressCheck(member.Id, reply.Value is { Member: null } empty ? empty.Nonce : null),
            reply.Value is null ? $"its request to {urls} failed ({JoinTexts.Failure(reply.Outcome, reply.Reason)})" : $"another node responds at {urls}");
    }

    private EtcdException ErrorOf(Exception error) => error as EtcdException ?? replication.Leadership.TimeoutError();

    private JoinReply Reply(JoinAction action, string obstacle) =>
        new(action, obstacle, replication.Raft.State.Status.Commit, [.. replication.Store.State.Members.Select(MemberDocument.Of)]);
}

/// <param name="Sender">The name of the node that joins.</param>
/// <param name="Error">Null if the change was made. After a timeout, it may still be.</param>
internal sealed record JoinChange(MembershipAction Action, Member Member, string Sender, EtcdException? Error = null, TimeSpan Took = default);
