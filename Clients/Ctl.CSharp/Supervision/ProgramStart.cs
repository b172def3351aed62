using System.Diagnostics;
using System.Text;

namespace Kv.Ctl.Supervision;

/// <summary>Passes arguments to a program as text. On Windows, cmd.exe runs batch files, and would interpret operators and variables
/// in arguments that are quoted in the usual way.</summary>
internal static class ProgramStart
{
    /// <summary>A command line cannot escape a percent sign, but cmd.exe does not expand the value of a variable again.</summary>
    private const string PercentVariable = "_KVCTL_PERCENT";

    /// <exception cref="CtlException">An argument cannot be passed to a batch file.</exception>
    public static ProcessStartInfo Of(string path, IEnumerable<string> arguments)
    {
        if (!OperatingSystem.IsWindows() || Path.GetExtension(Path.GetFullPath(path)).ToLowerInvariant() is not (".cmd" or ".bat"))
        {
            return new ProcessStartInfo(path, arguments);
        }

        var command = string.Join(' ', arguments.Prepend(path).Select(Quote)).Replace("%", $"%{PercentVariable}%", StringComparison.Ordinal);
        if (command.AsSpan().ContainsAny('\r', '\n'))
        {
            throw new CtlException(ExitCode.Error, $"cannot run {path}: the arguments of a batch file cannot contain line breaks");
        }

        return new ProcessStartInfo(Path.Combine(Environment.SystemDirectory, "cmd.exe"), $"/d /v:off /s /c \"{command}\"")
        {
            Environment = { [PercentVariable] = "%" },
        };
    }

    /// <summary>Quotes for cmd.exe, and for a program to which the batch file forwards its arguments. Both accept doubled quotes.</summary>
    private static string Quote(string argument)
    {
        if (argument.Length > 0 && argument.All(c => char.IsAsciiLetterOrDigit(c) || @"-_.:/\".Contains(c, StringComparison.Ordinal)))
        {
            return argument;
        }

        var quoted = new StringBuilder();
        foreach (var part in argument.Split('"'))
        {
            // Backslashes before a quote must be doubled.
            quoted.Append('"').Append(part).Append('\\', part.Length - part.TrimEnd('\\').Length).Append('"');
        }

        return quoted.ToString();
    }
}
