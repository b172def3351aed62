using System.Diagnostics;

namespace Harness;

/// <summary>The output and exit code of a command.</summary>
internal sealed record CommandResult(int ExitCode, string Output, string Error);

/// <summary>Runs programs to completion.</summary>
internal static class Command
{
    private static readonly Dictionary<string, string> Version3 = new() { ["ETCDCTL_API"] = "3" };

    /// <summary>Runs a program that may fail.</summary>
    public static Task<CommandResult> TryAsync(string program, params string[] arguments) =>
        TryAsync(program, Version3, arguments);

    /// <summary>Runs a program that may fail, with these environment variables.</summary>
    public static Task<CommandResult> TryAsync(
        string program, IReadOnlyDictionary<string, string> environment, params string[] arguments) =>
        WaitAsync(Open(program, environment, arguments));

    /// <summary>Runs a program that may fail, with this standard input.</summary>
    public static async Task<CommandResult> TryWithInputAsync(string program, string input, params string[] arguments)
    {
        var process = Begin(program, Version3, arguments);
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        return await WaitAsync(process);
    }

    private static async Task<CommandResult> WaitAsync(Process started)
    {
        using var process = started;
        var output = process.StandardOutput.ReadToEndAsync();
        var error = process.StandardError.ReadToEndAsync();
        // Only for programs that hang: next to other tests on a busy machine, a script gets a twentieth of a processor.
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(12));
        try
        {
            await process.WaitForExitAsync(limit.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw new TimeoutException($"{process.StartInfo.FileName} {string.Join(' ', process.StartInfo.ArgumentList)} did not end");
        }

        return new CommandResult(process.ExitCode, WithLineFeeds(await output), WithLineFeeds(await error));
    }

    /// <summary>Lets tests expect the same text on every system.</summary>
    private static string WithLineFeeds(string text) =>
        text.Replace(Environment.NewLine, "\n", StringComparison.Ordinal);

    /// <summary>Runs a program that must succeed, and returns its output.</summary>
    public static async Task<string> RunAsync(string program, params string[] arguments)
    {
        var result = await TryAsync(program, arguments);
        return result.ExitCode == 0
            ? result.Output
            : throw new InvalidOperationException(
                $"{Path.GetFileName(program)} {string.Join(' ', arguments)} ended with {result.ExitCode}: "
                + result.Error + result.Output);
    }

    /// <summary>Starts a program that keeps running. Its standard input is closed.</summary>
    public static Process Open(
        string program, IReadOnlyDictionary<string, string> environment, params string[] arguments)
    {
        var process = Begin(program, environment, arguments);
        process.StandardInput.Close();
        return process;
    }

    /// <summary>Starts a program and keeps its standard input open.</summary>
    public static Process Begin(string program, IReadOnlyDictionary<string, string> environment, string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        return Process.Start(start) ?? throw new InvalidOperationException($"{program} did not start");
    }
}
