using Kv.Core.Apply;
using Kv.Core.Raft;

namespace Kv.Node.Engine.Pipeline;

/// <summary>A membership change for the Raft loop.</summary>
/// <param name="Id">The request id of the waiting caller.</param>
/// <param name="Checked">The members for which the change was found to be allowed.</param>
/// <param name="MayPass">Whether to forward the change if this member is not the leader.</param>
internal sealed record MembershipProposal(ulong Id, Command Change, IReadOnlyList<Member> Checked, bool MayPass);

/// <summary>Thrown when Raft did not append a membership change. The change can be retried.</summary>
internal sealed class ChangeRefusedException(Refusal reason) : Exception($"the change was refused: {reason}")
{
    public Refusal Reason { get; } = reason;
}
