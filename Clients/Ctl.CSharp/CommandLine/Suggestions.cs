using System.CommandLine;
using Kv.Common.Protos;
using Kv.Ctl.Commands;
using Kv.Ctl.Connecting;
using Kv.Ctl.Output;

namespace Kv.Ctl.CommandLine;

/// <summary>Finds the possible next words of a command line, for the scripts of <see cref="CompletionCommand"/>.</summary>
internal static class Suggestions
{
    private const int KeysMax = 50;
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(1);

    private static readonly Dictionary<string, string[]> Values = new()
    {
        ["--write-out"] = ["simple", "table", "json", "fields", "protobuf"],
        ["-w"] = ["simple", "table", "json", "fields", "protobuf"],
        ["--order"] = ["ASCEND", "DESCEND"],
        ["--sort-by"] = ["CREATE", "KEY", "MODIFY", "VALUE", "VERSION"],
        ["--consistency"] = ["l", "s"],
        ["--load"] = ["s", "m", "l", "xl"],
        ["--color"] = ["auto", "always", "never"],
        ["--compat"] = ["3.5", "3.6"],
    };

    /// <summary>Writes a line for each suggestion: the word, a tab, and its description.</summary>
    /// <param name="words">The words so far; the last one is incomplete, and may be empty.</param>
    public static async Task WriteAsync(string[] words, Out output)
    {
        var global = new GlobalFlags();
        var command = CommandTree.Create(global, []);
        foreach (var word in words.SkipLast(1))
        {
            command = command.Subcommands.FirstOrDefault(part => part.Name == word) ?? command;
        }

        var current = words.LastOrDefault() ?? "";
        var found = words.Length > 1 && Values.TryGetValue(words[^2], out var values) ? values.Select(value => (value, ""))
            : current.Split('=', 2) is [var flag, _] && Values.TryGetValue(flag, out values) ? values.Select(value => ($"{flag}={value}", ""))
            : current.StartsWith('-') ? HelpText.Path(command)
                .SelectMany(part => part.Options).Select(option => (option.Name, option.Description!))
            : command is CtlCommand ? await KeysAsync(global, command, words)
            : command.Subcommands.Select(part => (part.Name, part.Description!));
        foreach (var (word, help) in found.Where(one => one.Item1.StartsWith(current, StringComparison.Ordinal)).OrderBy(one => one.Item1, StringComparer.Ordinal))
        {
            output.Line(help.Length > 0 ? $"{word}\t{help}" : word);
        }

        output.Flush();
    }

    /// <summary>Returns keys of the cluster that start with the last word.</summary>
    private static async Task<IEnumerable<(string, string)>> KeysAsync(GlobalFlags global, Command command, string[] words)
    {
        if (command is not (GetCommand or PutCommand or DeleteCommand or WatchCommand or SecretCommand))
        {
            return [];
        }

        try
        {
            var run = Application.Read(CommandTree.Create(global, words), global, words);
            if (run.Words.Length > 1)
            {
                return [];
            }

            var settings = await global.ReadAsync(run.Parsed);
            var limit = global.HasCommandTimeout(run.Parsed) ? settings.CommandTimeout : TimeLimit;
            using var connection = await Connector.OpenAsync(settings with { DialTimeout = limit, CommandTimeout = limit });
            var (key, end) = KeyRange.Of(words[^1], null, isPrefix: true, isFromKey: false);
            var keys = await connection.ReadAsync(
                Rpc.Range, new RangeRequest { Key = key, RangeEnd = end, KeysOnly = true, Limit = KeysMax });
            return keys.Kvs.Select(pair => (pair.Key.ToStringUtf8(), ""));
        }
        catch (KvException)
        {
            return [];
        }
    }
}
