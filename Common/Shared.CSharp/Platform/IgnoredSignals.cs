using System.Runtime.InteropServices;

namespace Kv.Common.Platform;

/// <summary>Shell scripts start background processes with SIGINT ignored, and .NET does not handle ignored signals.</summary>
internal static partial class IgnoredSignals
{
    private const int Interrupt = 2;
    private const int Terminate = 15;

    /// <summary>SIG_IGN.</summary>
    private const nint Ignore = 1;

    /// <summary>Restores the default action of SIGINT and SIGTERM, and returns whether SIGINT was ignored. .NET reads the actions only
    /// once, so call this before using the console or registering a handler for any signal.</summary>
    public static bool Restore()
    {
        RestoreIfIgnored(Terminate);
        return RestoreIfIgnored(Interrupt);
    }

    /// <summary>Restores the default action of one signal on Unix.</summary>
    public static void Restore(int signal) => _ = SetAction(signal, action: 0);

    private static bool RestoreIfIgnored(int signal)
    {
        // Larger than struct sigaction, which starts with the handler on all supported systems.
        Span<nint> action = stackalloc nint[64];
        var isIgnored = !OperatingSystem.IsWindows() && GetAction(signal, 0, action) == 0 && action[0] == Ignore;
        if (isIgnored)
        {
            Restore(signal);
        }

        return isIgnored;
    }

    [LibraryImport("libc", EntryPoint = "sigaction")]
    private static partial int GetAction(int signal, nint replacement, Span<nint> current);

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetAction(int signal, nint action);
}
