using System.Runtime.InteropServices;

namespace Kv.Ctl.CommandLine;

/// <summary>The name by which the program was started. On Unix, etcdctl is a link, which .NET resolves in
/// every path that it reports.</summary>
internal static partial class ProgramName
{
    private const string CommandLine = "/proc/self/cmdline";

    public static bool IsEtcdctl { get; } =
        "etcdctl".Equals(Path.GetFileNameWithoutExtension(Read()), StringComparison.OrdinalIgnoreCase);

    private static string? Read() => OperatingSystem.IsMacOS() ? Marshal.PtrToStringUTF8(GetProgramName())
        : OperatingSystem.IsLinux() && File.Exists(CommandLine) ? File.ReadAllText(CommandLine).Split('\0')[0]
        : Environment.ProcessPath;

    [LibraryImport("libc", EntryPoint = "getprogname")]
    private static partial nint GetProgramName();
}
