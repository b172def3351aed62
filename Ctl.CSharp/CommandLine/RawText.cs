using System.Buffers;
using System.Text;
using Google.Protobuf;

namespace Kv.Ctl.CommandLine;

/// <summary>Text that may contain bytes that are not UTF-8, as keys can. In a string, each such byte is a low surrogate without a high
/// one.</summary>
internal static class RawText
{
    private const char Invalid = '\ufffd';
    private const int Escape = 0xdc00;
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
            words.Add(Decode(bytes[range]));
        }

        return [.. words.TakeLast(arguments.Length)];
    }

    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder();
        while (!bytes.IsEmpty)
        {
            if (Rune.DecodeFromUtf8(bytes, out var rune, out var length) == OperationStatus.Done)
            {
                text.Append(rune.ToString());
                bytes = bytes[length..];
            }
            else
            {
                text.Append((char)(Escape + bytes[0]));
                bytes = bytes[1..];
            }
        }

        return text.ToString();
    }

    public static ByteString Encode(string text)
    {
        if (!text.Any(char.IsSurrogate))
        {
            return ByteString.CopyFromUtf8(text);
        }

        var bytes = new ArrayBufferWriter<byte>();
        for (var i = 0; i < text.Length; i++)
        {
            if (char.IsLowSurrogate(text[i]))
            {
                bytes.Write([(byte)(text[i] - Escape)]);
                continue;
            }

            var length = char.IsHighSurrogate(text[i]) ? 2 : 1;
            Encoding.UTF8.GetBytes(text.AsSpan(i, length), bytes);
            i += length - 1;
        }

        return ByteString.CopyFrom(bytes.WrittenSpan);
    }
}
