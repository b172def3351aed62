using System.Text;
using Kv.Common.Platform;
using Kv.Node.Api.Auth;
using Kv.Node.Options;

namespace Kv.Node.Hosting.Commands;

/// <summary>Reads a password like etcdctl: from a terminal, hidden and typed twice, or else as one line from standard input.
/// Passwords are never accepted on the command line, which other users can see.</summary>
internal static class SecretInput
{
    /// <exception cref="OptionsException">The password is empty, there is more than one line, or the two entries
    /// differ.</exception>
    public static string ReadNewPassword(string whose)
    {
        if (System.Console.IsInputRedirected)
        {
            return ReadLine(System.Console.OpenStandardInput());
        }

        var password = HiddenInput.Read($"Password of {whose}: ");
        return password == HiddenInput.Read($"Type password of {whose} again for confirmation: ")
            ? Require(password)
            : throw new OptionsException("the two passwords differ");
    }

    /// <summary>Reads the only line of a stream, which blank lines may follow.
    /// The encoding is UTF-8 unless there is another byte order mark, regardless of the console's code page.</summary>
    /// <exception cref="OptionsException">The password is empty or not valid, or there is more than one line.</exception>
    internal static string ReadLine(Stream input, string source = "standard input")
    {
        using var text = new StreamReader(input, new UTF8Encoding(false, throwOnInvalidBytes: true));
        try
        {
            var line = text.ReadLine();
            return string.IsNullOrWhiteSpace(text.ReadToEnd())
                ? Require(line)
                : throw new OptionsException($"expected the password as the only line of {source}");
        }
        catch (DecoderFallbackException)
        {
            throw new OptionsException($"the password from {source} is not valid UTF-8");
        }
    }

    /// <exception cref="OptionsException">The password is too long.</exception>
    public static string Hash(string password, int cost) => Encoding.UTF8.GetByteCount(password) <= Passwords.BytesMax
        ? BCrypt.Net.BCrypt.HashPassword(password, cost)
        : throw new OptionsException($"the password is longer than {Passwords.BytesMax} bytes");

    private static string Require(string? password) =>
        string.IsNullOrEmpty(password) ? throw new OptionsException("the password is empty") : password;
}
