using System.Runtime.InteropServices;

namespace Kv.Ctl.Connecting;

/// <summary>On Linux, .NET loads all of the system's authorities even if it must not trust them. That takes most of a command's time.</summary>
internal static partial class SystemRoots
{
    /// <summary>Hides them from this process. Call this before the first connection.</summary>
    public static void Hide()
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        foreach (var name in new[] { "SSL_CERT_FILE", "SSL_CERT_DIR" })
        {
            // This makes .NET copy the environment, and child processes get that copy.
            Environment.SetEnvironmentVariable(name, Environment.GetEnvironmentVariable(name));
            _ = SetForLibraries(name, "/dev/null", overwrite: 1);
        }
    }

    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetForLibraries(string name, string value, int overwrite);
}
