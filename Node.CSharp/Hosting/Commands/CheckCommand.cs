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

        Usage: kvnode check [--config FILE | flags of kvnode]

        Settings can also come from environment variables, as for kvnode itself. Neither the data
        directory nor other members are changed. The exit code is 0 if the node would start and
        any --identity-file is valid, otherwise 1.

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

        LoadedOptions loaded;
        try
        {
            loaded = OptionsLoader.Load([.. arguments.Select(LongName)]);
        }
        catch (OptionsException problem)
        {
            Write(new CheckResult(CheckGrade.Failed, "configuration", problem.Message));
            return 1;
        }

        var failed = false;
        foreach (var warning in loaded.Warnings)
        {
            Write(new CheckResult(CheckGrade.Warning, "configuration", warning));
        }

        await foreach (var result in NodeChecks.RunAsync(loaded.Options, CancellationToken.None))
        {
            Write(result);
            failed |= result.Grade == CheckGrade.Failed;
        }

        return failed ? 1 : 0;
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
