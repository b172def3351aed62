// Joins and splits paths for PowerShell. These methods depend only on their arguments, which are paths of the
// provider, paths relative to a drive, or paths that start with the name of a drive or of the provider.

using System;
using System.Linq;
using System.Management.Automation;
using System.Text.RegularExpressions;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Provider;

public sealed partial class KvStoreProvider
{
    private static readonly Regex KeyMark = new($@"(?<=^{ConnectionToken.Start}[^/\\]*)(\.own)?\.key");

    /// <inheritdoc/>
    protected override bool IsValidPath(string path) => true;

    /// <summary>Keeps a trailing slash, which PowerShell recognizes only as the system's separator.</summary>
    protected override string MakePath(string parent, string child)
    {
        // The backslash in Kv\KvStore:: separates no names.
        var start = parent.LastIndexOf("::", StringComparison.Ordinal) + 1;
        var path = parent.Substring(0, start)
            + KvPath.Join([.. KvPath.Names(parent.Substring(start)), .. KvPath.Names(child)]);

        // Parsing refuses kv:/../x, which PowerShell would replace by the root.
        _ = IsRoot(parent) ? ItemPath.Parse(path) : null;
        var isFolder = path.Length > 0 && (child.Length == 0 || KvPath.EndsWithSlash(child));
        return isFolder ? path + System.IO.Path.DirectorySeparatorChar : path;
    }

    /// <summary>Keeps a leading slash. The result follows the name of a drive, and without the slash it
    /// would be relative to the current location.</summary>
    protected override string GetParentPath(string path, string? root)
    {
        // The parent of a key is a folder, so its path must not be limited to a key.
        var whole = KeyMark.Replace(path, string.Empty);
        return KvPath.Names(whole) is { Length: > 0 } names && !IsRoot(whole)
            ? (path[0] is '/' or '\\' ? "/" : "") + KvPath.Join(KvPath.Parent(names))
            : string.Empty;
    }

    /// <summary>A root has no name, because PowerShell would look for that name outside the drive.</summary>
    protected override string GetChildName(string path) =>
        IsRoot(path) ? string.Empty : KvPath.Names(path).LastOrDefault() ?? string.Empty;

    /// <inheritdoc/>
    protected override string NormalizeRelativePath(string path, string basePath)
    {
        var names = KvPath.Resolve(KvPath.Names(path)) ?? [];
        var from = KvPath.Resolve(KvPath.Names(basePath)) ?? [];
        var shared = names.TakeWhile((name, i) => i < from.Length && name == from[i]).Count();
        return KvPath.Join(Enumerable.Repeat("..", from.Length - shared).Concat(names.Skip(shared)));
    }

    /// <summary>Passes the name that PowerShell looks for to GetChildNames, to keep its reads
    /// narrow.</summary>
    protected override bool ConvertPath(
        string path, string filter, ref string updatedPath, ref string updatedFilter)
    {
        _hasWildcard |= WildcardPattern.ContainsWildcardCharacters(path);
        (DynamicParameters as TransferParameters)?.HasWildcard |= _hasWildcard;
        (updatedPath, updatedFilter) = (path, NameFilter.WithPattern(filter, path));
        return true;
    }

    private static bool IsRoot(string path) =>
        ItemPath.IsToken(path) && !KvPath.Names(path).Any(static name => name is "." or "..")
        && KvPath.Names(path).Count(ItemPath.IsToken) == 1 && ItemPath.Parse(path).IsRoot;
}
