namespace Torture.Faults;

/// <summary>The kinds of faults.</summary>
internal enum FaultKind
{
    /// <summary>A member is killed and restarted later.</summary>
    Kill,

    /// <summary>All members are killed at once.</summary>
    KillAll,

    /// <summary>A member is shut down gracefully and restarted later.</summary>
    Restart,

    /// <summary>A member is suspended for a while.</summary>
    Pause,

    /// <summary>Some members cannot reach the others, but clients can reach all.</summary>
    Partition,

    /// <summary>Messages between a member and the others are lost in one direction.</summary>
    OneWay,

    /// <summary>Some packets to a member are lost.</summary>
    Loss,

    /// <summary>Packets to a member are delayed.</summary>
    Delay,

    /// <summary>A member is far away from the others.</summary>
    SlowLink,

    /// <summary>A member receives large puts, while the links to the others have little bandwidth.</summary>
    ThinLink,

    /// <summary>A member's disk is full.</summary>
    FullDisk,

    /// <summary>A sync fails, which must end the member.</summary>
    FailedSync,

    /// <summary>Syncs and reads of values are slow.</summary>
    SlowDisk,

    /// <summary>Syncs do not return.</summary>
    HungSync,

    /// <summary>A member's file system is frozen, so no write returns.</summary>
    FrozenDisk,

    /// <summary>Some or all reads of values fail or return a wrong bit.</summary>
    Misread,

    /// <summary>A member's wall clock jumps and returns to the correct time.</summary>
    ClockJump,

    /// <summary>A member is removed, loses its data, is added as a learner, and promoted.</summary>
    MemberChange,

    /// <summary>A member with --join loses its data, and is killed while it joins again.</summary>
    Wipe,

    /// <summary>All members restart one after another, with the program under test and --join.</summary>
    AdoptJoin,

    /// <summary>The leader transfers its leadership.</summary>
    Transfer,
}
