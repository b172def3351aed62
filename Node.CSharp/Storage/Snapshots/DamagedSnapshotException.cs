using Kv.Node.Platform;

namespace Kv.Node.Storage.Snapshots;

/// <summary>Thrown when a snapshot file is damaged and no other snapshot can replace it.</summary>
/// <param name="offset">Offset of the damaged frame in bytes.</param>
internal sealed class DamagedSnapshotException(string file, long offset, string reason)
    : StorageException(
        $"snapshot damaged: {file} at offset {offset}: {reason}; "
        + "remove this member from the cluster and add it again with an empty data directory")
{
    public string File { get; } = file;

    /// <summary>Offset of the damaged frame in bytes.</summary>
    public long Offset { get; } = offset;

    /// <summary>The reason, for the warning if an older snapshot replaces this one.</summary>
    public string Reason { get; } = reason;
}

/// <summary>Thrown when the log does not continue any snapshot in the directory. This is always an error, because
/// every log starts after a snapshot, even if only that of the empty state.</summary>
internal sealed class MissingSnapshotException(string directory, ulong firstIndex)
    : StorageException(
        $"no usable snapshot in {directory}: the log begins at index {firstIndex} and no snapshot reaches "
        + "that index; remove this member from the cluster and add it "
        + "again with an empty data directory");

/// <summary>Thrown when a snapshot could not be written, usually for lack of space. The partial file is removed, and
/// the log still contains everything the snapshot would have covered.</summary>
internal sealed class SnapshotNotWrittenException(DiskFailureException cause) : StorageException(cause.Message, cause);
