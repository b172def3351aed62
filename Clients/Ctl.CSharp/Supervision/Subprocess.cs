using System.ComponentModel;
using System.Diagnostics;
using Kv.Common.Platform;

namespace Kv.Ctl.Supervision;

/// <summary>Runs a program for watch and lock. It writes to kvctl's own output.</summary>
internal static class Subprocess
{
    /// <summary>Runs a program with additional environment variables, and returns its exit code.</summary>
    /// <param name="program">The program and its arguments.</param>
    /// <param name="hasInput">Whether the program may read kvctl's standard input.</param>
    /// <exception cref="CtlException">The program cannot be started.</exception>
    public static async Task<int> RunAsync(
        string[] program, IReadOnlyDictionary<string, string?> variables, bool hasInput)
    {
        using var process = Start(program, variables, hasInput);
        return await WaitAsync(process, CancellationToken.None);
    }

    /// <summary>Returns the exit code of a program.</summary>
    /// <param name="terminate">Kills the program and its descendants, except for orphans.</param>
    public static async Task<int> WaitAsync(Process process, CancellationToken terminate)
    {
        using var terminating = terminate.Register(() => process.Kill(entireProcessTree: true));
        await process.WaitForExitAsync(CancellationToken.None);
        return process.ExitCode;
    }

    /// <exception cref="CtlException">The program cannot be started.</exception>
    public static Process Start(
        string[] program, IReadOnlyDictionary<string, string?> variables, bool hasInput)
    {
        var start = Prepare(program, variables);
        start.RedirectStandardInput = !hasInput;
        var process = Start(start, program[0]);
        if (!hasInput)
        {
            process.StandardInput.Close();
        }

        return process;
    }

    /// <exception cref="CtlException">The program cannot be started.</exception>
    public static Process Start(ProcessStartInfo start, string name)
    {
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception problem)
        {
            throw new CtlException(ExitCode.Error, $"cannot run {name}: {problem.Message}", problem);
        }
    }

    /// <param name="variables">The changes to kvctl's environment. A null removes a variable.</param>
    /// <exception cref="CtlException">The program is not in the PATH.</exception>
    public static ProcessStartInfo Prepare(string[] program, IReadOnlyDictionary<string, string?> variables)
    {
        var start = ProgramStart.Of(Find(program[0]), program[1..]);
        if (Terminal.Kind is { } terminal)
        {
            start.Environment["TERM"] = terminal;
        }

        foreach (var (name, value) in variables)
        {
            start.Environment.Remove(name);
            if (value is not null)
            {
                start.Environment[name] = value;
            }
        }

        return start;
    }

    /// <summary>Like <see cref="Find"/>, but also checks a program that is given with its folder.</summary>
    /// <exception cref="CtlException">The program does not exist, or is not executable.</exception>
    public static string Require(string name) => Find(name) is var path && ProgramPath.IsProgram(path)
        ? path
        : throw new CtlException(ExitCode.Error, $"cannot run {name}: not an executable file");

    /// <exception cref="CtlException">The program is not in the PATH.</exception>
    public static string Find(string name) => ProgramPath.Find(name) ?? throw new CtlException(
        ExitCode.Error,
        $"cannot run {name}: not found in the PATH; for a program in the current directory, use ./{name}");
}
