// Recovery reads the whole log, removes a torn tail, makes everything it read durable before it is used, and continues appending.
using Kv.Core.Raft;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Log;

internal sealed partial class WriteAheadLog
{
    /// <summary>Reads the log in a directory and opens it for appending.</summary>
    /// <param name="options">Null for the defaults.</param>
    /// <param name="host">Threads and clock for background work; null for those of this process.</param>
    /// <param name="directoryLock">The directory's lock, if the caller already holds it. The log takes ownership.</param>
    /// <exception cref="CorruptLogException">The log is damaged in a way that no crash can cause.</exception>
    /// <exception cref="DirectoryInUseException">Another process uses the directory.</exception>
    public static RecoveredLog Recover(
        IDisk disk,
        string directory,
        out WriteAheadLog log,
        WalOptions? options = null,
        HostServices? host = null,
        IDisposable? directoryLock = null)
    {
        disk.CreateDirectory(directory);
        directoryLock ??= disk.LockDirectory(directory);
        try
        {
            var reader = Scan(disk, directory);
            log = Continue(disk, directory, reader, options, host, directoryLock);
            return reader.ToRecoveredLog();
        }
        catch
        {
            directoryLock.Dispose();
            throw;
        }
    }

    /// <summary>Opens a log for appending. The caller has held the lock since its
    /// <see cref="Scan"/>.</summary>
    public static WriteAheadLog Continue(
        IDisk disk, string directory, LogReader reader, WalOptions? options, HostServices? host,
        IDisposable directoryLock)
    {
        RemoveTemporaries(disk, directory);

        // The name of a segment created just before a crash may not be durable yet.
        disk.SyncDirectory(directory);
        var log = new WriteAheadLog(
            disk, directory, options ?? new(), host ?? HostServices.OfProcess, reader.Identity,
            directoryLock);
        try
        {
            log.Resume(reader);
            log.CorrectCommit(reader.Replay);
            return log;
        }
        catch
        {
            log.Dispose();
            throw;
        }
    }

    /// <summary>Reads the log without changing it. The caller must have locked the directory.</summary>
    /// <exception cref="CorruptLogException">See <see cref="Recover"/>.</exception>
    public static RecoveredLog Read(IDisk disk, string directory) => Scan(disk, directory).ToRecoveredLog();

    /// <inheritdoc cref="Read"/>
    public static LogReader Scan(IDisk disk, string directory)
    {
        var reader = new LogReader(disk, FindSegments(disk, directory));
        reader.ReadAll();
        return reader;
    }

    private static void RemoveTemporaries(IDisk disk, string directory)
    {
        foreach (var name in disk.List(directory).Where(name => name.EndsWith(WalFormat.TemporarySuffix, StringComparison.Ordinal)))
        {
            disk.DeleteUnlessInUse(Path.Combine(directory, name));
        }
    }

    private static List<WalSegment> FindSegments(IDisk disk, string directory)
    {
        var segments = new List<WalSegment>();
        foreach (var name in disk.List(directory))
        {
            if (WalFormat.TryParseName(name, out var sequence, out _))
            {
                segments.Add(new WalSegment(Path.Combine(directory, name), sequence));
            }
        }

        if (segments.Count == 0)
        {
            throw new CorruptLogException(directory, 0, "no segments found");
        }

        segments.Sort((left, right) => left.Sequence.CompareTo(right.Sequence));
        return segments;
    }

    private void Resume(LogReader reader)
    {
        _segments.AddRange(reader.Segments);
        _hardState = reader.Replay.HardState;
        _mark = reader.Replay.Marks.Count == 0 ? null : reader.Replay.Marks[^1];
        _lastIndex = reader.Replay.LastIndex;
        _chain = reader.Chain;
        foreach (var unended in reader.Unended)
        {
            using var file = _disk.Open(unended.File);
            WriteEnd(file, unended.Offset, unended.Record);
        }

        var last = _segments[^1];
        if (reader.IsEnded)
        {
            SyncEnded(last, reader);
            StartSegment(last.Sequence + 1, _chain, needed: 0);
            return;
        }

        _file = _disk.Open(last.Path);
        _seed = reader.Seed;
        _stamp = reader.Header.Stamp;
        _offset = last.Bytes;
        _limit = reader.Header.ReservedBytes > 0 ? reader.Header.ReservedBytes : Options.SegmentBytes;
        RewriteUnconfirmed(_file, reader);
        // Keep the file size, which allows the next recovery to detect a truncated file.
        _file.Clear(_offset, reader.Header.IsReused ? _file.Length - _offset : reader.Tail?.BytesCut ?? 0);

        _file.Preallocate(_limit);
        _file.Sync();
        if (_offset + WalFormat.ReservedBytes <= _limit)
        {
            Confirm();
        }

        _preparer.Start();
    }

    /// <summary>Overwrites a commit index beyond the end of the log, which would otherwise commit entries appended
    /// later.</summary>
    private void CorrectCommit(LogReplay replay)
    {
        if (replay.WrittenHardState.Commit != _hardState.Commit)
        {
            PutHardState(_hardState);
        }
    }

    /// <summary>Writes the unconfirmed records again. After a failed sync, Linux marks the cached pages as clean, so
    /// a second sync would succeed without writing them.</summary>
    private static void RewriteUnconfirmed(IDiskFile file, LogReader reader)
    {
        file.Write(reader.Unconfirmed, reader.UnconfirmedFrom);
    }

    /// <summary>Handles a log of release 0.1.0 whose process stopped between writing the end record and creating the
    /// next segment.</summary>
    private void SyncEnded(WalSegment last, LogReader reader)
    {
        using var file = _disk.Open(last.Path);
        RewriteUnconfirmed(file, reader);
        file.Truncate(last.Bytes);
        file.Sync();
    }
}
