using System.ComponentModel;
using System.Diagnostics;

namespace Kv.Ctl.Commands;

/// <summary>Runs a program for watch and lock. It writes to kvctl's own output.</summary>
internal static class Subprocess
{
    /// <summary>Runs a program with additional environment variables, and returns its exit code.</summary>
    /// <param name="program">The program and its arguments.</param>
    /// <param name="hasInput">Whether the program may read kvctl's standard input.</param>
    /// <exception cref="CtlException">The program cannot be started.</exception>
    public static async Task<int> RunAsync(string[] program, IReadOnlyDictionary<string, string> variables, bool hasInput)
    {
        var start = new ProcessStartInfo(program[0], program[1..]) { UseShellExecute = false, RedirectStandardInput = !hasInput };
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

            await process.WaitForExitAsync();
            return process.ExitCode;
        }
        catch (Win32Exception problem)
        {
            throw new CtlException(ExitCode.Error, $"cannot run {program[0]}: {problem.Message}", problem);
        }
    }
}
