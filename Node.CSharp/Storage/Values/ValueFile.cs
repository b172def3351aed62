using Kv.Core;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Values;

/// <summary>A file with values. Rows keep it alive: old states and watches may still need a value that the latest state has moved
/// or deleted, and so may the snapshots on disk (<see cref="ValueDirectory.Keep"/>). The file is deleted after the garbage collector
/// has found no reference to it.</summary>
internal sealed class ValueFile : IReadableFile
{
    private readonly ValueDirectory _directory;
    private readonly IDiskFile _file;

    /// <summary>Null for a file of a previous run, which never changes.</summary>
    private readonly FileAppender? _appender;
    private readonly long _length;

    /// <summary>Starts a new file.</summary>
    public ValueFile(ValueDirectory directory, long number, IDiskFile file)
    {
        (_directory, Number, _file) = (directory, number, file);
        _appender = new FileAppender(file);
    }

    /// <summary>Opens a file of a previous run.</summary>
    public ValueFile(ValueDirectory directory, long number, IDiskFile file, long length)
    {
        (_directory, Number, _file, _length) = (directory, number, file, length);
    }

    ~ValueFile()
    {
        // A missing file has no length, and a new one may have its number.
        if (_directory.Options.DeletesCollectedFiles && Length > 0)
        {
            _directory.OnUnused(this);
        }
    }

    public long Number { get; }

    public string Path => _file.Path;

    public bool IsDeleted => false;

    public long Length => _appender?.Length ?? _length;

    /// <summary>True if a damaged value was found. All values are then moved to other files.</summary>
    public bool IsDamaged { get; set; }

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

        _directory.OnWritten(values.Length);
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

    public void Prefetch(long offset, int length) => _file.Prefetch(offset, length);

    public bool TryRead(long offset, uint crc, Span<byte> into, bool waits)
    {
        try
        {
            var isRead = waits ? _file.Read(into, offset) == into.Length : _file.TryRead(into, offset);
            GC.KeepAlive(this);
            return isRead && Crc32C.Append(0, into) == crc;
        }
        catch (DiskFailureException)
        {
            return false;
        }
    }
}

/// <summary>Thrown when a sync of a file with values fails, even for lack of space. Rows already refer to values that may be lost, so
/// the node has to stop while its log still has them.</summary>
internal sealed class ValuesNotDurableException(DiskFailureException cause) : StorageException(cause.Message, cause);

/// <summary>A value that cannot be read from its file.</summary>
/// <param name="Revision">The revision of the row, which is the same on all members.</param>
/// <param name="SubRevision">Position of the row within its transaction.</param>
internal sealed record DamagedValue(string File, long Offset, long Revision, long SubRevision, int Length, uint Crc)
{
    public bool Matches(ReadOnlySpan<byte> value) => value.Length == Length && Crc32C.Append(0, value) == Crc;
}

/// <summary>Thrown when a value is damaged and no other member has returned it.</summary>
internal sealed class DamagedValueException(DamagedValue value)
    : StorageException(
        $"the value written at revision {value.Revision} is damaged ({value.File} at offset {value.Offset}), and no other member returned "
        + "it; write the key again or restore it from a backup, and check the disk")
{
    public DamagedValue Value { get; } = value;
}
