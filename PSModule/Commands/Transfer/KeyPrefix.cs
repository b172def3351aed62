// A -Prefix that ends in a letter or a digit names a folder, so a separator follows it even if the user has not typed one.
// Any other prefix, such as "app/" or "app-", is used as it is.

using System;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Commands;

/// <exception cref="KvValueException">The prefix has a star.</exception>
internal sealed class KeyPrefix(string text, string separator)
{
    private readonly Selection _prefix = Parse(text);

    /// <summary>The prefix without backticks.</summary>
    public string Name => _prefix.Name;

    /// <summary>The prefix with the separator that it implies.</summary>
    public string Folder => _prefix.IsBareFolderName ? Name + separator : Name;

    /// <summary>Returns the key for a name in a file.</summary>
    public string KeyOf(string name)
    {
        var isJoined = name.Length == 0 || name.StartsWith(separator, StringComparison.Ordinal);
        return isJoined ? Name + name : Folder + name;
    }

    private static Selection Parse(string text) => Selection.Parse(text) is { HasStar: false } prefix
        ? prefix
        : throw KvValueException.InvalidArgument(
            $"The prefix '{text}' has a star, but the command needs one folder, such as 'app/'. For keys "
            + $"that already have their whole names, omit -Prefix. {Selection.Escape}");
}
