using System.Text.RegularExpressions;

namespace Kv.Formats;

/// <summary>The comment that gives a variable of a .env file its key. The name alone cannot: Db__Host may
/// come from the key Db/Host, or from the key Db__Host.</summary>
internal static class EnvKeyNote
{
    private static readonly Regex Note = new(@"^# Kv: (?<name>\S+) is the key '(?<key>.+)'\s*\z");

    public static string Of(string name, string key) => $"# Kv: {name} is the key '{key}'";

    /// <summary>Returns null for any other line.</summary>
    public static (string Name, string Key)? Parse(string line) =>
        Note.Match(line) is { Success: true, Groups: var parts }
            ? (parts["name"].Value, parts["key"].Value)
            : null;
}
