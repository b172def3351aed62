using Kv.Client.Settings;

namespace Kv.Ctl.Exec;

/// <summary>Turns settings into environment variables.</summary>
/// <param name="separator">Replaces each slash of a key.</param>
/// <param name="allowed">The variables that may be set although they are not ordinary settings.</param>
internal sealed class KeyVariables(string separator, bool isUpperCase, string[] allowed)
{
    /// <summary>No system starts a program with a larger environment by default.</summary>
    private static readonly int BytesMax = OperatingSystem.IsMacOS() ? 1 << 20 : 2 << 20;

    private static readonly StringComparer SameVariable =
        OperatingSystem.IsWindows() ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;

    /// <param name="settings">In the order of their prefixes.</param>
    /// <exception cref="InvalidDataException">A key cannot or must not be a variable.</exception>
    public Dictionary<string, string> Of(IEnumerable<LoadedSetting> settings)
    {
        // With the separator _, two settings can be one variable. The later prefix then wins.
        Dictionary<string, LoadedSetting> byName = new(SameVariable);
        foreach (var layer in settings.GroupBy(setting => setting.Prefix))
        {
            var names = new VariableNames(separator, isUpperCase, SameVariable);
            layer.ToList().ForEach(setting => byName[names.Add(setting.Key, setting.Prefix)] = setting);
        }

        Dictionary<string, string> values = new(SameVariable);
        var bytes = 0L;
        foreach (var (name, setting) in byName)
        {
            values[name] = KvText.Decode(setting.Value);
            bytes += name.Length + setting.Value.Length;
            var problem = VariableRules.FindProblem(name, values[name], allowed);
            problem ??= bytes > BytesMax ? $"makes the environment larger than {BytesMax >> 20} MiB" : null;
            if (problem is not null)
            {
                throw new InvalidDataException($"the key {setting.Key} {problem}");
            }
        }

        return values;
    }
}
