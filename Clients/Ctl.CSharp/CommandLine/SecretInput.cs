using Google.Protobuf;
using Kv.Client.Core.Messages;
using Kv.Common.Platform;

namespace Kv.Ctl.CommandLine;

/// <summary>Reads the value of a secret from standard input or a prompt.</summary>
internal static class SecretInput
{
    /// <param name="isBytes">Whether to store the input as bytes, even if it is text.</param>
    /// <exception cref="CtlException">The value is empty, or the two typed entries differ.</exception>
    public static NewSecret Read(string key, bool isBytes)
    {
        var input = Console.IsInputRedirected ? ReadAll() : ReadTyped(key);
        var (value, type) = isBytes ? (input, SecretValues.Bytes) : Interpret(input);
        Invocation.Require(value.Length > 0, "the secret is empty: check its command or file");
        return new() { Key = KvText.Encode(key), Value = value, Type = type };
    }

    /// <summary>Programs such as echo add a line break to a password, and Windows PowerShell also adds a byte
    /// order mark. A single line loses both. Several lines stay complete, because some formats of private
    /// keys need their last line break.</summary>
    public static (byte[] Value, string Type) Interpret(byte[] input)
    {
        var text = KvText.Decode(input);
        if (!KvText.IsText(text) || text.Any(c => char.IsControl(c) && c is not ('\t' or '\r' or '\n')))
        {
            return (input, SecretValues.Bytes);
        }

        var line = text switch
        {
            [.. var start, '\r', '\n'] => start,
            [.. var start, '\n'] => start,
            _ => text,
        };
        var isOneLine = !line.Contains('\n', StringComparison.Ordinal);
        return (isOneLine ? KvText.Encode(line.TrimStart('\uFEFF')) : input, SecretValues.Text);
    }

    private static byte[] ReadAll()
    {
        using var input = StandardInput.OpenData();
        return ByteString.FromStream(input).ToByteArray();
    }

    private static byte[] ReadTyped(string key)
    {
        var typed = HiddenInput.Read($"Secret for {KeyText.Printable(key)}: ");
        Invocation.Require(
            typed.Length == 0 || typed == HiddenInput.Read("Type the secret again: "),
            "the two entries differ; pass a secret with several lines on standard input");
        return KvText.Encode(typed);
    }
}
