using Kv.Client.Core.Locks;
using Kv.Common.Options;

namespace Kv.Node.Options;

/// <summary>Reads settings from environment variables: ETCD_* as in etcd, or KV_*. Never shows values of unknown
/// variables, because they may be secrets of other programs.</summary>
internal static class EnvironmentSettings
{
    /// <summary>Belongs to the PowerShell module, whose nodes inherit it.</summary>
    private const string ClusterHome = "KV_CLUSTER_HOME";

    private static readonly string[] Prefixes = ["ETCD_", "KV_"];

    public static IEnumerable<string> NamesOf(OptionFlag flag) => Prefixes.Select(flag.EnvironmentName);

    /// <summary>Reads the variables of all flags. Empty variables count as unset.</summary>
    /// <param name="warnings">Receives a warning for each variable that has one of the prefixes but an unknown name.</param>
    /// <exception cref="OptionsException">Both variables of a flag are set, but to different values.</exception>
    public static List<Setting> Read(IReadOnlyDictionary<string, string> environment, List<string> warnings)
    {
        var settings = new List<Setting>();
        var known = new HashSet<string>(StringComparer.Ordinal) { ClusterHome };
        foreach (var flag in FlagTable.Rows)
        {
            known.UnionWith(NamesOf(flag));
            if (flag.Name is not (FlagTable.Help or FlagTable.Version) && ReadOne(flag, environment) is { } setting)
            {
                settings.Add(setting);
            }
        }

        warnings.AddRange(environment.Keys
            .Where(name => Prefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal)))
            .Where(name => !known.Contains(name))
            .Where(name => !name.StartsWith(LockNote.VariablePrefix, StringComparison.Ordinal))
            .Order(StringComparer.Ordinal)
            .Select(name => $"unrecognized environment variable {name}"));
        return settings;
    }

    /// <summary>Rejects variables whose names are misspellings of settings. Other unknown names are allowed,
    /// because other programs and Kubernetes services use variables with the same prefixes.</summary>
    /// <param name="given">The settings of the flags and the known variables.</param>
    /// <exception cref="OptionsException">A variable is misspelled.</exception>
    public static void RefuseMisspelled(IReadOnlyDictionary<string, string> environment, List<Setting> given)
    {
        foreach (var (name, value) in environment.OrderBy(variable => variable.Key, StringComparer.Ordinal))
        {
            var prefix = Array.Find(Prefixes, start => name.StartsWith(start, StringComparison.Ordinal));
            if (prefix is null || value.Length == 0
                || FlagTable.Rows.Any(flag => flag.EnvironmentName(prefix) == name))
            {
                continue;
            }

            // A single word is too close to the variables of other programs, such as ETCD_HOSTS.
            var meant = FlagTable.Rows.FirstOrDefault(flag => flag.HasEffect
                && flag.Name.Contains('-', StringComparison.Ordinal)
                && Spelling.IsSlip(name[prefix.Length..], flag.Name));
            meant ??= FindUnsetFile(name[prefix.Length..], given);
            if (meant is not null)
            {
                throw new OptionsException(
                    $"unknown environment variable {name}; did you mean {meant.EnvironmentName(prefix)}?");
            }
        }
    }

    /// <summary>Returns the flag whose variable lacks only _FILE, as in ETCD_BACKUP_KEY. A flag that is set
    /// does not count, because scripts pass such variables on: --peer-cert-file=$ETCD_PEER_CERT.</summary>
    private static OptionFlag? FindUnsetFile(string name, List<Setting> given) =>
        FlagTable.Rows.FirstOrDefault(flag => flag.HasEffect
            && name.Contains('_', StringComparison.Ordinal)
            && flag.EnvironmentName("") == name + "_FILE"
            && !given.Exists(setting => setting.Flag == flag));

    private static Setting? ReadOne(OptionFlag flag, IReadOnlyDictionary<string, string> environment)
    {
        Setting? found = null;
        foreach (var name in NamesOf(flag))
        {
            var value = environment.GetValueOrDefault(name, "");
            if (value.Length == 0)
            {
                continue;
            }

            if (found is not null && found.Text != value)
            {
                throw new OptionsException(
                    $"conflicting environment variables {found.Source} and {name} (unset one, or set both to the same value)");
            }

            found ??= new Setting(flag, value, name);
        }

        return found;
    }
}
