using System.Diagnostics;

namespace Harness;

/// <summary>Runs Debian's etcdctl with the given endpoints.</summary>
internal static class EtcdCtl
{
    /// <summary>For commands that are repeated until they succeed.</summary>
    public const string Briefly = "--command-timeout=5s";

    /// <summary>Default time limits for the connection, login and response of a command. etcdctl's own are too short for a busy
    /// machine.</summary>
    public static readonly string[] TimeoutFlags = ["--command-timeout=1m", "--dial-timeout=1m"];

    /// <summary>Runs a command that must succeed, and returns its output.</summary>
    public static async Task<string> RunAsync(string endpoints, params string[] arguments)
    {
        var result = await TryAsync(endpoints, arguments);
        return result.ExitCode == 0
            ? result.Output
            : throw new InvalidOperationException(
                $"etcdctl {string.Join(' ', arguments)} failed with exit code {result.ExitCode}: {result.Error}{result.Output}");
    }

    /// <summary>Runs a command that may fail.</summary>
    public static Task<CommandResult> TryAsync(string endpoints, params string[] arguments) =>
        TryWithInputAsync(endpoints, "", arguments);

    /// <summary>Runs a command with standard input.</summary>
    public static async Task<CommandResult> TryWithInputAsync(string endpoints, string input, params string[] arguments)
    {
        using var process = Open(endpoints, arguments);
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        var output = process.StandardOutput.ReadToEndAsync();
        var error = process.StandardError.ReadToEndAsync();
        using var limit = new CancellationTokenSource(Eventually.TimeLimit);
        await process.WaitForExitAsync(limit.Token);
        return new CommandResult(process.ExitCode, await output, await error);
    }

    /// <summary>Reads the next line that a running command prints.</summary>
    public static async Task<string> LineAsync(Process process)
    {
        using var limit = new CancellationTokenSource(Eventually.TimeLimit);
        return await process.StandardOutput.ReadLineAsync(limit.Token) ?? "(end)";
    }

    /// <summary>Starts a command that runs until it is killed, such as watch or lease keep-alive.</summary>
    public static Process Open(string endpoints, params string[] arguments)
    {
        var start = new ProcessStartInfo(Tools.EtcdCtl)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["ETCDCTL_API"] = "3";
        foreach (var argument in (string[])[$"--endpoints={endpoints}", .. TimeoutFlags, .. arguments])
        {
            start.ArgumentList.Add(argument);
        }

        return Process.Start(start) ?? throw new InvalidOperationException("etcdctl did not start");
    }
}
