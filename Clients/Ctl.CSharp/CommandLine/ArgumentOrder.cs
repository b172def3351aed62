using System.CommandLine;

namespace Kv.Ctl.CommandLine;

/// <summary>Translates etcdctl's syntax for the parser, which recognizes the flags of a command only after its name.</summary>
internal static class ArgumentOrder
{
    private const string Separator = "--";

    /// <summary>Returns whether an argument looks like a flag. Negative numbers do not.</summary>
    public static bool IsFlag(string argument) => argument is ['-', not (>= '0' and <= '9'), ..];

    /// <summary>Moves the command to the front under its full name, and gives each switch a value.</summary>
    public static List<string> Normalize(Command root, IReadOnlyList<string> arguments)
    {
        // Whether a flag takes a value depends on the command, so try each one. As in etcdctl, a word that could be either a value
        // or a command is a value: "--prefix del make-mirror HOST" deletes nothing.
        var (command, names) = Tree(root)
            .Select(command => (Command: command, Names: FindNames(command, arguments)))
            .Where(reading => reading.Names is not null)
            .MaxBy(reading => reading.Names!.LastOrDefault(-1));
        var result = HelpText.Path(command).Skip(1).Select(part => part.Name).ToList();
        var rest = new Queue<string>(arguments.Where((_, i) => !names!.Contains(i)));
        while (rest.TryPeek(out var argument) && argument != Separator)
        {
            rest.Dequeue();
            // The parser would take the next word as the value of a switch, or of "--cert=".
            result.AddRange(FindFlag(command, argument) switch
            {
                { IsSwitch: true } => [$"{argument}=true"],
                not null when rest.Count > 0 => [argument, rest.Dequeue()],
                _ when argument is [.. var name, '='] && FindFlag(command, name) is not null => [name, ""],
                _ => (string[])[argument],
            });
        }

        return [.. result, .. rest];
    }

    private static IEnumerable<Command> Tree(Command command) => command.Subcommands.SelectMany(Tree).Prepend(command);

    /// <summary>Returns the positions of the words that select a command; null if the arguments do not select it.</summary>
    private static List<int>? FindNames(Command command, IReadOnlyList<string> arguments)
    {
        var path = HelpText.Path(command).ToList();
        var names = new List<int>();
        for (var i = 0; names.Count < path.Count - 1; i++)
        {
            if (i >= arguments.Count || arguments[i] == Separator)
            {
                return null;
            }

            if (IsFlag(arguments[i]))
            {
                i += FindFlag(command, arguments[i]) is { IsSwitch: false } ? 1 : 0;
            }
            else if (FindSubcommand(path[names.Count], arguments[i]) == path[names.Count + 1])
            {
                names.Add(i);
            }
            else
            {
                return null;
            }
        }

        return names;
    }

    /// <summary>A name can be shortened: <c>mem list</c> is <c>member list</c>.</summary>
    private static Command? FindSubcommand(Command group, string word) =>
        group.Subcommands.Where(command => command.Name.StartsWith(word, StringComparison.Ordinal)).ToList() is [var only] && word.Length > 0
            ? only
            : group.Subcommands.FirstOrDefault(command => command.Name == word);

    private static Flag? FindFlag(Command command, string name) => HelpText.Path(command)
        .SelectMany(part => part.Options).OfType<Flag>().LastOrDefault(flag => flag.Name == name || flag.Aliases.Contains(name));
}
