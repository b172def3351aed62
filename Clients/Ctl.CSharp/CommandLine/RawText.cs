using Google.Protobuf;

namespace Kv.Ctl.CommandLine;

/// <summary>Arguments that may contain bytes that are not UTF-8, in the form of
/// <see cref="KvText"/>.</summary>
internal static class RawText
{
    private const char Invalid = '\ufffd';
    private const string Source = "/proc/self/cmdline";

    /// <summary>Returns the arguments of the process. .NET replaces bytes that are not UTF-8, so they are read again.</summary>
    /// <exception cref="CtlException">The system does not provide the original bytes.</exception>
    public static string[] Restore(string[] arguments)
    {
        // Windows passes arguments as UTF-16, so nothing was replaced.
        if (OperatingSystem.IsWindows() || !arguments.Any(argument => argument.Contains(Invalid, StringComparison.Ordinal)))
        {
            return arguments;
        }

        if (!File.Exists(Source))
        {
            throw new CtlException(
                ExitCode.BadArguments, $"an argument is not valid UTF-8; use '{Application.Name} txn', which accepts bytes such as \"\\xff\"");
        }

        var bytes = File.ReadAllBytes(Source).AsSpan().TrimEnd((byte)0);
        var words = new List<string>();
        foreach (var range in bytes.Split((byte)0))
        {
            words.Add(KvText.Decode(bytes[range].ToArray()));
        }

        return [.. words.TakeLast(arguments.Length)];
    }

    public static ByteString Encode(string text) => KvText.Encode(text).ToWire();
}
