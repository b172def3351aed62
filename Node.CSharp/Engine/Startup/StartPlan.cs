using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Engine.Joining;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Snapshots;

namespace Kv.Node.Engine.Startup;

/// <summary>What a start does, as the <see cref="StartInspection"/> has decided.</summary>
internal closed record StartPlan
{
    /// <summary>Continue as the member in the data directory.</summary>
    /// <param name="Entries">The entries after the snapshot; null if they have not been read.</param>
    /// <param name="Conflict">A setting that contradicts the member, but allows it to run; otherwise
    /// null.</param>
    internal sealed record Recover(
        LogReader Reader, RecoveredLog Log, SnapshotStore Snapshots, LoadedSnapshot Snapshot,
        Entry[]? Entries,
        Roster Roster, string? Conflict) : StartPlan;

    /// <summary>Create the data of a member of the initial cluster.</summary>
    internal sealed record Create(MemberOrigin Origin) : StartPlan;

    /// <summary>The same, once discovery has found the initial cluster, which registers this node.</summary>
    internal sealed record Discover : StartPlan;

    /// <summary>Wait until a leader admits this node, or <c>kvnode init</c> creates a cluster.</summary>
    internal sealed record Join : StartPlan;
}
