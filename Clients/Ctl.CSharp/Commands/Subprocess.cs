using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Kv.Node.Platform;

namespace Kv.Ctl.Commands;

/// <summary>Runs a program for watch and lock. It writes to kvctl's own output.</summary>
internal static partial class Subprocess
{
    private const int SigTerm = 15;

    /// <summary>Runs a program with additional environment variables, and returns its exit code.</summary>
    /// <param name="program">The program and its arguments.</param>
    /// <param name="hasInput">Whether the program may read kvctl's standard input.</param>
    /// <param name="terminate">Sends SIGTERM to the program, or kills it on Windows.</param>
    /// <exception cref="CtlException">The program cannot be started.</exception>
    public static async Task<int> RunAsync(
        string[] program, IReadOnlyDictionary<string, string> variables, bool hasInput, CancellationToken terminate = default)
    {
        var path = ProgramPath.Find(program[0]) ?? throw new CtlException(
            ExitCode.Error, $"cannot run {program[0]}: not found in the PATH; for a program in the current directory, use ./{program[0]}");
        var start = ProgramStart.Of(path, program[1..]);
        start.RedirectStandardInput = !hasInput;
        if (Terminal.Kind is { } terminal)
        {
            start.Environment["TERM"] = terminal;
        }

        foreach (var (name, value) in variables)
        {
            start.Environment[name] = value;
        }

        try
        {
            using var process = Process.Start(start)!;
            if (!hasInput)
            {
                process.StandardInput.Close();
            }

            using var terminating = terminate.Register(() => Terminate(process));
            await process.WaitForExitAsync(CancellationToken.None);
            return process.ExitCode;
        }
        catch (Win32Exception problem)
        {
            throw new CtlException(ExitCode.Error, $"cannot run {program[0]}: {problem.Message}", problem);
        }
    }

    private static void Terminate(Process process)
    {
        if (OperatingSystem.IsWindows())
        {
            process.Kill(entireProcessTree: true);
        }
        else if (!process.HasExited)
        {
            _ = Kill(process.Id, SigTerm);
        }
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Kill(int pid, int signal);
}
