namespace Kv.Simulation.Faults;

/// <summary>A condition under which a cluster must stay available and keep its leases.</summary>
internal enum Hardship
{
    None,

    /// <summary>The logs of a minority hang, usually including that of the leader.</summary>
    HungLog,

    /// <summary>The same for their appliers.</summary>
    HungApplier,

    /// <summary>The log or the applier of the only voter hangs. Requests may wait until that ends.</summary>
    HungSoleVoter,

    /// <summary>The syncs of all members take about an election timeout, or longer.</summary>
    SlowDisks,

    /// <summary>A round trip between members takes a heartbeat interval of 350 ms or more.</summary>
    SlowLinks,

    /// <summary>Large puts fill the links between members for longer than a lease lives.</summary>
    ThinLinks,

    /// <summary>The only voter has learners, which may apply an entry first.</summary>
    Learners,

    /// <summary>The leader's links lose large messages, as with a wrong MTU.</summary>
    LargeMessagesLost,

    /// <summary>The same while a minority is down. Here, no member can commit, and none may report healthy.</summary>
    NoCommits,

    /// <summary>The leader's disk hangs for writes and reads, while restarted followers need a snapshot.</summary>
    HungReads,

    /// <summary>The disk of one member is full.</summary>
    FullDisk,

    /// <summary>On every member, a slow download holds memory for responses, and another waits for it.</summary>
    FullBudget,
}
