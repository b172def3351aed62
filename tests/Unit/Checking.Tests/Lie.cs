namespace Checking.Tests;

/// <summary>A deliberate error of the store, a lease or a watch, which occurs once per history.</summary>
public enum Lie
{
    None,

    /// <summary>Serves a linearizable read from a state that is known to be outdated.</summary>
    StaleRead,

    /// <summary>Acknowledges a put but loses it.</summary>
    LostWrite,

    /// <summary>Executes a put twice.</summary>
    DoubledWrite,

    /// <summary>Refuses a put but executes it.</summary>
    RefusedWrite,

    /// <summary>Responds to a serializable read with the rows of another revision.</summary>
    WrongSerializableRead,

    /// <summary>Serves a read at a compacted revision.</summary>
    ReadOfCompacted,

    /// <summary>Ends a lease too early.</summary>
    EarlyLease,

    /// <summary>Omits an event.</summary>
    LostEvent,

    /// <summary>Sends an event twice.</summary>
    DoubledEvent,

    /// <summary>Sends the wrong previous row.</summary>
    WrongPrevious,

    /// <summary>Reports progress before sending the events it covers.</summary>
    EarlyProgress,
}
