using System.Text.Json;
using Kv.Common.Net;
using Kv.Common.Recovery;
using Kv.Node.Options;

namespace Kv.Node.Hosting.Commands;

/// <summary><c>kvnode check</c>: checks the settings of a node and everything its start depends on, without starting it or
/// changing anything.</summary>
internal static class CheckCommand
{
    public const string Name = "check";

    private const string ShortConfigFlag = "--config";

    private const string Help = """
        kvnode check: checks whether a node would start with these settings.

        Usage: kvnode check [-w simple|json] [--config FILE | flags of kvnode]

        Settings can also come from environment variables, as for kvnode itself. Neither the data
        directory nor other members are changed. The exit code is 0 if the node would start and
        any --identity-file is valid, otherwise 1. Members that do not respond cause only a warning,
        and so does a check that could not run.

        """;

    /// <summary>Runs the command, and returns the exit code.</summary>
    /// <param name="arguments">The arguments after <see cref="Name"/>.</param>
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        if (arguments is ["help" or "--help" or "-help" or "-h"])
        {
            System.Console.Out.Write(Help);
            return 0;
        }

        var settings = arguments.Select(LongName).ToList();
        var (isJson, report) = (TakeFormat(settings) == "json", new CheckReport());
        try
        {
            var loaded = OptionsLoader.Load([.. settings], isCheck: true);
            foreach (var warning in loaded.Warnings)
            {
                Add(new CheckResult(CheckGrade.Warning, "configuration", warning));
            }

            await foreach (var result in NodeChecks.RunAsync(loaded.Options, report, CancellationToken.None))
            {
                Add(result);
            }
        }
        catch (OptionsException problem)
        {
            report.Start = "refuse";
            Add(new CheckResult(CheckGrade.Failed, "configuration", problem.Message));
        }

        if (isJson)
        {
            System.Console.Out.WriteLine(JsonSerializer.Serialize(report, CheckJson.Default.CheckReport));
        }

        return report.Passed ? 0 : 1;

        void Add(CheckResult result)
        {
            var (what, text) =
                (UrlText.WithoutCredentials(result.What), UrlText.WithoutCredentials(result.Text));
            result = new(result.Grade, what, text);
            report.Checks.Add(result);
            if (!isJson)
            {
                Write(result);
            }
        }
    }

    /// <summary>Removes -w or --write-out from the node's settings, and returns its value.</summary>
    private static string TakeFormat(List<string> arguments)
    {
        var at = arguments.FindIndex(argument => argument.Split('=')[0] is "-w" or "--write-out");
        if (at < 0)
        {
            return "simple";
        }

        var parts = arguments[at].Split('=', 2);
        var format = parts.Length == 2 ? parts[1] : arguments.ElementAtOrDefault(at + 1);
        if (format is not ("simple" or "json"))
        {
            throw new OptionsException(
                $"invalid value \"{format}\" for --write-out: expected simple or json");
        }

        arguments.RemoveRange(at, parts.Length == 2 ? 1 : 2);
        return format;
    }

    /// <summary>Accepts --config for --config-file. For the node itself, --config is an obsolete flag without effect.</summary>
    private static string LongName(string argument)
    {
        var dashed = argument.StartsWith("--", StringComparison.Ordinal) ? argument : "-" + argument;
        return dashed == ShortConfigFlag || dashed.StartsWith(ShortConfigFlag + "=", StringComparison.Ordinal)
            ? "--" + FlagTable.ConfigFile + dashed[ShortConfigFlag.Length..]
            : argument;
    }

    private static void Write(CheckResult result) => System.Console.Out.WriteLine($"{result.Grade switch
    {
        CheckGrade.Failed => "failed ",
        CheckGrade.Warning => "warning",
        _ => "ok     ",
    }}  {result.What}: {result.Text}".ReplaceLineEndings(" "));
}
