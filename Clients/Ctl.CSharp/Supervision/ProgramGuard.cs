using System.Diagnostics;
using System.IO.Pipes;
using System.Runtime.Versioning;

namespace Kv.Ctl.Supervision;

/// <summary>A second process of kvctl that runs a supervised program, and ends the program and all its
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

        /// <summary>The next byte is a signal that kvctl has received, perhaps with its group.</summary>
        PassOn,
    }

    /// <summary>Runs a program under a guard, and returns the program's exit code.</summary>
    /// <exception cref="TaskNotStartedException">The program cannot be started.</exception>
    public static async Task<int> RunAsync(Supervised program, CancellationToken lost, CancellationToken stop)
    {
        using var orphans = ProcessTree.Adopt();
        var status = await RunGuardAsync(program, lost, stop);
        if (status.Signal is null)
        {
            return status.ExitCode;
        }

        orphans.Terminate(Unreached.All);
        await orphans.EndAsync(Task.Delay(program.Grace, CancellationToken.None));
        throw new CtlException(
            ExitCode.Error, $"{program.Words[0]} was stopped, because the process kv-lock-guard was killed");
    }

    private static async Task<ProcessExitStatus> RunGuardAsync(
        Supervised program, CancellationToken lost, CancellationToken stop)
    {
        using var orders = new AnonymousPipeServerStream(PipeDirection.Out, HandleInheritability.Inheritable);
        using var ordersEnd = orders.ClientSafePipeHandle;
        await using var relay = new SignalRelay(
            who => Send(orders, who == Unreached.All ? Order.TerminateAll : Order.TerminateOtherGroups),
            endsAtHangup: program.Signals is null);
        // The probes of the relay have started, so only the guard inherits this pipe.
        using var report = new AnonymousPipeServerStream(PipeDirection.In, HandleInheritability.Inheritable);
        using var reportEnd = report.ClientSafePipeHandle;
        string[] command =
        [
            .. OwnProgram(), Command, orders.GetClientHandleAsString(), report.GetClientHandleAsString(),
            $"{program.Grace.Ticks}", Supervisor.Starting(() => Subprocess.Find(program.Words[0])),
            .. program.Words[1..],
        ];
        var start = Subprocess.Prepare(command, program.Variables);
        start.StandardOutputHandle = program.Output;
        using var guard = Supervisor.Starting(() => Subprocess.Start(start, command[0]));
        reportEnd.Dispose();
        program.Signals?.Target = signal =>
        {
            // The relay passes SIGTERM on, to all processes of the program.
            if (signal != ProgramSignals.Terminate)
            {
                Send(orders, Order.PassOn, (byte)signal);
            }
        };
        using var stopping = stop.Register(() => Send(orders, Order.Stop));
        using var closing = lost.Register(orders.Dispose);
        using var reader = new StreamReader(report);
        var obstacle = await reader.ReadLineAsync(CancellationToken.None);
        if (int.TryParse(await reader.ReadLineAsync(CancellationToken.None), out var id))
        {
            program.Signals?.OnProcess(id);
        }

        var status = await guard.WaitForExitStatusAsync(CancellationToken.None);
        return string.IsNullOrEmpty(obstacle) ? status : throw new TaskNotStartedException(obstacle);
    }

    private static void Send(AnonymousPipeServerStream orders, Order order, params byte[] arguments)
    {
        try
        {
            orders.Write([(byte)order, .. arguments]);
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
