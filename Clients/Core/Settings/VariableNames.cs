using System.Text.RegularExpressions;

namespace Kv.Client.Core.Settings;

/// <summary>Names the environment variables for the keys of one folder. kvctl and .env files accept the same
/// keys.</summary>
/// <param name="separator">Replaces the separator of the keys.</param>
/// <param name="isUpperCase">Whether the names are converted to upper case.</param>
/// <param name="comparer">Decides which names are one variable.</param>
/// <param name="keySeparator">The separator of the keys.</param>
internal sealed class VariableNames(
    string separator, bool isUpperCase, StringComparer comparer, string keySeparator = "/")
{
    private readonly Dictionary<string, string> _keys = new(comparer);

    /// <summary>Whether a colon becomes two underscores. Docker Compose ends a name at a colon.</summary>
    public bool IsForFile { get; init; }

    /// <summary>The default names are for .NET, which needs dots as in Logging__Microsoft.AspNetCore. Names
    /// such as DB_HOST are for all other programs, which shell scripts often start.</summary>
    private bool IsForShell =>
        separator == "_" || (isUpperCase && separator == SettingName.VariableSeparator);

    public static bool IsNameCharacter(char c) =>
        char.IsLetter(c) || c is (>= '0' and <= '9') or '_' or '.' or '-' or ':';

    /// <summary>Returns the variable of a key.</summary>
    /// <param name="key">The whole key.</param>
    /// <param name="prefix">The beginning of the key that is not a part of the variable.</param>
    /// <exception cref="InvalidDataException">The name is invalid, or an earlier key has it.</exception>
    public string Add(string key, string prefix = "")
    {
        var joined = key.Substring(prefix.Length).Replace(keySeparator, separator);
        var name = isUpperCase ? joined.ToUpperInvariant() : joined;
        RequireValid(key, name);
        name = IsForFile ? name.Replace(":", SettingName.VariableSeparator) : name;
        if (_keys.TryGetValue(name, out var other))
        {
            throw new InvalidDataException(
                $"the keys '{other}' and '{key}' would both set the variable {name}; rename one of them");
        }

        _keys[name] = key;
        return name;
    }

    private static bool IsShellCharacter(char c) => c == '_' || (c < 128 && char.IsLetterOrDigit(c));

    private void RequireValid(string key, string name)
    {
        if (name.Length == 0 || !name.All(IsNameCharacter))
        {
            throw new InvalidDataException(
                $"the key '{key}' gives '{name}', which is not the name of a variable; use only letters, "
                + "digits and the characters _ . - :");
        }

        if (IsForShell && (char.IsDigit(name[0]) || !name.All(IsShellCharacter)))
        {
            var valid = Regex.Replace(name, "^(?=[0-9])|[^A-Za-z0-9_]", "_");
            throw new InvalidDataException(
                $"the key '{key}' gives the variable {name}, which a shell drops; rename the key so that it "
                + $"gives {valid}");
        }
    }
}
