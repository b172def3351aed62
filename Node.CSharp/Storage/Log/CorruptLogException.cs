using Kv.Node.Platform;

namespace Kv.Node.Storage.Log;

/// <summary>Thrown when the write-ahead log is damaged in a way that no crash can cause. Continuing could lose
/// acknowledged writes, so the operator must decide. The message gives the location and possible solutions.</summary>
/// <param name="offset">Offset of the damaged record or header in bytes.</param>
internal sealed class CorruptLogException(string file, long offset, string reason)
    : StorageException(
        $"write-ahead log damaged: {file} at offset {offset}: {reason}; "
        + "remove this member from the cluster and add it again with an empty data directory")
{
    public string File { get; } = file;

    /// <summary>Offset of the damaged record or header in bytes.</summary>
    public long Offset { get; } = offset;
}

/// <summary>Thrown when there is currently no space for the log to grow. Everything written before is intact, and the
/// same call can be repeated.</summary>
internal sealed class LogFullException(DiskFailureException cause) : StorageException(cause.Message, cause);
