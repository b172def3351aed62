using Kv.Common.Platform;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Snapshots;
using Microsoft.FSharp.Core;

namespace Kv.Node.Storage;

/// <summary>Creates the data directory of a restored member: a snapshot, and a log that starts after it. The directory is marked
/// until it is complete, so that a node neither starts from a partial restore nor treats it as a new directory.</summary>
internal static class RestoredDirectory
{
    private const string MarkName = Markers.RestoreName;

    /// <summary>Rejects a directory that is not empty.</summary>
    public static void RequireEmpty(NodeOptions options)
    {
        if (IsInUse(options.DataDir))
        {
            throw new DataDirectoryException(
                $"data-dir \"{options.DataDir}\" not empty or could not be read: restore into a new --data-dir");
        }

        if (options.WalDir.Length > 0 && IsInUse(options.WalDir))
        {
            throw new DataDirectoryException($"wal-dir \"{options.WalDir}\" exists: restore into a new --wal-dir");
        }
    }

    /// <summary>Returns true if the directory has a member's data. Deletes the remains of an interrupted restore.</summary>
    public static bool HasData(NodeOptions options)
    {
        if (!IsInUse(options.DataDir))
        {
            return false;
        }

        if (!File.Exists(Path.Combine(options.DataDir, MarkName)))
        {
            return true;
        }

        // The directories may be mount points, so they stay. The mark goes last, in case this is interrupted as well.
        foreach (var entry in ContentOf(options.WalDir).Concat(ContentOf(options.DataDir)).OrderBy(entry => entry.Name == MarkName))
        {
            if (entry is not DirectoryInfo directory)
            {
                FileInUse.Retry(entry.Delete);
            }
            else if (Directory.Exists(directory.FullName))
            {
                directory.Delete(recursive: true);
            }
        }

        return false;
    }

    /// <summary>Rejects a directory with an interrupted restore.</summary>
    public static void RequireFinished(NodeOptions options, IDisk disk)
    {
        if (new Markers(disk, options).Restore.Exists)
        {
            throw new DataDirectoryException(
                $"a restore into {options.DataDir} was interrupted: remove the directory and restore the snapshot again");
        }
    }

    /// <summary>Writes the directory durably.</summary>
    /// <param name="directoryLock">Disposed with the log; null to lock its directory here.</param>
    /// <param name="dataKeys">The keys of the secrets; null if the caller stores them.</param>
    public static void Write(
        IDisk disk, NodeOptions options, ClusterIdentity cluster, StoreState state, WalOptions? wal = null,
        IDisposable? directoryLock = null, IReadOnlyList<byte[]>? dataKeys = null)
    {
        disk.CreateDirectory(options.DataDir);
        var mark = new Markers(disk, options).Restore;
        mark.Create();
        new SnapshotStore(disk, DataDirectory.Snapshots(options), cluster.ClusterId).Save(state);
        if (dataKeys is not null)
        {
            DataKeyFiles.Store(disk, options, state, dataKeys);
        }

        var identity = new WalIdentity(cluster.ClusterId, cluster.MemberId);
        using (var log = WriteAheadLog.Create(disk, DataDirectory.Log(options), identity, wal, directoryLock: directoryLock))
        {
            var hard = new HardState(state.AppliedTerm, 0, state.AppliedIndex);
            log.Append(new PersistBatch(1, FSharpValueOption<HardState>.Some(hard), [], state.Mark, true, []));
            log.Flush(sync: true);
        }

        mark.Remove();
    }

    /// <summary>Writes a directory that the caller keeps locked. It has no log, but may have the remains of an unfinished start.</summary>
    public static void WriteLocked(
        IDisk disk, NodeOptions options, ClusterIdentity cluster, StoreState state, WalOptions? wal,
        IReadOnlyList<byte[]> dataKeys)
    {
        new RosterFile(disk, options).Delete();
        foreach (var name in disk.List(DataDirectory.Snapshots(options)).Where(name => SnapshotFormat.TryParseName(name, out _, out _)))
        {
            disk.Delete(Path.Combine(DataDirectory.Snapshots(options), name));
        }

        Write(disk, options, cluster, state, wal, directoryLock: Stream.Null, dataKeys);
    }

    private static bool IsInUse(string directory) => File.Exists(directory) || ContentOf(directory).Any();

    private static IEnumerable<FileSystemInfo> ContentOf(string directory) => Directory.Exists(directory)
        ? new DirectoryInfo(directory).EnumerateFileSystemInfos().Where(entry => entry.Name != DataDirectory.LostAndFound)
        : [];
}
