using Kv.Core.Apply;
using Kv.Node.Engine.Requests;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Replication;

/// <summary>Sends requests to other members, mainly to the current leader.</summary>
internal sealed class PeerCalls(NodeContext node, ReplicatedStore store, Leadership leadership, IPeerRequests peers)
{
    /// <summary>Sends a request to the leader, and retries with the next leader if it does not respond or loses
    /// leadership.</summary>
    /// <param name="here">Handles the request if this member is the leader; returns null to retry.</param>
    /// <param name="there">Sends the request to another member; returns null to retry.</param>
    /// <exception cref="EtcdException">There is no leader, or no response within the request timeout.</exception>
    public async ValueTask<T> AskLeaderAsync<T>(
        Func<CancellationToken, Task<T?>> here,
        Func<IPeerRequests, PeerAddress, CancellationToken, Task<T?>> there,
        CancellationToken token)
        where T : class
    {
        using var bounded = node.BoundedBy(token);
        try
        {
            while (true)
            {
                var answer = leadership.IsHere ? await here(bounded.Token) : await AskWhileLeadingAsync(there, bounded.Token);
                if (answer is not null)
                {
                    return answer;
                }

                await node.PauseAsync(bounded.Token);
            }
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            throw leadership.Leader == 0 ? EtcdErrors.NoLeader : EtcdErrors.Timeout;
        }
    }

    /// <summary>Sends a request once to the current leader, if that is another member.</summary>
    /// <returns>The response, or null.</returns>
    public async ValueTask<T?> AskOtherLeaderAsync<T>(
        Func<IPeerRequests, PeerAddress, CancellationToken, Task<T?>> send, CancellationToken token)
        where T : class
    {
        var leader = leadership.Leader;
        foreach (var member in store.State.Members)
        {
            if (member.Id == leader && leader != node.MemberId)
            {
                return await send(peers, PeerAddress.Of(member), token);
            }
        }

        return null;
    }

    /// <summary>Waits for the leader's response only while it is the leader. A failed leader may accept a request and
    /// never respond, and its successor is usually elected long before the request times out.</summary>
    private async ValueTask<T?> AskWhileLeadingAsync<T>(
        Func<IPeerRequests, PeerAddress, CancellationToken, Task<T?>> send, CancellationToken token)
        where T : class
    {
        var leader = leadership.Leader;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        var answer = AskOtherLeaderAsync(send, limit.Token).AsTask();
        while (!answer.IsCompleted)
        {
            // Do not use Task.WhenAny: it may continue on the thread pool, which does not exist in simulations.
            await ((Task)answer).WaitAsync(node.Options.HeartbeatInterval, node.Clock, token)
                .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
            token.ThrowIfCancellationRequested();
            if (!answer.IsCompleted && leadership.Leader != leader)
            {
                limit.Cancel();
                return null;
            }
        }

        return await answer;
    }

    public Task<PeerReply<TAnswer>> AskAsync<TQuery, TAnswer>(Member member, PeerRequest<TQuery, TAnswer> request, TQuery query, CancellationToken token)
        where TQuery : class
        where TAnswer : class =>
        peers.AskAsync(PeerAddress.Of(member), request, query, token);
}
