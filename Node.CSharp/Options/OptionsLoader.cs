using System.Collections;

namespace Kv.Node.Options;

/// <summary>Loads a node's options. A configuration file has all settings, so a flag or variable that differs
/// from it is an error. Otherwise flags and variables are combined, and a setting given in both is an
/// error.</summary>
internal static class OptionsLoader
{
    /// <summary>Loads the options from the command line and this process's environment.</summary>
    /// <exception cref="OptionsException">A setting is invalid. The message is one line.</exception>
    public static LoadedOptions Load(IReadOnlyList<string> arguments, bool isCheck = false)
    {
        var environment = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (DictionaryEntry variable in Environment.GetEnvironmentVariables())
        {
            // Windows ignores the case of variable names.
            var name = (string)variable.Key;
            environment[OperatingSystem.IsWindows() ? name.ToUpperInvariant() : name] = (string?)variable.Value ?? "";
        }

        return Load(arguments, environment, isCheck);
    }

    /// <summary>Loads the options from the command line and the given environment variables.</summary>
    /// <param name="isCheck">True for a check, whose variables are not those of the service.</param>
    /// <exception cref="OptionsException">A setting is invalid. The message is one line.</exception>
    public static LoadedOptions Load(
        IReadOnlyList<string> arguments, IReadOnlyDictionary<string, string> environment,
        bool isCheck = false)
    {
        var commandLine = CommandLine.Parse(arguments);
        if (commandLine.Action != StartAction.Run)
        {
            return new LoadedOptions(commandLine.Action, new NodeOptions(), []);
        }

        var warnings = new List<string>();
        var variables = EnvironmentSettings.Read(environment, warnings);
        var merged = Merge(commandLine.Settings, variables, environment, warnings, isCheck);
        // An empty value, which a template may leave, means the default. For booleans it is an error, as in etcd.
        var settings = merged
            .FindAll(setting => setting.Text.Length > 0 || setting.Flag.IsBoolean || setting.Flag.NeedsValue);
        var tuning = environment.GetValueOrDefault("KVNODE_SMALL_FILES") == "1" ? StorageTuning.Small : StorageTuning.Default;
        var options = new NodeOptions { DataDir = "", Tuning = tuning };
        foreach (var setting in settings)
        {
            options = setting.ApplyTo(options);
        }

        RefuseEmptyKeyFile(options, merged, environment);
        warnings.AddRange(settings
            .Where(setting => setting.Flag.Kind == FlagKind.Legacy)
            .Select(setting => $"{setting.Source} no longer has an effect and is ignored"));
        warnings.AddRange(settings
            .Where(setting => setting.Flag.NoEffect is not null)
            .Select(setting => $"{setting.Source} has no effect: {setting.Flag.NoEffect}"));
        warnings.AddRange(settings
            .Where(setting => setting.KeepsQuotesOrBlanks(options))
            .Select(setting => $"{setting.Source} has quotes around its value or a trailing space, which are treated as part of the value"));
        warnings.AddRange(FeatureGates.Notices(options.FeatureGates));
        var given = settings.Select(setting => setting.Flag.Name).ToHashSet(StringComparer.Ordinal);
        return new LoadedOptions(StartAction.Run, OptionsValidator.Complete(options, given, warnings), warnings);
    }

    /// <summary>The default of this setting is no encryption, so an unset variable must not select
    /// it.</summary>
    private static void RefuseEmptyKeyFile(
        NodeOptions options, List<Setting> settings, IReadOnlyDictionary<string, string> environment)
    {
        var flag = FlagTable.Find(FlagTable.BackupKeyFile)!;
        var source = settings.Find(setting => setting.Flag == flag)?.Source
            ?? EnvironmentSettings.NamesOf(flag)
                .FirstOrDefault(name => environment.GetValueOrDefault(name) is "");
        if (source is not null && options.Backup is { To.Length: > 0, KeyFile.Length: 0 })
        {
            throw new OptionsException(
                $"{source} is empty, so the backup would not be encrypted: "
                + "name a file, or remove the setting");
        }
    }

    private static List<Setting> Merge(
        IReadOnlyList<Setting> flags, List<Setting> variables, IReadOnlyDictionary<string, string> environment,
        List<string> warnings, bool isCheck)
    {
        var (file, cloud) = (FindFile(FlagTable.ConfigFile, flags, variables), FindFile(FlagTable.CloudConfig, flags, variables));
        if (file is not null && cloud is not null)
        {
            throw new OptionsException($"{file.Source} and {cloud.Source} both specify a file with all settings (use only one)");
        }

        if ((file ?? cloud) is { } given)
        {
            var settings = file is not null
                ? ConfigFile.Read(file.Text, warnings)
                : CloudConfig.Read(given.Text, environment, warnings);
            if (FindIgnored(isCheck ? flags : flags.Concat(variables), given, settings) is { } problem)
            {
                throw new OptionsException(problem);
            }

            if (FindIgnored(variables, given, settings) is { } inShell)
            {
                warnings.Add($"a node with the variables of this shell would not start: {inShell}");
            }

            EnvironmentSettings.RefuseMisspelled(environment, settings);
            // A folder with the settings, the key and the rules works wherever it is copied. Other paths follow etcd.
            return settings.ConvertAll(setting => setting.Flag.Name is FlagTable.ClusterKeyFile or FlagTable.IdentityFile
                ? setting with { Text = Path.Combine(Path.GetDirectoryName(given.Text) ?? "", setting.Text) }
                : setting);
        }

        EnvironmentSettings.RefuseMisspelled(environment, [.. flags, .. variables]);
        foreach (var variable in variables)
        {
            if (flags.Any(flag => flag.Flag == variable.Flag))
            {
                throw new OptionsException(
                    $"conflicting environment variable {variable.Source} is shadowed by corresponding command-line flag "
                    + $"--{variable.Flag.Name} (either unset environment variable or disable flag)");
            }
        }

        return [.. flags, .. variables];
    }

    /// <summary>Returns the error for settings that a file would override; null if there are none.</summary>
    private static string? FindIgnored(IEnumerable<Setting> others, Setting file, List<Setting> inFile)
    {
        // Applications often set ETCD_HOST for their own use.
        var ignored = others
            .Where(other => other.Flag != file.Flag && other.Flag.HasEffect && other.Text.Length > 0)
            .Where(other => other.Source is not ("ETCD_HOST" or "KV_HOST"))
            .Where(other => inFile.FindLast(setting => setting.Flag == other.Flag)?.Text != other.Text)
            .Select(other => other.Source)
            .ToList();
        var names = string.Join(", ", ignored);
        return ignored.Count == 0
            ? null
            : $"{names} cannot be used with {file.Source}: put all settings into the file";
    }

    private static Setting? FindFile(string name, IReadOnlyList<Setting> flags, List<Setting> variables)
    {
        bool IsGiven(Setting setting) => setting.Flag.Name == name && setting.Text.Length > 0;
        var flag = flags.FirstOrDefault(IsGiven);
        var variable = variables.Find(IsGiven);
        return flag is null || variable is null || flag.Text == variable.Text
            ? flag ?? variable
            : throw new OptionsException($"{flag.Source} and {variable.Source} specify different files (use only one)");
    }
}

/// <param name="Action">The action to perform. The options are only loaded for <see cref="StartAction.Run"/>.</param>
/// <param name="Options">The complete, validated options.</param>
/// <param name="Warnings">Warnings to log once the log is available.</param>
internal sealed record LoadedOptions(StartAction Action, NodeOptions Options, IReadOnlyList<string> Warnings);

/// <summary>Thrown when a setting is invalid or conflicts with another one. The message is a single line that names
/// the setting as the operator wrote it. Nothing else is shown to the operator.</summary>
internal sealed class OptionsException(string message) : Exception(message.ReplaceLineEndings(" "))
{
    /// <summary>True if the settings may be correct, but the members that they name do not respond.</summary>
    public bool IsUnreachable { get; init; }
}
