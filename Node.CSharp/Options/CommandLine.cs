using Kv.Common.Options;

namespace Kv.Node.Options;

/// <summary>The parsed command line of a node. If a flag is given twice, the last value wins.</summary>
/// <param name="Settings">The last setting of each flag, in command-line order.</param>
internal sealed record CommandLine(StartAction Action, IReadOnlyList<Setting> Settings)
{
    /// <summary>Parses the arguments up to <c>--help</c> or <c>--version</c>, if present.</summary>
    /// <exception cref="OptionsException">A flag is unknown, a value is missing, or an argument is not a flag.</exception>
    public static CommandLine Parse(IReadOnlyList<string> arguments)
    {
        var settings = new List<Setting>();
        for (var i = 0; i < arguments.Count; i++)
        {
            var argument = arguments[i];
            if (!argument.StartsWith('-'))
            {
                throw Unexpected(argument, settings.LastOrDefault());
            }

            var (name, value) = FlagSyntax.Split(argument);
            var flag = FlagTable.Find(name) ?? FindHelp(name) ?? throw Unknown(argument, name);
            if (flag.Name is FlagTable.Help or FlagTable.Version)
            {
                var action = flag.Name == FlagTable.Help ? StartAction.ShowHelp : StartAction.ShowVersion;
                return new CommandLine(action, settings);
            }

            value ??= FlagSyntax.NextValue(flag.Name, flag.IsBoolean, arguments, ref i);
            settings.RemoveAll(earlier => earlier.Flag == flag);
            settings.Add(new Setting(flag, value, "--" + flag.Name));
        }

        return new CommandLine(StartAction.Run, settings);
    }

    private static OptionsException Unexpected(string argument, Setting? before) => new(
        $"unexpected argument \"{argument}\": settings start with --"
        + (before is { Flag.IsBoolean: true } ? $"; write --{before.Flag.Name}={argument}" : ""));

    private static OptionFlag? FindHelp(string name) => name == "h" ? FlagTable.Find(FlagTable.Help) : null;

    private static OptionsException Unknown(string argument, string name)
    {
        var shown = argument.Split('=')[0];
        var names = FlagTable.Rows.Where(row => row.Kind != FlagKind.Legacy).Select(row => row.Name);
        var closest = Spelling.Closest(name, names);
        return new OptionsException(closest is null
            ? $"unknown flag {shown}; kvnode --help lists the flags"
            : $"unknown flag {shown}; did you mean --{closest}?");
    }
}

internal enum StartAction
{
    Run,

    /// <summary>Print <see cref="HelpText"/> and exit with 0.</summary>
    ShowHelp,

    /// <summary>Print the version and exit with 0.</summary>
    ShowVersion,
}
