// Resolves file paths of a session. If its location is on a drive of keys or in the registry, relative paths start at its last
// location in the file system.

using System;
using System.IO;
using System.Management.Automation;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Local;

internal static class FilePath
{
    private const string FileSystem = "FileSystem";

    /// <summary>Returns the full path, whether or not the file exists.</summary>
    /// <exception cref="KvValueException">The path is on a drive without files.</exception>
    public static string Resolve(PathIntrinsics session, string path)
    {
        var namesDrive = session.IsProviderQualified(path) || (path.IndexOf(':') > 0 && session.IsPSAbsolute(path, out _));
        if (!namesDrive && session.CurrentLocation.Provider.Name != FileSystem)
        {
            var isHome = path == "~" || path.StartsWith("~/", StringComparison.Ordinal) || path.StartsWith("~\\", StringComparison.Ordinal);
            return Path.GetFullPath(isHome
                ? Environment.GetFolderPath(Environment.SpecialFolder.UserProfile) + path.Substring(1)
                : Path.Combine(session.CurrentFileSystemLocation.ProviderPath, path));
        }

        var full = session.GetUnresolvedProviderPathFromPSPath(path, out var provider, out _);
        return provider.Name == FileSystem
            ? full
            : throw new KvValueException(
                KvErrorId.FileFailed, ErrorCategory.InvalidArgument, $"'{path}' is not a file path: it belongs to the provider {provider.Name}.")
            {
                RecommendedAction = "Specify a path in the file system.",
            };
    }
}
