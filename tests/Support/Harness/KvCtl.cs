using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Harness;

/// <summary>Runs kvctl with time limits that a busy machine does not reach. A test of a limit passes its own
/// flag, which replaces the same one here.</summary>
internal static class KvCtl
{
    /// <summary>The program and its limits, for commands such as env that start it.</summary>
    public static string[] Words => [Tools.KvCtl, .. EtcdCtl.TimeoutFlags];

    /// <summary>The same for a shell script.</summary>
    public static string InShell => string.Join(' ', Words.Select(word => $"'{word}'"));

    /// <inheritdoc cref="Command.RunAsync"/>
    public static Task<string> RunAsync(params string[] arguments) =>
        Command.RunAsync(Tools.KvCtl, WithLimits(arguments));

    /// <summary>Runs a command that may fail.</summary>
    public static Task<CommandResult> TryAsync(params string[] arguments) =>
        WithoutNoticeAsync(Command.TryAsync(Tools.KvCtl, WithLimits(arguments)));

    /// <summary>Runs a command that may fail, with these environment variables.</summary>
    public static Task<CommandResult> TryAsync(
        IReadOnlyDictionary<string, string> environment, params string[] arguments) =>
        WithoutNoticeAsync(Command.TryAsync(Tools.KvCtl, environment, WithLimits(arguments)));

    /// <inheritdoc cref="Command.TryWithInputAsync"/>
    public static Task<CommandResult> TryWithInputAsync(string input, params string[] arguments) =>
        WithoutNoticeAsync(Command.TryWithInputAsync(Tools.KvCtl, input, WithLimits(arguments)));

    /// <inheritdoc cref="Command.Begin"/>
    public static Process Begin(params string[] arguments) =>
        Command.Begin(Tools.KvCtl, new Dictionary<string, string>(), WithLimits(arguments));

    /// <summary>Adds the limits for another build of kvctl, or for etcdctl.</summary>
    public static string[] WithLimits(params string[] arguments) =>
    [
        .. EtcdCtl.TimeoutFlags.Where(
            limit => !arguments.Any(argument => argument.Split('=')[0] == limit.Split('=')[0])),
        .. arguments,
    ];

    /// <summary>Removes kvctl's notice that it is still connecting, which a busy machine can cause.</summary>
    public static string WithoutNotice(string error) =>
        Regex.Replace(error, "^.* does not respond; trying for .*\n", "", RegexOptions.Multiline);

    private static async Task<CommandResult> WithoutNoticeAsync(Task<CommandResult> running)
    {
        var result = await running;
        return result with { Error = WithoutNotice(result.Error) };
    }
}
