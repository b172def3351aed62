using Kv.Common.Platform;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage;

namespace Kv.Node.Hosting.Commands;

/// <summary>The data directory of a stopped node, for commands that modify it.</summary>
internal static class MemberDirectory
{
    public static CommandFlag WalDirFlag(Action<string> apply) =>
        new("wal-dir", "PATH", "Directory of the log, if the node has a separate one.", text => apply(FlagValue.NonEmpty(text)));

    /// <summary>Locks the directory for this process.</summary>
    /// <exception cref="DataDirectoryException">The directory is not the data directory of a node.</exception>
    /// <exception cref="StorageException">A node is running on the directory, or it cannot be locked.</exception>
    public static IDisposable Lock(IDisk disk, NodeOptions options)
    {
        if (!Directory.Exists(DataDirectory.Snapshots(options)))
        {
            throw new DataDirectoryException(
                $"{options.DataDir} is not the data directory of a kvnode: {DataDirectory.Snapshots(options)} does not exist");
        }

        EtcdDirectory.Refuse(disk, options);
        RestoredDirectory.RequireFinished(options, disk);
        if (!Directory.Exists(DataDirectory.Log(options)))
        {
            throw new DataDirectoryException(
                $"{options.DataDir} has no log in {DataDirectory.Log(options)}: specify the --wal-dir of the node, or create that directory if "
                + "the log is lost");
        }

        try
        {
            return disk.LockDirectory(DataDirectory.Log(options));
        }
        catch (DirectoryInUseException used)
        {
            throw new DataDirectoryException($"{used.Message}: stop the node first");
        }
    }

    /// <summary>Changes the owner of new files and directories to that of their parent directory, because root may run a command
    /// for a node that has its own user.</summary>
    public static void GiveToOwner(IEnumerable<string> paths)
    {
        foreach (var path in paths.Where(path => !NativeFiles.TryTakeOwner(path, like: Path.GetDirectoryName(path)!)))
        {
            System.Console.Error.WriteLine($"kvnode: warning: {path} belongs to the current user; change its owner to the node's user");
        }
    }
}
