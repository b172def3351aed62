using Kv.Core.Raft;
using Kv.Core.Rules;

namespace Kv.Node.Engine.Pipeline;

/// <summary>Withholds the messages that would let a leader promote this learner before its data is verified.</summary>
/// <param name="send">Sends a message to another member.</param>
internal sealed class PromotionGuard(Action<Message> send)
{
    private ulong _leaderCommit;

    /// <summary>Whether promotion must be prevented now.</summary>
    public required Func<bool> IsActive { get; init; }

    public void Received(Message message)
    {
        if (Volatile.Read(ref _leaderCommit) is var known && MembershipRules.LeaderCommit(known, message) is var commit && commit != known)
        {
            Volatile.Write(ref _leaderCommit, commit);
        }
    }

    /// <summary>Sends a message, unless it would allow the promotion.</summary>
    public void Send(Message message)
    {
        if (!MembershipRules.InvitesPromotion(message, Volatile.Read(ref _leaderCommit)) || !IsActive())
        {
            send(message);
        }
    }
}
