using Kv.Core.Raft;

namespace Kv.Node.Recording;

/// <summary>An event of a replay.</summary>
/// <param name="Time">The node's wall clock time.</param>
internal abstract record Replayed(DateTimeOffset Time, RecordPlace Place);

/// <summary>The start of a replay from a known state.</summary>
/// <param name="IsNewRun">True if the process started here; false if the recording before this point is missing.</param>
internal sealed record ReplayedStart(
    DateTimeOffset Time, RecordPlace Place, RecordingIdentity Identity, RaftState State, bool IsNewRun) : Replayed(Time, Place);

/// <param name="Number">Counted from the start of the process.</param>
/// <param name="Output">Its events and effects, which the next step overwrites.</param>
internal sealed record ReplayedStep(
    DateTimeOffset Time, RecordPlace Place, ulong Number, RaftState Before, Input Input, RaftState After, StepOutput Output)
    : Replayed(Time, Place);

/// <summary>An event of the host.</summary>
internal sealed record ReplayedNote(DateTimeOffset Time, RecordPlace Place, Note Note) : Replayed(Time, Place);

/// <summary>Steps that were not recorded.</summary>
internal sealed record ReplayedGap(DateTimeOffset Time, RecordPlace Place, ulong Count) : Replayed(Time, Place);

/// <summary>A change to the wall clock.</summary>
internal sealed record ReplayedClockSet(DateTimeOffset Time, RecordPlace Place, TimeSpan By) : Replayed(Time, Place);

/// <summary>The step that ended the node, with the same error in the replay.</summary>
internal sealed record ReplayedFailure(DateTimeOffset Time, RecordPlace Place, ulong Number, Input Input, string Text)
    : Replayed(Time, Place);

/// <summary>The result of the replay differs from that of the node. The replay ends here.</summary>
/// <param name="Text">The results of the node and of the replay.</param>
internal sealed record ReplayedDivergence(DateTimeOffset Time, RecordPlace Place, ulong Number, string Text) : Replayed(Time, Place);

/// <summary>The rest of a segment cannot be read.</summary>
internal sealed record ReplayedDamage(DateTimeOffset Time, RecordPlace Place, string Problem) : Replayed(Time, Place);
