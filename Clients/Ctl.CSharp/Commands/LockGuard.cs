using System.Globalization;
using System.IO.Pipes;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Kv.Ctl.Commands;

/// <summary>A second process of kvctl that runs the program of a lock, and ends the program and all its
/// descendants when kvctl closes a pipe. The system also closes that pipe when kvctl is killed. A byte in
/// the pipe passes SIGTERM on to the descendants.</summary>
/// <remarks>The guard adopts orphans, so that no descendant leaves its tree. A new process group would not
/// contain daemons, and would cut the program off from the terminal.</remarks>
[SupportedOSPlatform("linux")]
internal static partial class LockGuard
{
    /// <summary>The first argument of the guard's process.</summary>
    public const string Command = "__guard";

    private const int SetName = 15;
    private const int SetChildSubreaper = 36;
    private const int SetDescriptorFlags = 2;
    private const int CloseOnExec = 1;

    /// <summary>A terminal or service manager sends these to all processes. The program decides what they
    /// mean.</summary>
    private static readonly PosixSignal[] GroupSignals =
        [PosixSignal.SIGINT, PosixSignal.SIGQUIT, PosixSignal.SIGHUP, PosixSignal.SIGTERM];

    /// <summary>Runs a program under a guard, and returns the program's exit code.</summary>
    /// <param name="grace">The time between SIGTERM and SIGKILL.</param>
    /// <exception cref="CtlException">The program cannot be started.</exception>
    public static async Task<int> RunAsync(
        string[] program, IReadOnlyDictionary<string, string> variables, TimeSpan grace,
        CancellationToken terminate)
    {
        using var pipe = new AnonymousPipeServerStream(PipeDirection.Out, HandleInheritability.Inheritable);
        using var readEnd = pipe.ClientSafePipeHandle;
        string[] guard =
        [
            .. OwnProgram(), Command, pipe.GetClientHandleAsString(), $"{grace.Ticks}",
            Subprocess.Find(program[0]), .. program[1..],
        ];
        var running = Subprocess.RunAsync(guard, variables, hasInput: true, CancellationToken.None);
        using var closing = terminate.Register(pipe.Dispose);
        using var passing = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => PassSignal(pipe));
        return await running;
    }

    /// <summary>The entry point of the guard's process.</summary>
    public static async Task<int> ServeAsync(string descriptor, string graceTicks, string[] program)
    {
        // With its own name, the guard survives "killall -9 kvctl".
        _ = SetProcessName(SetName, "kv-lock-guard", 0, 0, 0);
        // If an emulator refuses this, the guard still finds the descendants whose parents are alive.
        _ = SetProcessFlag(SetChildSubreaper, 1, 0, 0, 0);
        _ = SetFlags(int.Parse(descriptor, CultureInfo.InvariantCulture), SetDescriptorFlags, CloseOnExec);
        foreach (var signal in GroupSignals)
        {
            // The registration must last until the process exits.
            _ = GCHandle.Alloc(PosixSignalRegistration.Create(signal, static one => one.Cancel = true));
        }

        using var process = Subprocess.Start(program, new Dictionary<string, string>(), hasInput: true);
        var exit = process.WaitForExitAsync();
        var tree = new ProcessTree(process.Id, exit);
        var closed = Background.RunOnThread(() => WaitForEnd(descriptor, tree));
        using (PosixSignalRegistration.Create(PosixSignal.SIGCHLD, _ => tree.ReapOrphans()))
        {
            // An orphan may have ended before the registration.
            tree.ReapOrphans();
            if (await Task.WhenAny(closed, exit) == exit)
            {
                return process.ExitCode;
            }
        }

        await tree.EndAsync(TimeSpan.FromTicks(long.Parse(graceTicks, CultureInfo.InvariantCulture)));
        return (int)ExitCode.Error;
    }

    private static void PassSignal(AnonymousPipeServerStream pipe)
    {
        try
        {
            pipe.WriteByte(0);
        }
        catch (Exception problem) when (problem is IOException or ObjectDisposedException)
        {
            // The program is already ending.
        }
    }

    /// <summary>After SIGTERM, the program may take its time, because kvctl still holds the lock.</summary>
    private static void WaitForEnd(string descriptor, ProcessTree tree)
    {
        using var pipe = new AnonymousPipeClientStream(PipeDirection.In, descriptor);
        while (pipe.ReadByte() >= 0)
        {
            tree.Terminate();
        }
    }

    private static string[] OwnProgram()
    {
        var path = Environment.ProcessPath!;
        return Path.GetFileName(path) == "dotnet"
            ? [path, Path.Combine(AppContext.BaseDirectory, "kvctl.dll")]
            : [path];
    }

    [LibraryImport("libc", EntryPoint = "prctl")]
    private static partial int SetProcessFlag(int option, nint value, nint third, nint fourth, nint fifth);

    [LibraryImport("libc", EntryPoint = "prctl", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetProcessName(int option, string name, nint third, nint fourth, nint fifth);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int SetFlags(int descriptor, int command, int flags);
}
