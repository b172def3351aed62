using Kv.Core.Raft;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Replication;

/// <summary>The leader and this member's role. Written by the Raft loop, readable from any thread.</summary>
internal sealed class Leadership(NodeContext node, LeadershipHistory history)
{
    private ulong _leader;
    private ulong _term;
    private long _leaders;
    private long _since;
    private ulong _askedIn;
    private volatile bool _isLearner;

    /// <summary>Raised on the Raft loop with this member's role, the term, and the leader (0 if unknown).</summary>
    public event Action<Role, ulong, ulong>? Changed;

    /// <summary>The leader's member id; 0 if unknown.</summary>
    public ulong Leader => Volatile.Read(ref _leader);

    public ulong Term => Volatile.Read(ref _term);

    /// <summary>True if this member is the leader.</summary>
    public bool IsHere => Leader == node.MemberId;

    /// <summary>Whether requests that require a leader can proceed. A follower that loses the connection to its leader
    /// starts looking for a new one immediately, but counts as leaderless only after an election timeout.</summary>
    public bool IsKnown => Leader != 0 || node.Heartbeats.SinceLeader < node.Options.ElectionTimeout;

    /// <summary>True if this member receives the log but does not vote.</summary>
    public bool IsLearner => _isLearner;

    public LeadershipHistory History => history;

    /// <summary>True if this member is the leader because the previous leader transferred leadership to it.</summary>
    public bool WasAsked => IsHere && Volatile.Read(ref _askedIn) + 1 == Term;

    /// <summary>Number of leaders seen since startup.</summary>
    public long LeadersSeen => Volatile.Read(ref _leaders);

    /// <summary>When this member last learned of a leader.</summary>
    public DateTimeOffset Since => new(Volatile.Read(ref _since), TimeSpan.Zero);

    public void Set(Role role, ulong term, ulong leader)
    {
        if (leader != 0)
        {
            _leaders += leader == _leader ? 0 : 1;
            Volatile.Write(ref _since, node.Clock.GetUtcNow().Ticks);
        }

        Volatile.Write(ref _term, term);
        Volatile.Write(ref _leader, leader);
        Changed?.Invoke(role, term, leader);
    }

    public void SetConfiguration(Configuration configuration) =>
        _isLearner = Array.IndexOf(configuration.Learners, node.MemberId) >= 0;

    /// <summary>Records that the leader of the given term asked this member to take over.</summary>
    public void Asked(ulong term) => Volatile.Write(ref _askedIn, term);

    /// <summary>The error for a caller whose deadline has passed.</summary>
    public EtcdException TimeoutError() => Leader == 0 ? EtcdErrors.TimeoutDueToLeaderFail : EtcdErrors.Timeout;
}
