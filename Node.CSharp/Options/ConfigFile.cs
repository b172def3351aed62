using Kv.Common.Options;
using Kv.Common.Yaml;

namespace Kv.Node.Options;

/// <summary>Reads settings from etcd's YAML configuration file (which can also be JSON). Keys are flag names in any
/// case, or sections whose keys correspond to flags. Lists can be YAML lists or comma-separated strings. Bare numbers for
/// durations are nanoseconds.</summary>
/// <remarks>An unknown key is an error, because ignoring a misspelled one could leave the node open or its
/// backup unencrypted.</remarks>
internal static class ConfigFile
{
    /// <summary>The name of trusted-ca-file before etcd 3. etcd now ignores it.</summary>
    private const string OldAuthorityKey = "ca-file";

    /// <summary>Keys in etcd's files for which kvnode has no flag.</summary>
    private static readonly HashSet<string> EtcdOnlyKeys = new(StringComparer.OrdinalIgnoreCase)
    {
        "log-output", "experimental-wait-cluster-ready-timeout", "experimental-backend-bbolt-freelist-type",
    };

    /// <summary>The keys of each section and their flags.</summary>
    private static readonly Dictionary<string, Dictionary<string, string>> Sections = new(StringComparer.OrdinalIgnoreCase)
    {
        ["client-transport-security"] = TlsKeys("", "client-crl-file", "client-cert-allowed-", "skip-client-san-verification"),
        ["peer-transport-security"] =
            TlsKeys("peer-", "peer-crl-file", "peer-cert-allowed-", "peer-skip-client-san-verification"),
        ["socket-options"] = Keys("socket-", "reuse-port", "reuse-address"),
        ["discovery-config"] = Keys(
            "discovery-", "endpoints", "token", "dial-timeout", "request-timeout", "keepalive-time", "keepalive-timeout"),
        ["discovery-config.secure"] = Keys(
            "discovery-", "cert", "key", "cacert", "insecure-transport", "insecure-skip-tls-verify"),
        ["discovery-config.auth"] = new(StringComparer.OrdinalIgnoreCase)
        {
            ["username"] = "discovery-user",
            ["password"] = "discovery-password",
        },
    };

    /// <param name="warnings">Receives a warning for each key without effect.</param>
    /// <exception cref="OptionsException">The file is unreadable or not YAML, or a value has the wrong type.</exception>
    public static List<Setting> Read(string path, List<string> warnings) =>
        Parse(TextFile.Read(path, "configuration file"), Path.GetFileName(path), warnings);

    /// <exception cref="OptionsException">The text is not YAML, or a value has the wrong type.</exception>
    public static List<Setting> Parse(string text, string fileName, List<string> warnings) =>
        YamlText.Parse(text, fileName) is { } root ? ReadMap(root, fileName, warnings, key => key) : [];

    /// <summary>Reads a map whose normalized keys are flag names or sections.</summary>
    /// <exception cref="OptionsException">A value has the wrong type.</exception>
    public static List<Setting> ReadMap(
        YamlMap map, string fileName, List<string> warnings, Func<string, string> normalize)
    {
        var settings = new List<Setting>();
        foreach (var (keyNode, value) in EffectiveEntries(map, "", fileName, warnings))
        {
            var key = normalize(keyNode.Text);
            if (Sections.TryGetValue(key, out var keys))
            {
                settings.AddRange(ReadSection(key, keys, value, fileName, warnings));
                continue;
            }

            var flag = FlagTable.Find(key.ToLowerInvariant());
            if (flag is { Kind: FlagKind.Legacy } || (flag is null && EtcdOnlyKeys.Contains(key)))
            {
                warnings.Add($"{key} in {fileName} has no effect");
            }
            else if (flag is null or { Kind: FlagKind.Control })
            {
                var names = FlagTable.Rows.Where(row => row.Kind is not (FlagKind.Control or FlagKind.Legacy))
                    .Select(row => row.Name);
                RefuseUnknown(keyNode, value, names.Concat(Sections.Keys), fileName);
            }
            else if (TextOf(flag, value, fileName) is var given
                && (given is { Length: > 0 } || flag.Name == FlagTable.BackupKeyFile))
            {
                settings.Add(new Setting(flag, given ?? "", $"{key} in {fileName}"));
            }
        }

        return settings;
    }

    /// <summary>Returns the effective entry for each key by etcd's rules: the last one, or among spellings that
    /// differ in case, the one that sorts last (lower case).</summary>
    private static IEnumerable<(YamlScalar Key, YamlValue Value)> EffectiveEntries(
        YamlMap map, string section, string fileName, List<string> warnings)
    {
        foreach (var same in map.Entries.GroupBy(entry => entry.Key.Text, StringComparer.OrdinalIgnoreCase))
        {
            var counts = same.OrderBy(entry => entry.Key.Text, StringComparer.Ordinal).Last();
            if (same.Skip(1).Any())
            {
                warnings.Add($"{section}{same.Key} is specified more than once in {fileName}: using line {counts.Key.Line}");
            }

            yield return counts;
        }
    }

    private static string TextOf(OptionFlag flag, YamlValue value, string fileName) => value switch
    {
        YamlScalar { IsNull: true } => "",
        YamlScalar { IsPlain: true } scalar when flag.Kind == FlagKind.Duration && FlagValue.IsInteger(scalar.Text, out var nanoseconds) =>
            FormattableString.Invariant($"{nanoseconds}ns"),
        YamlScalar scalar => scalar.Text,
        YamlList list when flag.IsList => string.Join(',', list.Items.Select(item => ItemText(flag, item, fileName))),
        _ => throw new OptionsException(
            $"{fileName}({value.Line}): {flag.Name} must be a string or number, not a {(value is YamlList ? "list" : "section")}"),
    };

    private static string ItemText(OptionFlag flag, YamlValue item, string fileName) =>
        item is YamlScalar scalar && !scalar.Text.Contains(',', StringComparison.Ordinal)
            ? scalar.Text
            : throw new OptionsException($"{fileName}({item.Line}): {flag.Name} must be a list of strings without commas");

    /// <summary>Accepts only keys that set nothing: those that a template has left empty, and those that
    /// define an anchor for other keys.</summary>
    /// <exception cref="OptionsException">The key has a value.</exception>
    private static void RefuseUnknown(
        YamlScalar key, YamlValue value, IEnumerable<string> known, string fileName)
    {
        var meant = Spelling.Closest(key.Text, known);
        if (value is YamlScalar { IsNull: true } || (value.IsAnchor && meant is null))
        {
            return;
        }

        var advice = meant is null ? "correct or remove it" : $"did you mean {meant}?";
        throw new OptionsException($"{fileName}({key.Line}): unrecognized key \"{key.Text}\"; {advice}");
    }

    private static Dictionary<string, string> Keys(string prefix, params string[] names) =>
        names.ToDictionary(name => name, name => prefix + name, StringComparer.OrdinalIgnoreCase);

    private static Dictionary<string, string> TlsKeys(string prefix, string crlFlag, string allowedPrefix, string skipFlag) =>
        new(StringComparer.OrdinalIgnoreCase)
        {
            ["cert-file"] = prefix + "cert-file",
            ["key-file"] = prefix + "key-file",
            ["cert-password-file"] = prefix + "cert-password-file",
            ["client-cert-file"] = prefix + "client-cert-file",
            ["client-key-file"] = prefix + "client-key-file",
            ["client-cert-auth"] = prefix + "client-cert-auth",
            ["trusted-ca-file"] = prefix + "trusted-ca-file",
            ["auto-tls"] = prefix + "auto-tls",
            ["crl-file"] = crlFlag,
            ["client-crl-file"] = crlFlag,
            ["allowed-cn"] = allowedPrefix + "cn",
            ["allowed-hostname"] = allowedPrefix + "hostname",
            ["skip-client-san-verification"] = skipFlag,
        };

    private static List<Setting> ReadSection(
        string section, Dictionary<string, string> flags, YamlValue value, string fileName, List<string> warnings)
    {
        if (value is YamlScalar { IsNull: true } or YamlScalar { Text: "" })
        {
            return [];
        }

        var map = value as YamlMap
            ?? throw new OptionsException($"{fileName}({value.Line}): {section} must contain keys and values");
        var settings = new List<Setting>();
        foreach (var (key, given) in EffectiveEntries(map, section + ".", fileName, warnings))
        {
            var name = $"{section}.{key.Text}";
            if (Sections.TryGetValue(name, out var inner))
            {
                settings.AddRange(ReadSection(name, inner, given, fileName, warnings));
            }
            else if (flags.TryGetValue(key.Text, out var flagName))
            {
                var flag = FlagTable.Find(flagName)!;
                if (TextOf(flag, given, fileName) is { Length: > 0 } text)
                {
                    settings.Add(new Setting(flag, text, $"{name} in {fileName}"));
                }
            }
            else if (given is YamlScalar { IsNull: true })
            {
                // Ignore an empty value, which a template may have left.
            }
            else if (string.Equals(key.Text, OldAuthorityKey, StringComparison.OrdinalIgnoreCase))
            {
                warnings.Add($"{name} in {fileName} has no effect, as in etcd 3; use trusted-ca-file");
            }
            else
            {
                RefuseUnknown(key, given, flags.Keys, fileName);
            }
        }

        return settings;
    }
}
