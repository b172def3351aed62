// A possible order of all events, found by a search. It is the only one if every change was observed.
namespace Checking;

/// <summary>A change to the key space in a <see cref="Timeline"/>.</summary>
/// <param name="Revision">The revision it made.</param>
/// <param name="By">The operation; null for the end of a lease.</param>
/// <param name="Lease">The lease that ended; 0 for an operation.</param>
/// <param name="Events">The changes, with the previous rows.</param>
public sealed record Step(long Revision, Operation? By, long Lease, IReadOnlyList<WatchEvent> Events);

/// <summary>All changes, by revision.</summary>
/// <param name="End">The state after the last change.</param>
/// <param name="Open">Operations of unknown outcome without an effect so far; they may still take effect.</param>
public sealed record Timeline(IReadOnlyList<Step> Steps, FinalState End, IReadOnlyList<Operation> Open);
