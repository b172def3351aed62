using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Kv.Ctl.Commands;

/// <summary>Sends the standard output of programs to the current standard error. If both streams lead to
/// one log, and only one of them passed through the tap, their lines would arrive out of order.</summary>
[SupportedOSPlatform("linux")]
internal sealed partial class SharedOutput : IDisposable
{
    private const int Output = 1;
    private const int Error = 2;
    private const int DuplicateWithoutInheritance = 1030;

    private readonly int _saved = Control(Output, DuplicateWithoutInheritance, Error + 1);

    public SharedOutput() => _ = Duplicate(Error, Output);

    /// <summary>Whether both streams lead to the same file, pipe or socket. A terminal does not count,
    /// because programs behave differently without one.</summary>
    public static bool IsOneLog => Console.IsOutputRedirected
        && TargetOf(Output) is not (null or "/dev/null") and var target
        && target == TargetOf(Error);

    public void Dispose()
    {
        _ = Duplicate(_saved, Output);
        _ = Close(_saved);
    }

    private static string? TargetOf(int descriptor) => new FileInfo($"/proc/self/fd/{descriptor}").LinkTarget;

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(int descriptor, int command, int argument);

    [LibraryImport("libc", EntryPoint = "dup2")]
    private static partial int Duplicate(int descriptor, int replaced);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int descriptor);
}
