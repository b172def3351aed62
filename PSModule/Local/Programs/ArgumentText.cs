// Quotes command-line arguments for ProcessStartInfo (Windows rules on every system), cmd.exe, sh, and PowerShell.

using System.IO;
using System.Linq;
using System.Management.Automation.Language;
using System.Text;
using System.Text.RegularExpressions;

namespace Kv.PowerShell.Local;

internal static class ArgumentText
{
    private static readonly char[] NeedsQuotes = [' ', '\t', '\n', '"'];

    /// <summary>Returns the program to start for the words of a command, and its quoted arguments.</summary>
    /// <exception cref="IOException">An argument cannot be passed to this program.</exception>
    public static (string Program, string Arguments) ForStart(string[] words) =>
        NodeProcess.IsWindows && Path.GetExtension(words[0]).ToUpperInvariant() is ".CMD" or ".BAT"
            ? (ProgramPath.OfWindows("cmd"), $"/d /v:off /s /c \"\"{words[0]}\" {string.Join(" ", words.Skip(1).Select(ForBatchFile))}\"")
            : (words[0], string.Join(" ", words.Skip(1).Select(ForProcess)));

    /// <summary>Quotes for ProcessStartInfo.Arguments and Windows programs.</summary>
    public static string ForProcess(string argument)
    {
        if (argument.Length > 0 && argument.IndexOfAny(NeedsQuotes) < 0)
        {
            return argument;
        }

        // Double backslashes only before a quote, which includes the closing one.
        var doubled = Regex.Replace(argument, @"(\\*)(""|\z)", "$1$1$2");
        return $"\"{doubled.Replace("\"", "\\\"")}\"";
    }

    public static string ForShell(string argument) => IsPlain(argument) ? argument : $"'{argument.Replace("'", "'\\''")}'";

    public static string ForPowerShell(string argument) => $"'{CodeGeneration.EscapeSingleQuotedStringContent(argument)}'";

    /// <summary>cmd.exe parses the argument twice. Carets protect it on the command line, and quotes in the batch file.</summary>
    private static string ForBatchFile(string argument)
    {
        if (argument.IndexOfAny(['\r', '\n']) >= 0)
        {
            throw new IOException("the arguments of a batch file cannot contain line breaks");
        }

        var quoted = IsPlain(argument) ? argument : $"\"{Regex.Replace(argument, @"(\\*)(""|$)", "$1$1$2$2")}\"";
        return Regex.Replace(quoted, "[\"%&()<>^|]", "^$0");
    }

    private static bool IsPlain(string argument) => argument.Length > 0
        && argument.All(static c => c < 128 && (char.IsLetterOrDigit(c) || "-_./:=,@%+".IndexOf(c) >= 0));
}
