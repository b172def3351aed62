// A node starts from the latest snapshot that the log covers. If that is damaged, it uses an older one, provided that
// the log contains all entries after it, so that no data is lost.
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.Snapshots;

internal sealed partial class SnapshotStore
{
    /// <summary>Returns the index and term in the name of the latest snapshot; 0 if there is none.</summary>
    public static (ulong Index, ulong Term) FindNewest(IDisk disk, string directory) =>
        Find(disk, directory) is [var newest, ..] ? (newest.Index, newest.Term) : default;

    /// <summary>Loads the latest snapshot while the log is still being read, because it is nearly always the one to
    /// start from. Returns null if there is none or it is damaged, which <see cref="LoadNewest"/> reports.</summary>
    public static LoadedSnapshot? LoadEarly(IDisk disk, string directory, ValueDirectory? values = null, IThreads? threads = null)
    {
        try
        {
            // Loading creates files. Even without a list, they must not get the numbers of missing ones.
            values?.Reserve(Find(disk, directory).SelectMany(snapshot => ValueFilesOf(disk, snapshot.Path)));
            return Find(disk, directory) is [var (path, term, index), ..] ? Load(disk, path, term, index, clusterId: null, values, threads) : null;
        }
        catch (StorageException)
        {
            return null;
        }
    }

    /// <summary>Loads the latest snapshot that the log continues. Skips files unknown to the log, such as a received
    /// snapshot whose installation was never logged.</summary>
    /// <param name="early">The result of <see cref="LoadEarly"/>.</param>
    /// <param name="isDryRun">True to leave damaged files in place.</param>
    /// <exception cref="DamagedSnapshotException">A snapshot is damaged and no older one can replace it.</exception>
    /// <exception cref="MissingSnapshotException">The log does not continue any snapshot.</exception>
    public LoadedSnapshot LoadNewest(RecoveredLog log, LoadedSnapshot? early = null, bool isDryRun = false)
    {
        // The name of a file created just before a crash may not be durable yet.
        _disk.SyncDirectory(_directory);
        var damaged = new List<DamagedSnapshotException>();
        foreach (var (path, term, index) in Find(_disk, _directory))
        {
            if (!log.Covers(index, term))
            {
                continue;
            }

            try
            {
                var loaded = early?.Info.Path == path && early.State.ClusterId == _clusterId
                    ? early
                    : Load(_disk, path, term, index, _clusterId, _values);
                SetCurrent(loaded.Info, loaded.State);
                SetAside(isDryRun ? [] : damaged);
                KeepValues();
                return loaded with
                {
                    Damaged = damaged.ConvertAll(
                        one => new DamagedSnapshot(one.File, one.Offset, one.Reason)),
                };
            }
            catch (DamagedSnapshotException damage)
            {
                damaged.Add(damage);
            }
        }

        throw damaged.Count > 0 ? damaged[0] : new MissingSnapshotException(_directory, log.FirstIndex);
    }

    /// <summary>Loads and verifies a snapshot.</summary>
    /// <param name="term">The term in the file name.</param>
    /// <param name="index">The index in the file name.</param>
    /// <param name="clusterId">The expected cluster; null for any.</param>
    /// <param name="values">The files with the large values, which also receives those in the snapshot; null to keep them in memory.</param>
    /// <param name="threads">Share the work; null to use only the calling thread.</param>
    /// <exception cref="DamagedSnapshotException">The file is damaged or is not the expected snapshot.</exception>
    public static LoadedSnapshot Load(
        IDisk disk, string path, ulong term, ulong index, ulong? clusterId, ValueDirectory? values = null, IThreads? threads = null)
    {
        var writer = values?.NewWriter();
        try
        {
            return Load(disk, path, term, index, clusterId, writer, threads);
        }
        catch (DiskFailureException failure) when (failure.IsShortage && values is not null)
        {
            // Without space for the values in the snapshot, they have to stay in memory. Others may be in files already.
            return Load(disk, path, term, index, clusterId, new ValueWriter(values) { AddsValues = false }, threads);
        }
        finally
        {
            values?.Settle(writer!.TakeAll());
        }
    }

    private static LoadedSnapshot Load(IDisk disk, string path, ulong term, ulong index, ulong? clusterId, ValueWriter? values, IThreads? threads)
    {
        var reader = values.NewReader();
        if (threads is not null)
        {
            reader.Fork = threads.Fork;
        }

        var decoder = new SnapshotDecoder(clusterId, block => values.ReadBlock(reader, block));
        long length;
        using (var file = disk.OpenRead(path))
        {
            length = SnapshotFile.Read(file, decoder);
        }

        if (decoder.Mark is not { } mark || mark.Term != term || mark.Index != index)
        {
            throw new DamagedSnapshotException(path, 0, "the file name does not match the snapshot");
        }

        var state = Complete(reader, mark, clusterId)
            ?? throw new DamagedSnapshotException(path, length, "the state is incomplete");
        values?.Flush();
        return new LoadedSnapshot(new SnapshotInfo(path, index, term, length), mark, state, [], values is { AddsValues: true });
    }

    /// <summary>Returns the state, or null if blocks are missing or the mark does not match it.</summary>
    private static StoreState? Complete(SnapshotReader reader, SnapshotMark mark, ulong? clusterId)
    {
        var state = reader.Complete();
        return state is not null
            && (clusterId is null || state.ClusterId == clusterId)
            && state.AppliedIndex == mark.Index
            && state.AppliedTerm == mark.Term
                ? state
                : null;
    }

    /// <summary>Keeps the values that the snapshots on disk refer to.</summary>
    private void KeepValues()
    {
        if (_values is null)
        {
            return;
        }

        foreach (var (path, _, _) in Find(_disk, _directory))
        {
            _values.Keep(path, [.. ValueFilesOf(_disk, path).Select(number => _values.Find(number, end: 0).Number)]);
        }
    }

    private static long[] ValueFilesOf(IDisk disk, string path)
    {
        using var file = disk.OpenRead(path);
        return SnapshotFile.ReadValueFiles(file);
    }

    /// <summary>Renames damaged files, which keeps them for inspection but excludes them from the snapshots.</summary>
    private void SetAside(List<DamagedSnapshotException> damaged)
    {
        foreach (var damage in damaged)
        {
            _disk.Rename(damage.File, damage.File + SnapshotFormat.DamagedSuffix);
        }

        if (damaged.Count > 0)
        {
            _disk.SyncDirectory(_directory);
        }
    }
}
