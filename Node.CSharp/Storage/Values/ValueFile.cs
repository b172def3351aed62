using System.Collections.Concurrent;
using Kv.Core;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Values;

/// <summary>A file with values. Its <see cref="ValueDirectory"/> decides when it is deleted.</summary>
internal sealed class ValueFile(long number, string path) : IReadableFile
{
    /// <summary>Null if the file is missing, or nothing has referred to it since the start.</summary>
    private IDiskFile? _content;

    /// <summary>Null for a file of a previous run, which never changes.</summary>
    private FileAppender? _appender;
    private long _length;
    private volatile bool _isDeleted;

    public long Number => number;

    public string Path => path;

    public long Length => _appender?.Length ?? _length;

    public bool IsOpen => _content is not null;

    /// <summary>True if a value in it could not be read.</summary>
    public bool IsDamaged { get; set; }

    /// <summary>True if the file is missing or too short.</summary>
    public bool IsIncomplete { get; set; }

    /// <summary>True if all values have to move to other files.</summary>
    public bool NeedsRepair => IsDamaged || IsIncomplete;

    /// <summary>True until its writer has finished it, and the latest state or a hold covers all values in it.</summary>
    public bool IsNew { get; set; }

    /// <summary>Number of snapshots that refer to it: on disk, being written, or being received.</summary>
    public int Holds { get; set; }

    /// <summary>The timestamp since which the latest state has not used it; null while it does.</summary>
    public long? RetiredAt { get; set; }

    public bool IsDeleted { get => _isDeleted; set => _isDeleted = value; }

    /// <summary>Its values in the <see cref="ValueCache"/>, by offset.</summary>
    public ConcurrentDictionary<long, ReadOnlyMemory<byte>> Cached { get; } = new();

    public void Create(IDisk disk) => _appender = new FileAppender(_content = disk.Create(path));

    public void Open(IDisk disk) => _length = (_content = disk.OpenRead(path)).Length;

    public void Close() => _content?.Dispose();

    /// <summary>True if another program has deleted or truncated the file since it was opened.</summary>
    public bool HasShrunk(IDisk disk) => _content is not null && (Length > _content.Length || !disk.Exists(path));

    /// <exception cref="DiskFailureException">These values were not written. The earlier ones are intact.</exception>
    /// <exception cref="ValuesNotDurableException">A sync failed.</exception>
    public void Append(ReadOnlySpan<byte> values)
    {
        try
        {
            _appender!.Write(values);
        }
        catch (DiskFailureException) when (_appender!.SyncFailure is { } failure)
        {
            throw new ValuesNotDurableException(failure);
        }
    }

    /// <exception cref="ValuesNotDurableException">The sync failed.</exception>
    public void Sync()
    {
        try
        {
            _appender?.Sync();
        }
        catch (DiskFailureException failure)
        {
            throw new ValuesNotDurableException(failure);
        }
    }

    public void Prefetch(long offset, int length)
    {
        try
        {
            _content?.Prefetch(offset, length);
        }
        catch (ObjectDisposedException)
        {
            // The read finds that the file was deleted.
        }
    }

    public bool TryRead(long offset, uint crc, Span<byte> into, bool waits)
    {
        try
        {
            return !IsDeleted
                && _content is { } content
                && (waits ? content.Read(into, offset) == into.Length : content.TryRead(into, offset))
                && Crc32C.Append(0, into) == crc;
        }
        catch (Exception failure) when (failure is DiskFailureException or ObjectDisposedException)
        {
            return false;
        }
    }
}

/// <summary>Thrown when a sync of a file with values fails, even for lack of space. Rows already refer to values that may be lost, so
/// the node has to stop while its log still has them.</summary>
internal sealed class ValuesNotDurableException(DiskFailureException cause) : StorageException(cause.Message, cause);
