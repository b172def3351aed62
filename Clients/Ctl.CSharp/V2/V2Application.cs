using Kv.Common.Net;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.V2;

/// <summary>Runs the commands of the v2 API.</summary>
internal static class V2Application
{
    private const string Version = "ETCDCTL_API";

    private static readonly string[] Flags = ["--peers", "--endpoint", "-C", "--no-sync"];

    private static readonly string[] OnlyHere =
        ["ls", "set", "mk", "mkdir", "rm", "rmdir", "setdir", "update", "updatedir", "exec-watch", "cluster-health", "backup"];

    /// <summary>Returns whether the arguments select the v2 API: ETCDCTL_API=2, a flag, or a command that only v2 has.</summary>
    public static bool Accepts(string[] arguments) => Environment.GetEnvironmentVariable(Version) switch
    {
        "2" => true,
        _ => arguments.TakeWhile(argument => argument != "--").Any(argument => Flags.Contains(argument.Split('=')[0]))
            || (arguments.Any(OnlyHere.Contains) && OnlyHere.Contains(FindCommand(arguments))),
    };

    /// <summary>Runs a command, and returns the exit code.</summary>
    public static async Task<int> RunAsync(string[] arguments)
    {
        var flags = new V2Flags();
        var root = V2Commands.Create(flags);
        var output = new Out(StandardStreams.OpenOutput());
        // The commands for members, users and roles print errors in another way.
        var isGrouped = false;
        try
        {
            var parsed = Application.Parse(root, arguments is ["help" or "h", .. var topic] ? [.. topic, "--help"] : arguments);
            if (parsed.CommandResult.Command is not V2Command command || flags.Help.Get(parsed))
            {
                HelpText.Write(root, parsed.CommandResult.Command, output);
                return (int)ExitCode.Success;
            }

            isGrouped = command.Parents.First() != root;
            command.RefuseExtra(Application.WordsOf(parsed));
            var settings = await flags.ReadAsync(parsed);
            using var client = new V2Client(settings);
            await command.Run(new V2Run(parsed, Application.WordsOf(parsed), client, flags.Format(parsed), output));
            output.Flush();
            return (int)ExitCode.Success;
        }
        catch (Exception problem) when (problem is V2Exception or KvException)
        {
            output.Flush();
            if (problem.Message.Length > 0)
            {
                await Console.Error.WriteLineAsync(
                    UrlText.WithoutCredentials(isGrouped ? problem.Message : $"Error:  {problem.Message}"));
            }

            return problem is KvException failure ? (int)CtlException.CodeOf(failure) : (int)(isGrouped ? V2ExitCode.BadArguments : V2ExitCode.ServerError);
        }
    }

    /// <summary>Returns the first word that is neither a flag nor the value of one.</summary>
    private static string? FindCommand(string[] arguments)
    {
        var withValue = new V2Flags().All.Concat(new GlobalFlags().All).Concat(V2Keys.Commands.SelectMany(command => command.Options))
            .Where(option => option is Flag { IsSwitch: false })
            .SelectMany(option => option.Aliases.Prepend(option.Name)).ToHashSet();
        for (var i = 0; i < arguments.Length; i++)
        {
            if (!arguments[i].StartsWith('-'))
            {
                return arguments[i];
            }

            i += withValue.Contains(arguments[i]) ? 1 : 0;
        }

        return null;
    }
}

/// <summary>The exit codes of etcdctl with the v2 API.</summary>
internal enum V2ExitCode
{
    BadArguments = 1,
    ServerError = 4,
    Unhealthy = 5,
}
