// Observations of the members' states, in addition to those of clients.
namespace Checking;

/// <summary>Identifies which point of a state a <see cref="StateObservation"/> names.</summary>
public enum StateNumber
{
    /// <summary>The index of the last applied log entry.</summary>
    AppliedIndex,

    /// <summary>The revision up to which the keys are hashed.</summary>
    Revision,
}

/// <summary>The hash of a member's state at a log index or revision.</summary>
/// <param name="Number">The log index or revision.</param>
/// <param name="Compacted">The compact revision, which affects a hash of the keys at a revision.</param>
public sealed record StateObservation(string Member, StateNumber Kind, long Number, long Compacted, string Hash);

/// <summary>All keys of a member at a revision.</summary>
public sealed record FinalState(string Member, long Revision, IReadOnlyList<Row> Rows);
