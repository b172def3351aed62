using System.CommandLine;
using System.CommandLine.Parsing;
using Kv.Common.Net;
using Kv.Common.Options;
using Kv.Ctl.Output;
using Kv.Ctl.Supervision;
using Kv.Ctl.V2;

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
            if (OperatingSystem.IsLinux()
                && arguments is [ProgramGuard.Command, var orders, var report, var grace, .. var program])
            {
                return await ProgramGuard.ServeAsync(orders, report, grace, program);
            }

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
        catch (Exception problem) when (problem is KvException or TaskNotStartedException)
        {
            if (problem.Message.Length > 0)
            {
                Console.Error.WriteLine(UrlText.WithoutCredentials($"Error: {problem.Message}"));
            }

            return (int)CtlException.CodeOf(problem);
        }
        catch (InputTooLargeException problem)
        {
            Console.Error.WriteLine($"Error: {problem.Message}");
            return (int)ExitCode.InvalidInput;
        }
    }

    /// <exception cref="CtlException">A flag is unknown or has an invalid value.</exception>
    public static ParseResult Parse(Command root, IReadOnlyList<string> arguments)
    {
        var parsed = root.Parse(ArgumentOrder.Normalize(root, arguments), Syntax);
        if (FindMistake(parsed) is { } mistake)
        {
            throw new CtlException(ExitCode.Error, $"{mistake}\nRun '{HelpText.PathOf(parsed.CommandResult.Command)} --help' for usage.");
        }

        FlagRules.Check(parsed);
        return parsed;
    }

    /// <summary>Parses the arguments of a command, and adds what it needs to run.</summary>
    /// <exception cref="CtlException">A flag is unknown or has an invalid value.</exception>
    public static Invocation Read(Command root, GlobalFlags global, IReadOnlyList<string> arguments, Out? output = null)
    {
        var parsed = Parse(root, arguments);
        return new Invocation(parsed, WordsOf(parsed), DashOf(parsed), global, global.Format(parsed), output ?? global.Open(parsed));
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
        var flag = parsed.UnmatchedTokens.Concat(words.Take(DashOf(parsed) ?? words.Length)).FirstOrDefault(ArgumentOrder.IsFlag);
        if (flag is not null)
        {
            return flag.StartsWith(Separator, StringComparison.Ordinal)
                ? $"unknown flag: {flag.Split('=')[0]}{Meant(flag.Split('=')[0], HelpText.Path(parsed.CommandResult.Command).SelectMany(part => part.Options).Select(option => option.Name))}"
                : $"unknown shorthand flag: '{flag[1]}' in {flag}";
        }

        if (parsed.UnmatchedTokens is [var word, ..])
        {
            // The parser skips an unknown word, and may find a command after it.
            var depth = parsed.Tokens.TakeWhile(token => token.Type == TokenType.Command).Count();
            var group = HelpText.Path(parsed.CommandResult.Command).Take(depth + 1).Last();

            // The outermost group has only the commands that the words may mean, except for the v2 API.
            var known = group.Parents.Any() || group.Subcommands.Any(one => one is V2Command) ? group.Subcommands.Select(one => one.Name) : CommandTree.Names;
            return $"unknown command \"{word}\" for \"{HelpText.PathOf(group)}\"{Meant(word, known)}";
        }

        // A group without a command shows its help.
        return parsed.Errors.FirstOrDefault(error => error.SymbolResult is not CommandResult) is not { } error ? null
            : error.SymbolResult is OptionResult { Tokens.Count: 0 } empty ? $"flag needs an argument: {empty.Option.Name}"
            : error.Message;
    }
}
