using Kv.Node.Engine;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;
using Kv.Node.Peers;
using Kv.Node.Protocol;

namespace Kv.Node.Console;

/// <summary>Makes a member the leader. In the API, only the current leader accepts this request, but a console may not contact
/// other members than its own.</summary>
internal sealed class LeaderChange(ReplicatedStore store, Leadership leadership, LeadershipTransfer transfer, PeerClient peers)
{
    /// <summary>Returns once the member is the leader.</summary>
    /// <exception cref="EtcdException">There is no leader, or it refused.</exception>
    public Task MoveToAsync(ulong target, CancellationToken token)
    {
        if (leadership.IsHere)
        {
            return transfer.MoveToAsync(target, token);
        }

        var leader = store.State.Members.FirstOrDefault(member => member.Id == leadership.Leader) ?? throw EtcdErrors.NoLeader;
        return ForwardAsync(PeerAddress.Of(leader), target, token);
    }

    private async Task ForwardAsync(PeerAddress leader, ulong target, CancellationToken token)
    {
        var reply = await peers.AskAsync(leader, PeerCatalog.MoveLeader, new(target), token);
        if (reply.Outcome != PeerOutcome.Answered)
        {
            throw reply.Outcome == PeerOutcome.Failed ? new EtcdException(Grpc.Core.StatusCode.FailedPrecondition, reply.Reason) : EtcdErrors.NotLeader;
        }
    }
}
