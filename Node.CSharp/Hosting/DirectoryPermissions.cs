using System.Runtime.Versioning;
using Kv.Common.Platform;
using Kv.Node.Options;
using Kv.Node.Storage;

namespace Kv.Node.Hosting;

/// <summary>Makes the data directory private, because it may have been created or copied with wider
/// permissions. Directories that also contain other files are only reported; the node's own files in them
/// are private.</summary>
internal static class DirectoryPermissions
{
    private const UnixFileMode OfOthers =
        UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>Restricts the data directory to the current user.</summary>
    /// <returns>Messages for the log.</returns>
    public static IReadOnlyList<string> Restrict(NodeOptions options)
    {
        if (OperatingSystem.IsWindows())
        {
            return [];
        }

        string[] named = options.WalDir.Length > 0 ? [options.DataDir, options.WalDir] : [options.DataDir];
        var report = named.Distinct().Select(RestrictNamed).OfType<string>().ToArray();
        foreach (var directory in DataDirectory.Parts(options).Where(Directory.Exists))
        {
            _ = TryRestrict(directory);
            RestrictFiles(directory, static _ => true);
        }

        RestrictFiles(DataDirectory.Log(options), DataDirectory.IsPart);
        return report;
    }

    [UnsupportedOSPlatform("windows")]
    private static void RestrictFiles(string directory, Func<string, bool> isOurs)
    {
        if (Directory.Exists(directory))
        {
            foreach (var file in new DirectoryInfo(directory).EnumerateFiles().Where(file => file.LinkTarget is null && isOurs(file.Name)))
            {
                _ = TryRestrict(file.FullName);
            }
        }
    }

    /// <summary>Restricts a directory specified by a flag, which may contain other files.</summary>
    [UnsupportedOSPlatform("windows")]
    private static string? RestrictNamed(string directory)
    {
        if (!Directory.Exists(directory) || !IsOpen(directory))
        {
            return null;
        }

        var mode = Convert.ToString((int)File.GetUnixFileMode(directory), 8).PadLeft(4, '0');
        var hindrance = !NativeFiles.IsOwned(directory) ? "belongs to another user"
            : Directory.EnumerateFileSystemEntries(directory).Any(path => !DataDirectory.IsPart(Path.GetFileName(path)))
                ? "contains other files"
            : !TryRestrict(directory) ? "is on a file system without permissions"
            : null;
        return hindrance is null
            ? $"{directory} was accessible to other users (mode {mode}) and is now private (0700)"
            : $"{directory} is accessible to other users (mode {mode}) and {hindrance}, so its mode was not changed; 0700 is recommended";
    }

    [UnsupportedOSPlatform("windows")]
    private static bool IsOpen(string path) => (File.GetUnixFileMode(path) & OfOthers) != 0;

    /// <summary>Returns true if other users no longer have access.</summary>
    [UnsupportedOSPlatform("windows")]
    private static bool TryRestrict(string path)
    {
        try
        {
            if (IsOpen(path) && NativeFiles.IsOwned(path))
            {
                File.SetUnixFileMode(path, File.GetUnixFileMode(path) & ~OfOthers);
            }

            return !IsOpen(path);
        }
        catch (Exception refusal) when (refusal is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
