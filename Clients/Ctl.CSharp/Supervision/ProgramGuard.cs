using System.Diagnostics;
using System.IO.Pipes;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Kv.Ctl.Supervision;

/// <summary>A second process of kvctl that runs the program of a lock, and ends the program and all its
/// descendants when kvctl closes a pipe. The system also closes that pipe when kvctl is killed. If the guard
/// is killed instead, kvctl ends the descendants. This file has kvctl's side.</summary>
/// <remarks>The guard adopts orphans, so that no descendant leaves its tree. A new process group would not
/// contain daemons, and would cut the program off from the terminal.</remarks>
[SupportedOSPlatform("linux")]
internal static partial class ProgramGuard
{
    /// <summary>The first argument of the guard's process.</summary>
    public const string Command = "__guard";

    /// <summary>A byte in the pipe to the guard.</summary>
    private enum Order : byte
    {
        TerminateAll,
        TerminateOtherGroups,
        Stop,
    }

    /// <summary>Runs a program under a guard, and returns the program's exit code.</summary>
    /// <param name="grace">The time between SIGTERM and SIGKILL after a loss.</param>
    /// <exception cref="TaskNotStartedException">The program cannot be started.</exception>
    public static async Task<int> RunAsync(
        string[] program, IReadOnlyDictionary<string, string> variables, SafeFileHandle? output,
        TimeSpan grace, CancellationToken lost, CancellationToken stop)
    {
        using var orphans = ProcessTree.Adopt();
        var status = await RunGuardAsync(program, variables, output, grace, lost, stop);
        if (status.Signal is null)
        {
            return status.ExitCode;
        }

        orphans.Terminate(Unreached.All);
        await orphans.EndAsync(Task.Delay(grace, CancellationToken.None));
        throw new CtlException(
            ExitCode.Error, $"{program[0]} was stopped, because the process kv-lock-guard was killed");
    }

    private static async Task<ProcessExitStatus> RunGuardAsync(
        string[] program, IReadOnlyDictionary<string, string> variables, SafeFileHandle? output,
        TimeSpan grace, CancellationToken lost, CancellationToken stop)
    {
        using var orders = new AnonymousPipeServerStream(PipeDirection.Out, HandleInheritability.Inheritable);
        using var ordersEnd = orders.ClientSafePipeHandle;
        await using var relay = new SignalRelay(
            who => Send(orders, who == Unreached.All ? Order.TerminateAll : Order.TerminateOtherGroups));
        // The probes of the relay have started, so only the guard inherits this pipe.
        using var report = new AnonymousPipeServerStream(PipeDirection.In, HandleInheritability.Inheritable);
        using var reportEnd = report.ClientSafePipeHandle;
        string[] command =
        [
            .. OwnProgram(), Command, orders.GetClientHandleAsString(), report.GetClientHandleAsString(),
            $"{grace.Ticks}", LockProgram.Starting(() => Subprocess.Find(program[0])), .. program[1..],
        ];
        var start = Subprocess.Prepare(command, variables);
        start.StandardOutputHandle = output;
        using var guard = LockProgram.Starting(() => Subprocess.Start(start, command[0]));
        reportEnd.Dispose();
        using var stopping = stop.Register(() => Send(orders, Order.Stop));
        using var closing = lost.Register(orders.Dispose);
        using var reader = new StreamReader(report);
        var obstacle = await reader.ReadLineAsync(CancellationToken.None);
        var status = await guard.WaitForExitStatusAsync(CancellationToken.None);
        return string.IsNullOrEmpty(obstacle) ? status : throw new TaskNotStartedException(obstacle);
    }

    private static void Send(AnonymousPipeServerStream orders, Order order)
    {
        try
        {
            orders.WriteByte((byte)order);
        }
        catch (Exception problem) when (problem is IOException or ObjectDisposedException)
        {
            // The program is already ending.
        }
    }

    private static string[] OwnProgram()
    {
        var path = Environment.ProcessPath!;
        return Path.GetFileName(path) == "dotnet"
            ? [path, Path.Combine(AppContext.BaseDirectory, "kvctl.dll")]
            : [path];
    }
}
