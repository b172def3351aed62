// Joins, splits and resolves paths for PowerShell.

using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Provider;

public sealed partial class KvStoreProvider
{
    private string[] RootNames => KvPath.Names(PSDriveInfo?.Root);

    /// <summary>Appends the system's separator for an empty child. Only then does PowerShell treat the path
    /// as the root of a drive, and not as an item with the same name in the parent.</summary>
    protected override string MakePath(string parent, string child)
    {
        // PowerShell passes this very instance when it resolves a path, but not when it only joins names.
        var isResolving = ReferenceEquals(parent, PSDriveInfo?.Root);
        if (isResolving && PSDriveInfo is KvDrive drive && KvPath.Names(child) is { Length: > 0 } names)
        {
            child = KvPath.Join(OnDrive(drive, names));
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

    /// <summary>PowerShell splits a path, which must keep its spelling, with a provider that does nothing
    /// else. From the provider that has read an item, it gets the name to filter and show.</summary>
    protected override string GetChildName(string path) =>
        _hasSent ? KvPath.ListedName(path) : KvPath.LastName(path);

    /// <inheritdoc/>
    protected override string NormalizeRelativePath(string path, string basePath)
    {
        var names = KvPath.Resolve(KvPath.Names(path));
        var from = KvPath.Resolve(KvPath.Names(basePath));
        var shared = names.TakeWhile((name, i) => i < from.Length && name == from[i]).Count();
        return KvPath.Join(Enumerable.Repeat("..", from.Length - shared).Concat(names.Skip(shared)));
    }

    /// <summary>Resolves a path on the drive. One that starts with the drive's prefix is a whole key, which
    /// is what items and Convert-Path return.</summary>
    private string[] OnDrive(KvDrive drive, string[] names)
    {
        string Shown(string[] path) => Printable.Text($"{drive.Name}:/{KvPath.Join(path)}");
        if (KvPath.LeavesRoot(names))
        {
            // PowerShell would use the root instead.
            throw new PSArgumentException($"The path '{Shown(names)}' is outside the drive.");
        }

        var resolved = KvPath.Resolve(names);
        if (!StartsWithRoot(resolved))
        {
            return names;
        }

        string[] inner = [.. resolved.Skip(RootNames.Length)];
        if (Command?.MyCommand.Name == "Remove-Item" && IsAmbiguous(resolved))
        {
            throw new PSArgumentException(
                $"The path '{Shown(names)}' is ambiguous, because it starts with the drive's prefix. "
                + $"Use '{Shown(Escaped(inner))}', or '{Shown(Escaped(resolved))}' for the item inside.");
        }

        return Escaped(inner);
    }

    /// <summary>A typed path may also mean an item that is named like the prefix.</summary>
    private bool IsAmbiguous(string[] names)
    {
        var items = Command!.BoundParameters.Values
            .SelectMany(static argument => argument as object[] ?? [argument])
            .OfType<string>()
            .Where(static text => KvClusterItem.OriginsOf(text).Any());
        if (items.Any(key => KvPath.Names(key).SequenceEqual(names)))
        {
            return false;
        }

        var literal = names.TakeWhile(static name => !WildcardPattern.ContainsWildcardCharacters(name));
        var item = Probe(KvPath.Join([.. RootNames, .. literal]));
        return names.Any(WildcardPattern.ContainsWildcardCharacters) ? item.IsFolder : item.Exists;
    }

    /// <summary>Spells a path on the drive so that it does not look like a whole key.</summary>
    private string[] Escaped(string[] names) => StartsWithRoot(names)
        ? [.. names.Select((name, i) => i == RootNames.Length - 1 ? KvPath.FullyEscaped(name) : name)]
        : names;

    /// <summary>Returns an item's path without the root, for PowerShell to resolve again.</summary>
    private string BelowRoot(string path) =>
        KvPath.Join(Escaped(KvPath.Names(NormalizeRelativePath(path, PSDriveInfo.Root))));

    private bool StartsWithRoot(string[] names) =>
        RootNames.Length > 0 && names.Take(RootNames.Length).SequenceEqual(RootNames);

    /// <summary>Split-Path and ".." pass paths without the drive's root, which can look like it.</summary>
    private bool IsDriveRelative(string path)
    {
        var names = KvPath.Names(path);
        return path[0] is KvPath.Separator or '\\'
            || KvPath.Names(PSDriveInfo?.CurrentLocation).Take(names.Length).SequenceEqual(names);
    }

    private bool IsRoot(string path) => KvPath.Names(path).SequenceEqual(RootNames);
}
