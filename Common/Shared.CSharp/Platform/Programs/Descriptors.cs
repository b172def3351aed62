// The PowerShell module also compiles this file, so it is limited to .NET Standard 2.0.
using System.Runtime.InteropServices;

namespace Kv.Common.Platform.Programs;

/// <summary>Redirects the standard streams of this process on Unix.</summary>
internal static class Descriptors
{
    public const int Output = 1;
    public const int Error = 2;

    /// <summary>Returns a copy that programs do not inherit.</summary>
    public static int Save(int descriptor)
    {
        // Unlike fcntl, the request FIOCLEX needs no variable argument.
        var saved = Duplicate(descriptor);
        _ = Control(saved, RuntimeInformation.IsOSPlatform(OSPlatform.Linux) ? 0x5451u : 0x2000_6601u);
        return saved;
    }

    public static void Redirect(int descriptor, int target) => _ = Duplicate(target, descriptor);

    public static void Release(int saved) => _ = Close(saved);

    [DllImport("libc", EntryPoint = "dup")]
    private static extern int Duplicate(int descriptor);

    [DllImport("libc", EntryPoint = "dup2")]
    private static extern int Duplicate(int descriptor, int replaced);

    [DllImport("libc", EntryPoint = "ioctl")]
    private static extern int Control(int descriptor, nuint request);

    [DllImport("libc", EntryPoint = "close")]
    private static extern int Close(int descriptor);
}
