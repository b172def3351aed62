using Kv.Core.Apply;
using Kv.Core.Raft;

namespace Kv.Node.Storage.Snapshots;

/// <summary>The verified snapshot that a node starts from.</summary>
/// <param name="Mark">The snapshot's index, term and configuration, which the log covers.</param>
/// <param name="Damaged">Newer damaged snapshots that were renamed, newest first. The caller logs them. No data is
/// lost, because the log contains all entries after this snapshot.</param>
/// <param name="AreValuesInFiles">False if large values may have stayed in memory.</param>
internal sealed record LoadedSnapshot(
    SnapshotInfo Info,
    SnapshotMark Mark,
    StoreState State,
    IReadOnlyList<DamagedSnapshot> Damaged,
    bool AreValuesInFiles);

/// <param name="Index">Index of the last entry that the snapshot covers.</param>
/// <param name="SyncTime">Total duration of the data syncs; zero if another process wrote the file.</param>
internal sealed record SnapshotInfo(string Path, ulong Index, ulong Term, long SizeBytes, TimeSpan SyncTime = default);

/// <summary>A damaged snapshot that was skipped at startup because an older one could replace it.</summary>
/// <param name="File">Path before the file was renamed.</param>
/// <param name="Offset">Offset of the damaged frame in bytes.</param>
internal sealed record DamagedSnapshot(string File, long Offset, string Reason)
{
    public string Message =>
        $"snapshot damaged: {File} at offset {Offset}: {Reason}; started from the previous snapshot and the log, "
        + $"no data is lost; the file was renamed to {Path.GetFileName(File)}{SnapshotFormat.DamagedSuffix}";
}
