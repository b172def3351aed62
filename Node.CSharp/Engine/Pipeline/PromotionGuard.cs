using Kv.Core.Raft;

namespace Kv.Node.Engine.Pipeline;

/// <summary>Prevents the promotion of this learner while it follows an etcd release that kvnode has not been tested with
/// (--accept-etcd-release), until its data has matched that of the etcd members. A leader promotes a learner only after that
/// has confirmed 90 % of the log. This member therefore receives the whole log, but confirms only a part of it. To Raft, the
/// missing responses are lost messages.</summary>
/// <param name="send">Sends a message to another member.</param>
internal sealed class PromotionGuard(Action<Message> send)
{
    private const double ConfirmedPartMax = 0.8;

    /// <summary>The highest commit index that the leader has sent, which may exceed this member's log.</summary>
    private ulong _leaderCommit;

    /// <summary>Whether promotion must be prevented now.</summary>
    public required Func<bool> IsActive { get; init; }

    public void Received(Message message)
    {
        if (message.Body is MessageBody.Append append)
        {
            Volatile.Write(ref _leaderCommit, Math.Max(_leaderCommit, append.Commit));
        }
    }

    /// <summary>Sends a message, unless it would allow the promotion.</summary>
    public void Send(Message message)
    {
        if (message.Body is not MessageBody.AppendAccepted accepted
            || accepted.Match <= Volatile.Read(ref _leaderCommit) * ConfirmedPartMax
            || !IsActive())
        {
            send(message);
        }
    }
}
