using Kv.Core.Apply;
using Kv.Core.Raft;

namespace Kv.Node.Engine;

/// <summary>The numeric values are part of the peer protocol.</summary>
internal enum MembershipAction
{
    Add = 0,
    Remove = 1,

    /// <summary>Changes the peer URLs.</summary>
    Update = 2,

    /// <summary>Makes a learner a voter.</summary>
    Promote = 3,
}

/// <param name="Id">The member to change. For an addition, the preferred id, or 0 for any.</param>
/// <param name="PeerUrls">The member's peer URLs, for additions and updates.</param>
/// <param name="IsLearner">Whether to add the member as a learner.</param>
internal sealed record MembershipRequest(
    MembershipAction Action, ulong Id, IReadOnlyList<string> PeerUrls, bool IsLearner = false)
{
    /// <summary>The caller's deadline in milliseconds of the leader's monotonic clock; 0 if unknown.</summary>
    public ulong Deadline { get; init; }

    /// <summary>The requesting user; empty without authentication.</summary>
    public string User { get; init; } = "";

    /// <summary>The user's token for an etcd leader; empty if not needed.</summary>
    public string Token { get; init; } = "";

    public static MembershipRequest Add(IReadOnlyList<string> peerUrls, bool isLearner) =>
        new(MembershipAction.Add, 0, peerUrls, isLearner);

    public static MembershipRequest Remove(ulong id) => new(MembershipAction.Remove, id, []);

    public static MembershipRequest Update(ulong id, IReadOnlyList<string> peerUrls) =>
        new(MembershipAction.Update, id, peerUrls);

    public static MembershipRequest Promote(ulong id) => new(MembershipAction.Promote, id, []);
}

/// <param name="Members">The members after the change.</param>
/// <param name="AddedId">The id assigned to an added member; 0 for other changes.</param>
internal sealed record MembershipResult(IReadOnlyList<Member> Members, ulong AddedId);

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
