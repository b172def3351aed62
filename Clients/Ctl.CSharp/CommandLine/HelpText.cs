using System.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.CommandLine;

/// <summary>The help of a command, in the layout of etcdctl.</summary>
internal static class HelpText
{
    /// <summary>Returns the command and the groups it belongs to, beginning with the outermost.</summary>
    public static IEnumerable<Command> Path(Command command) =>
        (command.Parents.FirstOrDefault() is Command parent ? Path(parent) : []).Append(command);

    /// <summary>Returns the words that select a command.</summary>
    public static string PathOf(Command command) => string.Join(' ', Path(command).Select(part => part.Name));

    /// <param name="root">All commands.</param>
    public static void Write(Command root, Command command, Out output)
    {
        var path = PathOf(command);
        var usage = command is LeafCommand { Usage.Length: > 0 } one ? $" {one.Usage}" : "";
        output.Line($"NAME:\n\t{path} - {command.Description}\n\nUSAGE:\n\t{path}{usage} [flags]\n");
        var commands = command is LeafCommand ? [] : Leaves(command.Parents.Any() ? command : root).ToList();
        if (commands.Count > 0)
        {
            output.Line("COMMANDS:");
            var prefix = command.Parents.Any() ? path.Length + 1 : root.Name.Length + 1;
            List(output, commands.Select(leaf => ($"\t{PathOf(leaf)[prefix..]}", leaf.Description!)));
        }

        if (command is LeafCommand { Details.Length: > 0 } detailed)
        {
            output.Line("DESCRIPTION:\n\t" + detailed.Details.ReplaceLineEndings("\n\t") + "\n");
        }

        var own = command.Parents.Any() ? Path(command).Skip(1).SelectMany(part => part.Options).ToList() : [];
        if (own.Count > 0)
        {
            output.Line("OPTIONS:");
            List(output, own.Select(Describe));
        }

        WriteGlobal(root, output);
    }

    public static void WriteGlobal(Command root, Out output)
    {
        output.Line("GLOBAL OPTIONS:");
        List(output, root.Options.Select(Describe));
        output.Flush();
    }

    /// <summary>Returns all commands that can be run.</summary>
    public static IEnumerable<Command> Leaves(Command command) =>
        command.Subcommands.Where(part => !part.Hidden).OrderBy(part => part.Name, StringComparer.Ordinal)
            .SelectMany(part => part is LeafCommand ? [part] : Leaves(part));

    private static (string, string) Describe(Option option)
    {
        var flag = (Flag)option;
        var letter = option.Aliases.FirstOrDefault();
        var value = flag.IsSwitch ? $"[={flag.DefaultText}]" : $"={(flag.DefaultText.Length == 0 ? "\"\"" : flag.DefaultText)}";
        return ($"  {(letter is null ? "    " : $"{letter}, ")}{option.Name}{value}", option.Description!);
    }

    private static void List(Out output, IEnumerable<(string Name, string Help)> rows)
    {
        var all = rows.ToList();
        var width = all.Max(row => row.Name.Length) + 2;
        output.Lines(all.Select(row => row.Name.PadRight(width) + row.Help));
        output.Line();
    }
}
