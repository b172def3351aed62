// Hints for users who name one key but may mean several.

using System.Management.Automation;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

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

    /// <summary>Returns a warning if the value for a single key looks like a prefix or a pattern, otherwise null.</summary>
    public static string? ForOne(string key) =>
        IsFolder(key) ? $"'{key}' is used as a single key. To select all keys that begin with it, add -Prefix."
        : WildcardPattern.ContainsWildcardCharacters(key) ? $"'{key}' is used as a single key, not as a pattern."
        : null;

    private static bool IsFolder(string key) => key.EndsWith("/", System.StringComparison.Ordinal);
}
