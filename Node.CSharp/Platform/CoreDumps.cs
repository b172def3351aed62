using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Kv.Node.Platform;

/// <summary>Keeps a crash from writing the memory of this process, with its keys and secrets, to a
/// file.</summary>
internal static partial class CoreDumps
{
    /// <summary>PR_SET_DUMPABLE. The limit RLIMIT_CORE is not enough, because the kernel ignores it when it
    /// passes dumps to a program, as the host of a container often does.</summary>
    private const int SetDumpable = 4;

    /// <summary>Turns dumps off, unless .NET's variable for crash dumps requests them.</summary>
    /// <exception cref="IOException">The system has refused.</exception>
    [SupportedOSPlatform("linux")]
    public static void DisableUnlessRequested()
    {
        var request = Environment.GetEnvironmentVariable("DOTNET_DbgEnableMiniDump")
            ?? Environment.GetEnvironmentVariable("COMPlus_DbgEnableMiniDump");
        if (request is (null or "" or "0") && ControlProcess(SetDumpable, 0, 0, 0, 0) != 0)
        {
            throw new IOException($"cannot turn off crash dumps: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    [LibraryImport("libc", EntryPoint = "prctl", SetLastError = true)]
    private static partial int ControlProcess(
        int option, nuint value, nuint second, nuint third, nuint fourth);
}
