using System.Text;
using Kv.Common.Options;
using Kv.Node.Options;

namespace Kv.Node.Hosting.Commands;

/// <summary>The arguments of a command: flags in the same format as the node's, and one operand in any position. Used for both
/// parsing and help.</summary>
/// <param name="Command">The command's name, such as <c>snapshot restore</c>.</param>
/// <param name="Summary">The description, in lines of at most 100 characters.</param>
internal sealed record CommandSyntax(string Command, string Summary, IReadOnlyList<CommandFlag> Flags)
{
    private const int HelpColumn = 40;

    /// <summary>The name of the argument that is not a flag.</summary>
    public string Operand { get; init; } = "file";

    /// <summary>Whether the operand can be omitted. It is then empty.</summary>
    public bool IsOperandOptional { get; init; }

    /// <summary>Parses the arguments and applies the flags.</summary>
    /// <returns>The operand; null if help was requested.</returns>
    /// <exception cref="OptionsException">A flag is unknown or has an invalid value, or there is not exactly one
    /// operand.</exception>
    public string? Parse(IReadOnlyList<string> arguments)
    {
        if (arguments is ["help"])
        {
            return null;
        }

        var files = new List<string>();
        for (var i = 0; i < arguments.Count; i++)
        {
            var argument = arguments[i];
            if (!argument.StartsWith('-') || argument == "-")
            {
                files.Add(argument);
                continue;
            }

            var (name, value) = FlagSyntax.Split(argument);
            if (name is "help" or "h")
            {
                return null;
            }

            var flag = Find(name);
            Apply(flag, value ?? FlagSyntax.NextValue(flag.Name, flag.IsBoolean, arguments, ref i));
        }

        return files.Count == 1 ? files[0]
            : files.Count == 0 && IsOperandOptional ? ""
            : throw new OptionsException(
                $"kvnode {Command} requires one {Operand}, but got {files.Count}; see kvnode {Command} --help");
    }

    /// <summary>Returns the help text.</summary>
    public string Render()
    {
        var text = new StringBuilder($"{Summary}\n\nUsage: kvnode {Command} {(IsOperandOptional ? $"[{Operand.ToUpperInvariant()}]" : Operand.ToUpperInvariant())} [flags]\n\nFlags:\n");
        foreach (var flag in Flags)
        {
            var shorter = flag.Short is null ? "" : $"-{flag.Short}, ";
            var written = $"  {shorter}--{flag.Name}{(flag.IsBoolean ? "" : " " + flag.Placeholder)}";
            FlagSyntax.AppendHelp(text, written, flag.Help, flag.Default, HelpColumn);
        }

        return text.ToString();
    }

    private static void Apply(CommandFlag flag, string value)
    {
        try
        {
            flag.Apply(value);
        }
        catch (FormatException problem)
        {
            throw new OptionsException(
                $"invalid value \"{value.ReplaceLineEndings(" ")}\" for --{flag.Name}: {problem.Message}");
        }
    }

    private CommandFlag Find(string name)
    {
        var flag = Flags.FirstOrDefault(flag => flag.Name == name || flag.Short == name);
        if (flag is not null)
        {
            return flag;
        }

        var closest = Spelling.Closest(name, Flags.Select(known => known.Name));
        throw new OptionsException(closest is null
            ? $"unknown flag --{name} for kvnode {Command}; its flags are "
                + string.Join(", ", Flags.Select(known => "--" + known.Name))
            : $"unknown flag --{name} for kvnode {Command}; did you mean --{closest}?");
    }
}

/// <param name="Name">The name without dashes.</param>
/// <param name="Placeholder">Represents the value in the help text; empty for a flag without a value.</param>
/// <param name="Apply">Applies the value. Throws a <see cref="FormatException"/> that describes the expected format.</param>
internal sealed record CommandFlag(string Name, string Placeholder, string Help, Action<string> Apply)
{
    /// <summary>An alternative name with one letter.</summary>
    public string? Short { get; init; }

    /// <summary>The default value in the help text; empty for none.</summary>
    public string Default { get; init; } = "";

    public bool IsBoolean => Placeholder.Length == 0;

    /// <summary>Returns the flag -w, which reports whether JSON was selected.</summary>
    public static CommandFlag WriteOut(Action<bool> apply) => new(
        "write-out", "simple|json", "Output format.",
        text => apply(FlagValue.Choice(text, "simple", "json") == "json"))
    {
        Short = "w",
        Default = "simple",
    };
}
