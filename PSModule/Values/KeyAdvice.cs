// Hints for users who name one key but may mean several.

using System.Management.Automation;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Values;

internal static class KeyAdvice
{
    /// <summary>The error for a key that does not exist.</summary>
    public static KvNotFoundException NotFound(byte[] key, bool isPiped = false)
    {
        var name = KvText.Decode(key);
        var hint = IsFolder(name) ? $" To select all keys that begin with '{name}', add -Prefix."
            : isPiped && name.Contains("*") ? " A piped key is an exact name. To use a pattern, pass it as an argument."
            : string.Empty;
        return new KvNotFoundException(KvErrorId.KeyNotFound, $"The key '{name}' does not exist.{hint}");
    }

    /// <summary>The error for a prefix that ends in a letter or a digit, and reaches beyond its
    /// folder.</summary>
    /// <param name="name">The prefix.</param>
    /// <param name="separator">The text after the name of a folder.</param>
    /// <param name="outsider">A key outside the folder.</param>
    public static KvValueException BeyondFolder(string name, string separator, string outsider) => new(
        KvErrorId.PrefixAmbiguous,
        ErrorCategory.InvalidArgument,
        $"The prefix '{name}' also selects keys such as '{outsider}'. Nothing was changed. Write "
        + $"'{name}{separator}' for the folder, or '{name}*' for every key that begins with '{name}'.");

    private static bool IsFolder(string key) => key.EndsWith("/", System.StringComparison.Ordinal);
}
