using System.Runtime.Versioning;
using Kv.Common.Platform.Programs;

namespace Kv.Ctl.Supervision;

/// <summary>Sends the standard output of programs to the current standard error. If both streams lead to
/// one log, and only one of them passed through the tap, their lines would arrive out of order.</summary>
[SupportedOSPlatform("linux")]
internal sealed class SharedOutput : IDisposable
{
    private readonly int _saved = Descriptors.Save(Descriptors.Output);

    public SharedOutput() => Descriptors.Redirect(Descriptors.Output, Descriptors.Error);

    /// <summary>Whether both streams lead to the same file, pipe or socket. A terminal does not count,
    /// because programs behave differently without one.</summary>
    public static bool IsOneLog => Console.IsOutputRedirected
        && TargetOf(Descriptors.Output) is not (null or "/dev/null") and var target
        && target == TargetOf(Descriptors.Error);

    public void Dispose()
    {
        Descriptors.Redirect(Descriptors.Output, _saved);
        Descriptors.Release(_saved);
    }

    private static string? TargetOf(int descriptor) => new FileInfo($"/proc/self/fd/{descriptor}").LinkTarget;
}
