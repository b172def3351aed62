using Kv.Core.Raft;

namespace Kv.Node.Recording;

/// <summary>A position in a recording: a segment, and the offset in bytes.</summary>
internal readonly record struct RecordPlace(string File, long Offset)
{
    public override string ToString() => $"{File} at offset {Offset}";
}

internal abstract record Recorded(RecordPlace Place);

/// <summary>The start of a segment.</summary>
internal sealed record RecordedSegment(RecordPlace Place, RecordingIdentity Identity) : Recorded(Place);

/// <summary>A state from which a replay can start.</summary>
/// <param name="WallClock">Microseconds since 1970.</param>
/// <param name="Step">The number of the previous step.</param>
internal sealed record RecordedCheckpoint(RecordPlace Place, long WallClock, ulong Step, RaftState State) : Recorded(Place);

/// <param name="Elapsed">Microseconds since the previous record.</param>
/// <param name="Fingerprint">The fingerprint of the result.</param>
internal sealed record RecordedStep(RecordPlace Place, long Elapsed, uint Fingerprint, Input Input) : Recorded(Place);

/// <summary>A step that ended the node with an error.</summary>
/// <param name="Elapsed">Microseconds since the previous record.</param>
/// <param name="Text">The error message.</param>
internal sealed record RecordedFailure(RecordPlace Place, long Elapsed, string Text, Input Input) : Recorded(Place);

/// <summary>Steps that were not recorded.</summary>
internal sealed record RecordedGap(RecordPlace Place, long Elapsed, ulong Count) : Recorded(Place);

/// <summary>A new wall clock time, in microseconds since 1970.</summary>
internal sealed record RecordedClock(RecordPlace Place, long Elapsed, long WallClock) : Recorded(Place);

internal sealed record RecordedNote(RecordPlace Place, Note Note) : Recorded(Place);

/// <summary>A damaged record. The rest of its segment cannot be read.</summary>
internal sealed record RecordedDamage(RecordPlace Place, string Problem) : Recorded(Place);
