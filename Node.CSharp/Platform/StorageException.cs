using Kv.Common.Platform;

namespace Kv.Node.Platform;

/// <summary>Thrown when the data directory is unusable or no longer trustworthy. The host shows the message as one line
/// and stops the process. The operation is never retried.</summary>
internal abstract class StorageException : Exception
{
    private protected StorageException(string message)
        : base(message)
    {
    }

    private protected StorageException(string message, Exception cause)
        : base(message, cause)
    {
    }
}

/// <summary>Thrown when another process uses the data directory, because two processes would corrupt it.</summary>
internal sealed class DirectoryInUseException(string directory)
    : StorageException($"data directory in use by another process: {directory}")
{
    public string Directory { get; } = directory;
}

/// <summary>Thrown when a file system operation fails. After a failed sync, the content of the disk is unknown, so the
/// node stops and recovers from the data on disk. An operation can be retried only if <see cref="IsShortage"/>.</summary>
/// <param name="operation">The operation as a verb: <c>write</c>, <c>sync</c>, <c>rename</c>.</param>
/// <param name="cause">The error reported by the system.</param>
internal sealed class DiskFailureException(string operation, string path, Exception cause)
    : StorageException($"cannot {operation} {path}: {ReasonOf(cause, path)}", cause)
{
    public string Path { get; } = path;

    /// <summary>Whether the disk or a quota had no space left: ENOSPC and EDQUOT (Linux, macOS), or their Windows
    /// equivalents.</summary>
    public bool IsOutOfSpace { get; } = cause is IOException
        && cause.HResult is 28 or 122 or 69 or unchecked((int)0x80070027) or unchecked((int)0x80070070) or unchecked((int)0x8007050F);

    /// <summary>Whether another program has the file open.</summary>
    public bool IsInUse => FileInUse.Caused(InnerException);

    /// <summary>Whether the operation may succeed later: there was no disk space, file descriptor (EMFILE, ENFILE) or
    /// memory (ENOMEM) left, or the file was in use.</summary>
    public bool IsShortage => IsOutOfSpace || IsInUse || InnerException is IOException { HResult: 24 or 23 or 12 };

    /// <summary>Removes the path that .NET appends to the system's message.</summary>
    private static string ReasonOf(Exception cause, string path) => cause.Message.Replace($" : '{path}'", "", StringComparison.Ordinal);
}
