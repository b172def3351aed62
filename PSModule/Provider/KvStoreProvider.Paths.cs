// Joins, splits and resolves paths for PowerShell.

using System;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Provider;

public sealed partial class KvStoreProvider
{
    /// <summary>Appends the system's separator for an empty child. Only then does PowerShell treat the path
    /// as the root of a drive, and not as an item with the same name in the parent.</summary>
    protected override string MakePath(string parent, string child)
    {
        if (PSDriveInfo is KvDrive drive && parent == PSDriveInfo.Root)
        {
            child = KvPath.Join(OnDrive(drive, KvPath.Names(child)));
        }

        var path = KvPath.Join(KvPath.Names(parent).Concat(KvPath.Names(child)));
        return child.Length == 0 && path.Length > 0 ? path + Path.DirectorySeparatorChar : path;
    }

    /// <summary>Keeps a leading slash. The result follows the name of a drive, and without the slash it
    /// would be relative to the current location.</summary>
    protected override string GetParentPath(string path, string? root)
    {
        var names = KvPath.Names(path);
        if (names.Length == 0 || (names.SequenceEqual(KvPath.Names(root)) && !IsDriveRelative(path)))
        {
            return string.Empty;
        }

        var parent = KvPath.Join(KvPath.Parent(names));
        if (path[0] is KvPath.Separator or '\\')
        {
            return KvPath.Separator + parent;
        }

        // On Windows, PowerShell writes a path and the drive's root with backslashes, and then takes parents
        // until both are equal.
        return path.Contains("/") ? parent : parent.Replace(KvPath.Separator, Path.DirectorySeparatorChar);
    }

    /// <inheritdoc/>
    protected override string GetChildName(string path) =>
        KvPath.Names(path).LastOrDefault() ?? string.Empty;

    /// <inheritdoc/>
    protected override string NormalizeRelativePath(string path, string basePath)
    {
        var names = KvPath.Resolve(KvPath.Names(path));
        var from = KvPath.Resolve(KvPath.Names(basePath));
        var shared = names.TakeWhile((name, i) => i < from.Length && name == from[i]).Count();
        return KvPath.Join(Enumerable.Repeat("..", from.Length - shared).Concat(names.Skip(shared)));
    }

    /// <summary>Keeps PowerShell from resolving a path to another item. It would replace a path outside the
    /// drive with the root, and cut the root off a path that starts with it.</summary>
    private string[] OnDrive(KvDrive drive, string[] names)
    {
        if (KvPath.LeavesRoot(names))
        {
            var shown = Printable.Text($"{drive.Name}:/{KvPath.Join(names)}");
            throw new PSArgumentException($"The path '{shown}' is outside the drive.");
        }

        var root = drive.Root + KvPath.Separator;
        var resolved = KvPath.Resolve(names);
        if (IsRoot(KvPath.Join(resolved)) && Command?.BoundParameters.ContainsKey("RelativeBasePath") == true)
        {
            // Resolve-Path passes the root itself as a path on the drive.
            return [];
        }

        if (!KvPath.Join(resolved).StartsWith(root, StringComparison.Ordinal))
        {
            return names;
        }

        // An item converts to its whole key, so Get-Content $item depends on the cut.
        var isWholeKey = drive.CurrentLocation.Length == 0 && !IsItemContainer(root + root);
        if (!isWholeKey)
        {
            var last = KvPath.Names(root).Length - 1;
            resolved[last] = KvPath.FullyEscaped(resolved[last]);
        }

        return resolved;
    }

    /// <summary>Split-Path and ".." pass paths without the drive's root, which can look like it.</summary>
    private bool IsDriveRelative(string path)
    {
        var names = KvPath.Names(path);
        return path[0] is KvPath.Separator or '\\'
            || KvPath.Names(PSDriveInfo?.CurrentLocation).Take(names.Length).SequenceEqual(names);
    }

    private bool IsRoot(string path) =>
        KvPath.Names(path).SequenceEqual(KvPath.Names(PSDriveInfo?.Root ?? string.Empty));
}
