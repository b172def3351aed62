using Kv.Common.Platform;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage;

namespace Kv.Node.Hosting;

/// <summary>Detects a node that looks for its data in the wrong place. With --join, it would replace its own member.</summary>
internal static class DataLocation
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <exception cref="DataDirectoryException">The data belongs on a volume in /etc/fstab that is not mounted.</exception>
    public static void RequireMounted(NodeOptions options)
    {
        var mounted = MountPoints("/proc/mounts");
        var planned = mounted.Length > 0 ? MountPoints("/etc/fstab") : [];
        foreach (var path in new[] { options.DataDir, DataDirectory.Log(options) })
        {
            if (FindUnmounted(Path.GetFullPath(path), planned, mounted) is { } volume)
            {
                throw new DataDirectoryException(
                    $"{DataDirectory.Describe(options)} has no data, and {volume} is not mounted: mount it, or remove it from /etc/fstab");
            }
        }
    }

    /// <summary>Returns the volume that a path belongs on, unless it is mounted. The innermost one
    /// counts.</summary>
    public static string? FindUnmounted(string path, string[] planned, string[] mounted) =>
        planned.Concat(mounted).Where(point => $"{path}/".StartsWith($"{point}/", StringComparison.Ordinal))
            .MaxBy(point => point.Length) is { } volume
        && !mounted.Contains(volume) && !mounted.Contains(PrivateFiles.Follow(volume))
            ? volume
            : null;

    /// <exception cref="DataDirectoryException">This member last ran from another working directory, which still has its data.</exception>
    public static void RequireNoneElsewhere(NodeOptions options, ulong clusterId)
    {
        if (NoteOf(options, clusterId) is { } note && File.Exists(note) && File.ReadAllText(note) is { Length: > 0 } previous
            && new PhysicalDisk().List(DataDirectory.Snapshots(options with { DataDir = previous })).Count > 0
            && previous != Path.GetFullPath(options.DataDir))
        {
            throw new DataDirectoryException(
                $"{Path.GetFullPath(options.DataDir)} has no data, but member {options.Name} has its data in {previous}: set --data-dir to that "
                + "path. To replace the member instead, move that directory away");
        }
    }

    /// <summary>Notes where the data is, and stops the node if that path leads to another directory. Call this before the engine starts.</summary>
    public static void Watch(NodeContext node)
    {
        var log = Path.GetFullPath(DataDirectory.Log(node.Options));
        var opened = NativeFiles.Identify(log);
        node.Timers.DiskWork.Every(CheckInterval, () =>
        {
            if (NativeFiles.Identify(log) is { } found && found != (opened ??= found))
            {
                node.OnFault(new DataDirectoryException(
                    $"{log} is no longer the directory that this node opened: it was moved or deleted, or a volume was mounted over it"));
            }
        });

        try
        {
            if (NoteOf(node.Options, node.ClusterId) is { } note)
            {
                PrivateFiles.CreateDirectory(Path.GetDirectoryName(note)!);
                File.WriteAllText(note, Path.GetFullPath(node.Options.DataDir));
            }
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            node.Logger.LocationNotSaved(problem.Message);
        }
    }

    /// <summary>The user's file with the full path of a relative data directory; null if none is needed, or the user has no home.</summary>
    private static string? NoteOf(NodeOptions options, ulong clusterId) =>
        options.Joins && !Path.IsPathRooted(options.DataDir)
        && Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify) is { Length: > 0 } home
            ? Path.Combine(home, "kvnode", $"{clusterId:x}-{Uri.EscapeDataString(options.Name)}")
            : null;

    /// <summary>Returns none if the table cannot be read, as on other systems than Linux.</summary>
    private static string[] MountPoints(string table)
    {
        try
        {
            return
            [
                .. from line in File.ReadLines(table)
                   let fields = line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
                   where fields is [[not '#', ..], ['/', _, ..], ..]
                   select fields[1].Replace(@"\040", " ", StringComparison.Ordinal).TrimEnd('/'),
            ];
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
