using Google.Protobuf;
using Kv.Client.Core.Messages;
using Kv.Common.Net;
using Kv.Common.Platform;

namespace Kv.Ctl.CommandLine;

/// <summary>Reads the value of a secret from standard input, a prompt or a file.</summary>
internal static class SecretInput
{
    /// <param name="isBytes">Whether to store the input as bytes, even if it is text.</param>
    /// <exception cref="CtlException">The value is empty, or the two typed entries differ.</exception>
    public static NewSecret Read(string key, bool isBytes) =>
        Of(key, Console.IsInputRedirected ? ReadAll() : ReadTyped(key), isBytes);

    /// <summary>Reads a file as if it were the standard input.</summary>
    /// <param name="pair">The key and the path, as in KEY=PATH.</param>
    /// <exception cref="CtlException">The file is empty, too large or unreadable.</exception>
    public static NewSecret ReadFile(string pair, bool isBytes)
    {
        var parts = pair.Split('=', 2);
        Invocation.Require(
            parts is [{ Length: > 0 }, { Length: > 0 }],
            "--file takes a key and a path, such as app/tls/key.pem=key.pem");
        try
        {
            return Of(parts[0], BoundedInput.ReadBytes(parts[1]), isBytes);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            var message = $"cannot read the file for {parts[0]}: {problem.Message}";
            throw new CtlException(ExitCode.InvalidInput, KeyText.Printable(message), problem);
        }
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

    private static NewSecret Of(string key, byte[] input, bool isBytes)
    {
        var (value, type) = isBytes ? (input, SecretValues.Bytes) : Interpret(input);
        Invocation.Require(
            value.Length > 0, $"the secret is empty: check the command or file for {KeyText.Printable(key)}");
        return new() { Key = KvText.Encode(key), Value = value, Type = type };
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
