using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage.Snapshots;

namespace Kv.Node.Storage;

/// <summary>Marks a data directory in which a new member is being created: first the snapshot is written, then the
/// log. Without the mark, a directory that has lost its log (for example because a <c>--wal-dir</c> is not mounted)
/// would look like an unfinished new one, and the member would forget its votes and acknowledged writes.</summary>
internal static class BootstrapMarker
{
    private const string MarkName = "bootstrap.unfinished";

    /// <summary>Rejects a directory that has lost its log.</summary>
    public static void RequireUnused(NodeOptions options, IDisk disk)
    {
        var isUsed = disk.List(DataDirectory.Snapshots(options)).Any(
            name => SnapshotFormat.TryParseName(name, out _, out var index) && (index > 0 || !disk.Exists(Mark(options))));
        if (isUsed)
        {
            throw new DataDirectoryException(
                $"{options.DataDir} has snapshots but no log in {DataDirectory.Log(options)}: the log was moved or deleted "
                + $"(check --wal-dir); if it is lost, \"{SalvagedDirectory.CommandFor(options)}\" recovers the data of the snapshots; to "
                + "start this member without data, move the data directory away");
        }
    }

    /// <summary>Creates the mark durably. Call this before creating anything else in the directory.</summary>
    public static void Create(NodeOptions options, IDisk disk)
    {
        disk.Create(Mark(options)).Dispose();
        disk.SyncDirectory(options.DataDir);
    }

    /// <summary>Removes the mark, if any, once the directory has a log.</summary>
    public static void Remove(NodeOptions options, IDisk disk)
    {
        if (disk.Exists(Mark(options)))
        {
            disk.Delete(Mark(options));
            disk.SyncDirectory(options.DataDir);
        }
    }

    private static string Mark(NodeOptions options) => Path.Combine(options.DataDir, MarkName);
}
