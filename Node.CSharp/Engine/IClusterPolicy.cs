using Kv.Core.Apply;
using Kv.Core.Raft;
using Caller = Kv.Core.Auth.Caller;

namespace Kv.Node.Engine;

/// <summary>What this member may write and do, given the other members of its cluster. It hides from the subsystems whether
/// some of those run etcd.</summary>
internal interface IClusterPolicy
{
    /// <summary>Encodes a command for the log. Returns null if some members have no equivalent.</summary>
    /// <param name="requestId">The id that the outcome will carry; 0 if no caller is waiting.</param>
    /// <param name="time">The time for the records of the command's revisions; 0 for no records.</param>
    byte[]? Encode(StoreState state, ulong requestId, Command command, Caller caller, long time);

    ConfigurationChange EncodeChange(StoreState state, ulong requestId, Command change);

    Capabilities For(StoreState state);

    Delivery DeliveryOf(StoreState state, IPeerNetwork network, Message message);

    /// <summary>True if this leader accepts membership changes as forwarded log entries, regardless of which member checked them.</summary>
    bool AppendsForwardedChanges(IPeerNetwork network, ulong leader);
}

internal enum Delivery
{
    Send,

    /// <summary>It is unknown whether the recipient can read the entries. Raft repeats them.</summary>
    Later,

    /// <summary>The recipient cannot read the entries.</summary>
    SnapshotInstead,
}

/// <summary>The duties of a member. The defaults are those in a cluster of Kv members.</summary>
internal sealed record Capabilities
{
    public bool EnforcesQuota { get; init; } = true;

    /// <summary>Whether a leader initializes the v2 store, expires its nodes and sets the first cluster version.</summary>
    public bool MaintainsStore { get; init; } = true;

    public bool VotesOnHashes { get; init; } = true;

    /// <inheritdoc cref="Core.Raft.RaftOptions.LogNamesMembers"/>
    public bool LogNamesMembers { get; init; }

    public bool CheckpointsLeases { get; init; } = true;

    public int LeasesPerExpiry { get; init; } = 500;

    public int LeasesPerRenewal { get; init; } = 1_000;
}
