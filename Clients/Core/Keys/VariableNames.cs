namespace Kv.Client.Core.Keys;

/// <summary>Names the environment variables for the keys of one folder, for kvctl and for .env
/// files.</summary>
/// <param name="separator">Replaces the separator of the keys.</param>
/// <param name="isUpperCase">Whether the names are converted to upper case.</param>
/// <param name="comparer">Decides which names are one variable.</param>
/// <param name="keySeparator">The separator of the keys.</param>
internal sealed class VariableNames(
    string separator, bool isUpperCase, StringComparer comparer, string keySeparator = "/")
{
    /// <summary>.NET reads this as the end of a section's name.</summary>
    public const string DefaultSeparator = "__";

    private readonly Dictionary<string, string> _keys = new(comparer);

    /// <summary>Returns the variable of a key.</summary>
    /// <param name="key">The whole key.</param>
    /// <param name="prefix">The beginning of the key that is not a part of the variable.</param>
    /// <exception cref="InvalidDataException">An earlier key has the same variable.</exception>
    public string Add(string key, string prefix = "")
    {
        var joined = key.Substring(prefix.Length).Replace(keySeparator, separator);
        var name = isUpperCase ? joined.ToUpperInvariant() : joined;
        if (_keys.TryGetValue(name, out var other))
        {
            throw new InvalidDataException(
                $"the keys '{other}' and '{key}' would both set the variable {name}; rename one of them");
        }

        _keys[name] = key;
        return name;
    }
}
