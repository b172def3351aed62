using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;

namespace Kv.Node.Platform;

/// <summary>Ends a process that hangs while it crashes, so that its service is restarted. The native runtime
/// can wait forever if it has no memory to describe an unhandled exception.</summary>
internal static partial class CrashTimer
{
    /// <summary>The log and the stack trace must be written in this time.</summary>
    private const uint Seconds = 10;

    /// <summary>SIGALRM.</summary>
    private const int AlarmSignal = 14;

    private static bool _isReady;

    /// <summary>Lets every unhandled exception start the timer. Call this once, and only on Linux.</summary>
    public static void Install()
    {
        // The first process of a container ignores signals that have no handler.
        var abort = NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "abort");
        _ = SetSignalHandler(AlarmSignal, abort);

        // The first call of an imported function needs memory.
        _ = SetAlarm(0);
        _isReady = true;

        // This handler is called without an allocation, but not for the main thread.
        ExceptionHandling.SetUnhandledExceptionHandler(static _ =>
        {
            Start();
            return false;
        });
        AppDomain.CurrentDomain.UnhandledException += static (_, _) => Start();
    }

    /// <summary>Starts the timer if it is installed. Later calls do not extend the time.</summary>
    public static void Start()
    {
        if (Interlocked.Exchange(ref _isReady, false))
        {
            _ = SetAlarm(Seconds);
        }
    }

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetSignalHandler(int signal, nint handler);

    [LibraryImport("libc", EntryPoint = "alarm")]
    private static partial uint SetAlarm(uint seconds);
}
