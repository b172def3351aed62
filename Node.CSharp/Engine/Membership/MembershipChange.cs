using Kv.Core.Apply;

namespace Kv.Node.Engine.Membership;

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

    /// <summary>The name of a learner that joins by itself; otherwise empty. Such requests are never forwarded.</summary>
    public string Name { get; init; } = "";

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
