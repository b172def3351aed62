using System.Text;
using Kv.Common.Net;
using Kv.Ctl.Output;

namespace Kv.Ctl.CommandLine;

/// <summary>Opens standard input with a limit, so that endless input cannot use up the memory. Reads beyond
/// the limit throw <see cref="InputTooLargeException"/>.</summary>
internal static class StandardInput
{
    /// <summary>Servers accept requests of 1.5 MiB by default, and warn about limits above 10 MiB.</summary>
    public const int DataBytesMax = 64 << 20;

    /// <summary>Leaves room for the token of a pipeline or pod, which serves as a password.</summary>
    private const int PasswordBytesMax = 64 << 10;

    /// <summary>Opens the data of one request.</summary>
    /// <param name="requestBytesMax">The value of --max-request-bytes, which can raise the limit.</param>
    public static Stream OpenData(int? requestBytesMax = null) => BoundedInput.Whole(
        StandardStreams.OpenInput(), "standard input", Math.Max(DataBytesMax, requestBytesMax ?? 0));

    /// <summary>Opens any number of commands, one in each line.</summary>
    public static Stream OpenCommands() =>
        BoundedInput.PerLine(StandardStreams.OpenInput(), "a line of standard input", DataBytesMax);

    /// <summary>Opens input whose first line is a password.</summary>
    public static Stream OpenPassword() =>
        BoundedInput.PerLine(StandardStreams.OpenInput(), "the password on standard input", PasswordBytesMax);

    public static StreamReader AsText(this Stream input) => new(input, new UTF8Encoding(false));
}
