using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Harness;

/// <summary>Pauses and stops processes on Linux, macOS and Windows.</summary>
internal static partial class ProcessControl
{
    private const int SigTerm = 15;

    private static readonly (int Stop, int Continue) Signals = OperatingSystem.IsLinux() ? (19, 18) : (17, 19);

    /// <summary>Requests a graceful shutdown.</summary>
    public static void Terminate(this Process process) => _ = OperatingSystem.IsWindows()
        ? throw new PlatformNotSupportedException("""Windows has no SIGTERM: add [Trait("Needs", "linux")] to this test""")
        : Signal(process.Id, SigTerm);

    /// <summary>Suspends all threads. On a busy machine, they may keep running for a while after the signal.</summary>
    public static void Pause(this Process process)
    {
        _ = OperatingSystem.IsWindows() ? NtSuspendProcess(process.Handle) : Signal(process.Id, Signals.Stop);
        SpinWait.SpinUntil(() => !OperatingSystem.IsLinux() || process.HasExited || Directory.GetDirectories($"/proc/{process.Id}/task").All(IsStopped));
    }

    public static void Resume(this Process process) => _ = OperatingSystem.IsWindows() ? NtResumeProcess(process.Handle) : Signal(process.Id, Signals.Continue);

    private static bool IsStopped(string thread)
    {
        try
        {
            var status = File.ReadAllText(Path.Combine(thread, "stat"));
            return status[status.LastIndexOf(')') + 2] == 'T';
        }
        catch (IOException)
        {
            // The process has exited.
            return true;
        }
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Signal(int pid, int signal);

    [LibraryImport("ntdll")]
    private static partial int NtSuspendProcess(nint process);

    [LibraryImport("ntdll")]
    private static partial int NtResumeProcess(nint process);
}
