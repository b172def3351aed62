using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace Browser;

/// <summary>Runs a command on a terminal, like a user who types a password and confirms every
/// question.</summary>
internal static partial class UserTerminal
{
    public const string Password = "sec ret";

    private const string CursorRequest = "\e[6n";

    /// <summary>Repeats a membership change that the cluster refuses because a member is too new.</summary>
    /// <param name="tool">kvctl or PowerShell.</param>
    /// <param name="folder">The working directory.</param>
    public static Task RunAsync(string tool, string command, string folder) => Eventually.Holds(
        async () =>
        {
            var (exitCode, shown) = await TryAsync(tool, command, folder);
            Assert.True(exitCode == 0 || shown.Contains("unhealthy cluster"), $"{command} failed: {shown}");
            return exitCode == 0;
        },
        $"the cluster accepts {command}");

    private static async Task<(int ExitCode, string Shown)> TryAsync(
        string tool, string command, string folder)
    {
        string[] words = tool == "kvctl"
            ? ["bash", "-ec", $"cd '{folder}'; kvctl() {{ {KvCtl.InShell} \"$@\"; }}; {command}"]
            : ["dotnet", .. Pwsh.Arguments($"Set-Location '{folder}'; {command}")];
        var line = string.Join(' ', words.Select(word => $"'{word.Replace("'", @"'\''")}'"));
        using var terminal = Command.Begin(
            "script", new Dictionary<string, string> { ["TERM"] = "dumb" }, ["-qec", line, "/dev/null"]);
        using var limit = new CancellationTokenSource(Eventually.TimeLimit);
        using var killing = limit.Token.Register(() => terminal.Kill(entireProcessTree: true));
        var (shown, answered, buffer) = ("", 0, new char[4096]);
        while (await terminal.StandardOutput.ReadAsync(buffer) is > 0 and var count)
        {
            shown += new string(buffer, 0, count);

            // PowerShell waits until the terminal has reported the position of the cursor.
            while (shown.IndexOf(CursorRequest, StringComparison.Ordinal) is >= 0 and var at)
            {
                shown = shown.Remove(at, CursorRequest.Length);
                await terminal.StandardInput.WriteAsync("\e[1;1R");
            }

            if (Prompt().Match(shown, answered) is { Success: true } prompt)
            {
                answered = shown.Length;
                await terminal.StandardInput.WriteAsync(prompt.Groups[1].Success ? "y\r" : $"{Password}\r");
            }
        }

        await terminal.WaitForExitAsync();
        return (terminal.ExitCode, shown);
    }

    [GeneratedRegex(@"(?:[Pp]assword[^\n]*|(\(default is ""Y""\))): ?$")]
    private static partial Regex Prompt();
}
