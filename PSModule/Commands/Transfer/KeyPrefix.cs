// A -Prefix that ends in a letter or a digit names a folder, so a separator follows it even if the user has not typed one.
// Any other prefix, such as "app/" or "app-", is used as it is.

using System;
using Kv.PowerShell.Client;

namespace Kv.PowerShell.Commands;

internal sealed class KeyPrefix(string prefix, string separator)
{
    private readonly bool _isFolder = KeyRange.IsFolderName(prefix);

    /// <summary>The prefix with the separator that it implies.</summary>
    public string Folder => _isFolder ? prefix + separator : prefix;

    /// <summary>Returns the key for a name in a file.</summary>
    public string KeyOf(string name)
    {
        var isJoined = name.Length == 0 || name.StartsWith(separator, StringComparison.Ordinal);
        return _isFolder && !isJoined ? prefix + separator + name : prefix + name;
    }
}
