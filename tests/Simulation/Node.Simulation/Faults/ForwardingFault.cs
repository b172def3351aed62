namespace Kv.Simulation.Faults;

/// <summary>What happens to large changes on their way from a follower to the leader.</summary>
internal enum ForwardingFault
{
    None,

    /// <summary>Proposals are lost for a while, so the follower must repeat the change.</summary>
    Loss,

    /// <summary>The same for a change without an id, which must fail instead.</summary>
    LossWithoutId,

    /// <summary>The link has the minimum speed and loses nothing, so nothing may be repeated.</summary>
    ThinLink,
}
