using System.Diagnostics;
using System.Globalization;
using System.IO.Pipes;
using System.Runtime.InteropServices;
using System.Text;

namespace Kv.Ctl.Supervision;

/// <summary>The side that runs in the guard's process.</summary>
internal static partial class ProgramGuard
{
    private const int SetName = 15;
    private const int SetDescriptorFlags = 2;
    private const int CloseOnExec = 1;

    private static volatile bool s_isTerminated;

    /// <summary>The entry point of the guard's process.</summary>
    /// <param name="orders">The descriptor of the pipe from kvctl.</param>
    /// <param name="report">The descriptor of the pipe to kvctl. It gets a line with the reason why the
    /// program cannot start, or else an empty line and a line with the program's id.</param>
    public static async Task<int> ServeAsync(
        string orders, string report, string graceTicks, string[] program)
    {
        PrepareProcess(orders, report);
        using var tree = ProcessTree.Adopt();
        using var process = TryStart(program, report);
        if (process is null)
        {
            return (int)ExitCode.Error;
        }

        var exit = process.WaitForExitAsync();
        tree.Program = (process.Id, exit);
        var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var closed = Background.RunOnThread(() => FollowOrders(orders, tree, new(process.Id, exit), stopped));
        bool hasExited;
        using (PosixSignalRegistration.Create(PosixSignal.SIGCHLD, _ => tree.ReapOrphans()))
        {
            // An orphan may have ended before the registration.
            tree.ReapOrphans();
            hasExited = await Task.WhenAny(closed, stopped.Task, exit) == exit;
        }

        if (!hasExited)
        {
            tree.Terminate(Unreached.All);
        }
        else if (!s_isTerminated)
        {
            return process.ExitCode;
        }

        // A wrapper script ends at once after SIGTERM, while its children still need the lock to clean up.
        await tree.EndAsync(WaitOutGraceAsync().WaitAsync(Supervisor.CleanupTime));
        return hasExited ? process.ExitCode : (int)ExitCode.Error;

        async Task WaitOutGraceAsync()
        {
            await closed;
            await Task.Delay(TimeSpan.FromTicks(long.Parse(graceTicks, CultureInfo.InvariantCulture)));
        }
    }

    private static void PrepareProcess(params string[] descriptors)
    {
        // With its own name, the guard survives "killall -9 kvctl".
        _ = SetProcessName(SetName, "kv-lock-guard", 0, 0, 0);
        foreach (var descriptor in descriptors)
        {
            var number = int.Parse(descriptor, CultureInfo.InvariantCulture);
            _ = SetFlags(number, SetDescriptorFlags, CloseOnExec);
        }

        // A terminal or service manager sends these to all processes. The program decides what they mean.
        foreach (var signal in ProgramSignals.Numbers.Values.Append(ProgramSignals.Terminate))
        {
            // The registration must last until the process exits.
            _ = GCHandle.Alloc(PosixSignalRegistration.Create((PosixSignal)signal, one =>
            {
                one.Cancel = true;
                GuardSignals.NoteReceived(signal);
                if (signal == ProgramSignals.Terminate)
                {
                    s_isTerminated = true;
                }
            }));
        }
    }

    private static Process? TryStart(string[] program, string report)
    {
        try
        {
            var start = Subprocess.Prepare(program, new Dictionary<string, string?>());
            // If kvctl and the guard are killed together, only the system can still end the program.
            start.KillOnParentExit = true;
            // A SIGTERM for all processes cannot reach a program that does not exist yet.
            var process = s_isTerminated ? null : Subprocess.Start(start, program[0]);
            Report(report, $"\n{process?.Id}");
            return process;
        }
        catch (CtlException problem)
        {
            Report(report, problem.Message.ReplaceLineEndings(" "));
            return null;
        }
    }

    private static void Report(string descriptor, string lines)
    {
        try
        {
            using var pipe = new AnonymousPipeClientStream(PipeDirection.Out, descriptor);
            pipe.Write(Encoding.UTF8.GetBytes($"{lines}\n"));
        }
        catch (IOException)
        {
            // kvctl was killed, which the other pipe also shows.
        }
    }

    /// <summary>After SIGTERM, the program may take its time, because kvctl still holds the lock.</summary>
    private static void FollowOrders(
        string descriptor, ProcessTree tree, GuardSignals signals, TaskCompletionSource stopped)
    {
        using var pipe = new AnonymousPipeClientStream(PipeDirection.In, descriptor);
        while (pipe.ReadByte() is >= 0 and var order)
        {
            if ((Order)order == Order.Stop)
            {
                stopped.TrySetResult();
            }
            else if ((Order)order == Order.PassOn)
            {
                signals.PassOn(pipe.ReadByte());
            }
            else
            {
                s_isTerminated = true;
                tree.Terminate((Order)order == Order.TerminateAll ? Unreached.All : Unreached.OtherGroups);
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "prctl", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetProcessName(int option, string name, nint third, nint fourth, nint fifth);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int SetFlags(int descriptor, int command, int flags);
}
