using Kv.Common.Platform;
using Kv.Core.Apply;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage;

/// <summary>Replaces the log and snapshots of a damaged data directory with a salvaged state and keeps the old files.
/// The new files are complete before any old one is moved. The directory is marked during the replacement, so that no
/// node starts with a mixture of both, and an interrupted replacement can be finished.</summary>
internal static class SalvagedDirectory
{
    /// <summary>Name of the directories with the old files. A number may follow.</summary>
    public const string KeptName = "damaged";

    /// <summary>The command that salvages the data, for error messages.</summary>
    public static string CommandFor(NodeOptions options) =>
        $"kvnode salvage {ShellText.QuotePath(options.DataDir)}"
        + (options.WalDir.Length > 0 ? $" --wal-dir {ShellText.QuotePath(options.WalDir)}" : "");

    /// <summary>Returns true if <see cref="Replace"/> was interrupted.</summary>
    public static bool IsInterrupted(IDisk disk, NodeOptions options) =>
        new Markers(disk, options).Salvage.Exists;

    /// <summary>Rejects a directory with an interrupted replacement.</summary>
    public static void RequireFinished(IDisk disk, NodeOptions options)
    {
        if (IsInterrupted(disk, options))
        {
            throw new DataDirectoryException($"the salvage of {options.DataDir} was interrupted: run \"{CommandFor(options)}\" to finish it");
        }
    }

    /// <summary>Writes the new files without changing the old ones.</summary>
    public static void Write(IDisk disk, NodeOptions options, ClusterIdentity cluster, StoreState state, WalOptions? wal = null)
    {
        var build = BuildOf(options);
        Remove(disk, build);
        try
        {
            RestoredDirectory.Write(disk, build, cluster, state, wal);
        }
        catch
        {
            Remove(disk, build);
            throw;
        }
    }

    /// <summary>Replaces the old files with the new ones, or finishes an interrupted replacement.</summary>
    /// <returns>The directories that contain the old files.</returns>
    public static IReadOnlyList<string> Replace(IDisk disk, NodeOptions options)
    {
        var build = BuildOf(options);
        var mark = new Markers(disk, options).Salvage;
        mark.Create();
        // The new snapshot contains all values. The old ones refer to these files.
        Keep(disk, DataDirectory.Values(options), ValueDirectory.IsValueFile);
        Replace(disk, DataDirectory.Snapshots(build), DataDirectory.Snapshots(options), IsSnapshot);
        Replace(disk, DataDirectory.Log(build), DataDirectory.Log(options), IsSegment);
        Remove(disk, build);
        mark.Remove();
        return
        [
            .. new[] { DataDirectory.Snapshots(options), DataDirectory.Values(options), DataDirectory.Log(options) }
                .SelectMany(directory => KeptIn(directory).TakeWhile(kept => disk.List(kept).Count > 0)),
        ];
    }

    /// <summary>Replaces the files of one directory with a single new one. If that is missing, it was moved before an
    /// interruption.</summary>
    private static void Replace(IDisk disk, string from, string to, Func<string, bool> isOurs)
    {
        if (disk.List(from).FirstOrDefault(isOurs) is not { } made)
        {
            return;
        }

        Keep(disk, to, isOurs);
        disk.Rename(Path.Combine(from, made), Path.Combine(to, made));
        disk.SyncDirectory(to);
    }

    /// <summary>Moves the old files of a directory into a new one within it.</summary>
    private static void Keep(IDisk disk, string directory, Func<string, bool> isOurs)
    {
        if (disk.List(directory).Where(isOurs).ToArray() is { Length: > 0 } old)
        {
            var kept = KeptIn(directory).First(empty => disk.List(empty).Count == 0);
            disk.CreateDirectory(kept);
            foreach (var name in old)
            {
                disk.Rename(Path.Combine(directory, name), Path.Combine(kept, name));
            }

            disk.SyncDirectory(kept);
        }
    }

    /// <summary>Possible names for directories with old files; each salvage uses a new one.</summary>
    private static IEnumerable<string> KeptIn(string directory) =>
        Enumerable.Range(2, int.MaxValue - 2).Select(number => $"{KeptName}-{number}").Prepend(KeptName)
            .Select(name => Path.Combine(directory, name));

    private static bool IsSnapshot(string name) => SnapshotFormat.TryParseName(name, out _, out _);

    private static bool IsSegment(string name) => WalFormat.TryParseName(name, out _, out _);

    /// <summary>The new files are created on the file systems where they will stay.</summary>
    private static NodeOptions BuildOf(NodeOptions options) => options with
    {
        DataDir = Path.Combine(options.DataDir, Markers.SalvageBuild),
        WalDir = Path.Combine(DataDirectory.Log(options), Markers.SalvageBuild),
    };

    private static void Remove(IDisk disk, NodeOptions build)
    {
        foreach (var directory in new[] { build.DataDir, DataDirectory.Snapshots(build), build.WalDir })
        {
            foreach (var name in disk.List(directory))
            {
                disk.Delete(Path.Combine(directory, name));
            }
        }

        foreach (var directory in new[] { build.DataDir, build.WalDir }.Where(Directory.Exists))
        {
            FileInUse.Retry(() => Directory.Delete(directory, recursive: true));
        }
    }
}
