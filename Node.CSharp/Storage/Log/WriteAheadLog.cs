using Kv.Core.Raft;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Log;

/// <summary>A member's write-ahead log: hard state, entries and snapshot marks in segments of checksummed records.
/// Used by one thread at a time (the log writer).</summary>
/// <remarks>Any <see cref="StorageException"/> except <see cref="LogFullException"/> is final: the log rejects all
/// further calls and the process must stop, because only a recovery can determine the content of the disk. After a
/// <see cref="LogFullException"/>, the caller may wait and retry.</remarks>
internal sealed partial class WriteAheadLog : IDisposable
{
    private readonly IDisk _disk;
    private readonly string _directory;
    private readonly WalIdentity _identity;
    private readonly IDisposable _lock;
    private readonly SegmentPreparer _preparer;
    private readonly SegmentRemover _remover;
    private readonly RecordBuffer _buffer = new();
    private readonly List<WalSegment> _segments = [];

    /// <summary>The current segment; null after disposal or if it could not be opened.</summary>
    private IDiskFile? _file;

    /// <summary>Checksum of the current segment's header.</summary>
    private uint _seed;

    /// <summary>The number in confirmations of the current segment (<see cref="SegmentHeader.Stamp"/>).</summary>
    private uint _stamp;

    /// <summary>Checksum of the last record.</summary>
    private uint _chain;

    /// <summary>Offset in the current segment where the buffer will be written.</summary>
    private long _offset;

    /// <summary>Size of the current segment's file. Nothing is written beyond it.</summary>
    private long _limit;

    private bool _unsynced;
    private HardState _hardState;
    private SnapshotMark? _mark;
    private ulong _lastIndex;
    private StorageException? _failure;

    /// <summary>The error if the last write failed for lack of space, otherwise null.</summary>
    private volatile DiskFailureException? _shortage;

    private WriteAheadLog(
        IDisk disk, string directory, WalOptions options, HostServices host, WalIdentity identity, IDisposable directoryLock)
    {
        _disk = disk;
        _directory = directory;
        Options = options;
        _identity = identity;
        _lock = directoryLock;
        _remover = new SegmentRemover(disk, directory, options, host);
        _preparer = new SegmentPreparer(disk, directory, options, host, _remover);
    }

    public WalOptions Options { get; }

    /// <summary>Why there is currently no space for another segment; null if there is space. The current segment can
    /// usually still be written. Thread-safe.</summary>
    public DiskFailureException? Shortage => _shortage ?? _preparer.Shortage;

    /// <summary>Total bytes of records appended since this object was created. Never decreases, even if segments are
    /// released.</summary>
    public long AppendedBytes { get; private set; }

    /// <summary>Index of the last entry, whether flushed or not.</summary>
    public ulong LastIndex => _lastIndex;

    /// <summary>Returns true if the directory contains a log to <see cref="Recover"/>.</summary>
    public static bool Exists(IDisk disk, string directory)
    {
        foreach (var name in disk.List(directory))
        {
            if (WalFormat.TryParseName(name, out _, out _))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Creates an empty, durable log in a directory, which is created if missing.</summary>
    /// <param name="options">Null for the defaults.</param>
    /// <param name="host">Threads and clock for background work; null for those of this process.</param>
    /// <param name="directoryLock">The directory's lock, if the caller already holds it. The log takes ownership.</param>
    /// <exception cref="DirectoryInUseException">Another process uses the directory.</exception>
    /// <exception cref="InvalidOperationException">The directory already contains a log.</exception>
    public static WriteAheadLog Create(
        IDisk disk,
        string directory,
        WalIdentity identity,
        WalOptions? options = null,
        HostServices? host = null,
        IDisposable? directoryLock = null)
    {
        disk.CreateDirectory(directory);
        directoryLock ??= disk.LockDirectory(directory);
        WriteAheadLog? log = null;
        try
        {
            if (Exists(disk, directory))
            {
                throw new InvalidOperationException($"{directory} already contains a log");
            }

            log = new WriteAheadLog(
                disk, directory, options ?? new WalOptions(), host ?? HostServices.OfProcess, identity, directoryLock);
            log.StartSegment(sequence: 1, previousCrc: 0, needed: 0);
            return log;
        }
        catch
        {
            ((IDisposable?)log ?? directoryLock).Dispose();
            throw;
        }
    }

    /// <summary>Closes the files. Records that were not flushed are dropped.</summary>
    public void Dispose()
    {
        _preparer.Dispose();
        _remover.Dispose();
        _file?.Dispose();
        _file = null;
        _lock.Dispose();
    }

    private void ThrowIfUnusable()
    {
        _failure ??= _remover.Failure;
        if (_failure is not null)
        {
            throw new DiskFailureException("use the log after a failure in", _directory, _failure);
        }

        ObjectDisposedException.ThrowIf(_file is null, this);
    }
}
