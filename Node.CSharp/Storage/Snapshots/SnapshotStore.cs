using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Platform;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.Snapshots;

/// <summary>Writes, receives, loads and deletes a member's snapshots. A file gets its final name once it is complete
/// and durable. The log determines which snapshot a node may start from
/// (<see cref="RecoveredLog.Covers(SnapshotMark)"/>). Thread-safe, but only one save may run at a time.</summary>
internal sealed partial class SnapshotStore
{
    private readonly IDisk _disk;
    private readonly string _directory;
    private readonly ulong _clusterId;
    private readonly ValueDirectory? _values;
    private readonly Lock _lock = new();
    private readonly HashSet<string> _temporaries = new(StringComparer.Ordinal);

    /// <summary>Index of the latest snapshot that this member saved or started from.</summary>
    private ulong _currentIndex;
    private ulong _temporaryCount;
    private volatile Remainder? _partial;

    /// <summary>Opens a snapshot directory, which is created if missing.</summary>
    /// <param name="clusterId">The cluster that all snapshots must belong to.</param>
    /// <param name="values">The files with the large values; null to keep all values in memory and in the snapshots.</param>
    public SnapshotStore(IDisk disk, string directory, ulong clusterId, ValueDirectory? values = null)
    {
        _values = values;
        _disk = disk;
        _directory = directory;
        _clusterId = clusterId;
        disk.CreateDirectory(directory);
    }

    /// <summary>Size in memory of the latest snapshot's state, without the values that it refers to in other files.</summary>
    public long CurrentBytes { get; private set; }

    /// <summary>Size of the latest snapshot's file.</summary>
    public long FileBytes { get; private set; }

    /// <summary>The large values of a snapshot whose transfer broke off, which the next one may omit; null if there are none.</summary>
    public ReceivedPart? Received => _partial?.Rows is { } partial ? new(partial.Revision, partial.LastKey, _values!.Options.LargeBytes) : null;

    /// <summary>Gives up the <see cref="Received"/> values.</summary>
    public void ForgetReceived() => Release(Interlocked.Exchange(ref _partial, null)?.Files);

    /// <summary>Keeps the value files of a state until <see cref="Release"/>. Returns null if it is so old that one was deleted.</summary>
    public ValueFile[]? TryHold(StoreState? state) => _values is null || state is null ? [] : _values.TryHold(state.FileNumbers);

    public void Release(ValueFile[]? held) => _values?.Release(held ?? []);

    /// <summary>Durably saves a snapshot of a state. A running member has to hold its files.</summary>
    public SnapshotInfo Save(StoreState state)
    {
        try
        {
            var info = Write(state);
            SetCurrent(info, state);
            return info;
        }
        catch (DiskFailureException failure)
        {
            throw new SnapshotNotWrittenException(failure);
        }
    }

    /// <summary>Reads exactly one snapshot from a stream, and saves it. The file is durable on return, so the log may refer to it.</summary>
    /// <param name="known">The present state, which may have values that the sender omits.</param>
    /// <param name="expected">The expected index and term; null for any.</param>
    /// <param name="fits">Called with the size of the file. Returns false to refuse the snapshot.</param>
    /// <exception cref="InvalidDataException">The data is damaged or belongs to another snapshot or cluster.</exception>
    /// <exception cref="EndOfStreamException">The stream ended early.</exception>
    /// <exception cref="DiskFailureException">The file could not be written.</exception>
    public async Task<(StoreState State, SnapshotInfo Info)> ReceiveAsync(
        Stream stream, StoreState? known, SnapshotMark? expected, CancellationToken token,
        Func<StoreState, long, bool>? fits = null)
    {
        var held = TryHold(known) ?? throw new InvalidDataException("this member's state changed while the transfer started");
        var values = _values?.NewWriter();
        var earlier = Interlocked.Exchange(ref _partial, null);
        PartialSnapshot? received = null;
        try
        {
            var reader = values.NewReader(known, earlier?.Rows);
            var decoder = new SnapshotDecoder(_clusterId, block => values.ReadBlock(reader, block));
            while (!decoder.IsComplete)
            {
                try
                {
                    await stream.ReadExactlyAsync(decoder.Wanted, token);
                }
                catch (Exception problem) when (problem is IOException or OperationCanceledException)
                {
                    values?.Flush();
                    received = reader.BreakOff() is { } rows && rows.LastKey.AsSpan().SequenceCompareTo(earlier?.Rows.LastKey) >= 0 ? rows : earlier?.Rows;
                    throw;
                }

                decoder.Advance();
            }

            var state = Complete(reader, decoder.Mark!, _clusterId) ?? throw new InvalidDataException("the state is incomplete");
            if (expected is not null && (state.AppliedIndex, state.AppliedTerm) != (expected.Index, expected.Term))
            {
                throw new InvalidDataException(
                    $"it is at index {state.AppliedIndex} of term {state.AppliedTerm}, not at {expected.Index} of {expected.Term}");
            }

            values?.Flush();
            return (state, Write(state, fits));
        }
        finally
        {
            if (received is not null)
            {
                Release(Interlocked.Exchange(ref _partial, new(received, _values!.TryHold(received.FileNumbers())!))?.Files);
            }

            _values?.Settle(values!.TakeAll());
            Release(held);
            Release(earlier?.Files);
        }
    }

    /// <summary>Deletes old snapshots and the remains of interrupted writes.</summary>
    /// <param name="keep">Number of snapshots to keep, at least 1, counted from the latest one that this member saved
    /// or started from. Newer ones were received, may not be installed yet, and are always kept.</param>
    /// <returns>Index of the oldest snapshot kept, up to which the log may be deleted; 0 if there is none.</returns>
    public ulong Prune(int keep)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(keep, 1);
        lock (_lock)
        {
            RemoveLeftovers();
            ulong oldest = 0;
            var deleted = new List<string>();
            foreach (var (path, _, index) in Find(_disk, _directory))
            {
                if (index > _currentIndex)
                {
                    continue;
                }

                if (keep > 0)
                {
                    keep--;
                    oldest = index;
                    continue;
                }

                if (TryDelete(path))
                {
                    deleted.Add(path);
                }
            }

            if (deleted.Count > 0)
            {
                _disk.SyncDirectory(_directory);
                deleted.ForEach(path => _values?.Release(path));
            }

            return oldest;
        }
    }

    /// <summary>Writes a snapshot, which gets its name when it and the values it refers to are durable.</summary>
    private SnapshotInfo Write(StoreState state, Func<StoreState, long, bool>? fits = null)
    {
        var mark = state.Mark;
        var name = SnapshotFormat.FileName(mark.Term, mark.Index);
        var (path, temporary) = (Path.Combine(_directory, name), ReserveTemporary(name));
        try
        {
            var files = _values is null ? null : new Dictionary<IValueFile, long>();
            FileAppender written;
            using (var file = _disk.CreateTemporary(temporary))
            {
                written = new FileAppender(file);
                var encoder = SnapshotEncoder.Of(state, packs: true, files);
                while (encoder.TryNext(out var frame))
                {
                    written.Write(frame.Span);
                }

                if (fits?.Invoke(state, written.Length) == false)
                {
                    throw new InvalidDataException("the disk is too full for this store");
                }

                written.Sync();
                SyncValues(files);
                _disk.Rename(temporary, path);
            }

            _values?.Keep(path, files?.Keys.Select(file => file.Number) ?? []);
            _disk.SyncDirectory(_directory);
            return new SnapshotInfo(path, mark.Index, mark.Term, written.Length, written.SyncTime);
        }
        catch
        {
            TryDelete(temporary);
            throw;
        }
        finally
        {
            ReleaseTemporary(temporary);
        }
    }

    private void SyncValues(Dictionary<IValueFile, long>? files)
    {
        if (files is { Count: > 0 })
        {
            _values!.Sync(files.Keys);
        }
    }

    /// <summary>Deletes a file. If that fails, for example on a full disk, the next <see cref="Prune"/> retries it.</summary>
    private bool TryDelete(string path)
    {
        try
        {
            _disk.Delete(path);
            return true;
        }
        catch (DiskFailureException)
        {
            return false;
        }
    }

    /// <summary>Lists the snapshots in a directory, newest first.</summary>
    public static List<(string Path, ulong Term, ulong Index)> Find(IDisk disk, string directory)
    {
        var found = new List<(string Path, ulong Term, ulong Index)>();
        foreach (var name in disk.List(directory))
        {
            if (SnapshotFormat.TryParseName(name, out var term, out var index))
            {
                found.Add((Path.Combine(directory, name), term, index));
            }
        }

        found.Sort((left, right) => (right.Index, right.Term).CompareTo((left.Index, left.Term)));
        return found;
    }

    private void RemoveLeftovers()
    {
        foreach (var name in _disk.List(_directory))
        {
            var path = Path.Combine(_directory, name);
            if (name.EndsWith(SnapshotFormat.TemporarySuffix, StringComparison.Ordinal) && !_temporaries.Contains(path))
            {
                TryDelete(path);
            }
        }
    }

    private void SetCurrent(SnapshotInfo info, StoreState state)
    {
        lock (_lock)
        {
            _currentIndex = Math.Max(_currentIndex, info.Index);
            (CurrentBytes, FileBytes) = (state.SizeBytes - state.DiskBytes, info.SizeBytes);
        }
    }

    private string ReserveTemporary(string name)
    {
        lock (_lock)
        {
            _temporaryCount++;
            var path = Path.Combine(_directory, $"{name}.{_temporaryCount}{SnapshotFormat.TemporarySuffix}");
            _temporaries.Add(path);
            return path;
        }
    }

    private void ReleaseTemporary(string path)
    {
        lock (_lock)
        {
            _temporaries.Remove(path);
        }
    }

    /// <summary>What is left of a transfer that broke off, and the files that it holds.</summary>
    private sealed record Remainder(PartialSnapshot Rows, ValueFile[] Files);
}
