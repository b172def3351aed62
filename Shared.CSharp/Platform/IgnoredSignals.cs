using System.Runtime.InteropServices;

namespace Kv.Node.Platform;

/// <summary>Shell scripts start background processes with SIGINT ignored, and .NET does not handle ignored signals.</summary>
internal static partial class IgnoredSignals
{
    private const int Interrupt = 2;
    private const int Terminate = 15;

    /// <summary>Restores the default action of SIGINT and SIGTERM on Linux. Call this before registering handlers.</summary>
    public static void Restore()
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        // The line looks like "SigIgn:    0000000000001006" and has one bit per signal, starting with signal 1.
        const string label = "SigIgn:";
        var line = File.ReadLines("/proc/self/status").First(line => line.StartsWith(label, StringComparison.Ordinal));
        var ignored = Convert.ToUInt64(line[label.Length..].Trim(), 16);
        foreach (var signal in new[] { Interrupt, Terminate })
        {
            if ((ignored >> (signal - 1) & 1) != 0)
            {
                Restore(signal);
            }
        }
    }

    /// <summary>Restores the default action of one signal on Unix.</summary>
    public static void Restore(int signal) => _ = SetAction(signal, action: 0);

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetAction(int signal, nint action);
}
