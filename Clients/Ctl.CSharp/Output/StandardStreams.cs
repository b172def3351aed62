using Kv.Common.Platform;

namespace Kv.Ctl.Output;

/// <summary>Opens standard input and output as bytes. Tests replace them.</summary>
internal static class StandardStreams
{
    public static Func<Stream> OpenInput { get; set; } = Terminal.OpenInput;

    public static Func<Stream> OpenOutput { get; set; } =
        () => OperatingSystem.IsWindows() && Console.IsOutputRedirected ? new WindowsPipe() : Terminal.OpenOutput();
}
