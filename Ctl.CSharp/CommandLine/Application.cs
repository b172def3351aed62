using System.CommandLine;
using System.CommandLine.Parsing;
using Kv.Ctl.Output;
using Kv.Ctl.V2;
using Kv.Node.Options;

namespace Kv.Ctl.CommandLine;

/// <summary>Finds the command in the arguments, runs it, and reports errors.</summary>
internal static class Application
{
    public const string Name = "kvctl";

    private const string Separator = "--";

    private static readonly ParserConfiguration Syntax = new() { ResponseFileTokenReplacer = null };

    /// <summary>Runs a command, and returns the exit code.</summary>
    public static async Task<int> RunAsync(string[] arguments)
    {
        try
        {
            arguments = RawText.Restore(arguments);
            if (V2Application.Accepts(arguments))
            {
                return await V2Application.RunAsync(arguments);
            }

            await (arguments is ["__complete", .. var words]
                ? Suggestions.WriteAsync(words, new Out(StandardStreams.OpenOutput()))
                : RunCommandAsync(arguments));
            return (int)ExitCode.Success;
        }
        catch (CtlException problem)
        {
            if (problem.Message.Length > 0)
            {
                Console.Error.WriteLine($"Error: {problem.Message}");
            }

            return (int)problem.Code;
        }
    }

    /// <exception cref="CtlException">A flag is unknown or has an invalid value.</exception>
    public static ParseResult Parse(Command root, IReadOnlyList<string> arguments)
    {
        // The parser would take the next word as the value of "--cert=".
        arguments = [.. arguments.TakeWhile(argument => argument != Separator)
            .SelectMany(argument => argument is ['-', .., '='] ? [argument[..^1], ""] : new[] { argument })
            .Concat(arguments.SkipWhile(argument => argument != Separator))];

        arguments = Complete(root, arguments);

        // A switch takes no value unless it is attached with =, but the parser would take a following "true".
        var command = root.Parse(arguments, Syntax).CommandResult.Command;
        var switches = HelpText.Path(command)
            .SelectMany(parent => parent.Options)
            .Where(option => option is Flag { IsSwitch: true })
            .SelectMany(option => option.Aliases.Prepend(option.Name))
            .ToHashSet();
        var end = arguments.TakeWhile(argument => argument != Separator).Count();
        var parsed = root.Parse(
            [.. arguments.Select((argument, i) => i < end && switches.Contains(argument) ? $"{argument}=true" : argument)], Syntax);

        if (FindMistake(parsed) is { } mistake)
        {
            throw new CtlException(ExitCode.Error, $"{mistake}\nRun '{HelpText.PathOf(command)} --help' for usage.");
        }

        return parsed;
    }

    /// <summary>Parses the arguments of a command, and adds what it needs to run.</summary>
    /// <exception cref="CtlException">A flag is unknown or has an invalid value.</exception>
    public static Invocation Read(Command root, GlobalFlags global, IReadOnlyList<string> arguments, Out? output = null)
    {
        var parsed = Parse(root, arguments);
        return new Invocation(parsed, WordsOf(parsed), DashOf(parsed), global, global.Format(parsed), output ?? global.Open(parsed));
    }

    /// <summary>Replaces shortened commands: <c>mem list</c> is <c>member list</c>.</summary>
    private static IReadOnlyList<string> Complete(Command root, IReadOnlyList<string> arguments)
    {
        while (true)
        {
            var parsed = root.Parse(arguments, Syntax);
            if (parsed.CommandResult.Command is LeafCommand || parsed.UnmatchedTokens is not [{ Length: > 0 } word, ..]
                || parsed.CommandResult.Command.Subcommands.Where(command => command.Name.StartsWith(word, StringComparison.Ordinal)).ToList() is not [var only])
            {
                return arguments;
            }

            arguments = [.. arguments.Select((argument, i) => i == arguments.TakeWhile(other => other != word).Count() ? only.Name : argument)];
        }
    }

    private static async Task RunCommandAsync(string[] arguments)
    {
        var global = new GlobalFlags();
        var run = Read(CommandTree.Create(global, arguments), global, arguments);
        if (run.Parsed.CommandResult.Command is not CtlCommand command || run.Get(global.Help))
        {
            HelpText.Write(CommandTree.Create(new GlobalFlags(), []), run.Parsed.CommandResult.Command, run.Output);
            return;
        }

        await command.RunAsync(run);
        run.Output.Flush();
    }

    /// <summary>Returns the arguments that are not flags.</summary>
    public static string[] WordsOf(ParseResult parsed) =>
        parsed.CommandResult.Command is LeafCommand command ? parsed.GetValue(command.Words) ?? [] : [.. parsed.UnmatchedTokens];

    /// <summary>Returns the number of words before the separator.</summary>
    private static int? DashOf(ParseResult parsed)
    {
        var after = parsed.Tokens.SkipWhile(token => token.Type != TokenType.DoubleDash).Count();
        return after == 0 ? null : WordsOf(parsed).Length - (after - 1);
    }

    private static string Meant(string word, IEnumerable<string> known) =>
        Spelling.Closest(word, known) is { } name ? $"; did you mean {name}?" : "";

    private static string? FindMistake(ParseResult parsed)
    {
        var words = WordsOf(parsed);
        var flag = words.Take(DashOf(parsed) ?? words.Length).FirstOrDefault(word => word is ['-', not (>= '0' and <= '9'), ..]);
        if (flag is not null)
        {
            return flag.StartsWith(Separator, StringComparison.Ordinal)
                ? $"unknown flag: {flag.Split('=')[0]}{Meant(flag.Split('=')[0], HelpText.Path(parsed.CommandResult.Command).SelectMany(part => part.Options).Select(option => option.Name))}"
                : $"unknown shorthand flag: '{flag[1]}' in {flag}";
        }

        if (parsed.CommandResult.Command is not LeafCommand and var group && words.Length > 0)
        {
            // The outermost group has only the commands that the words may mean, except for the v2 API.
            var known = group.Parents.Any() || group.Subcommands.Any(one => one is V2Command) ? group.Subcommands.Select(one => one.Name) : CommandTree.Names;
            return $"unknown command \"{words[0]}\" for \"{HelpText.PathOf(group)}\"{Meant(words[0], known)}";
        }

        // A group without a command shows its help.
        return parsed.Errors.FirstOrDefault(error => error.SymbolResult is not CommandResult) is not { } error ? null
            : error.SymbolResult is OptionResult { Tokens.Count: 0 } empty ? $"flag needs an argument: {empty.Option.Name}"
            : error.Message;
    }
}
